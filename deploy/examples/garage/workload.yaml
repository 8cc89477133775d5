# S3 on three sites, with a bucket for the example `gitea`. A write is acknowledged once two sites have it, so one site may be lost.
# Set your organisation and sites. In garage.yaml, set the clusters, their addresses, and the secrets. Then run:
#   verbund apply -f workload.yaml
apiVersion: verbund.de/v1
kind: Workload
metadata: {name: garage}
spec:
  organisation: dataport
  requirements:                        # each site has all objects and keys, so use the requirements of the application
    zone: internal
    schutzbedarf: normal
    confidentiality: internal
    stage: production
    sites: [mitte, nord, sued]
  mode: {parallel: {copies: 3}}
  stopBudget: 2s
  failover: manual                     # a node stays with its volume, and catches up when its site returns
  manifestFiles: [garage.yaml]
