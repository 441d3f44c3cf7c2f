{{- $monitor := .Values.metrics.serviceMonitor | default dict }}
{{- if $monitor.enabled }}
{{- $name := include "althing.name" . }}
{{- $labels := merge (include "althing.labels" . | fromYaml) ($monitor.labels | default dict) | toYaml }}
{{- /* The alerts and the dashboard take each job for one cluster, and expect its name to begin with "althing". */}}
{{- $job := printf "althing/%s/%s" .Release.Namespace .Release.Name }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "althing.selector" . | nindent 6 }}
  endpoints:
    - port: metrics
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ quote $job }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
      {{- with $monitor.loginSecretName }}
      basicAuth:
        username: {name: {{ quote . }}, key: username}
        password: {name: {{ quote . }}, key: password}
      {{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec: {{- .Files.Get "alerts.yml" | replace `job=~"althing.*"` (printf "job=%q" $job) | nindent 2 }}
{{- end }}
