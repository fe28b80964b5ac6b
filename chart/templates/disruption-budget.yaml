apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "rocketmq.metadata" (list . "" "broker") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "rocketmq.selector" (list . "broker") | nindent 6 }}
