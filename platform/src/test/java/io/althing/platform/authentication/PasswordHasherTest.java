package io.althing.platform.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.authentication.PasswordHasher.PasswordCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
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
    void aFloodOfLoginsDelaysAnotherAddressByOne() {
        var queue = new HashingQueue();
        List<String> order = new ArrayList<>();
        for (int i = 0; i < HashingQueue.ADDRESS_WAITING_MAX; i++) {
            queue.add("flood", () -> order.add("flood"));
        }
        assertThatThrownBy(() -> queue.add("flood", () -> {})).isInstanceOf(RejectedExecutionException.class);
        queue.add("other", () -> order.add("other"));
        for (int i = 0; i < 3; i++) {
            queue.remove().run();
        }
        assertThat(order).containsExactly("flood", "other", "flood");
    }
}
