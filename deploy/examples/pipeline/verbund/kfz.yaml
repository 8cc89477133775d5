apiVersion: verbund.de/v1
kind: Workload
metadata: {name: kfz}
spec:
  requirements: {zone: internal, schutzbedarf: normal, confidentiality: internal, stage: production, networks: [landesnetz]}
  mode: {parallel: {copies: 2}}
  stopBudget: 10s
  failover: automatic
  names: [{host: kfz.dvc.example}]      # needs a DNS zone of the federation
  manifestFiles: [../overlays/production]
