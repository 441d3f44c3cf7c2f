package io.althing.feature.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.state.Refusal;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WorkerNumbersTest {
    private static final Bytes POOL = Bytes.utf8("ids");

    private final CoordinationFixture coordinationFixture = new CoordinationFixture();

    private ModuleResponse take(long session, int limit) {
        return coordinationFixture.ask(
                new CoordinationRequest.AcquireWorkerNumber(CoordinationFixture.who(session), POOL, limit));
    }

    private int number(long session) {
        return ((CoordinationResponse.WorkerNumberGranted) take(session, 1024)).number();
    }

    private ModuleResponse reserve(long session, int number, long until) {
        return coordinationFixture.ask(new CoordinationRequest.RenewWorkerNumber(
                CoordinationFixture.who(session), POOL, number, until, false));
    }

    @Test
    void eachOwnerHasItsOwnNumber() {
        coordinationFixture.open(1, 2);
        assertThat(number(1)).isZero();
        assertThat(number(2)).isEqualTo(1);
        assertThat(number(1)).isZero();
    }

    @Test
    void anEndedSessionReleasesItsNumberWithTheReservedTime() {
        coordinationFixture.open(1, 2);
        take(1, 1);
        reserve(1, 0, 5_000);
        coordinationFixture.expire(1);
        assertThat(take(2, 1)).isEqualTo(new CoordinationResponse.WorkerNumberGranted(0, 5_000));
        // Its clock may be behind: the reserved time never goes back.
        assertThat(reserve(2, 0, 4_000)).isEqualTo(new CoordinationResponse.WorkerNumberGranted(0, 5_000));
    }

    @Test
    void unusedNumbersAreAssignedFirstThenTheOldest() {
        coordinationFixture.open(1, 2, 3);
        take(1, 3);
        reserve(1, 0, 9_000);
        take(2, 3);
        reserve(2, 1, 7_000);
        coordinationFixture.close(1);
        coordinationFixture.close(2);
        assertThat(take(3, 3)).isEqualTo(new CoordinationResponse.WorkerNumberGranted(2, 0));
        coordinationFixture.open(4, 5);
        assertThat(take(4, 3)).isEqualTo(new CoordinationResponse.WorkerNumberGranted(1, 7_000));
        assertThat(take(5, 3)).isEqualTo(new CoordinationResponse.WorkerNumberGranted(0, 9_000));
    }

    @Test
    void anExhaustedPoolIsReported() {
        coordinationFixture.open(1, 2);
        take(1, 1);
        assertThat(take(2, 1)).isInstanceOfSatisfying(Refusal.class, rejected -> {
            assertThat(rejected.reason()).isEqualTo(CoordinationReason.EXHAUSTED);
            assertThat(rejected.message()).contains("all 1 worker numbers").contains("more worker numbers");
        });
    }

    @Test
    void aLostNumberCannotBeExtended() {
        coordinationFixture.open(1, 2);
        take(1, 4);
        coordinationFixture.expire(1);
        assertThat(reserve(1, 0, 1))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(CoordinationReason.SESSION_LOST));
        assertThat(reserve(2, 0, 1))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(CoordinationReason.NOT_HELD));
    }

    @Test
    void aReleasedNumberLeavesTheSession() {
        coordinationFixture.open(1, 2);
        take(1, 1);
        coordinationFixture.ask(
                new CoordinationRequest.RenewWorkerNumber(CoordinationFixture.who(1), POOL, 0, 6_000, true));
        assertThat(take(2, 1)).isEqualTo(new CoordinationResponse.WorkerNumberGranted(0, 6_000));
        coordinationFixture.close(1);
        assertThat(reserve(2, 0, 7_000)).isEqualTo(new CoordinationResponse.WorkerNumberGranted(0, 7_000));
    }

    /// Workers whose clocks jump make ids within their reserved time: no pair of time and number
    /// occurs twice.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void noTimeOfANumberIsUsedTwice(long seed) {
        var random = new Random(seed);
        Set<String> made = new HashSet<>();
        Map<Long, int[]> numbers = new HashMap<>();
        Map<Long, Long> lastMillis = new HashMap<>();
        long lastSession = 0;
        for (int step = 0; step < 3_000; step++) {
            if (numbers.size() < 8) {
                long session = ++lastSession;
                coordinationFixture.open(session);
                if (take(session, 12) instanceof CoordinationResponse.WorkerNumberGranted(var number, var reserved)) {
                    numbers.put(session, new int[] {number});
                    lastMillis.put(session, reserved);
                }
                continue;
            }
            var sessions = numbers.keySet().stream().sorted().toList();
            long session = sessions.get(random.nextInt(sessions.size()));
            int number = numbers.getOrDefault(session, new int[1])[0];
            if (random.nextInt(10) == 0) {
                coordinationFixture.expire(session);
                numbers.remove(session);
                continue;
            }
            // The clock has any time; the generator waits until the reserved time has passed.
            long clock = 1_000 + step + random.nextInt(2_000) - 1_000;
            long from = lastMillis.getOrDefault(session, 0L);
            if (clock <= from) {
                continue;
            }
            long until = clock + 5;
            assertThat(reserve(session, number, until))
                    .isEqualTo(new CoordinationResponse.WorkerNumberGranted(number, until));
            for (long at = clock; at <= until; at++) {
                assertThat(made.add(number + "@" + at)).isTrue();
            }
            lastMillis.put(session, until);
        }
        assertThat(made).hasSizeGreaterThan(100);
        assertThat(coordinationFixture
                        .store
                        .keys(CoordinationModule.NUMBER)
                        .range(new KeyRange(Bytes.EMPTY, null), 100))
                .isNotEmpty();
    }
}
