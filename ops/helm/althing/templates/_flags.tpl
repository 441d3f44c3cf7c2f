{{/* Who a member is. A restore needs the same flags as the start after it. */}}
{{- define "althing.identityFlags" -}}
- --name=$(POD_NAME)
- --data-dir=/var/lib/althing/data
- --initial-advertise-peer-urls={{ include "althing.peerUrl" . | replace "POD" "$(POD_NAME)" }}
{{- end }}

{{/* How members reach each other. No flag depends on their number, so that a change of it restarts no pod. */}}
{{- define "althing.peerFlags" -}}
- --members-file=/members/peers
- --listen-peer-urls={{ include "althing.scheme" . }}://0.0.0.0:2380
{{- if .Values.tls.enabled }}
- --peer-cert-file=/tls/peer/tls.crt
- --peer-key-file=/tls/peer/tls.key
- --peer-trusted-ca-file=/tls/peer/ca.crt
{{- /* A pod's address changes, and DNS follows late. So a member is recognised by the name in its certificate. */}}
- --peer-skip-client-san-verification=true
{{- $hosts := list }}
{{- range until 7 }}
{{- $hosts = append $hosts (printf "%s-%d.%s" (include "althing.name" $) . (include "althing.peerDomain" $)) }}
{{- end }}
- --peer-cert-allowed-hostname={{ join "," $hosts }}
{{- end }}
{{- end }}

{{- define "althing.backupLocation" -}}
{{- if .Values.backup.claimName }}/var/backups/althing{{ else }}{{ .Values.backup.s3.url }}{{ end -}}
{{- end }}

{{/* The flags that follow from the chart's own values. */}}
{{- define "althing.flags" -}}
{{- $scheme := include "althing.scheme" . -}}
{{ include "althing.identityFlags" . }}
{{ include "althing.peerFlags" . }}
- --listen=0.0.0.0
{{- /* The clients of all protocols learn the host of this member from this URL. */}}
- --advertise-client-urls={{ $scheme }}://$(POD_NAME).{{ include "althing.clientDomain" . }}:2379
- --listen-metrics-urls=http://{{ ternary "0.0.0.0" "127.0.0.1" .Values.metrics.enabled }}:2381
{{- range (include "althing.protocolPorts" . | fromYaml).all }}
{{- if eq .scheme "tls" }}
- --{{ .flag }}=tls://0.0.0.0:{{ .port }}
{{- end }}
{{- end }}
{{- if .Values.protocols.dns.requireTls }}
- --dns-listen-udp=
{{- end }}
{{- $protocols := list }}
{{- range $name, $protocol := .Values.protocols }}
{{- if $protocol.enabled }}
{{- $protocols = append $protocols $name }}
{{- end }}
{{- end }}
- --protocols={{ join "," $protocols }}
{{- if .Values.tls.enabled }}
- --cert-file=/tls/client/tls.crt
- --key-file=/tls/client/tls.key
{{- if .Values.tls.clientCertificates }}
- --trusted-ca-file=/tls/client/ca.crt
- --client-cert-auth=true
{{- end }}
{{- end }}
{{- with .Values.backup }}
{{- range $flag, $value := dict "to" (include "althing.backupLocation" $) "s3-endpoint" .s3.endpoint "s3-region" .s3.region "interval" .interval "full-interval" .fullInterval "retention" .retention }}
{{- if $value }}
- {{ printf "--backup-%s=%s" $flag $value | quote }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- define "althing.settingFlags" -}}
{{- range $flag, $value := mergeOverwrite (dict "log-format" "json") .Values.settings }}
{{- /* Helm reads numbers from files as floating-point values, and would print large ones with an exponent. */}}
- {{ printf "--%s=%v" $flag (ternary (int64 $value) $value (kindIs "float64" $value)) | quote }}
{{- end }}
{{- end }}
