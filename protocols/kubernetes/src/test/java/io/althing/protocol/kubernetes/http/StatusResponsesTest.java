package io.althing.protocol.kubernetes.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.node.Outcome;
import io.althing.platform.error.RequestErrors;
import io.althing.store.command.CommandResult.Failure;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class StatusResponsesTest {
    private static String shown(Throwable failure) {
        ApiStatusException error = StatusResponses.of(new CompletionException(failure));
        return error.code() + " " + error.reason()
                + (error.status().at("/details/retryAfterSeconds").isNumber() ? " retry" : "");
    }

    private static String shown(Outcome.Reason reason, boolean hadNoEffect) {
        return shown(RequestErrors.of(new Outcome.Unavailable<>(reason, hadNoEffect)));
    }

    @Test
    void onlyARequestWithoutEffectIsRepeatedByItsClient() {
        assertThat(shown(Outcome.Reason.NO_LEADER, true)).isEqualTo("503 ServiceUnavailable retry");
        assertThat(shown(Outcome.Reason.OVERLOADED, true)).isEqualTo("429 TooManyRequests retry");
        assertThat(shown(Outcome.Reason.LEADER_CHANGED, false)).isEqualTo("503 ServiceUnavailable");
        assertThat(shown(Outcome.Reason.TIMED_OUT, false)).isEqualTo("504 Timeout");
    }

    @Test
    void aLimitThatWaitingDoesNotLiftIsNoReasonToRetry() {
        assertThat(shown(RequestErrors.of(Failure.NO_SPACE))).isEqualTo("403 Forbidden");
        assertThat(shown(RequestErrors.of(Failure.STORED_BYTES_LIMIT))).isEqualTo("403 Forbidden");
        assertThat(shown(Outcome.Reason.TOO_LARGE, true)).isEqualTo("413 RequestEntityTooLarge");
    }
}
