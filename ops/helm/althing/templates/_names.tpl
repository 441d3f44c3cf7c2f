{{- define "althing.name" -}}
{{- if contains "althing" .Release.Name }}{{ .Release.Name }}{{ else }}{{ .Release.Name }}-althing{{ end -}}
{{- end }}

{{- define "althing.selector" -}}
app.kubernetes.io/name: althing
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "althing.labels" -}}
{{ include "althing.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "althing.scheme" -}}
{{- ternary "https" "http" .Values.tls.enabled -}}
{{- end }}

{{- define "althing.token" -}}
{{- .Values.clusterToken | default (printf "%s-%s" .Release.Namespace (include "althing.name" .)) -}}
{{- end }}

{{/* What follows a pod's name in the host name at which the other members reach it. */}}
{{- define "althing.peerDomain" -}}
{{ include "althing.name" . }}-members.{{ .Release.Namespace }}.svc
{{- end }}

{{- define "althing.peerUrl" -}}
{{ include "althing.scheme" . }}://POD.{{ include "althing.peerDomain" . }}:2380
{{- end }}

{{/* What follows a pod's name in the host name that clients are given. */}}
{{- define "althing.clientDomain" -}}
{{- .Values.external.domain | default (include "althing.peerDomain" .) -}}
{{- end }}

{{/* A text for each member, with its name in place of POD. Takes the root, the text and a separator. */}}
{{- define "althing.forEachMember" -}}
{{- $root := index . 0 }}
{{- $texts := list }}
{{- range $number := until (int $root.Values.members) }}
{{- $texts = append $texts (replace "POD" (printf "%s-%d" (include "althing.name" $root) $number) (index $ 1)) }}
{{- end }}
{{- join (index . 2) $texts }}
{{- end }}

{{/* The ports of the protocols that are on, as a list under the key "all". */}}
{{- define "althing.protocolPorts" -}}
{{- /* generated: chart-ports */}}
{{- $known := list
  (dict "of" "apollo" "name" "apollo" "port" 8080 "flag" "apollo-listen-urls")
  (dict "of" "consul" "name" "consul" "port" 8500 "flag" "consul-listen-urls")
  (dict "of" "dns" "name" "dns-tcp" "port" 8600 "flag" "dns-listen-tcp")
  (dict "of" "dns" "name" "dns-udp" "port" 8600 "flag" "dns-listen-udp" "protocol" "UDP")
  (dict "of" "kubernetes" "name" "kubernetes" "port" 6443 "flag" "kubernetes-listen-urls")
  (dict "of" "nacos" "name" "nacos" "port" 8848 "flag" "nacos-listen-urls")
  (dict "of" "nacos" "name" "nacos-grpc" "port" 9848 "flag" "nacos-grpc-listen-urls")
  (dict "of" "redis" "name" "redis" "port" 6379 "flag" "redis-listen-urls")
  (dict "of" "rocketmq" "name" "rocketmq" "port" 8081 "flag" "rocketmq-listen-urls")
  (dict "of" "rocketmq" "name" "namesrv" "port" 9876 "flag" "rocketmq-classic-listen-urls")
  (dict "of" "seata" "name" "seata" "port" 8091 "flag" "seata-listen-urls")
  (dict "of" "zookeeper" "name" "zookeeper" "port" 2181 "flag" "zookeeper-listen-urls")
}}
{{- /* end */}}
{{- $all := list }}
{{- range $known }}
{{- $values := get $.Values.protocols .of | default dict }}
{{- if and $values.enabled (not (and .protocol $values.requireTls)) }}
{{- $scheme := ternary "tls" (lower (.protocol | default "TCP")) (eq $values.requireTls true) }}
{{- $all = append $all (merge (dict "scheme" $scheme) . (dict "protocol" "TCP")) }}
{{- end }}
{{- end }}
{{- toYaml (dict "all" $all) }}
{{- end }}

{{- define "althing.servicePorts" -}}
- {name: clients, port: 2379}
{{- range (include "althing.protocolPorts" . | fromYaml).all }}
- {name: {{ .name }}, port: {{ .port }}, protocol: {{ .protocol }}}
{{- end }}
{{- end }}

{{/* What each kind of client is configured with. */}}
{{- define "althing.addresses" -}}
{{- $protocols := .Values.protocols }}
{{- $member := printf "POD.%s" (include "althing.clientDomain" .) }}
{{- $any := printf "%s.%s" (include "althing.name" .) (.Values.external.domain | default (printf "%s.svc" .Release.Namespace)) -}}
ALTHING_ENDPOINTS: {{ include "althing.forEachMember" (list . (printf "%s://%s:2379" (include "althing.scheme" .) $member) ",") }}
{{- if $protocols.terraform.enabled }}
TERRAFORM_STATES_URL: {{ include "althing.scheme" . }}://{{ $any }}:2379/terraform/state
{{- end }}
{{- /* generated: chart-addresses */}}
{{- if $protocols.apollo.enabled }}
APOLLO_META: {{ include "althing.forEachMember" (list . (print (ternary "https://" "http://" $protocols.apollo.requireTls) $member ":8080") ",") }}
{{- end }}
{{- if $protocols.consul.enabled }}
CONSUL_HTTP_ADDR: {{ print (ternary "https://" "http://" $protocols.consul.requireTls) $any ":8500" }}
{{- end }}
{{- if $protocols.dns.enabled }}
DNS_SERVER: {{ print $any ":8600" }}
{{- end }}
{{- if $protocols.kubernetes.enabled }}
KUBERNETES_SERVER: {{ print "https://" $any ":6443" }}
{{- end }}
{{- if $protocols.nacos.enabled }}
NACOS_SERVER_ADDR: {{ include "althing.forEachMember" (list . (print $member ":8848") ",") }}
{{- end }}
{{- if $protocols.redis.enabled }}
REDIS_SENTINEL_NODES: {{ include "althing.forEachMember" (list . (print $member ":6379") ",") }}
{{- end }}
{{- if $protocols.rocketmq.enabled }}
ROCKETMQ_ENDPOINTS: {{ print $any ":8081" }}
{{- end }}
{{- if $protocols.rocketmq.enabled }}
NAMESRV_ADDR: {{ include "althing.forEachMember" (list . (print $member ":9876") ";") }}
{{- end }}
{{- if $protocols.seata.enabled }}
SEATA_GROUPLIST: {{ include "althing.forEachMember" (list . (print $member ":8091") ";") }}
{{- end }}
{{- if $protocols.zookeeper.enabled }}
ZOOKEEPER_CONNECT_STRING: {{ include "althing.forEachMember" (list . (print $member ":2181") ",") }}
{{- end }}
{{- /* end */}}
{{- end }}
