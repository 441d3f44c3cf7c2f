# Three members on one machine. The options are variables: see example.env, and docs/operate/compose.md.
#
# ${X:+text} is that text if X is set, and otherwise empty. A member ignores empty variables.
name: althing

# Compose would let a variable here hide one of the same name in members.env. So these have the prefix ETCD_, and the
# member also sees the ALTHING_ variables of members.env.
x-settings: &settings
  ETCD_INITIAL_CLUSTER: m1=http${TLS_DIR:+s}://m1:2380,m2=http${TLS_DIR:+s}://m2:2380,m3=http${TLS_DIR:+s}://m3:2380
  ETCD_INITIAL_CLUSTER_TOKEN: ${CLUSTER_TOKEN:-althing}
  ETCD_LISTEN_PEER_URLS: http${TLS_DIR:+s}://0.0.0.0:2380
  # For ctl in the containers.
  ALTHING_ENDPOINTS: http${TLS_DIR:+s}://m1:2379,http${TLS_DIR:+s}://m2:2379,http${TLS_DIR:+s}://m3:2379

  # The protocols that are on, and those of them that require TLS.
  # generated: compose-settings
  ETCD_PROTOCOLS: "\
    ${APOLLO_PORT:+apollo,}\
    ${CONSUL_PORT:+consul,}\
    ${DNS_PORT:+dns,}\
    ${KUBERNETES_PORT:+kubernetes,}\
    ${NACOS_PORT:+nacos,}\
    ${REDIS_PORT:+redis,}\
    ${ROCKETMQ_PORT:+rocketmq,}\
    ${SEATA_PORT:+seata,}\
    ${TERRAFORM_PORT:+terraform,}\
    ${ZOOKEEPER_PORT:+zookeeper,}\
    "
  ETCD_APOLLO_LISTEN_URLS: ${APOLLO_PORT:+${APOLLO_TRANSPORT:+${APOLLO_TRANSPORT}://0.0.0.0:8080}}
  ETCD_CONSUL_LISTEN_URLS: ${CONSUL_PORT:+${CONSUL_TRANSPORT:+${CONSUL_TRANSPORT}://0.0.0.0:8500}}
  ETCD_KUBERNETES_LISTEN_URLS: ${KUBERNETES_PORT:+${KUBERNETES_TRANSPORT:+${KUBERNETES_TRANSPORT}://0.0.0.0:6443}}
  ETCD_NACOS_LISTEN_URLS: ${NACOS_PORT:+${NACOS_TRANSPORT:+${NACOS_TRANSPORT}://0.0.0.0:8848}}
  ETCD_NACOS_GRPC_LISTEN_URLS: ${NACOS_PORT:+${NACOS_TRANSPORT:+${NACOS_TRANSPORT}://0.0.0.0:9848}}
  ETCD_REDIS_LISTEN_URLS: ${REDIS_PORT:+${REDIS_TRANSPORT:+${REDIS_TRANSPORT}://0.0.0.0:6379}}
  ETCD_ROCKETMQ_LISTEN_URLS: ${ROCKETMQ_PORT:+${ROCKETMQ_TRANSPORT:+${ROCKETMQ_TRANSPORT}://0.0.0.0:8081}}
  ETCD_ROCKETMQ_CLASSIC_LISTEN_URLS: ${ROCKETMQ_PORT:+${ROCKETMQ_TRANSPORT:+${ROCKETMQ_TRANSPORT}://0.0.0.0:9876}}
  ETCD_SEATA_LISTEN_URLS: ${SEATA_PORT:+${SEATA_TRANSPORT:+${SEATA_TRANSPORT}://0.0.0.0:8091}}
  ETCD_ZOOKEEPER_LISTEN_URLS: ${ZOOKEEPER_PORT:+${ZOOKEEPER_TRANSPORT:+${ZOOKEEPER_TRANSPORT}://0.0.0.0:2181}}
  # end

  ETCD_CERT_FILE: ${TLS_DIR:+/tls/client/tls.crt}
  ETCD_KEY_FILE: ${TLS_DIR:+/tls/client/tls.key}
  ETCD_TRUSTED_CA_FILE: ${CLIENT_CA_FILE:-}
  ETCD_CLIENT_CERT_AUTH: ${CLIENT_CA_FILE:+true}
  ETCD_PEER_CERT_FILE: ${TLS_DIR:+/tls/client/tls.crt}
  ETCD_PEER_KEY_FILE: ${TLS_DIR:+/tls/client/tls.key}
  ETCD_PEER_TRUSTED_CA_FILE: ${TLS_DIR:+/tls/client/ca.crt}
  # A container's address changes, so a member is recognised by the name in its certificate.
  ETCD_PEER_SKIP_CLIENT_SAN_VERIFICATION: ${TLS_DIR:+true}
  ETCD_PEER_CERT_ALLOWED_HOSTNAME: ${TLS_DIR:+m1,m2,m3}

  ETCD_BACKUP_TO: ${BACKUP_TO:-}
  ALTHING_SECRET_KEYS: ${KEYS_DIR:+file:/keys/secret-keys}
  ETCD_AUTO_COMPACTION_RETENTION: ${AUTO_COMPACTION_RETENTION:-1h}

x-member: &member
  image: ${MEMBER_IMAGE:-althing:1.2.0}
  command: [serve, --listen=0.0.0.0]
  # Other settings of the members, and the credentials for S3.
  env_file: [{path: members.env, required: false}]
  restart: unless-stopped
  stop_grace_period: 60s
  # The heap is half of it: see docs/operate/sizing.md.
  mem_limit: ${MEMBER_MEMORY:-1g}
  read_only: true
  # The JVM unpacks native libraries here.
  tmpfs: ["/tmp:exec,mode=1777"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  healthcheck:
    test: [CMD, /opt/althing/healthcheck, readyz]
    interval: 5s
    timeout: 5s
    # `up --wait` returns as soon as the check passes, and fails if a busy machine needs longer than this.
    start_period: 10m

# PUBLISHED_AT tells clients that come through published ports where the members are. Containers get m1, m2 and m3.
# A port cannot be left out by a variable. That of a protocol that is off gets any free port, where nothing answers.
services:
  m1:
    <<: *member
    environment:
      <<: *settings
      ETCD_NAME: m1
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http${TLS_DIR:+s}://m1:2380
      # generated: compose-published-m1
      ETCD_PUBLISHED_AT: "etcd@${ADVERTISED_HOST:-127.0.0.1}:2379\
        ${APOLLO_PORT:+,apollo@${ADVERTISED_HOST:-127.0.0.1}:${APOLLO_PORT}}\
        ${CONSUL_PORT:+,consul@${ADVERTISED_HOST:-127.0.0.1}:${CONSUL_PORT}}\
        ${DNS_PORT:+,dns-tcp@${ADVERTISED_HOST:-127.0.0.1}:${DNS_PORT}}\
        ${DNS_PORT:+,dns-udp@${ADVERTISED_HOST:-127.0.0.1}:${DNS_PORT}}\
        ${KUBERNETES_PORT:+,kubernetes@${ADVERTISED_HOST:-127.0.0.1}:${KUBERNETES_PORT}}\
        ${NACOS_PORT:+,nacos@${ADVERTISED_HOST:-127.0.0.1}:${NACOS_PORT}}\
        ${NACOS_PORT:+,nacos-grpc@${ADVERTISED_HOST:-127.0.0.1}:${NACOS_GRPC_PORT:-9848}}\
        ${REDIS_PORT:+,redis@${ADVERTISED_HOST:-127.0.0.1}:${REDIS_PORT}}\
        ${ROCKETMQ_PORT:+,rocketmq@${ADVERTISED_HOST:-127.0.0.1}:${ROCKETMQ_PORT}}\
        ${ROCKETMQ_PORT:+,rocketmq-classic@${ADVERTISED_HOST:-127.0.0.1}:${ROCKETMQ_CLASSIC_PORT:-9876}}\
        ${SEATA_PORT:+,seata@${ADVERTISED_HOST:-127.0.0.1}:${SEATA_PORT}}\
        ${ZOOKEEPER_PORT:+,zookeeper@${ADVERTISED_HOST:-127.0.0.1}:${ZOOKEEPER_PORT}}\
        "
      # end
    volumes:
      - "m1:/var/lib/althing"
      - "${BACKUP_DIR:-backups}:/var/backups/althing"
      - "${TLS_DIR:-no-tls}:/tls/client:ro"
      - "${KEYS_DIR:-no-keys}:/keys:ro"
    ports:
      - ${BIND_ADDRESS:-127.0.0.1}:2379:2379
      # generated: compose-ports-m1
      - ${BIND_ADDRESS:-127.0.0.1}:${APOLLO_PORT:+${APOLLO_PORT}}:8080
      - ${BIND_ADDRESS:-127.0.0.1}:${CONSUL_PORT:+${CONSUL_PORT}}:8500
      - ${BIND_ADDRESS:-127.0.0.1}:${DNS_PORT:+${DNS_PORT}}:8600
      - ${BIND_ADDRESS:-127.0.0.1}:${DNS_PORT:+${DNS_PORT}}:8600/udp
      - ${BIND_ADDRESS:-127.0.0.1}:${KUBERNETES_PORT:+${KUBERNETES_PORT}}:6443
      - ${BIND_ADDRESS:-127.0.0.1}:${NACOS_PORT:+${NACOS_PORT}}:8848
      - ${BIND_ADDRESS:-127.0.0.1}:${NACOS_PORT:+${NACOS_GRPC_PORT:-9848}}:9848
      - ${BIND_ADDRESS:-127.0.0.1}:${REDIS_PORT:+${REDIS_PORT}}:6379
      - ${BIND_ADDRESS:-127.0.0.1}:${ROCKETMQ_PORT:+${ROCKETMQ_PORT}}:8081
      - ${BIND_ADDRESS:-127.0.0.1}:${ROCKETMQ_PORT:+${ROCKETMQ_CLASSIC_PORT:-9876}}:9876
      - ${BIND_ADDRESS:-127.0.0.1}:${SEATA_PORT:+${SEATA_PORT}}:8091
      - ${BIND_ADDRESS:-127.0.0.1}:${ZOOKEEPER_PORT:+${ZOOKEEPER_PORT}}:2181
      # end
  m2:
    <<: *member
    environment:
      <<: *settings
      ETCD_NAME: m2
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http${TLS_DIR:+s}://m2:2380
      # generated: compose-published-m2
      ETCD_PUBLISHED_AT: "etcd@${ADVERTISED_HOST:-127.0.0.1}:22379\
        ${APOLLO_PORT:+,apollo@${ADVERTISED_HOST:-127.0.0.1}:1${APOLLO_PORT}}\
        ${CONSUL_PORT:+,consul@${ADVERTISED_HOST:-127.0.0.1}:1${CONSUL_PORT}}\
        ${DNS_PORT:+,dns-tcp@${ADVERTISED_HOST:-127.0.0.1}:1${DNS_PORT}}\
        ${DNS_PORT:+,dns-udp@${ADVERTISED_HOST:-127.0.0.1}:1${DNS_PORT}}\
        ${KUBERNETES_PORT:+,kubernetes@${ADVERTISED_HOST:-127.0.0.1}:1${KUBERNETES_PORT}}\
        ${NACOS_PORT:+,nacos@${ADVERTISED_HOST:-127.0.0.1}:1${NACOS_PORT}}\
        ${NACOS_PORT:+,nacos-grpc@${ADVERTISED_HOST:-127.0.0.1}:1${NACOS_GRPC_PORT:-9848}}\
        ${REDIS_PORT:+,redis@${ADVERTISED_HOST:-127.0.0.1}:1${REDIS_PORT}}\
        ${ROCKETMQ_PORT:+,rocketmq@${ADVERTISED_HOST:-127.0.0.1}:1${ROCKETMQ_PORT}}\
        ${ROCKETMQ_PORT:+,rocketmq-classic@${ADVERTISED_HOST:-127.0.0.1}:1${ROCKETMQ_CLASSIC_PORT:-9876}}\
        ${SEATA_PORT:+,seata@${ADVERTISED_HOST:-127.0.0.1}:1${SEATA_PORT}}\
        ${ZOOKEEPER_PORT:+,zookeeper@${ADVERTISED_HOST:-127.0.0.1}:1${ZOOKEEPER_PORT}}\
        "
      # end
    volumes:
      - "m2:/var/lib/althing"
      - "${BACKUP_DIR:-backups}:/var/backups/althing"
      - "${TLS_DIR:-no-tls}:/tls/client:ro"
      - "${KEYS_DIR:-no-keys}:/keys:ro"
    ports:
      - ${BIND_ADDRESS:-127.0.0.1}:22379:2379
      # generated: compose-ports-m2
      - ${BIND_ADDRESS:-127.0.0.1}:${APOLLO_PORT:+1${APOLLO_PORT}}:8080
      - ${BIND_ADDRESS:-127.0.0.1}:${CONSUL_PORT:+1${CONSUL_PORT}}:8500
      - ${BIND_ADDRESS:-127.0.0.1}:${DNS_PORT:+1${DNS_PORT}}:8600
      - ${BIND_ADDRESS:-127.0.0.1}:${DNS_PORT:+1${DNS_PORT}}:8600/udp
      - ${BIND_ADDRESS:-127.0.0.1}:${KUBERNETES_PORT:+1${KUBERNETES_PORT}}:6443
      - ${BIND_ADDRESS:-127.0.0.1}:${NACOS_PORT:+1${NACOS_PORT}}:8848
      - ${BIND_ADDRESS:-127.0.0.1}:${NACOS_PORT:+1${NACOS_GRPC_PORT:-9848}}:9848
      - ${BIND_ADDRESS:-127.0.0.1}:${REDIS_PORT:+1${REDIS_PORT}}:6379
      - ${BIND_ADDRESS:-127.0.0.1}:${ROCKETMQ_PORT:+1${ROCKETMQ_PORT}}:8081
      - ${BIND_ADDRESS:-127.0.0.1}:${ROCKETMQ_PORT:+1${ROCKETMQ_CLASSIC_PORT:-9876}}:9876
      - ${BIND_ADDRESS:-127.0.0.1}:${SEATA_PORT:+1${SEATA_PORT}}:8091
      - ${BIND_ADDRESS:-127.0.0.1}:${ZOOKEEPER_PORT:+1${ZOOKEEPER_PORT}}:2181
      # end
  m3:
    <<: *member
    environment:
      <<: *settings
      ETCD_NAME: m3
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http${TLS_DIR:+s}://m3:2380
      # generated: compose-published-m3
      ETCD_PUBLISHED_AT: "etcd@${ADVERTISED_HOST:-127.0.0.1}:32379\
        ${APOLLO_PORT:+,apollo@${ADVERTISED_HOST:-127.0.0.1}:2${APOLLO_PORT}}\
        ${CONSUL_PORT:+,consul@${ADVERTISED_HOST:-127.0.0.1}:2${CONSUL_PORT}}\
        ${DNS_PORT:+,dns-tcp@${ADVERTISED_HOST:-127.0.0.1}:2${DNS_PORT}}\
        ${DNS_PORT:+,dns-udp@${ADVERTISED_HOST:-127.0.0.1}:2${DNS_PORT}}\
        ${KUBERNETES_PORT:+,kubernetes@${ADVERTISED_HOST:-127.0.0.1}:2${KUBERNETES_PORT}}\
        ${NACOS_PORT:+,nacos@${ADVERTISED_HOST:-127.0.0.1}:2${NACOS_PORT}}\
        ${NACOS_PORT:+,nacos-grpc@${ADVERTISED_HOST:-127.0.0.1}:2${NACOS_GRPC_PORT:-9848}}\
        ${REDIS_PORT:+,redis@${ADVERTISED_HOST:-127.0.0.1}:2${REDIS_PORT}}\
        ${ROCKETMQ_PORT:+,rocketmq@${ADVERTISED_HOST:-127.0.0.1}:2${ROCKETMQ_PORT}}\
        ${ROCKETMQ_PORT:+,rocketmq-classic@${ADVERTISED_HOST:-127.0.0.1}:2${ROCKETMQ_CLASSIC_PORT:-9876}}\
        ${SEATA_PORT:+,seata@${ADVERTISED_HOST:-127.0.0.1}:2${SEATA_PORT}}\
        ${ZOOKEEPER_PORT:+,zookeeper@${ADVERTISED_HOST:-127.0.0.1}:2${ZOOKEEPER_PORT}}\
        "
      # end
    volumes:
      - "m3:/var/lib/althing"
      - "${BACKUP_DIR:-backups}:/var/backups/althing"
      - "${TLS_DIR:-no-tls}:/tls/client:ro"
      - "${KEYS_DIR:-no-keys}:/keys:ro"
    ports:
      - ${BIND_ADDRESS:-127.0.0.1}:32379:2379
      # generated: compose-ports-m3
      - ${BIND_ADDRESS:-127.0.0.1}:${APOLLO_PORT:+2${APOLLO_PORT}}:8080
      - ${BIND_ADDRESS:-127.0.0.1}:${CONSUL_PORT:+2${CONSUL_PORT}}:8500
      - ${BIND_ADDRESS:-127.0.0.1}:${DNS_PORT:+2${DNS_PORT}}:8600
      - ${BIND_ADDRESS:-127.0.0.1}:${DNS_PORT:+2${DNS_PORT}}:8600/udp
      - ${BIND_ADDRESS:-127.0.0.1}:${KUBERNETES_PORT:+2${KUBERNETES_PORT}}:6443
      - ${BIND_ADDRESS:-127.0.0.1}:${NACOS_PORT:+2${NACOS_PORT}}:8848
      - ${BIND_ADDRESS:-127.0.0.1}:${NACOS_PORT:+2${NACOS_GRPC_PORT:-9848}}:9848
      - ${BIND_ADDRESS:-127.0.0.1}:${REDIS_PORT:+2${REDIS_PORT}}:6379
      - ${BIND_ADDRESS:-127.0.0.1}:${ROCKETMQ_PORT:+2${ROCKETMQ_PORT}}:8081
      - ${BIND_ADDRESS:-127.0.0.1}:${ROCKETMQ_PORT:+2${ROCKETMQ_CLASSIC_PORT:-9876}}:9876
      - ${BIND_ADDRESS:-127.0.0.1}:${SEATA_PORT:+2${SEATA_PORT}}:8091
      - ${BIND_ADDRESS:-127.0.0.1}:${ZOOKEEPER_PORT:+2${ZOOKEEPER_PORT}}:2181
      # end

volumes:
  m1:
  m2:
  m3:
  backups:
  no-tls:
  no-keys:
