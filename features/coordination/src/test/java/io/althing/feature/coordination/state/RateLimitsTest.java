package io.althing.feature.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RateLimitsTest {
    private static final Bytes NAME = Bytes.utf8("mails");

    /// One each 100 ms, five after a pause.
    private static final CoordinationRequest.Rate TEN_A_SECOND = new CoordinationRequest.Rate(10, 1_000, 5);

    private static final long START = 1L << 40;

    /// The time of a store never goes back, except in a restore. These tests set it freely.
    private final class WithClock implements StateMachineModule {
        @Override
        public int number() {
            return CoordinationModule.NUMBER;
        }

        @Override
        public String name() {
            return "rates";
        }

        @Override
        public ModuleResponse apply(Command.ModuleRequest request, Workspace keys) {
            var take = (CoordinationRequest.TakePermits) CoordinationModule.MACHINE.operationOf(request);
            return RateLimits.take(take, clockMillis, keys);
        }
    }

    private final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(new WithClock()));
    private long clockMillis;

    private CoordinationResponse.PermitsTaken spend(CoordinationRequest.Rate rate, long wanted, long nowMillis) {
        clockMillis = nowMillis;
        return spend(store, rate, wanted, nowMillis);
    }

    private static CoordinationResponse.PermitsTaken spend(
            Store store, CoordinationRequest.Rate rate, long wanted, long nowMillis) {
        Command take = CoordinationModule.MACHINE.command(new CoordinationRequest.TakePermits(NAME, rate, wanted));
        var results = store.apply(1, store.applied().index() + 1, nowMillis, List.of(take));
        store.publish();
        return (CoordinationResponse.PermitsTaken) ((CommandResult.ModuleResult) results.getFirst()).response();
    }

    @Test
    void theTimeIsThatOfTheLogEntry() {
        Store real = new CoordinationFixture().store;
        assertThat(spend(real, TEN_A_SECOND, 8, START).granted()).isEqualTo(5);
        assertThat(spend(real, TEN_A_SECOND, 8, START + 200).granted()).isEqualTo(2);
    }

    @Test
    void aBurstIsAvailableAfterAPauseThenOneAtATime() {
        assertThat(spend(TEN_A_SECOND, 8, START)).isEqualTo(new CoordinationResponse.PermitsTaken(5, 100));
        assertThat(spend(TEN_A_SECOND, 1, START + 99)).isEqualTo(new CoordinationResponse.PermitsTaken(0, 1));
        assertThat(spend(TEN_A_SECOND, 1, START + 100)).isEqualTo(new CoordinationResponse.PermitsTaken(1, 0));
        assertThat(spend(TEN_A_SECOND, 9, START + 450)).isEqualTo(new CoordinationResponse.PermitsTaken(3, 50));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void noPeriodGrantsMoreThanABurstAndTheRate(long seed) {
        var random = new Random(seed);
        var rate = new CoordinationRequest.Rate(
                1 + random.nextInt(5_000), 1 + random.nextInt(3_000), 1 + random.nextInt(200));
        long now = START;
        long granted = 0;
        for (int i = 0; i < 2_000; i++) {
            now += random.nextInt(20);
            granted += spend(rate, 1 + random.nextInt(50), now).granted();
            double due = rate.burst() + (now - START) * (double) rate.permits() / rate.periodMillis();
            // Because of rounding to microseconds a permit may be granted a little early.
            assertThat((double) granted).isLessThanOrEqualTo(due * 1.001 + 1);
        }
        assertThat(granted).isPositive();
    }

    @Test
    void theSmallestBurstAllowsOnePermitAtAnyRate() {
        long now = START;
        for (int permits = 1; permits < 1_000; permits += 7) {
            now += 10_000;
            assertThat(spend(new CoordinationRequest.Rate(permits, 1_000, 1), 2, now)
                            .granted())
                    .as("%s per second", permits)
                    .isEqualTo(1);
        }
    }

    @Test
    void aLateRequestGetsNoExtraPermits() {
        assertThat(spend(TEN_A_SECOND, 5, START + 1_000)).isEqualTo(new CoordinationResponse.PermitsTaken(5, 0));
        assertThat(spend(TEN_A_SECOND, 1, START + 700)).isEqualTo(new CoordinationResponse.PermitsTaken(0, 400));
        assertThat(spend(TEN_A_SECOND, 5, START + 1_000)).isEqualTo(new CoordinationResponse.PermitsTaken(0, 100));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void differentClocksAndReorderedRequestsGrantNoMore(long seed) {
        var random = new Random(seed);
        int permits = 1 + random.nextInt(500);
        var rate = new CoordinationRequest.Rate(permits, 1_000, 2 * permits);
        long now = START;
        long granted = 0;
        for (int i = 0; i < 5_000; i++) {
            now += random.nextInt(20);
            long told = now - random.nextInt(5_000);
            granted += spend(rate, 1 + random.nextInt(50), told).granted();
            double due = rate.burst() + (now + 5_000 - START) * (double) rate.permits() / rate.periodMillis();
            assertThat((double) granted).isLessThanOrEqualTo(due * 1.001 + 1);
        }
        assertThat((double) granted)
                .as("and most of it is")
                .isGreaterThan((now - START - 10_000) * (double) rate.permits() / rate.periodMillis() / 2);
    }

    @Test
    void aClockFarAheadDelaysOthersByABurstAtMost() {
        long ahead = START + 86_400_000;
        spend(TEN_A_SECOND, 5, ahead);
        assertThat(spend(TEN_A_SECOND, 1, START)).isEqualTo(new CoordinationResponse.PermitsTaken(0, 100));
        assertThat(spend(TEN_A_SECOND, 9, START + 500)).isEqualTo(new CoordinationResponse.PermitsTaken(5, 100));
    }

    /// Numbers beyond the range of microseconds must not stop the member that applies them.
    @Test
    void verySlowRatesWork() {
        long most = 1_000_000_000;
        var ages = new CoordinationRequest.Rate(1, most, most);
        assertThat(spend(ages, 3, START)).isEqualTo(new CoordinationResponse.PermitsTaken(3, 0));
        assertThat(spend(ages, 2, (1L << 50) - 1)).isEqualTo(new CoordinationResponse.PermitsTaken(2, 0));
    }

    @Test
    void invalidRatesAreRefusedWithAdvice() {
        assertThatThrownBy(() -> spend(TEN_A_SECOND, 0, START)).hasMessageContaining("ask for 1 or more");
        assertThatThrownBy(() -> spend(new CoordinationRequest.Rate(0, 1_000, 1), 1, START))
                .hasMessageContaining("choose from 1");
    }
}
