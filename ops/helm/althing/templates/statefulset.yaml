{{- include "althing.checkValues" . }}
{{- include "althing.checkUpgrade" . }}
{{- $name := include "althing.name" . }}

{{- define "althing.container" -}}
{{ include "althing.image" . }}
env:
  - name: POD_NAME
    valueFrom: {fieldRef: {fieldPath: metadata.name}}
  {{- with .Values.rootPasswordSecretName }}
  - name: ALTHING_ROOT_PASSWORD
    valueFrom: {secretKeyRef: {name: {{ quote . }}, key: password}}
  {{- end }}
{{- with .Values.backup.s3.credentialsSecretName }}
envFrom:
  - secretRef: {name: {{ quote . }}}
{{- end }}
volumeMounts:
  - {name: data, mountPath: /var/lib/althing}
  - {name: tmp, mountPath: /tmp}
  - {name: members, mountPath: /members, readOnly: true}
  {{- if .Values.tls.enabled }}
  - {name: client-tls, mountPath: /tls/client, readOnly: true}
  - {name: peer-tls, mountPath: /tls/peer, readOnly: true}
  {{- end }}
  {{- if .Values.backup.claimName }}
  - {name: backups, mountPath: /var/backups/althing}
  {{- end }}
  {{- range $number, $secret := .Values.secrets }}
  - {name: secret-{{ $number }}, mountPath: /secrets/{{ $secret }}, readOnly: true}
  {{- end }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "althing.labels" . | nindent 4 }}
  # The next upgrade compares its values with these.
  annotations:
    althing.io/cluster-token: {{ include "althing.token" . | quote }}
    althing.io/other-values: {{ include "althing.otherValuesHash" . | quote }}
    althing.io/peer-scheme: {{ include "althing.scheme" . }}
spec:
  serviceName: {{ $name }}-members
  replicas: {{ .Values.members }}
  # All at once: the first member is not ready before there is a majority.
  podManagementPolicy: Parallel
  # A member is ready only after its warm-up. An upgrade then waits some more before it stops the next member, so
  # that the other members and the clients have learnt the new address.
  minReadySeconds: 30
  updateStrategy:
    type: {{ .Values.updateStrategy | default "RollingUpdate" }}
  selector:
    matchLabels: {{- include "althing.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- merge (include "althing.labels" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "althing.pod" . | nindent 6 }}
      affinity:
        podAntiAffinity:
          {{- $members := dict "matchLabels" (include "althing.selector" . | fromYaml) }}
          {{- $sameNode := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $members }}
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {{ toJson $sameNode }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - {weight: 100, podAffinityTerm: {{ toJson $sameNode }}}
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {{ toJson $members }}
      {{- if .Values.restore.cluster }}
      initContainers:
        - name: restore
          {{- include "althing.container" . | nindent 10 }}
          # A restore makes this directory last, and a restart must not repeat it. A member that has only waited
          # to join leaves one file there.
          command: [sh, -c, 'rm -f /var/lib/althing/data/reserved-id; rmdir /var/lib/althing/data 2>/dev/null; test -d /var/lib/althing/data || { rm -rf /var/lib/althing/data.restoring /var/lib/althing/data.replaying && exec ctl "$@"; }', ctl]
          args:
            - snapshot
            - restore
            - {{ printf "--from=%s" (include "althing.backupLocation" .) | quote }}
            - --cluster={{ .Values.restore.cluster }}
            - {{ printf "--at=%s" (.Values.restore.at | default "latest") | quote }}
            {{- range $flag, $value := pick .Values.backup.s3 "endpoint" "region" }}
            {{- if $value }}
            - {{ printf "--s3-%s=%s" $flag $value | quote }}
            {{- end }}
            {{- end }}
            {{- with get .Values.settings "secret-keys" }}
            - {{ printf "--secret-keys=%s" . | quote }}
            {{- end }}
            {{- include "althing.identityFlags" . | nindent 12 }}
            - --initial-cluster={{ include "althing.forEachMember" (list . (printf "POD=%s" (include "althing.peerUrl" .)) ",") }}
            - --initial-cluster-token={{ include "althing.token" . }}
      {{- end }}
      containers:
        - name: althing
          {{- include "althing.container" . | nindent 10 }}
          args:
            - serve
            {{- include "althing.flags" . | nindent 12 }}
            {{- include "althing.settingFlags" . | trim | nindent 12 }}
          ports:
            - {name: clients, containerPort: 2379}
            - {name: peers, containerPort: 2380}
            {{- if .Values.metrics.enabled }}
            - {name: metrics, containerPort: 2381}
            {{- end }}
            {{- range (include "althing.protocolPorts" . | fromYaml).all }}
            - {name: {{ .name }}, containerPort: {{ .port }}, protocol: {{ .protocol }}}
            {{- end }}
          # The member serves until the Services have stopped sending it new connections. After SIGTERM, it hands the
          # leadership to a warm member, and asks its clients to move.
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          # The probes run inside the container, so they need no certificate and no open port.
          startupProbe:
            exec: {command: [/opt/althing/healthcheck, livez]}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            exec: {command: [/opt/althing/healthcheck, livez]}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            exec: {command: [/opt/althing/healthcheck, readyz]}
            periodSeconds: 5
            timeoutSeconds: 5
          # `kubectl describe pod` then shows why a member has refused to start.
          terminationMessagePolicy: FallbackToLogsOnError
      volumes:
        # The JVM unpacks native libraries here.
        - {name: tmp, emptyDir: {}}
        - {name: members, configMap: {name: {{ $name }}-members}}
        {{- with .Values.tls }}
        {{- if .enabled }}
        - {name: client-tls, secret: {secretName: {{ quote .secretName }}, defaultMode: 0440}}
        - {name: peer-tls, secret: {secretName: {{ .peerSecretName | default .secretName | quote }}, defaultMode: 0440}}
        {{- end }}
        {{- end }}
        {{- with .Values.backup.claimName }}
        - {name: backups, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- end }}
        {{- range $number, $secret := .Values.secrets }}
        - {name: secret-{{ $number }}, secret: {secretName: {{ quote $secret }}, defaultMode: 0440}}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
