package io.althing.bench.system;

import com.google.protobuf.ByteString;
import io.althing.bench.client.EtcdChannels;
import io.althing.bench.harness.BenchCluster;
import io.althing.bench.harness.MeasuredSystem;
import io.althing.testkit.peer.PeerServers;
import io.althing.testkit.process.ToolFlags;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A cluster with etcd's API that the benchmark neither starts nor stops.
public record RunningSystem(
        List<String> endpoints, @Nullable SslContext tls) implements MeasuredSystem {
    /// Reads `--endpoints` and the flags for TLS.
    public static RunningSystem of(ToolFlags flags) throws IOException {
        if (!flags.has("--cacert")) {
            return new RunningSystem(flags.words("--endpoints"), null);
        }
        Function<String, File> file = flag -> new File(flags.text(flag).orElseThrow());
        SslContextBuilder tls = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                .trustManager(file.apply("--cacert"));
        if (flags.has("--cert")) {
            tls.keyManager(file.apply("--cert"), file.apply("--key"));
        }
        return new RunningSystem(flags.words("--endpoints"), tls.build());
    }

    @Override
    public String prepare() throws IOException {
        var read = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key-"))
                .build();
        for (String endpoint : endpoints) {
            ManagedChannel channel = EtcdChannels.open(endpoint, tls);
            try {
                KVGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .range(read);
            } catch (StatusRuntimeException e) {
                throw new IOException(endpoint + " does not let a client without a login read: " + e.getMessage(), e);
            } finally {
                channel.shutdownNow();
            }
        }
        return "the running cluster";
    }

    @Override
    public BenchCluster start(Path folder, int members, List<String> protocols) throws IOException {
        return new BenchCluster("etcd", new PeerServers(folder), _ -> endpoints, tls);
    }
}
