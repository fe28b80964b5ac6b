{{/* At most 52 characters, because Kubernetes derives a label from the name of a StatefulSet. The alert rules look for "rocketmq" in it. */}}
{{- define "rocketmq.name" -}}
{{- $name := contains "rocketmq" .Release.Name | ternary .Release.Name (printf "%s-rocketmq" .Release.Name) -}}
{{- if gt (len $name) 52 }}{{ fail (printf "the name %s is longer than 52 characters: choose a shorter release name" $name) }}{{ end -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]*$" $name) }}{{ fail (printf "%s is not a valid Service name: choose a release name that begins with a letter and contains no dots" $name) }}{{ end -}}
{{- $name -}}
{{- end }}

{{/* Takes the context and a component. */}}
{{- define "rocketmq.selector" -}}
app.kubernetes.io/name: rocketmq
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Takes the context, a suffix of the name, and a component. It ends within the labels, so that a caller can add some. */}}
{{- define "rocketmq.metadata" -}}
{{- $root := first . -}}
name: {{ include "rocketmq.name" $root }}{{ index . 1 }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "rocketmq.selector" . | nindent 2 }}
  app.kubernetes.io/version: {{ $root.Chart.AppVersion | quote }}
  app.kubernetes.io/managed-by: {{ $root.Release.Service }}
{{- end }}

{{/* The name of each replica lies directly below this one. */}}
{{- define "rocketmq.domain" -}}
{{ include "rocketmq.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Takes the context and a format, in which %[1]d is the index of a replica and %[2]s its host name. */}}
{{- define "rocketmq.replicas" -}}
{{- $root := first . -}}
{{- range $index := until 3 -}}
{{- if $index }};{{ end -}}
{{- printf (last $) $index (printf "%s-%d.%s" (include "rocketmq.name" $root) $index (include "rocketmq.domain" $root)) -}}
{{- end -}}
{{- end }}

{{- define "rocketmq.namesrvAddr" -}}
{{ include "rocketmq.replicas" (list . "%[2]s:9876") }}
{{- end }}

{{/* Takes the context and a suffix. The host names of that Service, separated by commas. */}}
{{- define "rocketmq.serviceHosts" -}}
{{- $root := first . -}}
{{- printf "%[1]s,%[1]s.%[2]s,%[1]s.%[2]s.svc,%[1]s.%[2]s.svc.%[3]s" (print (include "rocketmq.name" $root) (last .)) $root.Release.Namespace $root.Values.clusterDomain -}}
{{- end }}

{{- define "rocketmq.usersSecret" -}}
{{ .Values.auth.existingSecret | default (printf "%s-users" (include "rocketmq.name" .)) }}
{{- end }}

{{- define "rocketmq.tlsSecret" -}}
{{ .Values.tls.existingSecret | default (printf "%s-tls" (include "rocketmq.name" .)) }}
{{- end }}

{{/* Labels or annotations. Kubernetes accepts only strings, also for `true` and for a port. */}}
{{- define "rocketmq.strings" -}}
{{- range $key, $value := . }}
{{ quote $key }}: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
{{- end -}}
{{- end }}

{{- define "rocketmq.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
securityContext:
  runAsNonRoot: true
  {{- if not .Values.platformAssignsUser }}
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
{{- end }}

{{- define "rocketmq.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{/* With `--reuse-values`, Helm takes the values that it stored at the installation, which may lack a key. So the templates repeat their defaults. */}}
{{- define "rocketmq.bindAddress" -}}
{{ .Values.bindAddress | default "0.0.0.0" }}
{{- end }}

{{/*
Kubernetes restarts the pods from the last to the first, and with `Parallel` waits only for those that it has passed. So it would take a second
replica down while an earlier one is not ready. `lookup` finds nothing at an installation and in `helm template`.
*/}}
{{- define "rocketmq.checkMajority" -}}
{{- $unready := "" -}}
{{- range $index := until 3 -}}
{{- $name := printf "%s-%d" (include "rocketmq.name" $) $index -}}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace $name -}}
{{- $isReady := false -}}
{{- range dig "status" "conditions" list $pod -}}
{{- if and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp) }}{{ $isReady = true }}{{ end -}}
{{- end -}}
{{- if not $isReady -}}
{{- $unready = $name -}}
{{- else if $unready -}}
{{- fail (printf "%[1]s is not ready, so restarting %[2]s would make the replica set unavailable. Wait until %[1]s is ready. If you need this upgrade to repair it, set broker.updateStrategy=OnDelete and then delete %[1]s" $unready $name) -}}
{{- end -}}
{{- end -}}
{{- end }}
