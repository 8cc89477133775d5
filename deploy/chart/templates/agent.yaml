{{- /* deploy/kubernetes/agent.yaml explains each setting. With no value except the image, this chart renders the same. */}}
{{- $image := required "image is missing. Set it to the image of Verbund that the cluster's nodes can pull: --set image=REGISTRY/verbund:VERSION" .Values.image }}
{{- $any := .Values.ipv6 | ternary "[::]" "0.0.0.0" }}
{{- $desk := .Values.ipv6 | ternary "[$(%s)]:7440" "$(%s):7440" }}
{{- /* "helm upgrade --reuse-values" does not add the defaults of new values. */}}
{{- $proxy := .Values.proxy | default dict }}
{{- range $name, $own := dict "verbund-agent" $image "verbund-agent-2" (.Values.secondImage | default $image) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
spec:
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: {{ $name }}
  ports:
  - name: guard-desk
    protocol: UDP
    port: 7440
    targetPort: guard-desk
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
spec:
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ $name }}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: {{ $name }}
        app.kubernetes.io/part-of: verbund-agent
    spec:
      serviceAccountName: agent
      priorityClassName: {{ $.Values.priorityClassName | quote }}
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
      {{- with $.Values.tolerations }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      {{- with $.Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $.Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        {{- if not $.Values.openshift }}
        runAsUser: 65532
        fsGroup: 65532
        {{- end }}
        seccompProfile:
          type: RuntimeDefault
      enableServiceLinks: true
      containers:
      - name: agent
        image: {{ $own | quote }}
        command: [/usr/bin/verbund]
        args:
        - cluster
        - agent
        - --data-dir=/var/lib/verbund
        - --enrolment=/etc/verbund/agent
        - --leader-elect
        - --guard-listen={{ $any }}:7440
        - --guard-desk={{ printf $desk "VERBUND_AGENT_SERVICE_HOST" }},{{ printf $desk "VERBUND_AGENT_2_SERVICE_HOST" }}
        - --guard-image={{ $.Values.guardImage | default $image }}
        - --metrics-listen={{ $any }}:7441
        {{- if $.Values.guardImagePresent }}
        - --guard-image-present
        {{- end }}
        {{- if $.Values.openshift }}
        - --guard-user=cluster
        {{- end }}
        {{- if $.Values.registryCaConfigMap }}
        - --registry-ca=/etc/verbund/registry/ca.crt
        {{- end }}
        {{- with $.Values.imagesTo }}
        - --images-to={{ . }}
        {{- end }}
        {{- if and $.Values.imagesTo $.Values.imagesLoginSecret }}
        - --images-login=/etc/verbund/images/.dockerconfigjson
        {{- end }}
        {{- with $.Values.databaseSources }}
        - {{ printf "--database-sources=%s" (join "," .) | quote }}
        {{- end }}
        {{- with $.Values.copiers }}
        {{- /* Kubernetes replaces $(NAME) and $$ in arguments. */}}
        - {{ printf "--copiers=%s" (toJson .) | replace "$" "$$" | quote }}
        {{- end }}
        {{- if $proxy.address }}
        - {{ printf "--proxy-address=%s" $proxy.address | quote }}
        {{- if $proxy.credentialsSecret }}
        - --proxy-credentials-file=/etc/verbund/proxy/credentials
        {{- end }}
        {{- with $proxy.except }}
        - {{ printf "--proxy-except=%s" (join "," .) | quote }}
        {{- end }}
        {{- end }}
        {{- if ne $.Values.logLevel "info" }}
        - --log-level={{ $.Values.logLevel }}
        {{- end }}
        {{- if ne $.Values.logFormat "text" }}
        - --log-format={{ $.Values.logFormat }}
        {{- end }}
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
        livenessProbe:
          httpGet: {path: /healthz, port: metrics}
          timeoutSeconds: 5
          failureThreshold: 12
        readinessProbe:
          httpGet: {path: /readyz, port: metrics}
          periodSeconds: 2
          timeoutSeconds: 5
        resources:
          {{- toYaml $.Values.resources | nindent 10 }}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities:
            drop: [ALL]
        volumeMounts:
        - name: state
          mountPath: /var/lib/verbund
        - name: enrolment
          mountPath: /etc/verbund/agent
          readOnly: true
        - name: passphrase
          mountPath: /run/credentials/verbund
          readOnly: true
        {{- if $.Values.registryCaConfigMap }}
        - name: registry
          mountPath: /etc/verbund/registry
          readOnly: true
        {{- end }}
        {{- if and $.Values.imagesTo $.Values.imagesLoginSecret }}
        - name: images
          mountPath: /etc/verbund/images
          readOnly: true
        {{- end }}
        {{- if and $proxy.address $proxy.credentialsSecret }}
        - name: proxy
          mountPath: /etc/verbund/proxy
          readOnly: true
        {{- end }}
      volumes:
      - name: state
        emptyDir: {}
      - name: enrolment
        secret:
          secretName: {{ $.Values.enrolmentSecret | quote }}
          defaultMode: 0440
      - name: passphrase
        secret:
          secretName: {{ $.Values.passphraseSecret | quote }}
          defaultMode: 0440
      {{- if $.Values.registryCaConfigMap }}
      - name: registry
        configMap:
          name: {{ $.Values.registryCaConfigMap | quote }}
      {{- end }}
      {{- if and $.Values.imagesTo $.Values.imagesLoginSecret }}
      - name: images
        secret:
          secretName: {{ $.Values.imagesLoginSecret | quote }}
          defaultMode: 0440
      {{- end }}
      {{- if and $proxy.address $proxy.credentialsSecret }}
      - name: proxy
        secret:
          secretName: {{ $proxy.credentialsSecret | quote }}
          defaultMode: 0440
      {{- end }}
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: verbund-agent
  namespace: {{ .Release.Namespace }}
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
{{- if .Values.disruptionBudget }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: verbund-agent
  namespace: {{ .Release.Namespace }}
spec:
  minAvailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/part-of: verbund-agent
{{- end }}
