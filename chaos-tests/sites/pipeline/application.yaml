# An application that another tool has installed. Each pod writes a random file into an empty volume.
apiVersion: v1
kind: Secret
metadata: {name: db}
stringData: {password: "geheim"}
---
apiVersion: v1
kind: Service
metadata:
  name: web
  labels:
    app: web
    soon-removed: "yes"
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: uploads}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  strategy: {type: Recreate}
  template:
    metadata: {labels: {app: web}}
    spec:
      volumes: [{name: data, persistentVolumeClaim: {claimName: uploads}}]
      securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: main
        image: verbund.de/testbed/busybox:1
        imagePullPolicy: Never
        command: [sh, -c, "trap 'exit 0' TERM; [ -e /data/born ] || cat /proc/sys/kernel/random/uuid > /data/born; sleep 9999 & wait"]
        volumeMounts: [{name: data, mountPath: /data}]
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Mi}}}
  template:
    metadata: {labels: {app: db}}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: main
        image: verbund.de/testbed/busybox:1
        imagePullPolicy: Never
        command: [sh, -c, "trap 'exit 0' TERM; [ -e /data/born ] || cat /proc/sys/kernel/random/uuid > /data/born; sleep 9999 & wait"]
        volumeMounts: [{name: data, mountPath: /data}]
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
