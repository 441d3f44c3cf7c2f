apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "althing.name" . }}
  labels: {{- include "althing.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "althing.selector" . | nindent 6 }}
