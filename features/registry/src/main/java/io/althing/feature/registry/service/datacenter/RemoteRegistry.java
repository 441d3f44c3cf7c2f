package io.althing.feature.registry.service.datacenter;

import io.althing.api.v1.DatacentersGrpc;
import io.althing.api.v1.ReadRegistryRequest;
import io.althing.api.v1.ReadRegistryResponse;
import io.althing.client.rpc.CallMeter;
import io.althing.client.rpc.ClientSettings;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Function;

/// A connection to the cluster of another data centre.
final class RemoteRegistry implements AutoCloseable {
    /// How long the other cluster waits for changes before it confirms that there are none.
    static final Duration WAIT = Duration.ofSeconds(5);

    private static final Duration TIMEOUT = WAIT.plusSeconds(5);
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);
    private static final int RESPONSE_BYTES_MAX = 64 << 20;

    private final Rpc rpc;

    private RemoteRegistry(Rpc rpc) {
        this.rpc = rpc;
    }

    /// Connects with the first request.
    ///
    /// @throws IOException if a file for TLS cannot be read
    static RemoteRegistry open(FollowedDatacenter datacenter) throws IOException {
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
                CallMeter.NONE);
        return new RemoteRegistry(Rpc.of(settings).waiting(TIMEOUT));
    }

    private static ChannelCredentials credentials(FollowedDatacenter datacenter) throws IOException {
        var tls = TlsChannelCredentials.newBuilder();
        var authorities = datacenter.authorities();
        if (authorities != null) {
            tls.trustManager(authorities.toFile());
        }
        var certificate = datacenter.certificate();
        var key = datacenter.key();
        if (certificate != null && key != null) {
            tls.keyManager(certificate.toFile(), key.toFile());
        }
        return tls.build();
    }

    /// Waits for the response.
    ///
    /// @throws io.althing.client.error.AlthingException if there is none
    ReadRegistryResponse read(ReadRegistryRequest request) {
        return rpc.ask(DatacentersGrpc.getReadRegistryMethod(), request, RetryMode.READ, Function.identity())
                .await();
    }

    @Override
    public void close() {
        rpc.close();
    }
}
