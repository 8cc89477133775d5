# `verbund apply` seals this Secret. Replace every value.
apiVersion: v1
kind: Secret
metadata: {name: garage}
stringData:
  # The nodes' keys follow from this one, so it cannot change later.
  GARAGE_RPC_SECRET: "2222222222222222222222222222222222222222222222222222222222222222"   # openssl rand -hex 32
  GARAGE_ADMIN_TOKEN: replace-this-admin-token
  S3_KEY_ID: GK000000000000000000000000                                                   # GK, then openssl rand -hex 12
  S3_SECRET: "1111111111111111111111111111111111111111111111111111111111111111"           # openssl rand -hex 32
---
apiVersion: v1
kind: ConfigMap
metadata: {name: garage}
data:
  # Each cluster, and the address at which the others reach its Service `garage`.
  nodes: |
    mitte-1 garage.mitte.example:30901
    nord-1 garage.nord.example:30901
    sued-1 garage.sued.example:30901
  # A node is known by its public key. Each site derives all three keys, so that nobody has to collect them.
  keys: |
    seed() { printf '%s %s' "$GARAGE_RPC_SECRET" "$1" | openssl dgst -sha256 -binary; }
    # The prefix makes the seed an Ed25519 key in PKCS #8.
    public_key() {
      { printf '\60\56\2\1\0\60\5\6\3\53\145\160\4\42\4\40'; seed "$1"; } | openssl pkey -inform DER -pubout -outform DER | tail -c 32
    }
    node_id() { public_key "$1" | od -An -v -tx1 | tr -d ' \n'; }
  configure: |
    set -eu
    . /config/keys
    here=$(sed -n "s/^$VERBUND_CLUSTER //p" /config/nodes)
    [ -n "$here" ] || { echo "the ConfigMap garage does not list the cluster $VERBUND_CLUSTER under nodes" >&2; exit 1; }

    umask 077
    mkdir -p /data/meta
    public_key "$VERBUND_CLUSTER" >/data/meta/node_key.pub
    seed "$VERBUND_CLUSTER" | cat - /data/meta/node_key.pub >/data/meta/node_key

    cat >/settings/garage.toml <<END
    metadata_dir = "/data/meta"
    data_dir = "/data/blocks"
    db_engine = "sqlite"
    metadata_fsync = true
    data_fsync = true
    replication_factor = 3
    # A request can ask a silent node first, and then waits this long (default: 5 minutes). Raise it if your links are slow.
    rpc_timeout_msec = 500
    rpc_bind_addr = "0.0.0.0:3901"
    rpc_public_addr = "$here"
    bootstrap_peers = [$(while read -r cluster address; do printf '"%s@%s",' "$(node_id "$cluster")" "$address"; done </config/nodes)]
    [s3_api]
    api_bind_addr = "0.0.0.0:3900"
    s3_region = "garage"
    [admin]
    api_bind_addr = "0.0.0.0:3903"
    END
  # Creates the layout, the key and the bucket, unless they exist.
  setup: |
    set -eu
    . /config/keys
    api() { curl -fsS -m 10 -H "Authorization: Bearer $GARAGE_ADMIN_TOKEN" "http://admin:3903/v2/$1" ${2:+-d "$2"} | tr -d ' \n' | grep .; }
    until api GetClusterHealth | grep -q '"connectedNodes":3'; do echo "waiting for three nodes"; sleep 1; done

    if api GetClusterLayout | grep -q '"version":0'; then
      while read -r cluster _; do
        node=$(node_id "$cluster")
        api UpdateClusterLayout '{"roles": [{"id": "'"$node"'", "zone": "'"$cluster"'", "capacity": 1000000000, "tags": []}]}'
      done </config/nodes
      api ApplyClusterLayout '{"version": 1}'
    fi >/dev/null

    api ListKeys | grep -q "$S3_KEY_ID" ||
      api ImportKey '{"name": "gitea", "accessKeyId": "'"$S3_KEY_ID"'", "secretAccessKey": "'"$S3_SECRET"'"}' >/dev/null
    api ListBuckets | grep -q '"gitea"' || api CreateBucket '{"globalAlias": "gitea"}' >/dev/null
    bucket=$(api 'GetBucketInfo?globalAlias=gitea' | sed 's/^{"id":"\([0-9a-f]*\)".*/\1/')
    rights='"permissions": {"read": true, "write": true}'
    api AllowBucketKey '{"bucketId": "'"$bucket"'", "accessKeyId": "'"$S3_KEY_ID"'", '"$rights"'}' >/dev/null
    echo "the bucket gitea is ready"
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: garage
  annotations: {verbund.de/data: replicated}     # Garage copies the objects itself
spec:
  serviceName: garage
  selector: {matchLabels: {app: garage}}
  template:
    metadata: {labels: {app: garage}}
    spec:
      terminationGracePeriodSeconds: 2
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      initContainers:
      - name: configure                          # Garage's image has no shell
        image: docker.io/library/buildpack-deps:bookworm-curl
        command: [/bin/sh, /config/configure]
        envFrom: [{secretRef: {name: garage}}]
        resources: {requests: {cpu: 10m, memory: 16Mi}}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: config, mountPath: /config}
        - {name: settings, mountPath: /settings}
      containers:
      - name: garage
        image: docker.io/dxflrs/garage:v2.2.0
        command: [/garage, server]
        envFrom: [{secretRef: {name: garage}}]
        env:
        - {name: GARAGE_CONFIG_FILE, value: /settings/garage.toml}
        - {name: RUST_LOG, value: garage=warn}
        startupProbe: {tcpSocket: {port: 3900}, periodSeconds: 1, failureThreshold: 300}
        resources: {requests: {cpu: 50m, memory: 128Mi}}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
        volumeMounts:
        - {name: data, mountPath: /data}
        - {name: settings, mountPath: /settings}
      volumes:
      - {name: config, configMap: {name: garage}}
      - {name: settings, emptyDir: {}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: setup
  annotations: {verbund.de/clusters: mitte-1}    # only one cluster, so that there is only one bucket
spec:
  template:
    metadata: {labels: {app: setup}}
    spec:
      restartPolicy: OnFailure
      terminationGracePeriodSeconds: 1
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: setup
        image: docker.io/library/buildpack-deps:bookworm-curl
        command: [/bin/sh, /config/setup]
        envFrom: [{secretRef: {name: garage}}]
        resources: {requests: {cpu: 10m, memory: 16Mi}}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        volumeMounts: [{name: config, mountPath: /config}]
      volumes: [{name: config, configMap: {name: garage}}]
---
# For the other sites. Garage encrypts this connection, and accepts only nodes with the RPC secret.
apiVersion: v1
kind: Service
metadata: {name: garage}
spec:
  type: NodePort
  selector: {app: garage}
  publishNotReadyAddresses: true
  ports: [{name: rpc, port: 3901, nodePort: 30901}]
---
# For applications in this cluster: s3.garage.svc:3900. They never depend on a node at a lost site.
apiVersion: v1
kind: Service
metadata: {name: s3}
spec:
  selector: {app: garage}
  ports: [{name: s3, port: 3900}]
---
apiVersion: v1
kind: Service
metadata: {name: admin}
spec:
  selector: {app: garage}
  ports: [{name: admin, port: 3903}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: garage}
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
  ingress:
  - {ports: [{port: 3901}]}
  - {from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: gitea}}}], ports: [{port: 3900}]}
  - {from: [{podSelector: {}}], ports: [{port: 3903}]}
  egress:
  - {ports: [{port: 30901}, {port: 3901}]}
  - {to: [{podSelector: {}}], ports: [{port: 3903}]}
