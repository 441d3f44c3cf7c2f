package io.althing.server.config;

import io.althing.api.mapping.Spelling;
import io.althing.store.cluster.FeatureLevel;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings of a member, each with its flag name, default value and help text. A setting that
/// etcd also has uses etcd's name.
public enum Setting {
    NAME("default", "name of this member"),
    DATA_DIR("", "directory of its data (default: <name>.etcd)"),
    LISTEN("", "address on which all protocols listen at their usual ports, such as 0.0.0.0 (default: loopback)"),
    ADVERTISE("", "[NETWORK=][PORT@]HOST or URL at which clients reach this member (default: as they dialled it)"),
    PUBLISHED_AT("", "in a container: [PORT@]HOST at which programs on its host reach the published ports"),
    LISTEN_CLIENT_URLS("http://localhost:2379", "where the client port listens, in place of --listen"),
    ADVERTISE_CLIENT_URLS("", "URLs of the client port that all clients get, in place of --advertise"),
    LISTEN_PEER_URLS("http://localhost:2380", "where other members connect"),
    INITIAL_ADVERTISE_PEER_URLS("", "where other members reach this one"),
    INITIAL_CLUSTER("", "all initial members, as name=url,name=url"),
    INITIAL_CLUSTER_STATE("new", "new to create a cluster, existing to join one or restart"),
    MEMBERS_FILE(
            "",
            "the peer URLs of all members, one on each line; members then join, leave and are replaced by themselves"),
    CREATE_CLUSTER("false", "let the members of --members-file create a cluster unless one has data, and exit"),
    INIT("", "dumps, exports or folders that a new cluster loads once, each as [NAMESPACE[/GROUP]=]PATH; repeatable"),
    FORCE_NEW_CLUSTER("false", "continue alone with the data on this disk; all other members are lost"),
    ACCEPT_DATA_LOSS("false", "rebuild a damaged data directory from its intact parts, alone, and exit"),
    SKIP_COMMAND("", "commands in the log that --force-new-cluster skips, as the log names them"),
    AUTO_REPAIR("true", "replace a member that has damaged files by a new one"),
    STRICT_RECONFIG_CHECK("true", "add and remove members only while a majority has been connected for 5 s"),
    INITIAL_CLUSTER_TOKEN("etcd-cluster", "distinguishes clusters with equal URLs"),
    DISCOVERY_ENDPOINTS("", "another cluster, where the initial members register"),
    DISCOVERY_TOKEN("", "name of the new cluster at --discovery-endpoints"),
    DISCOVERY_USER("", "user for that cluster, as NAME or NAME:PASSWORD"),
    DISCOVERY_PASSWORD("", "password of that user"),
    DISCOVERY_CACERT("", "authorities whose certificates that cluster must have, PEM"),
    DISCOVERY_CERT("", "certificate shown to it, PEM"),
    DISCOVERY_KEY("", "its key, PEM"),
    HEARTBEAT_INTERVAL("100", "milliseconds between heartbeats of a leader"),
    ELECTION_TIMEOUT("1000", "milliseconds without a heartbeat after which a new leader is elected"),
    WARM_UP("20s", "time in which a started member leaves the work of a busy cluster to others; 0 for none"),
    SNAPSHOT_COUNT("10000", "log entries after which the store is flushed and the journal cut"),
    SNAPSHOT_CATCHUP_ENTRIES("5000", "log entries kept for lagging followers"),
    SNAPSHOT_SEND_RATE("67108864", "most bytes per second of snapshots sent to other members; 0 for no limit"),
    QUOTA_BACKEND_BYTES(
            "0",
            "most bytes of etcd's keys with their old versions; 0 for a quarter of the disk, negative for no quota"),
    FEATURE_QUOTA_BYTES(
            "",
            "most bytes of other features, such as redis=1000000,messaging=-1; by default up to half of etcd's each"),
    AUDIT_RETENTION("90d", "time for which the audit log keeps a record; the longest value applies"),
    TEAM_HISTORY("1h", "age up to which no team can shorten the history of another"),
    MAX_REQUEST_BYTES("1572864", "most bytes of a request"),
    MAX_RANGE_BYTES("0", "most memory for one response; 0 for half of --max-ranges-bytes"),
    MAX_RANGES_BYTES("0", "most memory for all responses in flight; 0 for up to a quarter of the heap"),
    AUTO_COMPACTION_MODE("periodic", "periodic (retention is a time) or revision (a count)"),
    AUTO_COMPACTION_RETENTION(
            "0", "history to keep: a time such as 30m (hours without a unit), or a number of revisions; 0 keeps all"),
    WAL_DIR("", "directory of the journal, for a separate disk"),
    LISTEN_CLIENT_HTTP_URLS("", "additional URLs for clients"),
    LISTEN_METRICS_URLS("", "additional URLs for /metrics, /health, /livez and /readyz only"),
    PROTOCOLS("", "protocols that are served besides etcd's API, comma-separated, or all, or all,-NAME"),
    PROTOCOL_PORT_OFFSET("0", "added to the default ports of protocols, for several members on one machine"),
    METRICS("basic", "basic or extensive; extensive adds latency histograms of gRPC calls"),
    ENABLE_GRPC_GATEWAY("true", "serve the API as JSON under /v3"),
    CORS("", "origins whose pages may call the JSON API from a browser, or *"),
    HOST_WHITELIST("", "host names that HTTP requests may be for, or *; ports on loopback accept own names by default"),
    TRUSTED_PROXY("", "NETWORK=proxy-protocol or NETWORK=forwarded: proxies that may name their clients"),
    MAX_CONCURRENT_STREAMS("10000", "most open calls on one connection"),
    GRPC_KEEPALIVE_MIN_TIME("5s", "a client that pings more often is disconnected"),
    GRPC_KEEPALIVE_INTERVAL("2h", "a silent client is pinged after this time; 0 for never"),
    GRPC_KEEPALIVE_TIMEOUT("20s", "a client that does not respond to a ping in this time is disconnected"),
    CORRUPT_CHECK_TIME("1m", "how often members compare their states; 0 for never"),
    INITIAL_CORRUPT_CHECK("false", "serve clients only after a majority has confirmed this member's state"),
    COMPACT_HASH_CHECK_ENABLED("false", "compare the states at least every --compact-hash-check-time"),
    COMPACT_HASH_CHECK_TIME("1m", "the interval for --compact-hash-check-enabled"),
    FEATURE_GATES("", "etcd's gates as NAME=true; InitialCorruptCheck and CompactHashCheck have an effect"),
    FEATURE_LEVEL_MAX(
            Integer.toString(FeatureLevel.NEWEST),
            "newest feature level that the cluster may use; keep it low while a downgrade must be possible"),
    WARNING_APPLY_DURATION("100ms", "an apply that takes longer is counted as slow"),
    WARNING_UNARY_REQUEST_DURATION("300ms", "a request that takes longer is listed as slow"),
    CERT_FILE("", "certificate shown to clients, PEM"),
    KEY_FILE("", "its key, PEM"),
    TRUSTED_CA_FILE("", "authorities whose certificates clients must have, PEM"),
    CLIENT_CERT_AUTH("false", "a client's certificate names its user"),
    CLIENT_CERT_ALLOWED_HOSTNAME("", "a client's certificate must be for one of these"),
    CLIENT_CRL_FILE("", "revoked certificates of clients, PEM or DER"),
    AUTO_TLS("false", "use a self-signed certificate for clients; it encrypts, without authentication"),
    PEER_CERT_FILE("", "certificate shown to other members, PEM"),
    PEER_KEY_FILE("", "its key, PEM"),
    PEER_CLIENT_CERT_FILE("", "certificate shown when dialling (default: --peer-cert-file)"),
    PEER_CLIENT_KEY_FILE("", "its key, PEM"),
    PEER_TRUSTED_CA_FILE("", "authorities whose certificates members must have, PEM"),
    PEER_CLIENT_CERT_AUTH("false", "accepted; on wherever --peer-trusted-ca-file is given"),
    PEER_CERT_ALLOWED_CN("", "a member's certificate must have one of these common names"),
    PEER_CERT_ALLOWED_HOSTNAME("", "a member's certificate must be for one of these"),
    PEER_CRL_FILE("", "revoked certificates of members, PEM or DER"),
    PEER_SKIP_CLIENT_SAN_VERIFICATION("false", "accept a member's certificate from any address"),
    PEER_AUTO_TLS("false", "as --auto-tls, between members: any process that can connect is accepted"),
    SELF_SIGNED_CERT_VALIDITY("1", "years that a self-signed certificate is valid"),
    CIPHER_SUITES("", "for TLS 1.2, comma-separated, under their IANA names"),
    TLS_MIN_VERSION("TLS1.2", "TLS1.2 or TLS1.3"),
    TLS_MAX_VERSION("", "TLS1.2 or TLS1.3 (default: the newest)"),
    ROOT_PASSWORD("", "turns authentication on, with this password for root; give it as ALTHING_ROOT_PASSWORD"),
    ROOT_PASSWORD_FILE("", "file with that password, in place of --root-password"),
    AUTH_TOKEN("simple", "simple, or jwt,sign-method=RS256,priv-key=FILE,ttl=5m"),
    AUTH_TOKEN_TTL("300", "seconds that a simple token is valid"),
    BCRYPT_COST("10", "bcrypt cost factor of password hashes, 4 to 31"),
    BACKUP_TO("", "where backups are kept: a directory, or s3://bucket/prefix"),
    BACKUP_INTERVAL("10s", "time between uploads of the log"),
    BACKUP_FULL_INTERVAL("24h", "time between full backups"),
    BACKUP_RETENTION("7d", "time for which backups are kept; 0 for no limit"),
    BACKUP_S3_ENDPOINT("", "https://host:port of S3-compatible storage other than AWS"),
    BACKUP_S3_REGION("", "region of the bucket (default: that of the AWS SDK)"),
    STANDBY_OF("", "the primary to follow: its client URLs, or the directory or s3://bucket/prefix of its backup"),
    STANDBY_USER("", "user with the role root, as whom the standby logs in to the primary"),
    STANDBY_PASSWORD_FILE("", "file with the password of --standby-user"),
    STANDBY_TRUSTED_CA_FILE("", "authorities of the primary's certificates (default: the system's)"),
    STANDBY_CERT_FILE("", "client certificate that the standby shows to the primary"),
    STANDBY_KEY_FILE("", "key of --standby-cert-file"),
    STANDBY_CLUSTER("", "id of the cluster to follow, if the location has backups of several"),
    STANDBY_S3_ENDPOINT("", "like --backup-s3-endpoint, for the bucket in --standby-of"),
    STANDBY_S3_REGION("", "like --backup-s3-region, for the bucket in --standby-of"),
    LOG_LEVEL("info", "debug, info, warn or error"),
    LOG_FORMAT("text", "text, or json for one object per line"),
    LOG_OUTPUTS("default", "stderr, stdout or files, comma-separated; default is stderr"),
    ENABLE_DISTRIBUTED_TRACING("false", "send spans of calls and writes by OTLP"),
    DISTRIBUTED_TRACING_ADDRESS("localhost:4317", "address of the collector, over gRPC; https:// for TLS"),
    DISTRIBUTED_TRACING_SERVICE_NAME("etcd", "service name in the spans"),
    DISTRIBUTED_TRACING_INSTANCE_ID("", "instance name in the spans (default: the member's name)"),
    DISTRIBUTED_TRACING_SAMPLING_RATE(
            "0", "requests per million that are traced when the client sends no trace context"),
    CONFIG_FILE("", "YAML file with these settings; flags and variables may add to it, but not contradict it"),
    ALLOW_PLAINTEXT("false", "allow http for backups, and for passwords to other clusters; trusted networks only");

    /// Matches the flags that etcd also has. They keep some of etcd's rules: see [SettingSources].
    private static final Pattern OF_ETCD = Pattern.compile(String.join(
            "|",
            "name|(data|wal)-dir|config-file|force-new-cluster|strict-reconfig-check|feature-gates",
            "heartbeat-interval|election-timeout|snapshot-(count|catchup-entries)|quota-backend-bytes",
            "max-(request-bytes|concurrent-streams)|metrics|cors|host-whitelist|bcrypt-cost|corrupt-check-time",
            "(cert|key|trusted-ca)-file|auto-tls|self-signed-cert-validity|cipher-suites",
            "enable-(grpc-gateway|distributed-tracing)",
            "(listen|advertise|initial|discovery|auto-compaction|grpc-keepalive|compact-hash-check)-.*",
            "(warning|client|peer|tls|auth|log|distributed-tracing)-.*"));

    public final String flag;
    public final String defaultValue;
    public final String help;

    Setting(String fallback, String help) {
        this.flag = flagOf(name());
        this.defaultValue = fallback;
        this.help = help;
    }

    boolean isSwitch() {
        return defaultValue.equals("true") || defaultValue.equals("false");
    }

    /// Returns whether the flag may be repeated. Its values then form one list.
    public boolean isRepeatable() {
        return List.of(LISTEN, ADVERTISE, INIT, PUBLISHED_AT, TRUSTED_PROXY).contains(this);
    }

    static @Nullable Setting of(String flag) {
        return Arrays.stream(values())
                .filter(setting -> setting.flag.equals(flag))
                .findFirst()
                .orElse(null);
    }

    /// Returns whether etcd has a flag with this name.
    public static boolean isOfEtcd(String flag) {
        if (ProtocolFlags.of(flag) instanceof ProtocolFlags.Flag ofProtocol) {
            return ofProtocol.module().name().equals("etcd");
        }
        return EtcdOnlyFlags.of(flag) != null || OF_ETCD.matcher(flag).matches();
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
