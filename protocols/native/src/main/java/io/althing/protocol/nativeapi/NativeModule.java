package io.althing.protocol.nativeapi;

import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.transactions.service.TransactionCoordinator;
import io.althing.feature.zookeeper.service.DueZnodes;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolModule;
import io.althing.platform.TargetNetworks;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// The native gRPC API.
public final class NativeModule implements ProtocolModule {
    static final ProtocolSetting<TargetNetworks> HEALTH_CHECK_NETWORKS = new ProtocolSetting<>(
            "health-check-networks",
            "",
            "networks that health checks of members may connect to, such as 10.0.0.0/8; by default none",
            TargetNetworks::parse);

    static final ProtocolSetting<TargetNetworks> PARTICIPANT_NETWORKS = new ProtocolSetting<>(
            "participant-networks",
            "",
            "networks in which members may call participants of transactions, such as 10.0.0.0/8; by default none",
            TargetNetworks::parse);

    static final ProtocolSetting<Integer> PARTICIPANT_CALLS_PER_SECOND = ProtocolSetting.number(
            "participant-calls-per-second",
            TransactionCoordinator.CALLS_PER_SECOND,
            1,
            Integer.MAX_VALUE,
            "calls that the leader makes to one participant of transactions in a second; further ones wait");

    static final ProtocolSetting<Duration> TRANSACTION_RETENTION = ProtocolSetting.duration(
            "transaction-retention", "24h", Duration.ofMinutes(1), "time for which ended transactions can be read");

    static final ProtocolSetting<String> SECRET_KEYS = ProtocolSetting.text(
            "secret-keys", "", "master keys for secrets in the configuration: file:PATH or pkcs12:STORE,PASSWORD-FILE");

    /// Not a setting of ZooKeeper's protocol, because a leader without that protocol needs it, too.
    static final ProtocolSetting<Duration> ZOOKEEPER_CLEANUP_INTERVAL = ProtocolSetting.duration(
            "zookeeper-cleanup-interval",
            DueZnodes.INTERVAL.toSeconds() + "s",
            Duration.ofMillis(1),
            "how often the leader deletes ZooKeeper's empty containers and expired TTL nodes");

    @Override
    public String name() {
        return "native";
    }

    @Override
    public boolean isBuiltIn() {
        return true;
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(
                HEALTH_CHECK_NETWORKS,
                PARTICIPANT_NETWORKS,
                PARTICIPANT_CALLS_PER_SECOND,
                TRANSACTION_RETENTION,
                SECRET_KEYS,
                ZOOKEEPER_CLEANUP_INTERVAL);
    }

    @Override
    public Protocol start(ProtocolContext context, ProtocolSettings settings) throws IOException {
        Secrets.provide(context, settings.get(SECRET_KEYS));
        var protocol = new NativeProtocol(
                context,
                new NativeOptions(
                        settings.get(HEALTH_CHECK_NETWORKS),
                        settings.get(PARTICIPANT_NETWORKS),
                        settings.get(TRANSACTION_RETENTION),
                        settings.get(ZOOKEEPER_CLEANUP_INTERVAL)));
        TransactionCoordinator.of(context).limitCalls(settings.get(PARTICIPANT_CALLS_PER_SECOND));
        return protocol;
    }
}
