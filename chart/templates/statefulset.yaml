{{- $broker := .Values.broker -}}
{{- $selector := include "rocketmq.selector" (list . "broker") | fromYaml | toJson -}}
{{- $users := include "rocketmq.usersSecret" . -}}
{{- $scheme := .Values.tls.enabled | ternary "HTTPS" "HTTP" -}}
{{- $strategy := $broker.updateStrategy | default "RollingUpdate" -}}
{{- if and .Release.IsUpgrade (eq $strategy "RollingUpdate") }}{{ include "rocketmq.checkMajority" . }}{{ end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "rocketmq.metadata" (list . "" "broker") | nindent 2 }}
spec:
  # Each pod has a controller, and their number cannot change.
  replicas: 3
  serviceName: {{ include "rocketmq.name" . }}
  # No replica becomes ready alone. Updates still take one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: {{ $strategy }}
    {{- if eq $strategy "RollingUpdate" }}
    rollingUpdate: { partition: 0 }
    {{- else }}
    # Removes the default that the API server has filled in.
    rollingUpdate: null
    {{- end }}
  selector:
    matchLabels: {{ $selector }}
  template:
    metadata:
      labels: {{ $selector }}
      annotations:
        checksum/auth: {{ toJson .Values.auth | sha256sum | quote }}
        {{- with $broker.podAnnotations }}
        {{- include "rocketmq.strings" . | trim | nindent 8 }}
        {{- end }}
    spec:
      {{- include "rocketmq.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 30
      priorityClassName: {{ $broker.priorityClassName | quote }}
      nodeSelector: {{ include "rocketmq.strings" $broker.nodeSelector | fromYaml | toJson }}
      tolerations: {{ toJson $broker.tolerations }}
      affinity:
        podAntiAffinity:
          {{- if eq $broker.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {{ $selector }}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
            - weight: 100
              podAffinityTerm:
                topologyKey: {{ . }}
                labelSelector:
                  matchLabels: {{ $selector }}
            {{- end }}
      {{- if .Values.backup.restoreFrom }}
      initContainers:
        - name: restore
          {{- include "rocketmq.container" . | nindent 10 }}
          # It runs at each start of the pod and may be killed, so the store gets its name only when it is complete.
          command: [sh, -ec]
          args:
            - |
              if [ -e /data/store ]; then echo 'nothing is restored, because this volume has a store'; exit; fi
              rm -rf /data/restoring
              rocketmq restore --from /backups/{{ .Values.backup.restoreFrom }} --to /data/restoring
              mv /data/restoring /data/store
              sync /data
          resources: {{ toJson $broker.resources }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: backups, mountPath: /backups, readOnly: true }
      {{- end }}
      containers:
        - name: broker
          {{- include "rocketmq.container" . | nindent 10 }}
          args: [broker]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: POD_INDEX
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" }
            - name: ADMIN_PASSWORD
              valueFrom:
                secretKeyRef: { name: {{ $users | quote }}, key: admin-password }
            - name: CLUSTER_SECRET
              valueFrom:
                secretKeyRef: { name: {{ $users | quote }}, key: cluster-secret }
            - name: ROCKETMQ_INNER_CLIENT_ALTERNATE_SECRET_KEY
              valueFrom:
                secretKeyRef: { name: {{ $users | quote }}, key: alternate-cluster-secret, optional: true }
            {{- include "rocketmq.variables" (dict "prefix" "ROCKETMQ_" "fixed" (include "rocketmq.brokerSettings" .) "given" $broker.config) | trim | nindent 12 }}
            {{- include "rocketmq.variables" (dict "prefix" "ROCKETMQ_INNER_NAMESRV_" "fixed" (include "rocketmq.namesrvSettings" .) "given" $broker.namesrvConfig) | trim | nindent 12 }}
            # For `kubectl exec ... -- rocketmq <command>`.
            - { name: NAMESRV_ADDR, value: $(ROCKETMQ_NAMESRV_ADDR) }
            - { name: ROCKETMQ_ACCESS_KEY, value: admin }
            - { name: ROCKETMQ_SECRET_KEY, value: $(ADMIN_PASSWORD) }
            {{- if .Values.tls.enabled }}
            - { name: ROCKETMQ_TLS_CA, value: /etc/rocketmq/tls/ca.crt }
            {{- end }}
            {{- with $broker.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - { name: namesrv, containerPort: 9876 }
            - { name: controller, containerPort: 9878 }
            - { name: vip, containerPort: 10909 }
            - { name: broker, containerPort: 10911 }
            - { name: replication, containerPort: 10912 }
            - { name: management, containerPort: 10915 }
            {{- if .Values.grpc.enabled }}
            - { name: grpc, containerPort: 8081 }
            {{- end }}
          startupProbe:
            httpGet: { path: /healthz, port: management, scheme: {{ $scheme }} }
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          # A broker responds while it recovers its store, however long that takes. The threshold allows for a disk that stalls.
          # A fail-over does not wait for this probe.
          livenessProbe:
            httpGet: { path: /healthz, port: management, scheme: {{ $scheme }} }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 30
          readinessProbe:
            httpGet: { path: /readyz, port: management, scheme: {{ $scheme }} }
            # Unlike minReadySeconds, this also holds up the drain of the next node.
            initialDelaySeconds: {{ $broker.readyDelaySeconds }}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 3
          resources: {{ toJson $broker.resources }}
          volumeMounts:
            - { name: data, mountPath: /data }
            {{- if .Values.tls.enabled }}
            - { name: tls, mountPath: /etc/rocketmq/tls, readOnly: true }
            {{- end }}
      volumes:
        {{- if .Values.tls.enabled }}
        - name: tls
          secret: { secretName: {{ include "rocketmq.tlsSecret" . | quote }} }
        {{- end }}
        {{- if .Values.backup.restoreFrom }}
        - name: backups
          persistentVolumeClaim: { claimName: {{ quote .Values.backup.existingClaim }}, readOnly: true }
        {{- end }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $broker.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ quote $broker.storage.size }} }
