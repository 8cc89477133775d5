# Gitea with issues in PostgreSQL, repositories in a volume, and attachments in S3. Its clusters need CloudNativePG.
# Apply the example `garage` first. Set your organisation and sites, the name (also in gitea.yaml), and the secrets in gitea.yaml.
# Then run:
#   verbund apply -f workload.yaml
apiVersion: verbund.de/v1
kind: Workload
metadata: {name: gitea}
spec:
  organisation: dataport
  requirements:
    zone: internal
    schutzbedarf: normal
    confidentiality: internal
    stage: production
    sites: [mitte, nord, sued]         # as for Garage, because Gitea uses the node in its own cluster
  mode: {exclusive: {fence: data}}
  standby: {distance: georedundant}
  stopBudget: 2s
  failover: automatic
  rpo: 30                              # seconds of pushes that may be missing after a failover; no issue or attachment is lost
  data:
    postgres: db
    volumes: [repositories]
    secrets: [db-app]                  # the database has the same password at both sites
  names: [{host: git.dvc.example}]
  manifestFiles: [db.yaml, gitea.yaml]
