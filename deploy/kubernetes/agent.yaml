# Two agents for one cluster: one is active, the other one is on standby. If the active one is lost, the standby takes over within
# seconds, and workloads at fence level guard keep running. The Lease object verbund-agent elects the active one. The agents connect to
# their site's daemons; nothing outside the cluster connects to them. Inside the cluster, guards send requests to both addresses (UDP
# 7440, one datagram each way, answers signed with the agent's key), and the active agent answers.
#
# First create the Secrets verbund-agent (agent.json and agent.key from the directory that `verbund cluster add --agent-dir` wrote) and
# verbund-agent-passphrase, as the manual describes under "Clusters". Both agents have the same key. They keep all other state in the
# Lease object, so they need no volume and can run on any node.
#
# There are two Deployments instead of two replicas, so that each agent has its own address, which remains when a node is lost. Guards
# do not have to wait until the cluster has noticed the loss.
#
# The image (make image) contains /usr/bin/verbund and the guard, /usr/bin/verbund-guard, which an init container copies into each
# guarded pod. Set the image four times: for each agent's container, and for each --guard-image. deploy/chart renders the same with
# Helm.
apiVersion: v1
kind: Service
metadata:
  name: verbund-agent
  namespace: verbund-system
spec:
  # Guards must reach the agent even if a busy node delays its probes.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: verbund-agent
  ports:
  - name: guard-desk
    protocol: UDP
    port: 7440
    targetPort: guard-desk
---
apiVersion: v1
kind: Service
metadata:
  name: verbund-agent-2
  namespace: verbund-system
spec:
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: verbund-agent-2
  ports:
  - name: guard-desk
    protocol: UDP
    port: 7440
    targetPort: guard-desk
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: verbund-agent
  namespace: verbund-system
spec:
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: verbund-agent
  template:
    metadata:
      labels:
        app.kubernetes.io/name: verbund-agent
        app.kubernetes.io/part-of: verbund-agent
    spec:
      serviceAccountName: agent
      priorityClassName: system-cluster-critical
      # Run the agents on different nodes if possible, and replace them quickly when a node is lost.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/part-of: verbund-agent
      tolerations:
      - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
      - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      # Provides VERBUND_AGENT_SERVICE_HOST and VERBUND_AGENT_2_SERVICE_HOST, the addresses of the Services.
      enableServiceLinks: true
      containers:
      - name: agent
        image: verbund:latest
        command: [/usr/bin/verbund]
        # Without --kubeconfig and --simulated, the agent uses this cluster's API server, with the pod's ServiceAccount. Guards
        # cannot resolve names. If Services have IPv6 addresses, write "[$(VERBUND_AGENT_SERVICE_HOST)]:7440" and "[::]:7440".
        args:
        - cluster
        - agent
        - --data-dir=/var/lib/verbund
        - --enrolment=/etc/verbund/agent
        - --leader-elect
        - --guard-listen=0.0.0.0:7440
        - --guard-desk=$(VERBUND_AGENT_SERVICE_HOST):7440,$(VERBUND_AGENT_2_SERVICE_HOST):7440
        - --guard-image=verbund:latest
        - --metrics-listen=0.0.0.0:7441
        env:
        - name: VERBUND_PASSPHRASE_SOURCE
          value: credential:passphrase
        - name: CREDENTIALS_DIRECTORY
          value: /run/credentials/verbund
        ports:
        - name: guard-desk
          protocol: UDP
          containerPort: 7440
        - name: metrics
          containerPort: 7441
        # Returns 503 only if the agent has not checked the cluster for ten minutes.
        livenessProbe:
          httpGet: {path: /healthz, port: metrics}
          timeoutSeconds: 5
          failureThreshold: 12
        # An agent on standby is ready, too.
        readinessProbe:
          httpGet: {path: /readyz, port: metrics}
          periodSeconds: 2
          timeoutSeconds: 5
        resources:
          requests:
            cpu: 100m
            memory: 64Mi
          limits:
            memory: 512Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
        volumeMounts:
        # The encrypted key, readable for this process only, and data that the agent can create again.
        - name: state
          mountPath: /var/lib/verbund
        - name: enrolment
          mountPath: /etc/verbund/agent
          readOnly: true
        - name: passphrase
          mountPath: /run/credentials/verbund
          readOnly: true
      volumes:
      - name: state
        emptyDir: {}
      - name: enrolment
        secret:
          secretName: verbund-agent
          defaultMode: 0440
      - name: passphrase
        secret:
          secretName: verbund-agent-passphrase
          defaultMode: 0440
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: verbund-agent-2
  namespace: verbund-system
spec:
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: verbund-agent-2
  template:
    metadata:
      labels:
        app.kubernetes.io/name: verbund-agent-2
        app.kubernetes.io/part-of: verbund-agent
    spec:
      serviceAccountName: agent
      priorityClassName: system-cluster-critical
      # Run the agents on different nodes if possible, and replace them quickly when a node is lost.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/part-of: verbund-agent
      tolerations:
      - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
      - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      # Provides VERBUND_AGENT_SERVICE_HOST and VERBUND_AGENT_2_SERVICE_HOST, the addresses of the Services.
      enableServiceLinks: true
      containers:
      - name: agent
        image: verbund:latest
        command: [/usr/bin/verbund]
        # Without --kubeconfig and --simulated, the agent uses this cluster's API server, with the pod's ServiceAccount. Guards
        # cannot resolve names. If Services have IPv6 addresses, write "[$(VERBUND_AGENT_SERVICE_HOST)]:7440" and "[::]:7440".
        args:
        - cluster
        - agent
        - --data-dir=/var/lib/verbund
        - --enrolment=/etc/verbund/agent
        - --leader-elect
        - --guard-listen=0.0.0.0:7440
        - --guard-desk=$(VERBUND_AGENT_SERVICE_HOST):7440,$(VERBUND_AGENT_2_SERVICE_HOST):7440
        - --guard-image=verbund:latest
        - --metrics-listen=0.0.0.0:7441
        env:
        - name: VERBUND_PASSPHRASE_SOURCE
          value: credential:passphrase
        - name: CREDENTIALS_DIRECTORY
          value: /run/credentials/verbund
        ports:
        - name: guard-desk
          protocol: UDP
          containerPort: 7440
        - name: metrics
          containerPort: 7441
        # Returns 503 only if the agent has not checked the cluster for ten minutes.
        livenessProbe:
          httpGet: {path: /healthz, port: metrics}
          timeoutSeconds: 5
          failureThreshold: 12
        # An agent on standby is ready, too.
        readinessProbe:
          httpGet: {path: /readyz, port: metrics}
          periodSeconds: 2
          timeoutSeconds: 5
        resources:
          requests:
            cpu: 100m
            memory: 64Mi
          limits:
            memory: 512Mi
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
        volumeMounts:
        # The encrypted key, readable for this process only, and data that the agent can create again.
        - name: state
          mountPath: /var/lib/verbund
        - name: enrolment
          mountPath: /etc/verbund/agent
          readOnly: true
        - name: passphrase
          mountPath: /run/credentials/verbund
          readOnly: true
      volumes:
      - name: state
        emptyDir: {}
      - name: enrolment
        secret:
          secretName: verbund-agent
          defaultMode: 0440
      - name: passphrase
        secret:
          secretName: verbund-agent-passphrase
          defaultMode: 0440
---
# Allows guards to reach the agents from namespaces of workloads, and Prometheus to reach the metrics from namespaces with the label
# verbund.de/metrics=read. All other connections to the agents are blocked.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: verbund-agent
  namespace: verbund-system
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/part-of: verbund-agent
  policyTypes: [Ingress]
  ingress:
  - from:
    - namespaceSelector:
        matchLabels:
          verbund.de/fence: guard
    ports:
    - protocol: UDP
      port: guard-desk
  - from:
    - namespaceSelector:
        matchLabels:
          verbund.de/metrics: read
    ports:
    - port: metrics
---
# A drain leaves one agent running, also if both are on its node. Delete this in a cluster with one node, whose drain it would block.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: verbund-agent
  namespace: verbund-system
spec:
  minAvailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/part-of: verbund-agent
