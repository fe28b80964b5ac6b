{{- if .Values.console.enabled -}}
{{- $console := .Values.console -}}
{{- $selector := include "rocketmq.selector" (list . "console") | fromYaml | toJson -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "rocketmq.metadata" (list . "-console" "console") | nindent 2 }}
spec:
  # Sessions are kept in memory.
  replicas: 1
  selector:
    matchLabels: {{ $selector }}
  template:
    metadata:
      labels: {{ $selector }}
    spec:
      {{- include "rocketmq.pod" . | nindent 6 }}
      nodeSelector: {{ include "rocketmq.strings" $console.nodeSelector | fromYaml | toJson }}
      tolerations: {{ toJson $console.tolerations }}
      containers:
        - name: console
          {{- include "rocketmq.container" . | nindent 10 }}
          # It has no credentials: viewers log in as users of the cluster.
          args:
            - console
            - {{ include "rocketmq.bindAddress" . | print "--host=" | quote }}
            - --namesrvAddr={{ include "rocketmq.namesrvAddr" . }}
            - {{ append $console.allowedHosts (include "rocketmq.serviceHosts" (list . "-console")) | join "," | print "--allowedHosts=" | quote }}
            {{- if $console.readOnly }}
            - --readOnly
            {{- end }}
            {{- if .Values.tls.enabled }}
            - --tlsCa=/etc/rocketmq/tls/ca.crt
            {{- end }}
          ports:
            - { name: http, containerPort: 8082 }
          livenessProbe:
            httpGet: { path: '/?liveness', port: http }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /, port: http }
            timeoutSeconds: 5
          resources: {{ toJson $console.resources }}
          {{- if .Values.tls.enabled }}
          volumeMounts:
            - { name: tls, mountPath: /etc/rocketmq/tls, readOnly: true }
      volumes:
        - name: tls
          secret:
            secretName: {{ include "rocketmq.tlsSecret" . | quote }}
            items: [{ key: ca.crt, path: ca.crt }]
          {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "rocketmq.metadata" (list . "-console" "console") | nindent 2 }}
spec:
  selector: {{ $selector }}
  ports:
    - { name: http, port: 8082, targetPort: http }
{{- end }}
