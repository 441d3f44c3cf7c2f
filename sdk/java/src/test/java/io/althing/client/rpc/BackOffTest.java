package io.althing.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.PublishRequest;
import io.althing.api.v1.PublishResponse;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.error.OverloadedException;
import io.althing.client.messaging.NewMessage;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BackOffTest {
    private static final Status TRY_LATER = Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests");

    private final AtomicInteger attempts = new AtomicInteger();

    private void publish(int refusals, Duration timeout) throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new MessagingGrpc.MessagingImplBase() {
                    @Override
                    public void publish(PublishRequest request, StreamObserver<PublishResponse> call) {
                        if (attempts.getAndIncrement() < refusals) {
                            call.onError(TRY_LATER.asRuntimeException());
                        } else {
                            call.onNext(PublishResponse.getDefaultInstance());
                            call.onCompleted();
                        }
                    }
                })
                .build()
                .start();
        AlthingOptions options = AlthingOptions.defaults()
                .timeout(Duration.ofSeconds(60))
                .attemptTimeout(Duration.ofSeconds(60))
                .lazily();
        try (Althing althing = Althing.connect(List.of("127.0.0.1:" + server.getPort()), options.timeout(timeout))) {
            althing.topic("orders").publish(NewMessage.of("paid")).await();
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void aRequestIsRepeatedUntilTheMemberAcceptsIt() throws IOException {
        publish(3, Duration.ofSeconds(60));
        assertThat(attempts).hasValue(4);
    }

    @Test
    void aRequestThatIsRefusedUntilItsTimeoutFailsWithoutEffectAfterFewAttempts() throws IOException {
        // Loads the classes, which can take longer than the timeout below.
        publish(0, Duration.ofSeconds(60));
        assertThatThrownBy(() -> publish(Integer.MAX_VALUE, Duration.ofSeconds(3)))
                .isInstanceOf(OverloadedException.class);
        assertThat(attempts.get()).isLessThan(20);
    }

    @Test
    void aStreamIsOpenedAgain() {
        assertThat(Rpc.refusal(TRY_LATER, "watch")).isNull();
    }
}
