apiVersion: v1
kind: Service
metadata:
  {{- include "rocketmq.metadata" (list . "" "broker") | nindent 2 }}
spec:
  clusterIP: None
  # The replicas need each other's names in order to become ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "rocketmq.selector" (list . "broker") | nindent 4 }}
  ports:
    - { name: namesrv, port: 9876, targetPort: namesrv }
    - { name: controller, port: 9878, targetPort: controller }
    - { name: broker, port: 10911, targetPort: broker }
    - { name: replication, port: 10912, targetPort: replication }
{{- if .Values.grpc.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "rocketmq.metadata" (list . "-grpc" "broker") | nindent 2 }}
  annotations: {{ include "rocketmq.strings" .Values.grpc.serviceAnnotations | fromYaml | toJson }}
spec:
  type: {{ .Values.grpc.serviceType }}
  # One gateway renews the messages of a client, which may open several connections.
  sessionAffinity: {{ .Values.grpc.sessionAffinity | default "ClientIP" }}
  selector:
    {{- include "rocketmq.selector" (list . "broker") | nindent 4 }}
  ports:
    - { name: grpc, port: 8081, targetPort: grpc }
{{- end }}
