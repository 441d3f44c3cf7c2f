package io.althing.protocol.rocketmq.wire;

import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.Code;
import io.althing.node.Outcome;
import io.althing.platform.error.RequestErrors;
import io.althing.store.command.CommandResult;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class StatusesTest {
    @Test
    void aCommandThatFailedAtApplyIsAnInternalErrorWithoutEffect() {
        var status = Statuses.of(RequestErrors.of(CommandResult.Failure.INTERNAL_ERROR));

        assertThat(status.getCode()).isEqualTo(Code.INTERNAL_ERROR);
        assertThat(status.getMessage()).contains("has changed nothing", "event=apply_failed");
    }

    @Test
    void anOverloadedMemberHasTooManyRequests() {
        var failure =
                new CompletionException(RequestErrors.of(new Outcome.Unavailable<>(Outcome.Reason.OVERLOADED, true)));
        assertThat(Statuses.of(failure).getCode()).isEqualTo(Code.TOO_MANY_REQUESTS);
        assertThat(Statuses.of(failure).getMessage()).startsWith("too many requests: the member's queue is full");
    }

    @Test
    void aUserAboveItsStoredBytesHasTooManyRequests() {
        var status = Statuses.of(RequestErrors.of(CommandResult.Failure.STORED_BYTES_LIMIT));

        assertThat(status.getCode()).isEqualTo(Code.TOO_MANY_REQUESTS);
        assertThat(status.getMessage()).contains("limit stored-bytes");
    }
}
