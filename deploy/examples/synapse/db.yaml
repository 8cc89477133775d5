apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata: {name: db}
spec:
  instances: 1
  imageName: registry.example/postgresql:15    # an image for CloudNativePG
  storage: {size: 1Gi}
  resources: {requests: {cpu: 100m, memory: 256Mi}}
  bootstrap:
    initdb: {database: app, owner: app, encoding: UTF8, localeCollate: C, localeCType: C}   # Synapse needs the locale C
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: db}
spec:
  podSelector: {matchLabels: {cnpg.io/cluster: db}}
  policyTypes: [Ingress]
  ingress: [{from: [{podSelector: {matchLabels: {app: synapse}}}], ports: [{port: 5432}]}]
