package io.althing.platform.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BackgroundTest {
    @Test
    void aRepeatedTaskRunsAgainAfterItHasFailed() throws InterruptedException {
        var runs = new CountDownLatch(2);
        Runnable failing = () -> {
            runs.countDown();
            throw new IllegalStateException("a deliberate failure");
        };
        try (var timers = Executors.newSingleThreadScheduledExecutor()) {
            Background.scheduleWithFixedDelay(timers, failing, 0, 1, TimeUnit.MILLISECONDS);

            assertThat(runs.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void aCallbackThatThrowsIsABugAlsoAfterAnExpectedFailure() {
        var rejected = CompletableFuture.failedFuture(Status.UNAVAILABLE.asRuntimeException());
        assertThat(Background.isBug(failureOf(rejected.whenComplete((_, _) -> {}))))
                .isFalse();

        var broken = rejected.whenComplete((_, _) -> {
            throw new NullPointerException();
        });
        assertThat(Background.isBug(failureOf(broken))).isTrue();
    }

    @Test
    void cancelledAndInvalidRequestsAreNoBugs() {
        assertThat(Background.isBug(new CancellationException())).isFalse();
        assertThat(Background.isBug(new IllegalArgumentException())).isFalse();
    }

    private static Throwable failureOf(CompletableFuture<?> future) {
        return future.handle((_, failure) -> failure).join();
    }
}
