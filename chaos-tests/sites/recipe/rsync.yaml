# Copies the volume `files` of a workload to its standby, with rsync through stunnel.
# These manifests are from the manual of release 0.3. They must keep working unchanged.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: files, annotations: {verbund.de/data: replicated}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: copy}
data:
  mitte-1: nord.example:30873      # each cluster, and the address of the other one
  nord-1: mitte.example:30873
  send.sh: |
    cat > /tmp/stunnel.conf <<END
    client = yes
    connect = $(cat "/copy/$VERBUND_CLUSTER")
    PSKsecrets = /key/psk
    debug = err
    END
    export RSYNC_CONNECT_PROG='stunnel /tmp/stunnel.conf'
    mkdir -p /tmp/.copy
    rm -f /files/.copy/time
    keep=--backup-dir
    copy() {
      date -u +%FT%TZ > /tmp/.copy/time
      rsync -rlptO --delete --fsync --modify-window=-1 --timeout=60 --exclude=/.copy --exclude=/lost+found \
        ${keep:+"$keep=/.copy/replaced/$(cat /tmp/.copy/time)"} /files/ standby::files
      case $? in 0 | 24) keep= ;; *) return ;; esac    # 24: a file vanished meanwhile
      rsync -rtO --timeout=60 /tmp/.copy standby::files
    }
    trap 'stop=1' TERM
    until [ "$stop" ]; do copy; [ "$stop" ] || { sleep 60 & wait $!; }; done
    copy
  stunnel.conf: |
    foreground = yes
    debug = err
    [files]
    accept = 8873
    ciphers = PSK
    PSKsecrets = /key/psk
    exec = /usr/bin/rsync
    execArgs = rsync --daemon --config=/copy/rsyncd.conf
  rsyncd.conf: |
    [files]
    path = /files
    read only = no
    write only = yes
    use chroot = no
    munge symlinks = no
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: web
        image: registry.example/akten:1
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        volumeMounts: [{name: files, mountPath: /files}]
      initContainers:
      - name: sender
        restartPolicy: Always      # a sidecar: it stops after the application
        image: registry.example/rsync:1
        command: [sh, /copy/send.sh]
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        volumeMounts: [{name: files, mountPath: /files}, {name: copy, mountPath: /copy}, {name: key, mountPath: /key}]
      volumes:
      - {name: files, persistentVolumeClaim: {claimName: files}}
      - {name: copy, configMap: {name: copy}}
      - {name: key, secret: {secretName: copy-key, defaultMode: 288}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: receiver, annotations: {verbund.de/role: standby}}
spec:
  strategy: {type: Recreate}
  progressDeadlineSeconds: 604800  # for the first sync
  selector: {matchLabels: {app: receiver}}
  template:
    metadata: {labels: {app: receiver}}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: receiver
        image: registry.example/rsync:1
        command: [stunnel, /copy/stunnel.conf]
        readinessProbe:            # ready while the last complete sync is younger than 5 minutes
          exec: {command: [sh, -c, 'find /files/.copy/time -mmin -5 | grep .']}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        volumeMounts: [{name: files, mountPath: /files}, {name: copy, mountPath: /copy}, {name: key, mountPath: /key}]
      volumes:
      - {name: files, persistentVolumeClaim: {claimName: files}}
      - {name: copy, configMap: {name: copy}}
      - {name: key, secret: {secretName: copy-key, defaultMode: 288}}
---
apiVersion: v1
kind: Service
metadata: {name: receiver}
spec:
  type: NodePort
  publishNotReadyAddresses: true
  selector: {app: receiver}
  ports: [{port: 8873, nodePort: 30873}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: copy}
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
  ingress: [{ports: [{port: 8873}]}]
  egress: [{ports: [{port: 30873}]}]
