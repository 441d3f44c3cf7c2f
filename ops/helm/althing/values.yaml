# docs/operate/helm.md shows how to use these values.

image:
  # Take it from a release, or build it with `./althing release --only image`, and push it to your registry.
  repository: althing
  # Empty for the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of secrets.
  pullSecrets: []

# From 1 to 7. To change the number later, see "Add or remove members" in the docs.
members: 3
# With "new", the installation creates a cluster unless a volume has one. Set "existing" afterwards if you deploy with
# `helm template`, as Argo CD does, because each run then looks like an installation.
clusterState: new
# Distinguishes a restored cluster from earlier ones with the same name. Empty for NAMESPACE-NAME.
clusterToken: ""

# etcd's API, the native API and the console are always served, on port 2379.
# Without requireTls, a protocol's port accepts unencrypted connections, also while tls.enabled is true.
# - dns: with requireTls, it serves DNS over TLS, and no UDP.
# - kubernetes: Althing's own Kubernetes API, not that of the cluster in which it runs.
# - seata: its clients have no TLS of their own, so with requireTls each needs a proxy.
# - terraform: the http backend is on port 2379, which tls.enabled encrypts.
protocols:
  # generated: chart-values
  apollo: {enabled: false, requireTls: false}
  consul: {enabled: false, requireTls: false}
  dns: {enabled: false, requireTls: false}
  kubernetes: {enabled: false, requireTls: false}
  nacos: {enabled: false, requireTls: false}
  redis: {enabled: false, requireTls: false}
  rocketmq: {enabled: false, requireTls: false}
  seata: {enabled: false, requireTls: false}
  terraform: {enabled: false, requireTls: false}
  zookeeper: {enabled: false, requireTls: false}
  # end

tls:
  # Encrypts port 2379 and the connections between members. It cannot be changed after the installation.
  enabled: true
  # Required: a secret with tls.crt, tls.key and ca.crt. The chart makes no keys.
  secretName: ""
  # Another such secret for the connections between members. Empty for the same.
  peerSecretName: ""
  # Whether all clients with TLS need a certificate of ca.crt. Its common name is their user.
  clientCertificates: false

# A secret with the key `password`. The members then turn authentication on, with that password for root, before they
# serve any client. Once authentication is on, a new value does not change the password.
rootPasswordSecretName: ""

# Continuous backups: to S3, or to a volume. Empty times stand for the member's defaults.
backup:
  s3:
    # s3://bucket/prefix
    url: ""
    # https://host:port of a store other than AWS.
    endpoint: ""
    region: ""
    # A secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Empty to use serviceAccountName or the node's role.
    credentialsSecretName: ""
  # An existing claim that all members can mount at once (ReadWriteMany).
  claimName: ""
  interval: ""
  fullInterval: ""
  retention: ""

# Fills empty volumes from the backups above before the members start.
restore:
  # The id of the cluster that wrote the backup, as `ctl backup list` prints it.
  cluster: ""
  # A time such as 2026-11-21T13:00:00Z. Empty for the end of the backup.
  at: ""

# For clients outside Kubernetes: a load balancer for each member, and one for all.
external:
  # The members advertise NAME-0.DOMAIN, NAME-1.DOMAIN and so on. NAME.DOMAIN stands for all of them.
  domain: ""
  # Required with a domain: the networks that may connect, such as 10.0.0.0/8.
  sourceRanges: []
  annotations: {}

metrics:
  # Opens port 2381 of the pods, without TLS, for /metrics and the health pages.
  enabled: false
  # For the Prometheus Operator: a ServiceMonitor, and a PrometheusRule with Althing's alerts.
  serviceMonitor:
    enabled: false
    # The labels by which your Prometheus selects both.
    labels: {}
    # A secret with username and password. While authentication is on, the alerts about topics need a login.
    loginSecretName: ""

# Other flags of `althing serve`, without dashes.
settings:
  # How long the old versions of etcd's keys are kept. With 0 they stay, and fill the quota unless a client compacts.
  auto-compaction-retention: 1h
# Names of secrets for such flags. Each is mounted at /secrets/NAME.
secrets: []

# The heap is half of the limit of memory. docs/operate/sizing.md says what fits.
resources:
  requests: {cpu: 500m}
  limits: {memory: 2Gi}

storage:
  size: 16Gi
  # Empty for the default class. Each write waits for a sync of this disk.
  className: ""

# "RollingUpdate" restarts the members from the highest number down. With "OnDelete", an upgrade restarts nothing, and
# you run `ctl rolling-restart`, which restarts the leader last.
updateStrategy: RollingUpdate

# "required" puts each member on another node. "preferred" lets members share a node if there are too few.
antiAffinity: required
nodeSelector: {}
tolerations: []
priorityClassName: ""
serviceAccountName: ""
podAnnotations: {}
podLabels: {}
# On OpenShift, set the three ids to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
