package io.althing.node.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.command.GrantedLease;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.junit.jupiter.api.Test;

class LeaseTimersTest {
    private static final long SECOND = 1_000_000_000L;

    private final LeaseTimers clock = new LeaseTimers(SECOND);

    @Test
    void aNewLeaderGivesEveryLeaseItsFullTimePlusAnElectionTimeout() {
        clock.granted(GrantedLease.ofSeconds(1, 5), -100 * SECOND);
        clock.promote(2, 0);
        assertThat(clock.takeExpired(6 * SECOND - 1)).isNull();
        assertThat(clock.takeExpired(6 * SECOND)).containsExactly(1L);
    }

    @Test
    void anExpiryThatWasLeftForALaterEntryIsProposedAgainAtOnce() {
        clock.promote(2, -SECOND);
        List.of(1, 2, 3).forEach(id -> clock.granted(GrantedLease.ofSeconds(id, id < 3 ? 5 : 60), 0));
        assertThat(clock.takeExpired(5 * SECOND)).containsExactly(1L, 2L);
        clock.postponed(2, 5 * SECOND);
        clock.postponed(3, 5 * SECOND);
        assertThat(clock.idleNanos(5 * SECOND)).isZero();
        assertThat(clock.takeExpired(5 * SECOND)).containsExactly(2L);
    }

    @Test
    void aLeaseMayLastForMilliseconds() {
        clock.promote(2, -SECOND);
        clock.granted(new GrantedLease(1, Duration.ofMillis(1_500), ""), 0);
        assertThat(clock.takeExpired(1_500 * 1_000_000L - 1)).isNull();
        assertThat(clock.renew(1, SECOND)).as("seconds, rounded up").isEqualTo(2);
        assertThat(clock.takeExpired(2_500 * 1_000_000L)).containsExactly(1L);
    }

    @Test
    void aRenewalStartsTheTimeAgain() {
        clock.promote(2, -SECOND);
        clock.granted(GrantedLease.ofSeconds(1, 5), 0);
        assertThat(clock.renew(1, 4 * SECOND)).isEqualTo(5);
        assertThat(clock.takeExpired(8 * SECOND)).isNull();
        assertThat(clock.remainingMillis(1, 8 * SECOND)).isEqualTo(1000);
        assertThat(clock.takeExpired(9 * SECOND)).containsExactly(1L);
    }

    @Test
    void aProposedExpiryIsRepeatedAndPreventsRenewals() {
        clock.promote(2, -SECOND);
        clock.granted(GrantedLease.ofSeconds(1, 5), 0);
        assertThat(clock.takeExpired(5 * SECOND)).containsExactly(1L);
        assertThat(clock.renew(1, 5 * SECOND)).isZero();
        assertThat(clock.takeExpired(6 * SECOND)).isNull();
        assertThat(clock.takeExpired(8 * SECOND)).containsExactly(1L);
        clock.revoked(1);
        assertThat(clock.takeExpired(20 * SECOND)).isNull();
    }

    @Test
    void aLeaseGrantedAgainHasItsOwnTime() {
        clock.promote(2, -SECOND);
        clock.granted(GrantedLease.ofSeconds(1, 5), 0);
        clock.revoked(1);
        clock.granted(GrantedLease.ofSeconds(1, 5), 4 * SECOND);
        assertThat(clock.takeExpired(8 * SECOND)).isNull();
        assertThat(clock.takeExpired(9 * SECOND)).containsExactly(1L);
    }

    @Test
    void isIdleUntilALeaseCanEnd() {
        assertThat(clock.idleNanos(0)).as("not a leader").isEqualTo(Long.MAX_VALUE);
        clock.promote(2, -SECOND);
        assertThat(clock.idleNanos(0)).as("no lease").isEqualTo(Long.MAX_VALUE);
        clock.granted(GrantedLease.ofSeconds(1, 60), 0);
        clock.granted(GrantedLease.ofSeconds(2, 5), 0);
        assertThat(clock.idleNanos(SECOND)).isEqualTo(4 * SECOND);

        assertThat(clock.renew(2, 3 * SECOND)).isEqualTo(5);
        assertThat(clock.takeExpired(5 * SECOND)).as("renewed").isNull();
        assertThat(clock.idleNanos(5 * SECOND)).isEqualTo(3 * SECOND);

        assertThat(clock.takeExpired(8 * SECOND)).containsExactly(2L);
        assertThat(clock.idleNanos(9 * SECOND)).as("until it is proposed again").isEqualTo(2 * SECOND);
        clock.revoked(2);
        assertThat(clock.idleNanos(9 * SECOND)).isEqualTo(51 * SECOND);
    }

    @Test
    void onlyALeaderKeepsTime() {
        clock.granted(GrantedLease.ofSeconds(1, 5), 0);
        assertThat(clock.renew(1, 0)).isZero();
        clock.promote(2, 0);
        clock.demote();
        assertThat(clock.takeExpired(100 * SECOND)).isNull();
        assertThat(clock.term()).isZero();
    }

    @Test
    void theLongestTtlDoesNotOverflow() {
        clock.promote(2, Long.MAX_VALUE / 4);
        clock.granted(GrantedLease.ofSeconds(1, 9_000_000_000L), Long.MAX_VALUE / 4);
        assertThat(clock.takeExpired(Long.MAX_VALUE / 4 + 1000 * SECOND)).isNull();
        assertThat(clock.renew(1, Long.MAX_VALUE / 4)).isEqualTo(9_000_000_000L);
    }

    @Test
    void expiriesOfAnEarlierTermAreForgotten() {
        clock.promote(2, -SECOND);
        clock.granted(GrantedLease.ofSeconds(1, 5), 0);
        assertThat(clock.takeExpired(5 * SECOND)).containsExactly(1L);
        clock.promote(3, 6 * SECOND);
        assertThat(clock.takeExpired(12 * SECOND - 1)).isNull();
        assertThat(clock.renew(1, 12 * SECOND - 1)).isEqualTo(5);
        assertThat(clock.takeExpired(13 * SECOND)).isNull();
    }

    @Test
    void aResetReplacesAllLeases() {
        clock.granted(GrantedLease.ofSeconds(1, 5), 0);
        clock.reset(List.of(GrantedLease.ofSeconds(2, 3)), SECOND);
        clock.promote(2, SECOND);
        assertThat(clock.takeExpired(100 * SECOND)).containsExactly(2L);
    }

    @Test
    void matchesASimpleImplementation() {
        for (long seed = 1; seed <= 200; seed++) {
            compareWithNaive(seed);
        }
    }

    private static void compareWithNaive(long seed) {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
        LeaseTimers clock = new LeaseTimers(SECOND);
        SortedMap<Long, Long> ttls = new TreeMap<>();
        SortedMap<Long, Long> deadlines = new TreeMap<>();
        long now = 0;
        long term = 0;
        boolean isLeader = false;
        long floor = 0;
        for (int i = 0; i < 300; i++) {
            now += random.nextLong(SECOND);
            long id = random.nextLong(12);
            switch (random.nextInt(20)) {
                case 0 -> {
                    clock.promote(++term, now);
                    isLeader = true;
                    floor = now + SECOND;
                    for (long each : ttls.keySet()) {
                        deadlines.put(each, floor + ttls.get(each) * SECOND);
                    }
                }
                case 1 -> {
                    clock.demote();
                    isLeader = false;
                }
                case 2, 3, 4, 5 -> {
                    long ttl = random.nextLong(1, 6);
                    clock.granted(GrantedLease.ofSeconds(id, ttl), now);
                    ttls.put(id, ttl);
                    deadlines.put(id, Math.max(now, floor) + ttl * SECOND);
                }
                case 6, 7 -> {
                    clock.revoked(id);
                    ttls.remove(id);
                    deadlines.remove(id);
                }
                default -> {
                    boolean isRenewed = clock.renew(id, now) > 0;
                    assertThat(isRenewed).as("seed %d", seed).isEqualTo(isLeader && ttls.containsKey(id));
                    if (isRenewed) {
                        deadlines.put(id, Math.max(now, floor) + ttls.get(id) * SECOND);
                    }
                }
            }
            long at = now;
            long idleNanos = clock.idleNanos(now);
            assertThat(isLeader ? deadlines.values() : List.<Long>of())
                    .as("seed %d step %d: idle for %d ns", seed, i, idleNanos)
                    .allMatch(deadline -> Math.max(0, deadline - at) >= idleNanos);
            List<Long> due = deadlines.keySet().stream()
                    .filter(each -> deadlines.get(each) <= at)
                    .toList();
            List<Long> expired = clock.takeExpired(now);
            assertThat(expired == null ? List.<Long>of() : expired)
                    .as("seed %d step %d", seed, i)
                    .containsExactlyInAnyOrderElementsOf(isLeader ? due : List.of());
            if (expired != null) {
                expired.forEach(each -> {
                    clock.revoked(each);
                    ttls.remove(each);
                    deadlines.remove(each);
                });
            }
        }
    }
}
