# The addresses for each kind of client. Applications can read them with envFrom.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "althing.name" . }}-addresses
  labels: {{- include "althing.labels" . | nindent 4 }}
data: {{- include "althing.addresses" . | nindent 2 }}
