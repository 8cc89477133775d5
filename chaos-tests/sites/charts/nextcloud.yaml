# Nextcloud by its makers' chart, with the charts of PostgreSQL and Redis on which it depends. `.ci/install/charts` downloads them.
apiVersion: verbund.de/v1
kind: Workload
metadata: {name: nextcloud}
spec:
  requirements:
    zone: internal
    schutzbedarf: normal
    confidentiality: internal
    stage: production
    networks: [landesnetz]
    storageClasses: [testbed]
    amounts: {cpuMillis: 400, memoryBytes: 1073741824, storageBytes: 34359738368, pods: 4}
  # The agent stops it and signs that it did. If the cluster cannot be reached, a person must confirm it.
  mode: {exclusive: {fence: agent}}
  standby: {distance: georedundant}
  stopBudget: 10000
  rto: 600
  rpo: 3600
  failover: ask
  chart:
    path: nextcloud
    values:
      nextcloud:
        host: cloud.example
        # Only root can listen below 1024.
        containerPort: 8080
        podSecurityContext:
          {runAsUser: 33, runAsGroup: 33, fsGroup: 33, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
        securityContext: &restricted {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        postgreSqlInitContainer: {securityContext: *restricted}
        configs:
          previews.config.php: |
            <?php $CONFIG = array ('enable_previews' => true);
        # The chart writes its file mode as 0o755.
        hooks: {before-starting: "echo starting"}
        extraEnv: [{name: PHP_MEMORY_LIMIT, value: 512M}]
      persistence: {enabled: true, size: 8Gi, nextcloudData: {enabled: true, size: 8Gi}}
      internalDatabase: {enabled: false}
      externalDatabase: {enabled: true, type: postgresql}
      postgresql: {enabled: true, primary: {persistence: {enabled: true, size: 8Gi}}}
      redis: {enabled: true, architecture: standalone, master: {persistence: {size: 8Gi}}}
