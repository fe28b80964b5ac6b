{{- $auth := .Values.auth -}}
{{- if not $auth.existingSecret }}
{{- $saved := (lookup "v1" "Secret" .Release.Namespace (include "rocketmq.usersSecret" .)).data | default dict }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "rocketmq.metadata" (list . "-users" "broker") | nindent 2 }}
  annotations:
    # The volumes outlive the release, and the users in them have these passwords.
    helm.sh/resource-policy: keep
data:
  {{- range $key, $given := dict "admin-password" $auth.adminPassword "cluster-secret" $auth.clusterSecret }}
  {{ $key }}: {{ coalesce (b64enc $given) (get $saved $key) (randAlphaNum 32 | b64enc) | quote }}
  {{- end }}
  alternate-cluster-secret: {{ b64enc $auth.alternateClusterSecret | quote }}
{{- end }}
{{- if and .Values.tls.enabled (not .Values.tls.existingSecret) }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  {{- include "rocketmq.metadata" (list . "-tls" "broker") | nindent 2 }}
  annotations:
    # After a change to an existingSecret, the pods that have not restarted yet still mount this one.
    helm.sh/resource-policy: keep
data:
  {{- with (lookup "v1" "Secret" .Release.Namespace (include "rocketmq.tlsSecret" .)).data }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  {{- $name := include "rocketmq.name" . }}
  {{- $hosts := printf "*.%s,%s" (include "rocketmq.domain" .) (include "rocketmq.serviceHosts" (list . "-grpc")) | splitList "," | compact }}
  {{- $authority := genCA (printf "%s-ca" $name) 3650 }}
  {{- $certificate := genSignedCert $name nil (concat $hosts (.Values.tls.extraHosts | default list)) 3650 $authority }}
  ca.crt: {{ b64enc $authority.Cert }}
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
  {{- end }}
{{- end }}
