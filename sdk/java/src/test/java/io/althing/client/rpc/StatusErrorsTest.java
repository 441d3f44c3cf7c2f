package io.althing.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.error.AlthingException;
import io.althing.client.error.RefusedException;
import io.grpc.Metadata;
import io.grpc.Status;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

class StatusErrorsTest {
    private static final Status STATUS = Status.FAILED_PRECONDITION.withDescription("althing: the saga is over");

    /// gRPC makes this status if a member is killed while a request is being written to its connection.
    @Test
    void aReadGoesToAnotherMemberAfterAClosedConnection() {
        Status closed = Status.UNKNOWN.withDescription("channel closed").withCause(new ClosedChannelException());

        assertThat(StatusErrors.isFinalForReads(closed)).isFalse();
        assertThat(StatusErrors.isFinalForReads(Status.UNKNOWN.withDescription("a member's error")))
                .isTrue();
    }

    /// Programs such as `ctl` put it before the whole text.
    @Test
    void theProductsNameIsNotInTheMessage() {
        Metadata trailers = new Metadata();
        trailers.put(StatusErrors.REASON, "OVER");
        AlthingException reasoned = StatusErrors.reasoned(STATUS, trailers, () -> "retry 7");
        assertThat(reasoned).isInstanceOf(RefusedException.class).hasMessage("retry 7: the saga is over");
        assertThat(StatusErrors.refusal(STATUS, "retry 7")).hasMessage("retry 7: the saga is over");
        assertThat(StatusErrors.unknown(STATUS, "retry 7", "m1")).hasMessageContaining("confirm it: the saga is over");
    }
}
