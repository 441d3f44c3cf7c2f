{{- /*
Members with empty volumes cannot tell a new installation from the loss of all volumes. So they create a cluster only
when this job asks them to. It is no hook, because `helm install --wait` would run a hook only after they are ready.
*/}}
{{- define "althing.creationPod" -}}
{{- $container := deepCopy .Values }}
{{- $_ := set $container "resources" (dict "requests" (dict "cpu" "100m") "limits" (dict "memory" "512Mi")) -}}
metadata:
  # Another name, so that the Services and the disruption budget do not take this pod for a member.
  labels: {{- merge (dict "app.kubernetes.io/name" "althing-create") (include "althing.labels" . | fromYaml) .Values.podLabels | toYaml | nindent 4 }}
spec:
  restartPolicy: OnFailure
  {{- include "althing.pod" . | nindent 2 }}
  containers:
    - name: create
      {{- include "althing.image" (dict "Values" $container "Chart" .Chart) | nindent 6 }}
      args:
        - serve
        - --create-cluster
        {{- include "althing.peerFlags" . | nindent 8 }}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        - {name: members, mountPath: /members, readOnly: true}
        {{- if .Values.tls.enabled }}
        - {name: peer-tls, mountPath: /tls/peer, readOnly: true}
        {{- end }}
  volumes:
    - {name: tmp, emptyDir: {}}
    - {name: members, configMap: {name: {{ include "althing.name" . }}-members}}
    {{- if .Values.tls.enabled }}
    - {name: peer-tls, secret: {secretName: {{ .Values.tls.peerSecretName | default .Values.tls.secretName | quote }}, defaultMode: 0440}}
    {{- end }}
{{- end }}

{{- $prefix := printf "%s-new-" (include "althing.name" .) }}
{{- /* An upgrade keeps a job that has not succeeded, because it may correct the values of a failed installation. */}}
{{- $isPending := .Release.IsInstall }}
{{- range (lookup "batch/v1" "Job" .Release.Namespace "").items }}
{{- if and (regexMatch (printf "^%s[0-9a-f]{6}$" $prefix) .metadata.name) (not (.status).succeeded) }}{{ $isPending = true }}{{ end }}
{{- end }}
{{- if and $isPending (eq .Values.clusterState "new") (not .Values.restore.cluster) }}
{{- $pod := include "althing.creationPod" . }}
apiVersion: batch/v1
kind: Job
metadata:
  # The pod of a job cannot be changed, so other values need another job.
  name: {{ $prefix }}{{ sha256sum $pod | trunc 6 }}
  labels: {{- include "althing.labels" . | nindent 4 }}
spec:
  template: {{- $pod | nindent 4 }}
{{- end }}
