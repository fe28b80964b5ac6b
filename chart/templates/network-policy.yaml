{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "rocketmq.metadata" (list . "" "broker") | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "rocketmq.selector" (list . "broker") | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 8081 }, { port: 9876 }, { port: 10909 }, { port: 10911 }, { port: 10915 }]
    - ports: [{ port: 9878 }, { port: 10912 }]
      from:
        - podSelector:
            matchLabels:
              {{- include "rocketmq.selector" (list . "broker") | nindent 14 }}
{{- end }}
