# `verbund apply` seals this Secret. Replace every value.
apiVersion: v1
kind: Secret
metadata: {name: gitea}
stringData:
  ADMIN_PASSWORD: replace-this-password                      # of the user alice, at the first start
  SECRET_KEY: replace-this-secret-key                        # gitea generate secret SECRET_KEY
  JWT_SECRET: replace-this-jwt-secret-0000000000000000000    # gitea generate secret JWT_SECRET
  S3_KEY_ID: GK000000000000000000000000                      # both as in the example `garage`
  S3_SECRET: "1111111111111111111111111111111111111111111111111111111111111111"
---
apiVersion: v1
kind: ConfigMap
metadata: {name: gitea}
data:
  start: |
    set -eu
    cat >/etc/gitea/app.ini <<END
    RUN_USER = git
    WORK_PATH = /var/lib/gitea
    [server]
    ROOT_URL = http://git.dvc.example/
    DISABLE_SSH = true
    APP_TEMP_PATH = /tmp
    GRACEFUL_HAMMER_TIME = 1s
    [database]
    DB_TYPE = postgres
    HOST = db-rw:5432
    NAME = app
    USER = app
    PASSWD = $DB_PASSWORD
    SSL_MODE = require
    ; By default, a connection lasts 3 s.
    CONN_MAX_LIFETIME = 10m
    MAX_IDLE_CONNS = 8
    DB_RETRY_BACKOFF = 500ms
    [attachment]
    STORAGE_TYPE = minio
    MINIO_ENDPOINT = s3.garage.svc:3900
    MINIO_LOCATION = garage
    MINIO_BUCKET = gitea
    MINIO_ACCESS_KEY_ID = $S3_KEY_ID
    MINIO_SECRET_ACCESS_KEY = $S3_SECRET
    [security]
    INSTALL_LOCK = true
    SECRET_KEY = $SECRET_KEY
    [oauth2]
    JWT_SECRET = $JWT_SECRET
    [service]
    DISABLE_REGISTRATION = true
    ; By default, these three keep databases or locks in the volume, which must not be copied while Gitea runs.
    [queue]
    TYPE = channel
    [indexer]
    ISSUE_INDEXER_TYPE = db
    [git]
    HOME_PATH = /tmp/home
    [session]
    PROVIDER = db
    [actions]
    ENABLED = false
    [cron.update_checker]
    ENABLED = false
    [log]
    LEVEL = Warn
    END
    gitea="/app/gitea/gitea --config /etc/gitea/app.ini"

    if [ ! -e /var/lib/gitea/has-admin ]; then
      $gitea migrate
      $gitea admin user list | grep -qw alice ||
        $gitea admin user create --admin --username alice --email alice@example.org \
          --password "$ADMIN_PASSWORD" --must-change-password=false
      touch /var/lib/gitea/has-admin
    fi

    # The copy can contain the lock of a push that was running, which would block its branch.
    if [ -n "${VERBUND_FILES_UNTIL:-}" ] && [ -d /var/lib/gitea/data/gitea-repositories ]; then
      find /var/lib/gitea/data/gitea-repositories -type f -name '*.lock' -exec rm {} +
    fi
    # It can also contain a branch without its commit. Git would then refuse every push to that repository.
    export GIT_REF_PARANOIA=0
    exec $gitea web
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: repositories}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gitea}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: gitea}}
  template:
    metadata: {labels: {app: gitea}}
    spec:
      terminationGracePeriodSeconds: 2
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000                # Verbund copies the files as this user
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: gitea
        image: docker.gitea.com/gitea:1.25.5-rootless
        command: [/bin/sh, /config/start]
        envFrom: [{secretRef: {name: gitea}}]
        env:
        - {name: DB_PASSWORD, valueFrom: {secretKeyRef: {name: db-app, key: password}}}
        - {name: TMPDIR, value: /tmp}
        # Each push starts Gitea's program three times. These need less CPU if they do not collect garbage.
        - {name: GOGC, value: "off"}
        - {name: GOMEMLIMIT, value: 400MiB}
        startupProbe: {httpGet: {path: /api/healthz, port: 3000}, periodSeconds: 1, failureThreshold: 300}
        resources: {requests: {cpu: 200m, memory: 512Mi}}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
        volumeMounts:
        - {name: repositories, mountPath: /var/lib/gitea}
        - {name: config, mountPath: /config}
        - {name: settings, mountPath: /etc/gitea}
        - {name: tmp, mountPath: /tmp}
      volumes:
      - {name: repositories, persistentVolumeClaim: {claimName: repositories}}
      - {name: config, configMap: {name: gitea}}
      - {name: settings, emptyDir: {medium: Memory}}
      - {name: tmp, emptyDir: {}}
---
# Clients use port 30300 of a node. For real users, put an Ingress with TLS in front instead.
apiVersion: v1
kind: Service
metadata: {name: gitea}
spec:
  type: NodePort
  selector: {app: gitea}
  publishNotReadyAddresses: true       # the only pod gets requests without waiting for its probe
  ports: [{name: http, port: 80, targetPort: 3000, nodePort: 30300}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: gitea}
spec:
  podSelector: {matchLabels: {app: gitea}}
  policyTypes: [Ingress, Egress]
  ingress: [{ports: [{port: 3000}]}]
  egress:
  - {to: [{podSelector: {matchLabels: {cnpg.io/cluster: db}}}], ports: [{port: 5432}]}
  - {to: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: garage}}}], ports: [{port: 3900}]}
