package io.althing.server.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.PublishRequest;
import io.althing.api.v1.PublishResponse;
import io.althing.node.WriteSource;
import io.althing.platform.grpc.WriteSourceInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

class WriteSourceInterceptorTest {
    private static final class Sources extends MessagingGrpc.MessagingImplBase {
        @Override
        public void publish(PublishRequest request, StreamObserver<PublishResponse> call) {
            call.onNext(PublishResponse.newBuilder()
                    .setRevision(WriteSource.current())
                    .build());
            call.onCompleted();
        }
    }

    private static long sourceOf(ManagedChannel channel) {
        return MessagingGrpc.newBlockingStub(channel)
                .publish(PublishRequest.getDefaultInstance())
                .getRevision();
    }

    /// If each call had a source of its own, the writes of a client would lose their order.
    @Test
    void theCallsOfAConnectionHaveOneSource() throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(ServerInterceptors.intercept(new Sources(), new WriteSourceInterceptor()))
                .build()
                .start();
        var builder =
                NettyChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext();
        ManagedChannel one = builder.build();
        ManagedChannel other = builder.build();
        try {
            assertThat(sourceOf(one))
                    .isNotEqualTo(WriteSource.NONE)
                    .isEqualTo(sourceOf(one))
                    .isNotEqualTo(sourceOf(other));
        } finally {
            one.shutdownNow();
            other.shutdownNow();
            server.shutdownNow();
        }
    }
}
