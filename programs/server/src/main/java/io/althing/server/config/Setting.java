package io.althing.server.config;

import io.althing.api.mapping.Spelling;
import io.althing.store.cluster.FeatureLevel;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings of a member, each with its flag name, default value and help text. A setting that
/// etcd also has uses etcd's name.
public enum Setting {
    NAME("name", "default", "name of this member"),
    DATA_DIR("data-dir", "", "directory of its data (default: <name>.etcd)"),
    LISTEN_CLIENT_URLS("listen-client-urls", "http://localhost:2379", "where clients are served"),
    ADVERTISE_CLIENT_URLS(
            "advertise-client-urls", "", "URLs that clients get to connect to (default: the listened URLs)"),
    LISTEN_PEER_URLS("listen-peer-urls", "http://localhost:2380", "where other members connect"),
    INITIAL_ADVERTISE_PEER_URLS("initial-advertise-peer-urls", "", "where other members reach this one"),
    INITIAL_CLUSTER("initial-cluster", "", "all initial members, as name=url,name=url"),
    INITIAL_CLUSTER_STATE("initial-cluster-state", "new", "new to create a cluster, existing to join one or restart"),
    MEMBERS_FILE(
            "members-file",
            "",
            "the peer URLs of all members, one on each line; members then join, leave and are replaced by themselves"),
    CREATE_CLUSTER(
            "create-cluster",
            "false",
            "let the members of --members-file create a cluster unless one has data, and exit"),
    FORCE_NEW_CLUSTER(
            "force-new-cluster", "false", "continue alone with the data on this disk; all other members are lost"),
    ACCEPT_DATA_LOSS(
            "accept-data-loss", "false", "rebuild a damaged data directory from its intact parts, alone, and exit"),
    SKIP_COMMAND("skip-command", "", "commands in the log that --force-new-cluster skips, as the log names them"),
    AUTO_REPAIR("auto-repair", "true", "replace a member that has damaged files by a new one"),
    STRICT_RECONFIG_CHECK(
            "strict-reconfig-check", "true", "add and remove members only while a majority has been connected for 5 s"),
    INITIAL_CLUSTER_TOKEN("initial-cluster-token", "etcd-cluster", "distinguishes clusters with equal URLs"),
    DISCOVERY_ENDPOINTS("discovery-endpoints", "", "another cluster, where the initial members register"),
    DISCOVERY_TOKEN("discovery-token", "", "name of the new cluster at --discovery-endpoints"),
    DISCOVERY_USER("discovery-user", "", "user for that cluster, as NAME or NAME:PASSWORD"),
    DISCOVERY_PASSWORD("discovery-password", "", "password of that user"),
    DISCOVERY_CACERT("discovery-cacert", "", "authorities whose certificates that cluster must have, PEM"),
    DISCOVERY_CERT("discovery-cert", "", "certificate shown to it, PEM"),
    DISCOVERY_KEY("discovery-key", "", "its key, PEM"),
    HEARTBEAT_INTERVAL("heartbeat-interval", "100", "milliseconds between heartbeats of a leader"),
    ELECTION_TIMEOUT(
            "election-timeout", "1000", "milliseconds without a heartbeat after which a new leader is elected"),
    WARM_UP("warm-up", "20s", "time in which a started member leaves the work of a busy cluster to others; 0 for none"),
    SNAPSHOT_COUNT("snapshot-count", "10000", "log entries after which the store is flushed and the journal cut"),
    SNAPSHOT_CATCHUP_ENTRIES("snapshot-catchup-entries", "5000", "log entries kept for lagging followers"),
    SNAPSHOT_SEND_RATE(
            "snapshot-send-rate",
            "67108864",
            "most bytes per second of snapshots sent to other members; 0 for no limit"),
    QUOTA_BACKEND_BYTES(
            "quota-backend-bytes",
            "0",
            "most bytes of etcd's keys with their old versions; 0 for a quarter of the disk, negative for no quota"),
    FEATURE_QUOTA_BYTES(
            "feature-quota-bytes",
            "",
            "most bytes of other features, such as redis=1000000,messaging=-1; by default up to half of etcd's each"),
    AUDIT_RETENTION("audit-retention", "90d", "time for which the audit log keeps a record; the same on all members"),
    MAX_REQUEST_BYTES("max-request-bytes", "1572864", "most bytes of a request"),
    MAX_RANGE_BYTES("max-range-bytes", "0", "most memory for one response; 0 for half of --max-ranges-bytes"),
    MAX_RANGES_BYTES("max-ranges-bytes", "0", "most memory for all responses in flight; 0 for a quarter of the heap"),
    AUTO_COMPACTION_MODE("auto-compaction-mode", "periodic", "periodic (retention is a time) or revision (a count)"),
    AUTO_COMPACTION_RETENTION(
            "auto-compaction-retention",
            "0",
            "history to keep: a time such as 30m (hours without a unit), or a number of revisions; 0 keeps all"),
    WAL_DIR("wal-dir", "", "directory of the journal, for a separate disk"),
    LISTEN_CLIENT_HTTP_URLS("listen-client-http-urls", "", "additional URLs for clients"),
    LISTEN_METRICS_URLS("listen-metrics-urls", "", "additional URLs for /metrics, /health, /livez and /readyz only"),
    PROTOCOLS("protocols", "", "protocols that are served besides etcd's API, comma-separated, or all, or all,-NAME"),
    PROTOCOL_PORT_OFFSET(
            "protocol-port-offset", "0", "added to the default ports of protocols, for several members on one machine"),
    METRICS("metrics", "basic", "basic or extensive; extensive adds latency histograms of gRPC calls"),
    ENABLE_GRPC_GATEWAY("enable-grpc-gateway", "true", "serve the API as JSON under /v3"),
    CORS("cors", "", "origins whose pages may call the JSON API from a browser, or *"),
    HOST_WHITELIST(
            "host-whitelist",
            "",
            "host names that HTTP requests may be for, or *; ports on loopback accept own names by default"),
    MAX_CONCURRENT_STREAMS("max-concurrent-streams", "10000", "most open calls on one connection"),
    GRPC_KEEPALIVE_MIN_TIME("grpc-keepalive-min-time", "5s", "a client that pings more often is disconnected"),
    GRPC_KEEPALIVE_INTERVAL("grpc-keepalive-interval", "2h", "a silent client is pinged after this time; 0 for never"),
    GRPC_KEEPALIVE_TIMEOUT(
            "grpc-keepalive-timeout", "20s", "a client that does not respond to a ping in this time is disconnected"),
    CORRUPT_CHECK_TIME("corrupt-check-time", "1m", "how often members compare their states; 0 for never"),
    INITIAL_CORRUPT_CHECK(
            "initial-corrupt-check", "false", "serve clients only after a majority has confirmed this member's state"),
    COMPACT_HASH_CHECK_ENABLED(
            "compact-hash-check-enabled", "false", "compare the states at least every --compact-hash-check-time"),
    COMPACT_HASH_CHECK_TIME("compact-hash-check-time", "1m", "the interval for --compact-hash-check-enabled"),
    FEATURE_GATES(
            "feature-gates", "", "etcd's gates as NAME=true; InitialCorruptCheck and CompactHashCheck have an effect"),
    FEATURE_LEVEL_MAX(
            "feature-level-max",
            Integer.toString(FeatureLevel.NEWEST),
            "newest feature level that the cluster may use; keep it low while a downgrade must be possible"),
    WARNING_APPLY_DURATION("warning-apply-duration", "100ms", "an apply that takes longer is counted as slow"),
    WARNING_UNARY_REQUEST_DURATION(
            "warning-unary-request-duration", "300ms", "a request that takes longer is listed as slow"),
    CERT_FILE("cert-file", "", "certificate shown to clients, PEM"),
    KEY_FILE("key-file", "", "its key, PEM"),
    TRUSTED_CA_FILE("trusted-ca-file", "", "authorities whose certificates clients must have, PEM"),
    CLIENT_CERT_AUTH("client-cert-auth", "false", "a client's certificate names its user"),
    CLIENT_CERT_ALLOWED_HOSTNAME("client-cert-allowed-hostname", "", "a client's certificate must be for one of these"),
    CLIENT_CRL_FILE("client-crl-file", "", "revoked certificates of clients, PEM or DER"),
    AUTO_TLS("auto-tls", "false", "use a self-signed certificate for clients; it encrypts, without authentication"),
    PEER_CERT_FILE("peer-cert-file", "", "certificate shown to other members, PEM"),
    PEER_KEY_FILE("peer-key-file", "", "its key, PEM"),
    PEER_CLIENT_CERT_FILE("peer-client-cert-file", "", "certificate shown when dialling (default: --peer-cert-file)"),
    PEER_CLIENT_KEY_FILE("peer-client-key-file", "", "its key, PEM"),
    PEER_TRUSTED_CA_FILE("peer-trusted-ca-file", "", "authorities whose certificates members must have, PEM"),
    PEER_CLIENT_CERT_AUTH("peer-client-cert-auth", "false", "accepted; on wherever --peer-trusted-ca-file is given"),
    PEER_CERT_ALLOWED_CN("peer-cert-allowed-cn", "", "a member's certificate must have one of these common names"),
    PEER_CERT_ALLOWED_HOSTNAME("peer-cert-allowed-hostname", "", "a member's certificate must be for one of these"),
    PEER_CRL_FILE("peer-crl-file", "", "revoked certificates of members, PEM or DER"),
    PEER_SKIP_CLIENT_SAN_VERIFICATION(
            "peer-skip-client-san-verification", "false", "accept a member's certificate from any address"),
    PEER_AUTO_TLS("peer-auto-tls", "false", "as --auto-tls, between members: any process that can connect is accepted"),
    SELF_SIGNED_CERT_VALIDITY("self-signed-cert-validity", "1", "years that a self-signed certificate is valid"),
    CIPHER_SUITES("cipher-suites", "", "for TLS 1.2, comma-separated, under their IANA names"),
    TLS_MIN_VERSION("tls-min-version", "TLS1.2", "TLS1.2 or TLS1.3"),
    TLS_MAX_VERSION("tls-max-version", "", "TLS1.2 or TLS1.3 (default: the newest)"),
    AUTH_TOKEN("auth-token", "simple", "simple, or jwt,sign-method=RS256,priv-key=FILE,ttl=5m"),
    AUTH_TOKEN_TTL("auth-token-ttl", "300", "seconds that a simple token is valid"),
    BCRYPT_COST("bcrypt-cost", "10", "bcrypt cost factor of password hashes, 4 to 31"),
    BACKUP_TO("backup-to", "", "where backups are kept: a directory, or s3://bucket/prefix"),
    BACKUP_INTERVAL("backup-interval", "10s", "time between uploads of the log"),
    BACKUP_FULL_INTERVAL("backup-full-interval", "24h", "time between full backups"),
    BACKUP_RETENTION("backup-retention", "7d", "time for which backups are kept; 0 for no limit"),
    BACKUP_S3_ENDPOINT("backup-s3-endpoint", "", "https://host:port of S3-compatible storage other than AWS"),
    BACKUP_S3_REGION("backup-s3-region", "", "region of the bucket (default: that of the AWS SDK)"),
    STANDBY_OF(
            "standby-of",
            "",
            "the primary to follow: its client URLs, or the directory or s3://bucket/prefix of its backup"),
    STANDBY_USER("standby-user", "", "user with the role root, as whom the standby logs in to the primary"),
    STANDBY_PASSWORD_FILE("standby-password-file", "", "file with the password of --standby-user"),
    STANDBY_TRUSTED_CA_FILE(
            "standby-trusted-ca-file", "", "authorities of the primary's certificates (default: the system's)"),
    STANDBY_CERT_FILE("standby-cert-file", "", "client certificate that the standby shows to the primary"),
    STANDBY_KEY_FILE("standby-key-file", "", "key of --standby-cert-file"),
    STANDBY_CLUSTER("standby-cluster", "", "id of the cluster to follow, if the location has backups of several"),
    STANDBY_S3_ENDPOINT("standby-s3-endpoint", "", "like --backup-s3-endpoint, for the bucket in --standby-of"),
    STANDBY_S3_REGION("standby-s3-region", "", "like --backup-s3-region, for the bucket in --standby-of"),
    LOG_LEVEL("log-level", "info", "debug, info, warn or error"),
    LOG_FORMAT("log-format", "text", "text, or json for one object per line"),
    LOG_OUTPUTS("log-outputs", "default", "stderr, stdout or files, comma-separated; default is stderr"),
    ENABLE_DISTRIBUTED_TRACING("enable-distributed-tracing", "false", "send spans of calls and writes by OTLP"),
    DISTRIBUTED_TRACING_ADDRESS(
            "distributed-tracing-address", "localhost:4317", "address of the collector, over gRPC; https:// for TLS"),
    DISTRIBUTED_TRACING_SERVICE_NAME("distributed-tracing-service-name", "etcd", "service name in the spans"),
    DISTRIBUTED_TRACING_INSTANCE_ID(
            "distributed-tracing-instance-id", "", "instance name in the spans (default: the member's name)"),
    DISTRIBUTED_TRACING_SAMPLING_RATE(
            "distributed-tracing-sampling-rate",
            "0",
            "requests per million that are traced when the client sends no trace context"),
    CONFIG_FILE("config-file", "", "YAML file with these settings; flags and ETCD_ variables are ignored then"),
    ALLOW_PLAINTEXT(
            "allow-plaintext",
            "false",
            "allow http for backups, and for passwords to other clusters; trusted networks only");

    public final String flag;
    public final String defaultValue;
    public final String help;

    Setting(String flag, String fallback, String help) {
        this.flag = flag;
        this.defaultValue = fallback;
        this.help = help;
    }

    boolean isSwitch() {
        return defaultValue.equals("true") || defaultValue.equals("false");
    }

    static @Nullable Setting of(String flag) {
        return Arrays.stream(values())
                .filter(setting -> setting.flag.equals(flag))
                .findFirst()
                .orElse(null);
    }

    /// Converts the name of an environment variable, given without its prefix, to the name of a
    /// flag. For example, `DATA_DIR` becomes `data-dir`.
    static String flagOf(String variable) {
        return variable.toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// Returns the error message for an unknown setting. The message suggests the most similar
    /// known name.
    ///
    /// @param name the unknown name, without prefixes such as `--`
    static String unknown(String what, String given, String name) {
        String flag = flagOf(name);
        if (flag.matches("(dns|seata)[-.]user")) {
            return what + " " + given + " was removed: omit it, and admit these clients with `ctl auth allow-anonymous "
                    + flag.split("[-.]", -1)[0] + " ROLE`";
        }

        String hint = Spelling.nearest(flag, allFlags())
                .map(nearest -> "; did you mean " + nearest + "?")
                .orElse("");
        return "unknown " + what + " " + given + hint + " (see `althing serve --help`)";
    }

    static Stream<String> allFlags() {
        return Stream.of(
                        Arrays.stream(values()).map(setting -> setting.flag),
                        ProtocolFlags.all().stream().map(ProtocolFlags.Flag::name),
                        EtcdOnlyFlags.all().stream().map(EtcdOnlyFlags.Flag::name))
                .flatMap(each -> each);
    }
}
