# The workload that each order gets a copy of. Its image is made up, because the demo's clusters are simulated.
apiVersion: verbund.de/v1
kind: Workload
metadata: {name: postgresql-muster}
spec:
  requirements:
    zone: internal
    schutzbedarf: normal
    confidentiality: internal
    stage: production
    networks: [landesnetz]
    amounts: {cpu: 100m, memory: 256Mi, storage: 1Gi, pods: 1}
  mode: {parallel: {copies: 1}}
  stopBudget: 3s
  failover: automatic
  secrets: [zugang]
  manifests:
    - apiVersion: apps/v1
      kind: Deployment
      metadata: {name: db}
      spec:
        replicas: 1
        selector: {matchLabels: {app: db}}
        template:
          metadata: {labels: {app: db}}
          spec:
            securityContext: {runAsNonRoot: true, runAsUser: 10001, seccompProfile: {type: RuntimeDefault}}
            containers:
              - name: db
                image: registry.example/postgresql@sha256:0000000000000000000000000000000000000000000000000000000000000000
                command: [postgres, -c, max_connections=50]
                envFrom: [{secretRef: {name: zugang}}]
                resources:
                  requests: {cpu: 100m, memory: 256Mi}
                  limits: {cpu: 100m, memory: 256Mi}
                securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
