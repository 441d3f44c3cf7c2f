package io.althing.protocol.seata.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.platform.error.RequestErrors;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RetriesTest {
    private final AtomicInteger attempts = new AtomicInteger();

    private CompletableFuture<String> failingOnce(Outcome.Reason reason) {
        return new Retries(Runnable::run)
                .whileOverloaded(() -> attempts.getAndIncrement() == 0
                        ? CompletableFuture.<String>failedFuture(RequestErrors.of(reason))
                                .thenApply(text -> text)
                        : CompletableFuture.completedFuture("written"));
    }

    @Test
    void aRequestWaitsWhileTheMemberIsOverloaded() {
        assertThat(failingOnce(Outcome.Reason.OVERLOADED))
                .succeedsWithin(Duration.ofSeconds(30))
                .isEqualTo("written");
    }

    @Test
    void aRequestThatMayHaveTakenEffectIsNotRepeated() {
        assertThat(failingOnce(Outcome.Reason.TIMED_OUT)).isCompletedExceptionally();
        assertThat(attempts).hasValue(1);
    }
}
