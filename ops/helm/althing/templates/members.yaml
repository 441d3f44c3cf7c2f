# The members that the cluster should have. Running pods see a change within about a minute.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "althing.name" . }}-members
  labels: {{- include "althing.labels" . | nindent 4 }}
data:
  peers: | {{- include "althing.forEachMember" (list . (include "althing.peerUrl" .) "\n") | nindent 4 }}
  # For ctl in the container.
  endpoints: {{ include "althing.forEachMember" (list . (include "althing.peerUrl" . | replace ":2380" ":2379") ",") }}
