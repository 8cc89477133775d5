# Nextcloud's unchanged chart, with a database, a volume and Secrets that follow it to the standby.
apiVersion: verbund.de/v1
kind: Workload
metadata: {name: cloud}
spec:
  requirements: {zone: internal, schutzbedarf: normal, confidentiality: internal, stage: production}
  stopBudget: 10s

  mode: {exclusive: {fence: data}}
  standby: {distance: georedundant}
  failover: automatic
  rpo: 60                    # seconds of files; no row is lost
  data:
    postgres: db
    volumes: [cloud-nextcloud-nextcloud]
    secrets: [db-app, cloud-tls]
  names: [{host: cloud.dvc.example}]
  manifestFiles: [db.yaml]   # Cluster, NetworkPolicy

  chart:
    path: nextcloud
    values:
      nextcloud:
        host: cloud.dvc.example
        # Only root can listen below 1024.
        containerPort: 8080
        podSecurityContext:
          {runAsUser: 33, runAsGroup: 33, fsGroup: 33, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      persistence: {enabled: true, size: 1Gi}
      internalDatabase: {enabled: false}
      externalDatabase:
        enabled: true
        type: postgresql
        host: db-rw
        database: app
        existingSecret: {enabled: true, secretName: db-app, usernameKey: username, passwordKey: password}
