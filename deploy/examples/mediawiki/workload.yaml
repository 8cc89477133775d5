# A wiki whose pages, uploads, certificate and database password follow it to the standby. Both clusters need CloudNativePG,
# cert-manager and an ingress controller.
#
# 1. The official image of MediaWiki cannot connect to PostgreSQL. Build the Containerfile, and name your image in wiki.yaml.
# 2. Set your organisation, and the name here and in wiki.yaml. In wiki.yaml, also name your issuer and your ingress controller.
# 3. Apply the workload, and seal a password of at least 10 characters for the user Admin:
#      verbund apply -f workload.yaml
#      verbund secret set admin --workload mediawiki --from-file password=password.txt
# 4. Open https://wiki.dvc.example, log in as Admin, and choose "Upload file".
apiVersion: verbund.de/v1
kind: Workload
metadata: {name: mediawiki}
spec:
  organisation: dataport
  requirements:
    zone: internal
    schutzbedarf: normal
    confidentiality: internal
    stage: production
    amounts: {cpu: 500m, memory: 1Gi, storage: 4Gi, pods: 5}
  mode: {exclusive: {fence: data}}
  standby: {distance: georedundant}
  stopBudget: 2s
  failover: automatic
  rpo: 30                              # seconds of uploads that may be missing after a failover; no row is lost
  data:
    postgres: db
    volumes: [files]
    secrets: [db-app, wiki-tls]        # the installer writes the password of db-app into LocalSettings.php, in the volume
  secrets: [admin]                     # only the installer reads it; change the password in the wiki afterwards
  names: [{host: wiki.dvc.example}]
  manifestFiles: [db.yaml, wiki.yaml, configuration.yaml]
