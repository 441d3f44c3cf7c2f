package io.althing.store.module;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.cluster.SiteState;
import io.althing.store.cluster.StandbyReport;
import io.althing.store.encoding.TimeRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterTimeTest {
    private static final long START = 1_800_000_000_000L;
    private static final long HOUR = 3_600_000;
    private static final long DAY = 24 * HOUR;

    private ClusterTime time = ClusterTime.of(EntryTime.of(START));

    /// Applies an entry whose date is `dateMillis` later, and that has measured `passedMillis`.
    private void pass(long dateMillis, long passedMillis) {
        time = time.next(new EntryTime(time.dates().millis() + dateMillis, 0, 0, passedMillis));
    }

    @Test
    void aDeadlineFromLevelOneKeepsItsRestAndThenIgnoresTheDate() {
        long deadline = time.after(HOUR);
        pass(HOUR / 2, EntryTime.NOT_MEASURED);
        assertThat(time.isSteady()).isFalse();

        pass(DAY, 1_000);
        pass(DAY, EntryTime.NOT_MEASURED);

        assertThat(deadline - time.millis()).isEqualTo(HOUR / 2 - 1_000);
        assertThat(time.endOf(START, HOUR)).isEqualTo(deadline);
        assertThat(time.dateOf(deadline)).isEqualTo(time.dates().millis() + HOUR / 2 - 1_000);
        assertThat(time.deadlineOf(START + HOUR, START)).isEqualTo(deadline);
        assertThat(time.dateOf(0)).isZero();
        assertThat(time.expectedAt(Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aPeriodThatBeginsDuringAHoldIsNotLongerByTheJump() {
        pass(1, 1);
        time = time.next(new EntryTime(START + 2, START + 600_000, 30 * DAY, 1));

        assertThat(time.endOf(time.dates().calendarMillis(), HOUR)).isEqualTo(time.after(HOUR));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void noTimestampIsEverTooOldWhateverTheDateDoes(int seed) {
        var random = new Random(seed);
        List<ClusterTime> past = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            long passedMillis = random.nextLong(1L << random.nextInt(24));
            long[] dateMillis = {passedMillis, passedMillis * 7 / 8, passedMillis + random.nextLong(DAY), 0};
            pass(dateMillis[random.nextInt(dateMillis.length)], passedMillis);
            past.add(time);
            long ageMillis = 1 + random.nextLong(1L << random.nextInt(28));
            for (ClusterTime then : past) {
                long endMillis = time.endOf(then.dates().millis(), ageMillis);
                boolean isOld = then.dates().millis() <= time.timestampAgo(ageMillis);
                if (endMillis < then.after(ageMillis) || isOld != (endMillis <= time.millis())) {
                    throw new AssertionError("a period of " + ageMillis + " ms from " + then + " is wrong at " + time);
                }
            }
            assertThat(time.marks()).hasSizeLessThanOrEqualTo(32);
            assertThat(TimeRows.decode(TimeRows.encode(time)).marks()).isEqualTo(time.marks());
        }
    }

    @Test
    void retentionsEndInAClusterThatIsStoppedEveryOtherHour() {
        List<ClusterTime> past = new ArrayList<>();
        for (int hour = 0; hour < 2_000; hour++) {
            pass(HOUR, 0);
            past.add(time);
            pass(HOUR, HOUR);
        }

        for (int hours : new int[] {1, 24, 7 * 24, 30 * 24}) {
            long timestamp = past.get(past.size() - 1 - hours * 3 / 2).dates().millis();
            assertThat(time.timestampAgo(hours * HOUR)).as("%d hours", hours).isGreaterThanOrEqualTo(timestamp);
        }
    }

    @Test
    void theShownDateOfADeadlineIsAtMostTheMarginFromItsStartPlusItsLength() {
        var random = new Random(1);
        var errorsMillis = new TreeSet<Long>();
        for (int i = 0; i < 10_000; i++) {
            pass(9 + random.nextInt(3), 10);
            errorsMillis.add(time.dateOf(time.after(HOUR)) - time.dates().millis() - HOUR);
        }

        assertThat(errorsMillis).startsWith(-25L).endsWith(25L);
    }

    @Test
    void aSilentStandbyIsForgottenOnlyAfterADayHasPassed() {
        SiteState site = SiteState.INITIAL.with(new StandbyReport(7, List.of(), 1, 0, START), time);

        pass(2 * DAY, DAY - 1);
        assertThat(site.standbysAt(time)).hasSize(1);
        pass(1, 1);
        assertThat(site.standbysAt(time)).isEmpty();
    }
}
