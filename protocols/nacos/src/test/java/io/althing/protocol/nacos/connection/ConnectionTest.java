package io.althing.protocol.nacos.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.endpoint.CertificateUser;
import io.althing.protocol.nacos.wire.Messages;
import io.althing.protocol.nacos.wire.Payload;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConnectionTest {
    private final ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(1);
    private final Connection connection = new Connection("1", CertificateUser.NONE, timers);
    private final List<Payload> sent = new ArrayList<>();

    @AfterEach
    void close() {
        timers.shutdownNow();
    }

    private void open() {
        timers.setRemoveOnCancelPolicy(true);
        connection.open(Connection.Description.NONE, new StreamObserver<>() {
            @Override
            public void onNext(Payload payload) {
                sent.add(payload);
            }

            @Override
            public void onError(Throwable cause) {}

            @Override
            public void onCompleted() {}
        });
    }

    @Test
    void aSilentClientThatDoesNotRespondHasGone() {
        open();
        var ends = new AtomicInteger();
        connection.onEnd(ends::incrementAndGet);
        connection.probe(Duration.ofDays(1));
        assertThat(sent).isEmpty();

        connection.probe(Duration.ZERO);
        assertThat(sent).extracting(Payload::type).containsExactly("ClientDetectionRequest");
        connection.acknowledge(Messages.requestId(sent.getFirst()));
        assertThat(timers.getQueue()).isEmpty();

        connection.probe(Duration.ZERO);
        // As if its time had come.
        timers.getQueue().element().run();
        assertThat(ends).hasValue(1);
    }
}
