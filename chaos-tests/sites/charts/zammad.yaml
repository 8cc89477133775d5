# Zammad by its makers' chart, with the charts of PostgreSQL, Redis and memcached on which it depends. `.ci/install/charts` downloads
# them.
apiVersion: verbund.de/v1
kind: Workload
metadata: {name: zammad}
spec:
  requirements:
    zone: internal
    schutzbedarf: normal
    confidentiality: internal
    stage: production
    networks: [landesnetz]
    storageClasses: [testbed]
    amounts: {cpuMillis: 200, memoryBytes: 268435456, storageBytes: 34359738368, pods: 8}
  mode: {parallel: {copies: 1}}
  standby: {distance: georedundant}
  stopBudget: 10000
  rto: 600
  rpo: 3600
  failover: ask
  # The chart mounts a claim for attachments that it does not create.
  manifests:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata: {name: attachments}
    spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 8Gi}}}
  chart:
    path: zammad
    values:
      zammadConfig:
        # The testbed has no operator for Elasticsearch.
        elasticsearch: {enabled: false, initialisation: false}
        postgresql: {options: pool=50}
        storageVolume: {enabled: true, existingClaim: attachments}
        # Recommended by the chart if privileged containers are forbidden.
        initContainers: {volumePermissions: {enabled: false}}
        tmpDirVolume: {emptyDir: {medium: Memory, sizeLimit: 100Mi}}
      # These charts pin images by digest, which no other image can have. Two of them lack settings that Pod Security requires.
      postgres:
        image: {tag: "18.4", imagePullPolicy: IfNotPresent}
        podSecurityContext: {seccompProfile: {type: RuntimeDefault}}
        config: {postgresql: {locale: C}}
      redis: {image: {tag: "8.10.0", pullPolicy: IfNotPresent}}
      memcached:
        image: {tag: "1.6.45", pullPolicy: IfNotPresent}
        podSecurityContext: {seccompProfile: {type: RuntimeDefault}}
        containerSecurityContext: {capabilities: {drop: [ALL]}}
