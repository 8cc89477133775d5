# What `verbund order serve` changes in the copy for each order, and what the customer gets.
entry: postgresql
workload: postgresql-muster
set:
  - {at: /spec/manifests/0/spec/template/spec/containers/0/command/2, parameter: connections, prefix: max_connections=}
  - {at: /spec/requirements/amounts/storageBytes, plans: {s: 1Gi, m: 4Gi}}
secrets:
  zugang: {POSTGRES_USER: {text: app}, POSTGRES_PASSWORD: random}
access:
  host: {text: "{order}.db.dataport.example"}
  user: {secret: zugang/POSTGRES_USER}
  password: {secret: zugang/POSTGRES_PASSWORD}
