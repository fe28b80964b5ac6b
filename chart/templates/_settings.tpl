{{/* The settings on which the other templates rely. Kubernetes replaces $(NAME) by the variables that statefulset.yaml defines. */}}
{{- define "rocketmq.brokerSettings" -}}
{{- if gt (int (default 1 .Values.broker.config.brokerProcesses)) 1 }}
{{- fail "brokerProcesses does not support replication, and the chart runs a replica set: remove it from broker.config" }}
{{- end }}
brokerClusterName: {{ .Values.clusterName | quote }}
brokerName: {{ .Values.brokerName | quote }}
brokerIP1: $(POD_NAME).{{ include "rocketmq.domain" . }}
bindAddress: {{ include "rocketmq.bindAddress" . | quote }}
listenPort: 10911
haListenPort: 10912
grpcServerPort: {{ .Values.grpc.enabled | ternary 8081 -1 }}
managementAddress: {{ include "rocketmq.bindAddress" . | quote }}
managementPort: 10915
managementHttps: {{ .Values.tls.enabled }}
storePathRootDir: /data/store
namesrvAddr: {{ include "rocketmq.namesrvAddr" . }}
enableInnerNamesrv: true
enableControllerMode: true
controllerAddr: {{ include "rocketmq.replicas" (list . "%[2]s:9878") }}
authenticationEnabled: true
authorizationEnabled: true
initAuthenticationUser: '{"username":"admin","password":"$(ADMIN_PASSWORD)"}'
innerClientAuthenticationCredentials: '{"accessKey":"cluster","secretKey":"$(CLUSTER_SECRET)"}'
{{- if .Values.tls.enabled }}
haTlsEnable: true
tls.server.mode: enforcing
{{- range list "server" "client" }}
tls.{{ . }}.certPath: /etc/rocketmq/tls/tls.crt
tls.{{ . }}.keyPath: /etc/rocketmq/tls/tls.key
tls.{{ . }}.trustCertPath: /etc/rocketmq/tls/ca.crt
{{- end }}
{{- else if not .Values.broker.config.haAllowedAddresses }}
{{- fail "without TLS, the replication port does not authenticate its peers: set broker.config.haAllowedAddresses to the address range of the pods" }}
{{- end }}
{{- end }}

{{- define "rocketmq.namesrvSettings" -}}
listenPort: 9876
kvConfigPath: /data/namesrv/kvConfig.json
# A name server does not know the users of the brokers, so routes are readable without a login.
authenticationWhitelist: '101,105,106'
authorizationWhitelist: '101,105,106'
enableControllerInNamesrv: true
controllerDLegerPeers: {{ include "rocketmq.replicas" (list . "n%[1]d-%[2]s:9878") }}
controllerDLegerSelfId: n$(POD_INDEX)
controllerStorePath: /data/controller
{{- end }}

{{/* Settings as variables. Takes their `prefix`, the `fixed` ones as YAML, and those `given` in the values. */}}
{{- define "rocketmq.variables" -}}
{{- $settings := fromYaml .fixed -}}
{{- range $key, $value := .given -}}
{{- if hasKey $settings $key }}{{ fail (printf "%s is managed by the chart: remove it from your values" $key) }}{{ end -}}
{{- $_ := set $settings $key $value -}}
{{- end -}}
{{- range $key, $value := $settings }}
- name: {{ $.prefix }}{{ regexReplaceAll "([a-z0-9])([A-Z])" $key "${1}_${2}" | replace "." "_" | upper }}
  {{- /* Helm reads numbers as floats, and would print a large one with an exponent. */}}
  value: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
{{- end -}}
{{- end }}
