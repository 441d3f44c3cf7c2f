package io.althing.platform.authentication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoginDelaysTest {
    private long nanos = -3;
    private final LoginDelays delays = new LoginDelays(() -> nanos);

    private void wrong(int times) {
        for (int i = 0; i < times; i++) {
            delays.recordFailure("ann", "here");
        }
    }

    private long delayNanos() {
        long before = nanos;
        while (!delays.isAllowed("ann", "here")) {
            nanos += LoginDelays.DELAY_NANOS_MIN / 10;
        }
        return nanos - before;
    }

    @Test
    void aFewWrongPasswordsCauseNoDelay() {
        wrong(LoginDelays.FREE_ATTEMPTS - 1);
        assertThat(delays.isAllowed("ann", "here")).isTrue();
    }

    @Test
    void theDelayDoublesUpToALimit() {
        wrong(LoginDelays.FREE_ATTEMPTS);
        assertThat(delayNanos()).isEqualTo(LoginDelays.DELAY_NANOS_MIN);
        wrong(1);
        assertThat(delayNanos()).isEqualTo(2 * LoginDelays.DELAY_NANOS_MIN);
        wrong(1);
        assertThat(delayNanos()).isEqualTo(4 * LoginDelays.DELAY_NANOS_MIN);
        wrong(1_000);
        assertThat(delayNanos()).isEqualTo(LoginDelays.DELAY_NANOS_MAX);
    }

    @Test
    void otherUsersAndAddressesAreNotDelayed() {
        wrong(100);
        assertThat(delays.isAllowed("ann", "elsewhere")).isTrue();
        assertThat(delays.isAllowed("bob", "here")).isTrue();
        assertThat(delays.isAllowed("ann", "here")).isFalse();
    }

    @Test
    void theRightPasswordOrTimeEndsTheDelay() {
        wrong(LoginDelays.FREE_ATTEMPTS);
        delays.recordSuccess("ann", "here");
        wrong(LoginDelays.FREE_ATTEMPTS - 1);
        assertThat(delays.isAllowed("ann", "here")).isTrue();
        wrong(10);
        nanos += LoginDelays.FORGET_NANOS + 1;
        wrong(1);
        assertThat(delays.isAllowed("ann", "here")).isTrue();
    }

    @Test
    void onlyTheLatestFailuresAreStored() {
        wrong(LoginDelays.FREE_ATTEMPTS);
        for (int i = 0; i < 9_999; i++) {
            delays.recordFailure("user " + i, "here");
        }
        assertThat(delays.isAllowed("ann", "here")).isFalse();
        for (int i = 0; i < 10_000; i++) {
            delays.recordFailure("other " + i, "here");
        }
        assertThat(delays.isAllowed("ann", "here")).isTrue();
    }
}
