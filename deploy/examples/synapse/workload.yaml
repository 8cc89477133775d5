# A Matrix server whose messages and media follow it to the standby. Both clusters need CloudNativePG.
# Set your organisation, the name (also in synapse.yaml), and the secrets in synapse.yaml. Then run:
#   verbund apply -f workload.yaml
# To create a user, run Synapse's `register_new_matrix_user` with the registration secret and the server's URL.
apiVersion: verbund.de/v1
kind: Workload
metadata: {name: synapse}
spec:
  organisation: dataport
  requirements: {zone: internal, schutzbedarf: normal, confidentiality: internal, stage: production}
  mode: {exclusive: {fence: data}}
  standby: {distance: georedundant}
  stopBudget: 2s
  failover: automatic
  rpo: 30                              # seconds of media that may be missing after a failover; no message is lost
  data:
    postgres: db
    volumes: [media]
    secrets: [db-app]                  # the database has the same password at both sites
  names: [{host: matrix.dvc.example}]
  manifestFiles: [db.yaml, synapse.yaml]
