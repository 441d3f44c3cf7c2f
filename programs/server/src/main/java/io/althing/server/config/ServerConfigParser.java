package io.althing.server.config;

import io.althing.journal.disk.LocalDisk;
import io.althing.node.ApplyStep;
import io.althing.node.DiskBudget;
import io.althing.node.MemberOptions;
import io.althing.node.StorageQuota;
import io.althing.node.environment.Peer;
import io.althing.node.maintenance.CompactionPolicy;
import io.althing.node.maintenance.HistoryRetention;
import io.althing.platform.settings.GoDuration;
import io.althing.platform.settings.ListenUrl;
import io.althing.server.proxy.TrustedProxies;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.memory.HeapShare;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Validates the raw [Settings] and converts them into a [ServerConfig].
public final class ServerConfigParser {
    /// With `--strict-reconfig-check`, how long a majority must have been connected before the
    /// membership may change. etcd uses the same time.
    private static final Duration CONNECTED_MIN = Duration.ofSeconds(5);

    private static final long ELECTION_MILLIS_MAX = 50_000;
    private static final int REQUEST_BYTES_MAX = 10 << 20;
    private static final long RANGE_BYTES_MIN = 16 << 20;
    private static final long SEND_RATE_MIN = 64 << 10;

    /// The longest retention for automatic compaction, about a hundred years. Much longer durations
    /// would overflow when converted to nanoseconds.
    private static final long COMPACTION_HOURS_MAX = 1_000_000;

    private final Settings settings;
    private final ConfigErrors configErrors;

    private ServerConfigParser(Settings settings) {
        this.settings = settings;
        this.configErrors = settings.findings();
    }

    /// Validates the settings and returns the configuration.
    ///
    /// @throws UsageException if settings are invalid; the message has one line for each error
    public static ServerConfig parse(Settings settings) throws UsageException {
        return new ServerConfigParser(settings).toConfig();
    }

    private ServerConfig toConfig() throws UsageException {
        int before = configErrors.size();
        String name = settings.value(Setting.NAME);
        List<String> advertiseClients = urls(Setting.ADVERTISE_CLIENT_URLS);
        AddressOptions shared = AddressOptions.of(settings, advertiseClients, configErrors);
        List<String> listenClients = listenClients(shared);
        List<String> listenPeers = urls(Setting.LISTEN_PEER_URLS);
        Map<String, List<String>> named = InitialClusterCheck.founders(
                settings.value(Setting.INITIAL_CLUSTER), url -> isUrl(Setting.INITIAL_CLUSTER, url), configErrors);
        List<String> advertisePeers = settings.isGiven(Setting.INITIAL_ADVERTISE_PEER_URLS)
                ? urls(Setting.INITIAL_ADVERTISE_PEER_URLS)
                : named.getOrDefault(name, listenPeers);
        Map<String, List<String>> cluster = named.isEmpty() ? Map.of(name, advertisePeers) : named;
        List<String> ownPeers = cluster.getOrDefault(name, advertisePeers);
        long heartbeat = number(Setting.HEARTBEAT_INTERVAL, 1, ELECTION_MILLIS_MAX);
        long election = number(Setting.ELECTION_TIMEOUT, 1, ELECTION_MILLIS_MAX);
        // Check combinations of settings only if each setting is valid by itself.
        if (configErrors.size() == before) {
            InitialClusterCheck.check(name, advertisePeers, cluster, configErrors);
            checkElection(heartbeat, election);
        }
        String dataDir = settings.value(Setting.DATA_DIR);
        Path directory = dataDir.isEmpty() ? path(Setting.NAME, name + ".etcd") : path(Setting.DATA_DIR, dataDir);
        ServerTlsOptions tls = tls(directory, listenClients, listenPeers, cluster);
        List<String> meeting = urls(Setting.DISCOVERY_ENDPOINTS);
        ClusterDiscoveryOptions discovery =
                configErrors.parseOrNull(() -> ClusterDiscoveryOptions.of(settings, meeting));
        Set<String> gates = FeatureGates.enabled(settings.list(Setting.FEATURE_GATES), configErrors);
        ServerConfig config = new ServerConfig(
                name,
                new ServerConfig.Storage(directory, journalDirectory(directory), quota(directory), compaction()),
                new ServerConfig.Urls(
                        listenClients,
                        shared.storedClientUrls(
                                advertiseClients.isEmpty() ? listenClients : advertiseClients, ownPeers),
                        listenPeers,
                        ownPeers,
                        shared),
                initialCluster(cluster, !named.isEmpty(), discovery),
                recovery(),
                new MemberOptions.Consensus(
                        Duration.ofMillis(heartbeat),
                        Duration.ofMillis(election),
                        isTrue(Setting.STRICT_RECONFIG_CHECK) ? CONNECTED_MIN : null,
                        MemberOptions.WarmUp.of(duration(Setting.WARM_UP, Duration.ZERO))),
                new MemberOptions.Snapshots(
                        number(Setting.SNAPSHOT_COUNT, 1, Long.MAX_VALUE),
                        number(Setting.SNAPSHOT_CATCHUP_ENTRIES, 0, Long.MAX_VALUE),
                        sendRate()),
                new MemberOptions.StateCheck(
                        stateCheckInterval(gates),
                        isTrue(Setting.INITIAL_CORRUPT_CHECK) || gates.contains(FeatureGates.INITIAL_CORRUPT_CHECK)),
                new ServerConfig.Logins(
                        Duration.ofSeconds(number(Setting.AUTH_TOKEN_TTL, 1, 1L << 31)),
                        (int) number(Setting.BCRYPT_COST, 4, 31),
                        configErrors.parseOrNull(() -> AuthTokenParser.jwt(settings.value(Setting.AUTH_TOKEN))),
                        RootPassword.of(settings, configErrors)),
                (int) number(Setting.MAX_REQUEST_BYTES, 1024, REQUEST_BYTES_MAX),
                duration(Setting.WARNING_APPLY_DURATION, Duration.ZERO),
                (int) number(Setting.FEATURE_LEVEL_MAX, FeatureLevel.FIRST, FeatureLevel.NEWEST),
                clients(),
                LogOptions.of(settings, settings.list(Setting.LOG_OUTPUTS), configErrors),
                tracing(name),
                tls,
                BackupOptions.of(settings, isTrue(Setting.ALLOW_PLAINTEXT), configErrors),
                StandbyOptions.of(settings, isTrue(Setting.ALLOW_PLAINTEXT), configErrors),
                protocols(shared, tls),
                isTrue(Setting.ALLOW_PLAINTEXT));
        return checked(config);
    }

    private ServerConfig.Recovery recovery() {
        List<String> skipped = settings.list(Setting.SKIP_COMMAND);
        // Members that can still form a majority must agree on a skip.
        if (!skipped.isEmpty() && !isTrue(Setting.FORCE_NEW_CLUSTER)) {
            configErrors.add("--skip-command needs --force-new-cluster; while a majority of the members can run, use"
                    + " `althing ctl skip-command`");
        }
        return new ServerConfig.Recovery(
                isTrue(Setting.AUTO_REPAIR),
                isTrue(Setting.FORCE_NEW_CLUSTER),
                isTrue(Setting.ACCEPT_DATA_LOSS),
                configErrors.parseEach(Setting.SKIP_COMMAND, skipped, ApplyStep::parse));
    }

    /// Checks what can be judged only when each setting is valid, and throws all errors.
    private ServerConfig checked(ServerConfig config) throws UsageException {
        configErrors.throwIfAny();
        config.urls().shared().checkPorts(config, configErrors);
        IdleSettings.refuse(settings, config, configErrors);
        settings.checkFormerDirectory(config.storage().directory());
        configErrors.throwIfAny();
        return config;
    }

    private List<String> listenClients(AddressOptions shared) {
        boolean hasCertificate = !settings.value(Setting.CERT_FILE).isEmpty() || isTrue(Setting.AUTO_TLS);
        List<String> all =
                settings.isGiven(Setting.LISTEN_CLIENT_URLS) || shared.listen().isEmpty()
                        ? urls(Setting.LISTEN_CLIENT_URLS)
                        : new ArrayList<>(shared.listenClient(hasCertificate));
        all.addAll(urls(Setting.LISTEN_CLIENT_HTTP_URLS));
        return all;
    }

    private List<EnabledProtocol> protocols(AddressOptions shared, ServerTlsOptions tls) {
        int portOffset = (int) number(Setting.PROTOCOL_PORT_OFFSET, 0, ListenUrl.PORT_MAX);
        return EnabledProtocol.of(settings, settings.list(Setting.PROTOCOLS), shared, portOffset, tls, configErrors);
    }

    /// Returns the directory of the journal. As in etcd, `--wal-dir` may name the data directory
    /// itself. In that case, and without the flag, the journal is in a subdirectory of the data
    /// directory.
    private Path journalDirectory(Path directory) {
        String given = settings.value(Setting.WAL_DIR);
        Path journal = path(Setting.WAL_DIR, given);
        boolean isApart = !given.isEmpty()
                && !journal.toAbsolutePath()
                        .normalize()
                        .equals(directory.toAbsolutePath().normalize());
        return isApart ? journal : directory.resolve("journal");
    }

    /// Returns a path. If the text is not a valid path, records an error and returns an empty path.
    private Path path(Setting setting, String text) {
        return configErrors.parseOr(Path.of(""), () -> Settings.path(setting, text));
    }

    private void checkElection(long heartbeat, long election) {
        if (election < 5 * heartbeat) {
            configErrors.add("--election-timeout " + election + " ms must be at least 5 times --heartbeat-interval "
                    + heartbeat + " ms");
        }
    }

    private ServerConfig.InitialCluster initialCluster(
            Map<String, List<String>> members, boolean isNamed, @Nullable ClusterDiscoveryOptions discovery) {
        String file = settings.value(Setting.MEMBERS_FILE);
        boolean requestsCreation = isTrue(Setting.CREATE_CLUSTER);
        InitialClusterCheck.checkMembersFile(!file.isEmpty(), requestsCreation, discovery != null, configErrors);
        return new ServerConfig.InitialCluster(
                members,
                isNamed,
                discovery,
                discovery == null ? settings.value(Setting.INITIAL_CLUSTER_TOKEN) : discovery.token(),
                choice(Setting.INITIAL_CLUSTER_STATE, "new", "existing").equals("existing") || !file.isEmpty(),
                file.isEmpty() ? null : path(Setting.MEMBERS_FILE, file),
                requestsCreation,
                InitialClusterCheck.initialData(settings, configErrors));
    }

    /// Returns the value of a setting, and records an error unless it is one of the two allowed
    /// values.
    private String choice(Setting setting, String one, String other) {
        String value = settings.value(setting);
        if (!value.equals(one) && !value.equals(other)) {
            configErrors.add("--" + setting.flag + " must be " + one + " or " + other + ", not " + value);
        }
        return value;
    }

    private ServerTlsOptions tls(
            Path directory, List<String> listenClients, List<String> listenPeers, Map<String, List<String>> cluster) {
        int before = configErrors.size();
        ServerTlsOptions tls = ServerTlsOptions.of(settings, directory, listenClients, listenPeers, configErrors);
        if (configErrors.size() == before) {
            checkReachable(tls, cluster);
            checkMonitored(tls);
        }
        return tls;
    }

    private void checkReachable(ServerTlsOptions tls, Map<String, List<String>> cluster) {
        for (Map.Entry<String, List<String>> member : cluster.entrySet()) {
            for (String url : member.getValue()) {
                if (tls.peers() == null && Peer.Endpoint.of(url).isEncrypted()) {
                    configErrors.add("--initial-cluster has " + url + " for " + member.getKey()
                            + ", but this member has no certificate for connections to peers: give --peer-cert-file, "
                            + "--peer-key-file and --peer-trusted-ca-file, or --peer-auto-tls");
                }
            }
        }
    }

    /// Parses the storage quota. As in etcd, 0 selects the default quota, and a negative value
    /// disables the quota.
    private StorageQuota quota(Path directory) {
        long bytes = number(Setting.QUOTA_BACKEND_BYTES, Long.MIN_VALUE, Long.MAX_VALUE);
        Map<String, Long> features = FeatureQuotas.parse(settings.list(Setting.FEATURE_QUOTA_BYTES), configErrors);
        DiskBudget budget = DiskBudget.of(new LocalDisk(), directory);
        // The minimum keeps `6m`, meant as six months, from deleting the log.
        Duration auditMin = Duration.ofSeconds(Long.getLong(HistoryRetention.SECONDS_PROPERTY, 86_400));
        long auditMillis = BackupOptions.duration(
                        settings, Setting.AUDIT_RETENTION, auditMin, Duration.ofDays(36_500), configErrors)
                .toMillis();
        Duration history =
                BackupOptions.duration(settings, Setting.TEAM_HISTORY, Duration.ZERO, Duration.ofDays(7), configErrors);
        return bytes == 0
                ? new StorageQuota(budget.keysQuotaBytes(), features, budget.featuresQuotaBytes(), auditMillis, history)
                : new StorageQuota(bytes, features).withRetention(auditMillis, history);
    }

    private void checkMonitored(ServerTlsOptions tls) {
        for (String url : urls(Setting.LISTEN_METRICS_URLS)) {
            if (tls.clients() == null && Peer.Endpoint.of(url).isEncrypted()) {
                configErrors.add("--listen-metrics-urls has " + url
                        + ", which needs the certificate for clients: give --cert-file and --key-file, or --auto-tls");
            }
        }
    }

    private TrustedProxies proxies() {
        try {
            return TrustedProxies.parse(settings.list(Setting.TRUSTED_PROXY));
        } catch (IllegalArgumentException e) {
            configErrors.add("--trusted-proxy " + e.getMessage());
            return TrustedProxies.NONE;
        }
    }

    private ClientListenerOptions clients() {
        return new ClientListenerOptions(
                urls(Setting.LISTEN_METRICS_URLS),
                isTrue(Setting.ENABLE_GRPC_GATEWAY),
                choice(Setting.METRICS, "basic", "extensive").equals("extensive"),
                settings.list(Setting.CORS),
                settings.list(Setting.HOST_WHITELIST),
                proxies(),
                (int) Math.min(number(Setting.MAX_CONCURRENT_STREAMS, 1, 1L << 32), Integer.MAX_VALUE),
                rangeBytes(Setting.MAX_RANGE_BYTES),
                rangeBytes(Setting.MAX_RANGES_BYTES),
                duration(Setting.GRPC_KEEPALIVE_MIN_TIME, Duration.ZERO),
                duration(Setting.GRPC_KEEPALIVE_INTERVAL, Duration.ZERO),
                duration(Setting.GRPC_KEEPALIVE_TIMEOUT, Duration.ofMillis(1)),
                duration(Setting.WARNING_UNARY_REQUEST_DURATION, Duration.ZERO));
    }

    /// Parses a limit on the memory of responses. A limit below 16 MiB is rejected, because the
    /// largest values could not be read with it. 0 selects the default.
    private long rangeBytes(Setting setting) {
        long bytes = number(setting, 0, 1L << 40);
        long bytesMax = HeapShare.ANSWERS.bytesOf(HeapShare.PROCESS.heapBytes());
        if (bytes > 0 && bytes < RANGE_BYTES_MIN) {
            configErrors.add("--" + setting.flag + " " + bytes + " is less than " + RANGE_BYTES_MIN
                    + " bytes: the largest values could not be read; give more, or 0 for the default");
        } else if (bytes > bytesMax) {
            configErrors.add("--" + setting.flag + " " + bytes + " is more than a quarter of the heap, " + bytesMax
                    + " bytes: give less, or give the member more heap");
        }
        return bytes;
    }

    /// Parses the settings for automatic compaction. As in etcd, a retention without a unit means
    /// hours in periodic mode and revisions in revision mode.
    private CompactionPolicy compaction() {
        String mode = choice(Setting.AUTO_COMPACTION_MODE, "periodic", "revision");
        String retention = settings.value(Setting.AUTO_COMPACTION_RETENTION);
        boolean isPlain = retention.matches("\\d{1,18}");
        if (isPlain && Long.parseLong(retention) == 0) {
            return new CompactionPolicy.Off();
        }
        if (mode.equals("revision")) {
            return new CompactionPolicy.Revisions(number(Setting.AUTO_COMPACTION_RETENTION, 1, Long.MAX_VALUE));
        }
        if (isPlain) {
            return new CompactionPolicy.Periodic(
                    Duration.ofHours(number(Setting.AUTO_COMPACTION_RETENTION, 1, COMPACTION_HOURS_MAX)));
        }
        return new CompactionPolicy.Periodic(duration(Setting.AUTO_COMPACTION_RETENTION, Duration.ofSeconds(1)));
    }

    private List<String> urls(Setting setting) {
        List<String> given = settings.list(setting);
        if (given.isEmpty() && !setting.defaultValue.isEmpty()) {
            configErrors.add("--" + setting.flag + " must not be empty");
        }
        return new ArrayList<>(given.stream().filter(url -> isUrl(setting, url)).toList());
    }

    private boolean isUrl(Setting setting, String url) {
        try {
            if (url.matches("(https?|unixs?)://.*")
                    && !Peer.Endpoint.of(url).host().isEmpty()) {
                return true;
            }
        } catch (InvalidPathException e) {
            configErrors.add(Settings.invalidPath(setting, e));
            return false;
        } catch (IllegalArgumentException _) {
            // Reported below.
        }
        configErrors.add(
                "--" + setting.flag + " has \"" + url + "\" where http://host:port or https://host:port is expected");
        return false;
    }

    private long number(Setting setting, long min, long max) {
        String value = settings.value(setting);
        try {
            long number = Long.parseLong(value);
            if (number >= min && number <= max) {
                return number;
            }
            configErrors.add("--" + setting.flag + " " + value + " is not within " + min + " and " + max);
        } catch (NumberFormatException e) {
            configErrors.add("--" + setting.flag + " must be a number, not \"" + value + "\"");
        }
        return min;
    }

    private long sendRate() {
        long rate = number(Setting.SNAPSHOT_SEND_RATE, 0, Long.MAX_VALUE);
        if (rate != 0 && rate < SEND_RATE_MIN) {
            configErrors.add("--" + Setting.SNAPSHOT_SEND_RATE.flag + " " + rate + " would take hours: the unit is"
                    + " bytes per second; give " + SEND_RATE_MIN + " or more, or 0 for no limit");
        }
        return rate;
    }

    private Duration duration(Setting setting, Duration min) {
        String value = settings.value(setting);
        try {
            Duration duration = GoDuration.parse(value);
            if (duration.compareTo(min) >= 0) {
                return duration;
            }
            configErrors.add("--" + setting.flag + " must be at least " + min.toMillis() + "ms, not " + value);
        } catch (NumberFormatException e) {
            configErrors.add("--" + setting.flag + " must be a duration such as 10m or 500ms, not " + value);
        }
        return min;
    }

    /// Returns how often the members compare their states. One comparison serves as both of etcd's
    /// repeated checks, so the shorter of their intervals applies.
    private Duration stateCheckInterval(Set<String> gates) {
        Duration periodic = duration(Setting.CORRUPT_CHECK_TIME, Duration.ZERO);
        if (!isTrue(Setting.COMPACT_HASH_CHECK_ENABLED) && !gates.contains(FeatureGates.COMPACT_HASH_CHECK)) {
            return periodic;
        }
        Duration compaction = duration(Setting.COMPACT_HASH_CHECK_TIME, Duration.ofMillis(1));
        return periodic.isZero() || compaction.compareTo(periodic) < 0 ? compaction : periodic;
    }

    private boolean isTrue(Setting setting) {
        return configErrors.parseOr(false, () -> settings.isTrue(setting));
    }

    private @Nullable TracingOptions tracing(String name) {
        String address = settings.value(Setting.DISTRIBUTED_TRACING_ADDRESS);
        long rate = number(Setting.DISTRIBUTED_TRACING_SAMPLING_RATE, 0, TracingOptions.MILLION);
        if (!isTrue(Setting.ENABLE_DISTRIBUTED_TRACING)) {
            return null;
        }
        String url = address.matches("https?://.*") ? address : "http://" + address;
        String id = settings.value(Setting.DISTRIBUTED_TRACING_INSTANCE_ID);
        if (!isUrl(Setting.DISTRIBUTED_TRACING_ADDRESS, url)) {
            return null;
        }
        return new TracingOptions(
                url, settings.value(Setting.DISTRIBUTED_TRACING_SERVICE_NAME), id.isEmpty() ? name : id, rate);
    }
}
