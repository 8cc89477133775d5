# The file db.yaml of cloud.yaml. The test replaces the image.
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: {name: db}
spec:
  instances: 1
  imageName: $IMAGE
  storage: {size: 1Gi}
  resources: {requests: {cpu: 100m, memory: 256Mi}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: to-database}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: nextcloud}}
  policyTypes: [Egress]
  egress: [{to: [{podSelector: {matchLabels: {cnpg.io/cluster: db}}}], ports: [{port: 5432}]}]
