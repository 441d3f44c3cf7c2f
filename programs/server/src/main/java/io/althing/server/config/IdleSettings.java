package io.althing.server.config;

import io.althing.node.maintenance.CompactionPolicy;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.server.tls.TlsOptions;
import io.althing.store.cluster.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the settings that have no effect because of other settings.
///
/// Such a setting of Althing refuses the start. One of etcd only causes a warning, because etcd
/// accepts it, and existing configurations of etcd must keep working.
public final class IdleSettings {
    /// A setting without effect.
    ///
    /// @param cause completes the sentence "It has no effect …"
    private record Idle(String flag, String cause) {
        String message() {
            return "--" + flag + " has no effect " + cause;
        }
    }

    private final Settings settings;
    private final List<Idle> found = new ArrayList<>();

    private IdleSettings(Settings settings, ServerConfig config) {
        this.settings = settings;
        findInModes(config);
        findInClientTls(config.tls().clients());
        findInPeerTls(config.tls().peers());
        findInTls(config.tls());
        config.protocols().forEach(this::findInProtocol);
    }

    /// Returns one sentence for each of etcd's flags that has no effect on this member.
    public static List<String> warnings(Settings settings, ServerConfig config) {
        return new IdleSettings(settings, config)
                .found.stream()
                        .filter(idle -> Setting.isOfEtcd(idle.flag))
                        .map(Idle::message)
                        .toList();
    }

    /// Records an error for each of Althing's own settings that has no effect on this member.
    static void refuse(Settings settings, ServerConfig config, ConfigErrors errors) {
        new IdleSettings(settings, config)
                .found.stream()
                        .filter(idle -> !Setting.isOfEtcd(idle.flag))
                        .forEach(idle -> errors.add(idle.message() + ": change one of the two settings"));
    }

    private void findInModes(ServerConfig config) {
        if (config.initialCluster().discovery() == null) {
            add(
                    "without --discovery-endpoints",
                    Setting.DISCOVERY_USER,
                    Setting.DISCOVERY_PASSWORD,
                    Setting.DISCOVERY_CACERT,
                    Setting.DISCOVERY_CERT,
                    Setting.DISCOVERY_KEY);
        } else {
            add("with --discovery-token", Setting.INITIAL_CLUSTER_TOKEN);
        }
        if (config.tracing() == null) {
            add(
                    "without --enable-distributed-tracing",
                    Setting.DISTRIBUTED_TRACING_ADDRESS,
                    Setting.DISTRIBUTED_TRACING_SERVICE_NAME,
                    Setting.DISTRIBUTED_TRACING_INSTANCE_ID,
                    Setting.DISTRIBUTED_TRACING_SAMPLING_RATE);
        }
        if (config.storage().compaction() instanceof CompactionPolicy.Off) {
            add("without --auto-compaction-retention", Setting.AUTO_COMPACTION_MODE);
        }
        if (!isChanged(Setting.COMPACT_HASH_CHECK_ENABLED)
                && !settings.value(Setting.FEATURE_GATES).contains(FeatureGates.COMPACT_HASH_CHECK)) {
            add("without --compact-hash-check-enabled", Setting.COMPACT_HASH_CHECK_TIME);
        }
        if (config.logins().jwt() != null) {
            add("with --auth-token jwt, which has its own ttl", Setting.AUTH_TOKEN_TTL);
        } else if (settings.value(Setting.AUTH_TOKEN).contains(",")) {
            add("with options after simple", Setting.AUTH_TOKEN);
        }
        if (config.standby() != null) {
            add("with --standby-of, because a standby gets the data of its primary", Setting.INIT);
        } else if (config.featureLevelMax() < FeatureLevel.THIRD) {
            add("with a --feature-level-max below " + FeatureLevel.THIRD, Setting.INIT);
        }
        if (config.recovery().acceptsDataLoss()) {
            add("with --accept-data-loss", Setting.CREATE_CLUSTER);
        }
        if (settings.list(Setting.PROTOCOLS).isEmpty()) {
            add("without --protocols", Setting.PROTOCOL_PORT_OFFSET);
        }
    }

    private void findInClientTls(@Nullable TlsOptions clients) {
        if (clients == null) {
            add(
                    "without --cert-file or --auto-tls",
                    Setting.TRUSTED_CA_FILE,
                    Setting.CLIENT_CRL_FILE,
                    Setting.CLIENT_CERT_ALLOWED_HOSTNAME);
        } else if (isChanged(Setting.CERT_FILE)) {
            add("with --cert-file", Setting.AUTO_TLS);
        }
    }

    private void findInPeerTls(@Nullable TlsOptions peers) {
        if (peers == null) {
            add(
                    "without --peer-cert-file",
                    Setting.PEER_TRUSTED_CA_FILE,
                    Setting.PEER_CRL_FILE,
                    Setting.PEER_CERT_ALLOWED_CN,
                    Setting.PEER_CERT_ALLOWED_HOSTNAME);
        }
        if (isChanged(Setting.PEER_CERT_FILE)) {
            add("with --peer-cert-file", Setting.PEER_AUTO_TLS);
        } else {
            add(
                    "without --peer-cert-file",
                    Setting.PEER_CLIENT_CERT_FILE,
                    Setting.PEER_CLIENT_KEY_FILE,
                    Setting.PEER_SKIP_CLIENT_SAN_VERIFICATION);
        }
    }

    private void findInTls(ServerTlsOptions tls) {
        if (tls.clients() == null && tls.peers() == null) {
            add("without TLS", Setting.CIPHER_SUITES, Setting.TLS_MIN_VERSION, Setting.TLS_MAX_VERSION);
        }
        if (!isChanged(Setting.AUTO_TLS) && !isChanged(Setting.PEER_AUTO_TLS)) {
            add("without --auto-tls or --peer-auto-tls", Setting.SELF_SIGNED_CERT_VALIDITY);
        }
    }

    private void findInProtocol(EnabledProtocol protocol) {
        var prerequisites = protocol.module().prerequisites();
        for (ProtocolSetting<?> setting : protocol.module().settings()) {
            ProtocolSetting<?> needed = prerequisites.get(setting);
            if (needed != null && isChanged(protocol, setting) && !isChanged(protocol, needed)) {
                found.add(new Idle(
                        new ProtocolFlags.Flag(protocol.module(), setting).name(),
                        "without --" + new ProtocolFlags.Flag(protocol.module(), needed).name()));
            }
        }
    }

    private static boolean isChanged(EnabledProtocol protocol, ProtocolSetting<?> setting) {
        return protocol.settings().given().get(setting) instanceof String value
                && !value.equals(setting.defaultValue());
    }

    private void add(String cause, Setting... idle) {
        Stream.of(idle).filter(this::isChanged).forEach(setting -> found.add(new Idle(setting.flag, cause)));
    }

    /// Returns whether a setting differs from its default. Sample files often list the defaults.
    private boolean isChanged(Setting setting) {
        String value = settings.value(setting);
        return !value.equals(setting.defaultValue)
                && !(setting.defaultValue.equals("false") && EtcdOnlyFlags.isFalse(value));
    }
}
