# `verbund apply` seals this Secret. Replace each value with the output of `openssl rand -hex 32`.
apiVersion: v1
kind: Secret
metadata: {name: synapse}
stringData:
  secrets.yaml: |
    registration_shared_secret: replace-this-registration-secret
    macaroon_secret_key: replace-this-macaroon-secret
---
apiVersion: v1
kind: ConfigMap
metadata: {name: synapse}
data:
  start: |
    set -eu
    synapse="python -m synapse.app.homeserver -c /config/homeserver.yaml -c /secrets/secrets.yaml"
    # The signing key is in the volume, so the standby gets the same one.
    [ -e /data/signing.key ] || $synapse --generate-keys
    exec $synapse
  homeserver.yaml: |
    server_name: matrix.dvc.example
    report_stats: false
    listeners: [{port: 8008, bind_addresses: [0.0.0.0], type: http, resources: [{names: [client]}]}]
    database: {name: psycopg2, args: {host: db-rw, dbname: app, user: app, sslmode: require, cp_min: 2, cp_max: 5}}
    # After a failover, a late file answers 404 until it is put back.
    media_store_path: /data/media
    signing_key_path: /data/signing.key
    log_config: /config/log.yaml
    # This server does not federate.
    trusted_key_servers: []
    federation_domain_whitelist: []
    presence: {enabled: false}
    # The default allows a user one message in five seconds.
    rc_message: {per_second: 10, burst_count: 50}
  log.yaml: |
    version: 1
    handlers: {console: {class: logging.StreamHandler}}
    root: {level: WARNING, handlers: [console]}
    disable_existing_loggers: false
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: media}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: synapse}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: synapse}}
  template:
    metadata: {labels: {app: synapse}}
    spec:
      terminationGracePeriodSeconds: 2
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 991                 # Verbund copies the files as this user
        runAsGroup: 991
        fsGroup: 991
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: synapse
        image: ghcr.io/element-hq/synapse:v1.163.2
        command: [/bin/sh, /config/start]
        env:
        - {name: PGPASSWORD, valueFrom: {secretKeyRef: {name: db-app, key: password}}}
        startupProbe: {httpGet: {path: /health, port: 8008}, periodSeconds: 1, failureThreshold: 300}
        resources: {requests: {cpu: 200m, memory: 256Mi}}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
        volumeMounts:
        - {name: media, mountPath: /data}
        - {name: config, mountPath: /config}
        - {name: secrets, mountPath: /secrets}
        - {name: tmp, mountPath: /tmp}
      volumes:
      - {name: media, persistentVolumeClaim: {claimName: media}}
      - {name: config, configMap: {name: synapse}}
      - {name: secrets, secret: {secretName: synapse}}
      - {name: tmp, emptyDir: {}}
---
# Clients use port 30008 of a node. For real users, put an Ingress with TLS in front instead.
apiVersion: v1
kind: Service
metadata: {name: synapse}
spec:
  type: NodePort
  selector: {app: synapse}
  publishNotReadyAddresses: true       # the only pod gets requests without waiting for its probe
  ports: [{name: http, port: 80, targetPort: 8008, nodePort: 30008}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: synapse}
spec:
  podSelector: {matchLabels: {app: synapse}}
  policyTypes: [Ingress, Egress]
  ingress: [{ports: [{port: 8008}]}]
  egress: [{to: [{podSelector: {matchLabels: {cnpg.io/cluster: db}}}], ports: [{port: 5432}]}]
