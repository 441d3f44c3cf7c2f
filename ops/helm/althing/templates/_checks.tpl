{{/* Refuses values that contradict each other. A schema could too, but could not say what to do. */}}
{{- define "althing.checkValues" -}}
{{- $errors := list }}
{{- $tls := .Values.tls }}
{{- $backup := .Values.backup }}
{{- if gt (len (include "althing.name" .)) 52 }}
{{- $errors = append $errors "The name of the release is too long for the names of pods: use at most 44 characters." }}
{{- end }}

{{- if and $tls.enabled (not $tls.secretName) }}
{{- $errors = append $errors (printf "tls.secretName is missing: name a secret with tls.crt, tls.key and ca.crt for the hosts *.%s and %s.%s.svc (ops/make-certificates makes these files), or set tls.enabled=false on a trusted network." (include "althing.peerDomain" .) (include "althing.name" .) .Release.Namespace) }}
{{- end }}
{{- range $name := list "secretName" "peerSecretName" "clientCertificates" }}
{{- if and (get $tls $name) (not $tls.enabled) }}
{{- $errors = append $errors (printf "tls.%s has no effect while tls.enabled is false: remove one of the two." $name) }}
{{- end }}
{{- end }}
{{- range $name, $protocol := .Values.protocols }}
{{- if and $protocol.requireTls (not $protocol.enabled) }}
{{- $errors = append $errors (printf "protocols.%s.requireTls has no effect while the protocol is off: set protocols.%s.enabled=true." $name $name) }}
{{- else if and $protocol.requireTls (not $tls.enabled) }}
{{- $errors = append $errors (printf "protocols.%s.requireTls needs a certificate: set tls.enabled=true and tls.secretName." $name) }}
{{- end }}
{{- range $flag, $_ := $.Values.settings }}
{{- if and (hasPrefix (printf "%s-" $name) $flag) (not $protocol.enabled) (ne $flag "zookeeper-cleanup-interval") }}
{{- $errors = append $errors (printf "settings.%s is for a protocol that is off: set protocols.%s.enabled=true." $flag $name) }}
{{- end }}
{{- end }}
{{- end }}

{{- $hasBackup := include "althing.backupLocation" . }}
{{- if and $backup.s3.url $backup.claimName }}
{{- $errors = append $errors "backup.s3.url and backup.claimName exclude each other: backups go to one place." }}
{{- end }}
{{- if and (or $backup.s3.endpoint $backup.s3.region $backup.s3.credentialsSecretName) (not $backup.s3.url) }}
{{- $errors = append $errors "backup.s3.url is missing: the other values of backup.s3 have no effect without s3://bucket/prefix." }}
{{- end }}
{{- if and (or $backup.interval $backup.fullInterval $backup.retention) (not $hasBackup) }}
{{- $errors = append $errors "The times of backup have no effect, and no backups are made: set backup.s3.url or backup.claimName." }}
{{- end }}
{{- if and (hasPrefix "http://" $backup.s3.endpoint) (ne (toString (get .Values.settings "allow-plaintext")) "true") }}
{{- $errors = append $errors "backup.s3.endpoint is not https, so others on the network could read all data: on a trusted network, set settings.allow-plaintext=true." }}
{{- end }}

{{- if and .Values.restore.at (not .Values.restore.cluster) }}
{{- $errors = append $errors "restore.cluster is missing: give the id that `ctl backup list` prints." }}
{{- end }}
{{- if .Values.restore.cluster }}
{{- if not $hasBackup }}
{{- $errors = append $errors "restore needs the place of the backups: set backup.s3.url or backup.claimName." }}
{{- end }}
{{- if or (not .Values.clusterToken) (ne .Values.clusterState "new") }}
{{- $errors = append $errors "restore founds a new cluster: set clusterState=new, and a clusterToken that was not used before." }}
{{- end }}
{{- end }}

{{- with .Values.external }}
{{- if and .domain (not .sourceRanges) }}
{{- $errors = append $errors "external.sourceRanges is missing: name the networks that may reach the load balancers." }}
{{- else if and (or .sourceRanges .annotations) (not .domain) }}
{{- $errors = append $errors "external.domain is missing: the other values of external have no effect without it." }}
{{- end }}
{{- end }}

{{- if and (.Values.metrics.serviceMonitor).enabled (not .Values.metrics.enabled) }}
{{- $errors = append $errors "metrics.serviceMonitor needs the port of the metrics: set metrics.enabled=true." }}
{{- end }}

{{- $memory := .Values.resources.limits.memory }}
{{- if and (hasSuffix "Mi" $memory) (lt (trimSuffix "Mi" $memory | atoi) 1024) }}
{{- $errors = append $errors (printf "resources.limits.memory is %s, which is too little for the smallest supported heap: give at least 1Gi." $memory) }}
{{- end }}

{{- $own := include "althing.flags" . }}
{{- range $flag, $_ := .Values.settings }}
{{- if or (contains (printf "--%s=" $flag) $own) (hasPrefix "backup-" $flag) (regexMatch "(^|-)listen-(client-urls|urls|tcp|udp)$" $flag) }}
{{- $errors = append $errors (printf "settings.%s is a flag that the chart sets: use the chart's value for it." $flag) }}
{{- else if eq $flag "root-password" }}
{{- $errors = append $errors "settings.root-password would be readable in the pod's arguments: put it into a secret, and set rootPasswordSecretName." }}
{{- else if eq $flag "config-file" "force-new-cluster" "create-cluster" "initial-cluster" "initial-cluster-state" "initial-cluster-token" }}
{{- $errors = append $errors (printf "settings.%s cannot be given to all members: remove it." $flag) }}
{{- end }}
{{- end }}

{{- if $errors }}{{ fail (printf "\n\n%s" (join "\n" $errors)) }}{{ end }}
{{- end }}

{{- define "althing.otherValuesHash" -}}
{{- list .Chart.Version (omit .Values "members") | toJson | sha256sum -}}
{{- end }}

{{/* Refuses an upgrade after which members would not start. `helm template` cannot see the running cluster. */}}
{{- define "althing.checkUpgrade" -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "althing.name" .) }}
{{- $before := .metadata.annotations | default dict }}
{{- if ne (get $before "althing.io/peer-scheme") (include "althing.scheme" $) }}
{{- fail "\n\ntls.enabled cannot be changed, because the members know each other by their URLs: install another release, and restore a backup there." }}
{{- end }}
{{- /* `kubectl scale` changes the replicas, but not the members. The chart of 1.0 has no list. */}}
{{- $current := int .spec.replicas }}
{{- with lookup "v1" "ConfigMap" $.Release.Namespace (printf "%s-members" (include "althing.name" $)) | dig "data" "peers" "" }}
{{- $current = trim . | splitList "\n" | len }}
{{- end }}
{{- if and $.Values.restore.cluster (ne (int $.Values.members) $current) }}
{{- fail "\n\nPods that restore the backup for another number of members would form a second cluster: remove the values of restore before you change members." }}
{{- end }}
{{- $majority := add1 (div $current 2) }}
{{- if lt (int $.Values.members) (int $majority) }}
{{- fail (printf "\n\nThe remaining members must be a majority of the %d that you have: set members=%d or more, and wait until `ctl member list` shows the change. For a single member, restore a backup into another release." $current $majority) }}
{{- end }}
{{- /* Pods stop before their members are removed. Until then, the majority may need all remaining members. */}}
{{- if lt (int $.Values.members) $current }}
{{- if ne (get $before "althing.io/other-values") (include "althing.otherValuesHash" $) }}
{{- fail "\n\nA restart while members are removed could stop the cluster: reduce members in an upgrade that changes nothing else." }}
{{- end }}
{{- range $pod := include "althing.forEachMember" (list $ "POD" ",") | splitList "," }}
{{- $isReady := false }}
{{- range lookup "v1" "Pod" $.Release.Namespace $pod | dig "status" "conditions" list }}
{{- if and (eq .type "Ready") (eq .status "True") }}{{ $isReady = true }}{{ end }}
{{- end }}
{{- if not $isReady }}
{{- fail (printf "\n\nThe pod %s is not ready, so fewer members could lose their majority: repair it first." $pod) }}
{{- end }}
{{- end }}
{{- end }}
{{- if eq $.Values.clusterState "new" }}
{{- if ne (get $before "althing.io/cluster-token") (include "althing.token" $) }}
{{- fail (printf "\n\nclusterToken cannot be changed: this cluster has %s." (get $before "althing.io/cluster-token")) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
