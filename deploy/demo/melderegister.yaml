# The workload of the demo. Its image is made up, because the demo's clusters are simulated.
apiVersion: verbund.de/v1
kind: Workload
metadata: {name: melderegister}
spec:
  organisation: dataport
  requirements:
    zone: internal
    schutzbedarf: normal
    confidentiality: internal
    stage: production
    networks: [landesnetz]
    important: true
    amounts: {cpu: 500m, memory: 512Mi, pods: 2}
  mode: {parallel: {copies: 1}}
  standby: {distance: georedundant}
  stopBudget: 3s
  rto: 1m
  failover: automatic
  manifests:
    - apiVersion: apps/v1
      kind: Deployment
      metadata: {name: web}
      spec:
        replicas: 2
        selector: {matchLabels: {app: web}}
        template:
          metadata: {labels: {app: web}}
          spec:
            securityContext: {runAsNonRoot: true, runAsUser: 10001, seccompProfile: {type: RuntimeDefault}}
            containers:
              - name: web
                image: registry.example/melderegister@sha256:0000000000000000000000000000000000000000000000000000000000000000
                command: [/melderegister]
                resources:
                  requests: {cpu: 250m, memory: 256Mi}
                  limits: {cpu: 250m, memory: 256Mi}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
