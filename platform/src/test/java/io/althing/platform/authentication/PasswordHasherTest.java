package io.althing.platform.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.authentication.PasswordHasher.PasswordCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.Test;

class PasswordHasherTest {
    @Test
    void hugeNamesAndPasswordsAreRefusedWithoutBeingQueuedOrRemembered() {
        String huge = "x".repeat(1_500_000);
        List<PasswordCheck> checks = new ArrayList<>();
        try (var hasher = new PasswordHasher(4, _ -> {
            throw new AssertionError("nothing is to be hashed");
        })) {
            for (int i = 0; i < 322; i++) {
                hasher.verify(huge, "10.0.0.1", "secret", "", checks::add);
            }
            hasher.verify("root", "10.0.0.1", huge, "", checks::add);
        }
        assertThat(checks).hasSize(323).containsOnly(PasswordCheck.WRONG);
    }

    @Test
    void aRetriedLoginNeedsNoSecondComparison() throws InterruptedException {
        var hashes = new LinkedBlockingQueue<String>();
        var checks = new LinkedBlockingQueue<PasswordCheck>();
        try (var hasher = new PasswordHasher(4, Thread::new)) {
            hasher.hash("secret", hashes::add);
            String hash = hashes.take();
            for (int i = 0; i < 20; i++) {
                hasher.verify("ann", "10.0.0." + i, "secret", hash, checks::add);
                assertThat(checks.take()).isEqualTo(PasswordCheck.CORRECT);
            }
            assertThat(hasher.comparisons()).isOne();

            hasher.hash("changed", hashes::add);
            hasher.verify("ann", "10.0.0.1", "secret", hashes.take(), checks::add);
            hasher.verify("ann", "10.0.0.1", "guess", hash, checks::add);
            hasher.verify("ann", "10.0.0.1", "guess", hash, checks::add);
            assertThat(List.of(checks.take(), checks.take(), checks.take())).containsOnly(PasswordCheck.WRONG);
            assertThat(hasher.comparisons()).isEqualTo(4);
        }
    }

    @Test
    void aFloodOfLoginsDelaysAnotherAddressByOne() throws InterruptedException {
        var mayStart = new CompletableFuture<Boolean>();
        var order = new LinkedBlockingQueue<String>();
        ThreadFactory held = work -> Thread.ofPlatform().daemon().unstarted(() -> {
            mayStart.join();
            work.run();
        });
        try (var hasher = new PasswordHasher(4, held)) {
            for (int i = 0; i < PasswordHasher.ADDRESS_WAITING_MAX; i++) {
                hasher.verify("ann", "10.0.0.1", "guess", "", _ -> order.add("flood"));
            }
            assertThatThrownBy(() -> hasher.verify("ann", "10.0.0.1", "guess", "", _ -> {}))
                    .isInstanceOf(RejectedExecutionException.class);
            hasher.verify("bob", "10.0.0.2", "guess", "", _ -> order.add("other"));
            mayStart.complete(true);
            assertThat(List.of(order.take(), order.take(), order.take())).containsExactly("flood", "other", "flood");
        }
    }
}
