package io.althing.platform.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.api.v1.ConsumeRequest;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.Settlement;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.feature.messaging.state.model.Position;
import io.althing.node.Outcome;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ConsumerStreamTest {
    @RegisterExtension
    final NativeFixture fixture = new NativeFixture();

    @Test
    void aStreamEndsBeforeItsAcknowledgementsFillTheMemory() {
        fixture.member().trouble = Outcome.Reason.OVERLOADED;
        var settlement = Settlement.newBuilder()
                .setOutcome(Settlement.Outcome.ACKNOWLEDGED)
                .addAllHandles(Collections.nCopies(501, new Handle(1, new Position(0, 0), 0).toString()));
        var request = ConsumeRequest.newBuilder()
                .setTopic("orders")
                .setGroup("mail")
                .addAllSettle(Collections.nCopies(110, settlement.build()));
        var stream = MessagingGrpc.newBlockingV2Stub(fixture.channel())
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .consume();

        var end = Assertions.catchThrowableOfType(StatusException.class, () -> {
            stream.write(request.build());
            while (stream.read() != null) {
                // Only progress.
            }
        });

        assertThat(end.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }
}
