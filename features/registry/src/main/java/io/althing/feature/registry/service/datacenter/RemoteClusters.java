package io.althing.feature.registry.service.datacenter;

import io.althing.api.v1.DatacentersGrpc;
import io.althing.api.v1.ReadRegistryRequest;
import io.althing.api.v1.ReadRegistryResponse;
import io.althing.client.rpc.CallMeter;
import io.althing.client.rpc.ClientSettings;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import io.althing.platform.Datacenters;
import io.althing.platform.ProtocolContext;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.settings.TrustedAuthorities;
import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/// Holds the connections to the clusters of other data centres. Thread-safe.
public final class RemoteClusters implements RemoteRegistries, AutoCloseable {
    public static final ProtocolSetting<String> NAME = new ProtocolSetting<>(
            "datacenter",
            Datacenters.DEFAULT.local(),
            "name of this cluster's data centre, the same for all members",
            DatacenterOptions::parseName);

    public static final ProtocolSetting<List<FollowedDatacenter>> FOLLOWED = new ProtocolSetting<>(
            "follow-datacenters",
            "",
            "other clusters whose services are copied, as name=url,name=url, or a YAML file with users and TLS",
            DatacenterOptions::parseFollowed);

    public static final ProtocolSetting<String> REPLACED = ProtocolSetting.text(
            "replace-datacenter-copies", "", "stopped copies of other data centres to give up, as NAME@REVISION,...");

    private static final Duration TIMEOUT = DatacenterFollower.WAIT.plusSeconds(5);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);
    private static final int RESPONSE_BYTES_MAX = 64 << 20;

    /// The connections, keyed by the name of the data centre. The map does not change after
    /// startup.
    private final Map<String, Rpc> connections = new TreeMap<>();

    private final List<String> replaced;

    private RemoteClusters(List<String> replaced) {
        this.replaced = replaced;
    }

    /// Reads the settings, and provides the connections to the controllers and the data centres'
    /// names to all protocols. Each connection is opened by its first request, and is closed with
    /// the context.
    ///
    /// @throws IOException if a password would be sent unencrypted, or a certificate cannot be read
    public static void provide(ProtocolContext context, ProtocolSettings settings) throws IOException {
        var options = new DatacenterOptions(settings.get(NAME), settings.get(FOLLOWED));
        options.check(context.options().isPlaintextAllowed());
        context.provide(Datacenters.class, options.forProtocols());
        var clusters = new RemoteClusters(List.of(settings.get(REPLACED).split(",", -1)));
        context.provide(RemoteRegistries.class, clusters);
        for (FollowedDatacenter each : options.followed()) {
            clusters.connections.put(each.name(), open(each));
            context.certificates().addFile("datacenter", each.authorities());
            context.certificates().addFile("datacenter", each.certificate());
        }
    }

    private static Rpc open(FollowedDatacenter datacenter) throws IOException {
        var settings = new ClientSettings(
                datacenter.endpoints(),
                datacenter.login(),
                credentials(datacenter),
                null,
                TIMEOUT,
                ATTEMPT_TIMEOUT,
                ATTEMPT_TIMEOUT,
                RESPONSE_BYTES_MAX,
                false,
                Runnable::run,
                CallMeter.NONE,
                "althing-datacenter");
        return Rpc.of(settings).waiting(TIMEOUT);
    }

    private static ChannelCredentials credentials(FollowedDatacenter datacenter) throws IOException {
        var tls = TlsChannelCredentials.newBuilder();
        var authorities = datacenter.authorities();
        if (authorities != null) {
            tls.trustManager(TrustedAuthorities.manager(authorities));
        }
        var certificate = datacenter.certificate();
        var key = datacenter.key();
        if (certificate != null && key != null) {
            tls.keyManager(certificate.toFile(), key.toFile());
        }
        return tls.build();
    }

    @Override
    public List<String> names() {
        return List.copyOf(connections.keySet());
    }

    @Override
    public boolean mayReplace(String copy) {
        return replaced.contains(copy);
    }

    @Override
    public CompletionStage<ReadRegistryResponse> read(String datacenter, ReadRegistryRequest request) {
        return Objects.requireNonNull(connections.get(datacenter))
                .call(DatacentersGrpc.getReadRegistryMethod(), request, RetryMode.READ, Function.identity())
                .future();
    }

    @Override
    public void close() {
        connections.values().forEach(Rpc::close);
    }
}
