package io.althing.client.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConsumerWindowTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    private ConsumerWindow<Integer> window = new ConsumerWindow<>(16, Duration.ofMinutes(5));
    private int credit;
    private int next;

    /// The cluster uses all credit.
    private void deliver() {
        for (credit += window.grant(); credit > 0; credit--) {
            window.add(next++, 0);
        }
    }

    private List<Integer> startAll() {
        List<Integer> started = new ArrayList<>();
        for (Integer message = window.start(); message != null; message = window.start()) {
            started.add(message);
        }
        return started;
    }

    /// Returns the credit after so many round trips, in each of which all messages are processed.
    private int creditAfter(int roundTrips, long handlerNanos, boolean isFirstAttempt) {
        for (int i = 0; i < roundTrips; i++) {
            deliver();
            while (window.start() != null) {
                window.finished(handlerNanos, isFirstAttempt);
            }
        }
        credit += window.grant();
        return credit;
    }

    @Test
    void aFastHandlerDoublesTheCreditWithEachRoundTripUpToALimit() {
        assertThat(creditAfter(0, 0, true)).isEqualTo(16);
        assertThat(creditAfter(1, 0, true)).isEqualTo(32);
        assertThat(creditAfter(2, 0, true)).isEqualTo(128);
        assertThat(creditAfter(10, 0, true)).isEqualTo(4_016);
    }

    @Test
    void noMoreMessagesWaitThanTheHandlersFinishInATenthOfASecond() {
        assertThat(creditAfter(20, 10 * MILLI, true)).isEqualTo(16 + 160);
    }

    @Test
    void aSlowHandlerGetsNoMessageThatItCannotBegin() {
        assertThat(creditAfter(20, 2 * SECOND, true)).isEqualTo(16);
    }

    @Test
    void theCreditShrinksWhenTheHandlerBecomesSlow() {
        creditAfter(10, 0, true);
        assertThat(creditAfter(2, 2 * SECOND, true)).isEqualTo(16);
    }

    @Test
    void onePauseOfTheProgramCostsLittleCredit() {
        creditAfter(10, 0, true);
        deliver();
        startAll().forEach(each -> window.finished(200 * MILLI, true));
        for (int i = 0; i < 300; i++) {
            window.start();
            window.finished(0, true);
        }
        assertThat(window.size()).isEqualTo(4_016);
    }

    @Test
    void messagesThatAreDeliveredAgainEarnNoCredit() {
        assertThat(creditAfter(5, 0, false)).isEqualTo(16);
    }

    @Test
    void aShortProcessingTimeShortensTheWait() {
        window = new ConsumerWindow<>(16, Duration.ofSeconds(1));
        assertThat(window.waitNanosMax()).isEqualTo(100 * MILLI);
        assertThat(creditAfter(20, 10 * MILLI, true)).isEqualTo(16 + 16);
    }

    @Test
    void handlersBeginInTheOrderOfArrivalAndNoMoreThanTheConcurrency() {
        window = new ConsumerWindow<>(2, Duration.ofMinutes(5));
        creditAfter(3, 0, true);
        int first = next;
        deliver();
        assertThat(startAll()).containsExactly(first, first + 1);
        assertThat(window.grant()).isZero();
        window.finished(0, true);
        assertThat(startAll()).containsExactly(first + 2);
    }

    @Test
    void handlersThatHangLoseTheWaitingMessagesAndTheCreditAfterASecond() {
        creditAfter(2, 0, true);
        deliver();
        assertThat(startAll()).hasSize(16);
        assertThat(window.nanosUntilOverdue(SECOND - 1)).isEqualTo(1);
        assertThat(window.nanosUntilOverdue(SECOND)).isZero();

        assertThat(window.reset()).hasSize(48);

        assertThat(window.hasWaiting()).isFalse();
        assertThat(window.grant()).isZero();
        window.finished(SECOND, true);
        assertThat(window.grant()).isEqualTo(2);
    }

    @Test
    void messagesThatWereInTransitAtAResetUseNoLaterCredit() {
        creditAfter(2, 0, true);
        window.reset();
        window.add(0, 0);
        assertThat(window.grant()).isEqualTo(15);
    }

    @Test
    void theLargestConcurrencyDoesNotOverflow() {
        window = new ConsumerWindow<>(Integer.MAX_VALUE, Duration.ofDays(1));
        assertThat(window.grant()).isEqualTo(Integer.MAX_VALUE);
        window.add(0, 0);
        window.start();
        window.finished(0, true);
        assertThat(window.grant()).isEqualTo(2);
    }
}
