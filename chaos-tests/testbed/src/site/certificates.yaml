# The ingress controller Traefik and cert-manager for one site. The testbed replaces the words that begin with a dollar sign.
apiVersion: v1
kind: Namespace
metadata: {name: traefik}
---
apiVersion: v1
kind: Namespace
metadata: {name: cert-manager}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: testbed-certificates}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects:
- {kind: ServiceAccount, name: default, namespace: traefik}
- {kind: ServiceAccount, name: default, namespace: cert-manager}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: traefik
  annotations: {ingressclass.kubernetes.io/is-default-class: "true"}
spec: {controller: traefik.io/ingress-controller}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: traefik, namespace: traefik}
spec:
  selector: {matchLabels: {app: traefik}}
  template:
    metadata: {labels: {app: traefik}}
    spec:
      containers:
      - name: traefik
        image: verbund.de/testbed/traefik:1
        imagePullPolicy: Never
        args:
        - --global.checkNewVersion=false
        - --entryPoints.http.address=:8000
        - --entryPoints.https.address=:8443
        - --entryPoints.https.http.tls=true
        - --providers.kubernetesIngress.allowEmptyServices=true
        # By default, a change can wait for 2 s.
        - --providers.providersThrottleDuration=100ms
        startupProbe: {tcpSocket: {port: 8443}, periodSeconds: 1, failureThreshold: 120}
---
# Traefik is not in the node's network, so that NetworkPolicies apply to its requests.
apiVersion: v1
kind: Service
metadata: {name: traefik, namespace: traefik}
spec:
  selector: {app: traefik}
  externalIPs: [$ADDRESS]
  ports: [{name: http, port: 80, targetPort: 8000}, {name: https, port: 443, targetPort: 8443}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: cert-manager, namespace: cert-manager}
spec:
  selector: {matchLabels: {app: cert-manager}}
  template:
    metadata: {labels: {app: cert-manager}}
    spec:
      containers:
      - name: controller
        image: verbund.de/testbed/cert-manager:1
        imagePullPolicy: Never
        args: [--namespace=cert-manager, --solver-image=verbund.de/testbed/acme-solver:1, --name-server=$NAME_SERVER]
