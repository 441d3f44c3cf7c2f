package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationFixture.LOCK;
import static io.althing.feature.coordination.state.CoordinationFixture.SHARED;
import static io.althing.feature.coordination.state.CoordinationFixture.lock;
import static io.althing.feature.coordination.state.CoordinationFixture.who;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.feature.Features;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.RefusalException;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockTest {
    private final CoordinationFixture coordinationFixture = new CoordinationFixture();

    @Test
    void theFirstRequestHoldsItAndOthersWaitInOrder() {
        coordinationFixture.open(1, 2, 3);
        assertThat(coordinationFixture.acquire(1, LOCK)).isInstanceOf(CoordinationResponse.Granted.class);
        assertThat(coordinationFixture.acquire(2, LOCK)).isInstanceOf(CoordinationResponse.Waiting.class);
        assertThat(coordinationFixture.acquire(3, LOCK)).isInstanceOf(CoordinationResponse.Waiting.class);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(1L);
        assertThat(coordinationFixture.inLine(LOCK)).containsExactly(2L, 3L);
    }

    @Test
    void aReleaseGrantsTheNextInTheSameRevision() {
        coordinationFixture.open(1, 2);
        coordinationFixture.acquire(1, LOCK);
        coordinationFixture.acquire(2, LOCK);
        long before = coordinationFixture.store.revision();
        coordinationFixture.release(1, LOCK);
        assertThat(coordinationFixture.store.revision()).isEqualTo(before + 1);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(2L);
        assertThat(coordinationFixture.token(LOCK)).isEqualTo(before + 1);
    }

    @Test
    void aFailedTryChangesNothing() {
        coordinationFixture.open(1, 2);
        coordinationFixture.acquire(1, LOCK);
        assertThat(coordinationFixture.acquire(2, CoordinationRequest.AcquireOptions.TRY, LOCK))
                .isEqualTo(new CoordinationResponse.Busy());
        coordinationFixture.release(1, LOCK);
        assertThat(coordinationFixture.store.keys(CoordinationModule.NUMBER).range(new KeyRange(Bytes.EMPTY, null), 10))
                .isEmpty();
    }

    @Test
    void theSameRequestAgainChangesNothing() {
        coordinationFixture.open(1, 2);
        var ask = new CoordinationRequest.Acquire(
                who(1), 7, List.of(LOCK), CoordinationRequest.AcquireOptions.WAIT, Bytes.EMPTY);
        var told = coordinationFixture.ask(ask);
        long before = coordinationFixture.store.revision();
        assertThat(coordinationFixture.ask(ask)).isEqualTo(told);
        assertThat(coordinationFixture.store.revision()).isEqualTo(before);
        var release = new CoordinationRequest.Release(who(1), 8, List.of(LOCK), true);
        assertThat(coordinationFixture.ask(release)).isEqualTo(new CoordinationResponse.Released(false));
        assertThat(coordinationFixture.ask(release)).isEqualTo(new CoordinationResponse.Released(false));
    }

    @Test
    void aRequestNumberCannotBeUsedAgainForAnotherMode() {
        coordinationFixture.open(1, 2, 3);
        var shared = new ResourceRequest(LOCK.resourceType(), LOCK.name(), 1);
        var waits = CoordinationRequest.AcquireOptions.WAIT;
        coordinationFixture.ask(new CoordinationRequest.Acquire(who(1), 7, List.of(shared), waits, Bytes.EMPTY));
        coordinationFixture.ask(new CoordinationRequest.Acquire(who(2), 7, List.of(LOCK), waits, Bytes.EMPTY));
        assertThat(coordinationFixture.ask(
                        new CoordinationRequest.Acquire(who(1), 7, List.of(LOCK), waits, Bytes.EMPTY)))
                .isInstanceOf(Refusal.class);
        assertThat(coordinationFixture.ask(
                        new CoordinationRequest.Acquire(who(2), 7, List.of(shared), waits, Bytes.EMPTY)))
                .isInstanceOf(Refusal.class);
    }

    @Test
    void aRepeatedReleaseHasOneEffect() {
        coordinationFixture.open(1);
        coordinationFixture.acquire(1, LOCK);
        coordinationFixture.acquire(1, LOCK);
        var release = new CoordinationRequest.Release(who(1), 99, List.of(LOCK), false);
        assertThat(coordinationFixture.ask(release)).isEqualTo(new CoordinationResponse.Released(true));
        assertThat(coordinationFixture.ask(release)).isEqualTo(new CoordinationResponse.Released(true));
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(1L);
    }

    @Test
    void aRepeatedRequestKeepsItsPlace() {
        coordinationFixture.open(1, 2, 3);
        coordinationFixture.acquire(1, LOCK);
        var ask = new CoordinationRequest.Acquire(
                who(2), 70, List.of(LOCK), CoordinationRequest.AcquireOptions.WAIT, Bytes.EMPTY);
        var told = coordinationFixture.ask(ask);
        coordinationFixture.acquire(3, LOCK);
        assertThat(coordinationFixture.ask(ask)).isEqualTo(told);
        assertThat(coordinationFixture.inLine(LOCK)).containsExactly(2L, 3L);
    }

    @Test
    void theOwnerMayAcquireItAgainAndKeepsItsToken() {
        coordinationFixture.open(1, 2);
        var first = coordinationFixture.acquire(1, LOCK);
        coordinationFixture.acquire(2, LOCK);
        assertThat(coordinationFixture.acquire(1, LOCK)).isEqualTo(first);
        assertThat(coordinationFixture.release(1, LOCK)).isEqualTo(new CoordinationResponse.Released(true));
        assertThat(coordinationFixture.release(1, LOCK)).isEqualTo(new CoordinationResponse.Released(false));
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(2L);
    }

    @Test
    void ownersOfOneSessionExcludeEachOther() {
        coordinationFixture.open(1);
        coordinationFixture.acquire(1, LOCK);
        var other = new OwnerId(1, "other");
        var refused = coordinationFixture.ask(new CoordinationRequest.Release(other, 5, List.of(LOCK), false));
        assertThat(refused).isInstanceOfSatisfying(Refusal.class, refusal -> {
            assertThat(refusal.reason()).isEqualTo(CoordinationReason.NOT_HELD);
            assertThat(refusal.message()).contains("the lock \"orders\" is not held by this owner");
        });
        assertThat(coordinationFixture.ask(new CoordinationRequest.Acquire(
                        other, 6, List.of(LOCK), CoordinationRequest.AcquireOptions.WAIT, Bytes.EMPTY)))
                .isInstanceOf(CoordinationResponse.Waiting.class);
    }

    @Test
    void aCancelledRequestLeavesTheQueue() {
        coordinationFixture.open(1, 2, 3);
        coordinationFixture.acquire(1, LOCK);
        coordinationFixture.acquire(2, LOCK);
        long request = coordinationFixture.lastRequest();
        coordinationFixture.acquire(3, LOCK);
        assertThat(coordinationFixture.cancel(2, request, LOCK)).isEqualTo(new CoordinationResponse.Cancelled());
        coordinationFixture.release(1, LOCK);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(3L);
    }

    @Test
    void aLateCancellationReturnsOrReleasesTheHold() {
        coordinationFixture.open(1, 2);
        coordinationFixture.acquire(1, LOCK);
        coordinationFixture.acquire(2, LOCK);
        long request = coordinationFixture.lastRequest();
        coordinationFixture.release(1, LOCK);
        assertThat(coordinationFixture.cancel(2, request, LOCK))
                .isEqualTo(new CoordinationResponse.Granted(List.of(coordinationFixture.token(LOCK))));
        assertThat(coordinationFixture.ask(new CoordinationRequest.Cancel(who(2), request, List.of(LOCK), true)))
                .isEqualTo(new CoordinationResponse.Cancelled());
        assertThat(coordinationFixture.holders(LOCK)).isEmpty();
    }

    @Test
    void anEndedSessionReleasesAllAndLeavesAllQueuesInOneRevision() {
        coordinationFixture.open(1, 2, 3);
        coordinationFixture.acquire(1, LOCK);
        coordinationFixture.acquire(1, lock("other"));
        coordinationFixture.acquire(2, LOCK);
        coordinationFixture.acquire(3, LOCK);
        coordinationFixture.acquire(3, lock("third"));
        long before = coordinationFixture.store.revision();
        coordinationFixture.expire(1);
        assertThat(coordinationFixture.store.revision()).isEqualTo(before + 1);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(2L);
        assertThat(coordinationFixture.holders(lock("other"))).isEmpty();
    }

    @Test
    void expiredSessionsLeaveTheQueue() {
        coordinationFixture.open(1, 2, 3);
        coordinationFixture.acquire(1, LOCK);
        coordinationFixture.acquire(2, LOCK);
        coordinationFixture.acquire(3, LOCK);
        coordinationFixture.expire(2);
        coordinationFixture.close(1);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(3L);
    }

    @Test
    void aRequestWithoutASessionIsRefusedWithAdvice() {
        assertThat(coordinationFixture.acquire(9, LOCK)).isInstanceOfSatisfying(Refusal.class, refusal -> {
            assertThat(refusal.reason()).isEqualTo(CoordinationReason.SESSION_LOST);
            assertThat(refusal.message()).contains("open another session");
        });
    }

    @Test
    void aLockDelayKeepsOthersOutAfterAnExpiryAndNotAfterAClose() {
        coordinationFixture.open(1, 2, 3);
        coordinationFixture.ask(new CoordinationRequest.DescribeSession(1, 15, "billing", "", null));
        coordinationFixture.acquire(1, LOCK);
        coordinationFixture.acquire(2, LOCK);
        coordinationFixture.expire(1);
        long heir = coordinationFixture.holders(LOCK).getFirst();
        assertThat(heir).isNotEqualTo(2L);
        assertThat(coordinationFixture.store.lease(heir).ttl()).hasSeconds(15);
        assertThat(coordinationFixture.store.takeModuleLeases()).contains(heir);
        coordinationFixture.expire(heir);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(2L);
        coordinationFixture.ask(new CoordinationRequest.DescribeSession(2, 15, "billing", "", null));
        coordinationFixture.acquire(3, LOCK);
        coordinationFixture.close(2);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(3L);
    }

    @Test
    void aHoldIsReleasedAfterItsHoldTime() {
        coordinationFixture.open(1, 2);
        coordinationFixture.acquire(1, new CoordinationRequest.AcquireOptions(true, false, 0, 30, 0), LOCK);
        long timer = coordinationFixture.store.takeModuleLeases().getFirst();
        coordinationFixture.acquire(2, LOCK);
        coordinationFixture.expire(timer);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(2L);
        assertThat(coordinationFixture.release(1, LOCK)).isInstanceOf(Refusal.class);
    }

    @Test
    void anEarlyReleaseEndsTheTimer() {
        coordinationFixture.open(1);
        coordinationFixture.acquire(
                1, new CoordinationRequest.AcquireOptions(true, false, 0, 30, 0), LOCK, lock("other"));
        long timer = coordinationFixture.store.takeModuleLeases().getFirst();
        coordinationFixture.release(1, LOCK);
        assertThat(coordinationFixture.store.lease(timer)).isNotNull();
        coordinationFixture.release(1, lock("other"));
        assertThat(coordinationFixture.store.lease(timer)).isNull();
    }

    @Test
    void aRefusedReleaseKeepsAllHoldsAndTheirTimer() {
        coordinationFixture.open(1);
        coordinationFixture.acquire(1, new CoordinationRequest.AcquireOptions(true, false, 0, 30, 0), LOCK);
        long timer = coordinationFixture.store.takeModuleLeases().getFirst();
        long before = coordinationFixture.store.revision();
        assertThat(coordinationFixture.release(1, LOCK, lock("other"))).isInstanceOf(Refusal.class);
        assertThat(coordinationFixture.store.revision()).isEqualTo(before);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(1L);
        coordinationFixture.expire(timer);
        assertThat(coordinationFixture.holders(LOCK)).isEmpty();
    }

    @Test
    void sharedAndExclusiveHoldersExcludeEachOther() {
        coordinationFixture.open(1, 2, 3, 4);
        coordinationFixture.acquire(1, SHARED);
        coordinationFixture.acquire(2, SHARED);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(1L, 2L);
        coordinationFixture.acquire(3, LOCK);
        coordinationFixture.acquire(4, SHARED); // Waits behind the writer.
        assertThat(coordinationFixture.inLine(LOCK)).containsExactly(3L, 4L);
        coordinationFixture.release(1, SHARED);
        coordinationFixture.release(2, SHARED);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(3L);
        coordinationFixture.release(3, LOCK);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(4L);
    }

    @Test
    void aBargingRequestOvertakesTheQueueIfTheLockIsFree() {
        coordinationFixture.open(1, 2, 3);
        coordinationFixture.acquire(1, SHARED);
        coordinationFixture.acquire(2, LOCK);
        assertThat(coordinationFixture.acquire(3, new CoordinationRequest.AcquireOptions(true, true, 0, 0, 0), SHARED))
                .isInstanceOf(CoordinationResponse.Granted.class);
    }

    @Test
    void anExclusiveHolderMayAlsoShareWithoutAdmittingAnotherWriter() {
        coordinationFixture.open(1, 2, 3);
        var written = coordinationFixture.acquire(1, LOCK);
        coordinationFixture.acquire(2, SHARED);
        assertThat(coordinationFixture.acquire(1, SHARED)).isEqualTo(written);
        coordinationFixture.release(1, LOCK);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(1L, 2L);
        assertThat(coordinationFixture.acquire(3, CoordinationRequest.AcquireOptions.TRY, LOCK))
                .isEqualTo(new CoordinationResponse.Busy());
    }

    @Test
    void aSharedHoldCannotBecomeExclusive() {
        coordinationFixture.open(1);
        coordinationFixture.acquire(1, SHARED);
        assertThat(coordinationFixture.acquire(1, LOCK))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(CoordinationReason.NO_UPGRADE));
    }

    @Test
    void severalLocksAreAcquiredTogetherOrNotAtAll() {
        coordinationFixture.open(1, 2, 3);
        coordinationFixture.acquire(1, lock("b"));
        assertThat(coordinationFixture.acquire(2, lock("a"), lock("b"), lock("c")))
                .isInstanceOf(CoordinationResponse.Waiting.class);
        assertThat(coordinationFixture.holders(lock("a"))).isEmpty();
        // No request overtakes it, or it might wait forever.
        coordinationFixture.acquire(3, lock("c"));
        assertThat(coordinationFixture.inLine(lock("c"))).containsExactly(2L, 3L);
        coordinationFixture.release(1, lock("b"));
        assertThat(coordinationFixture.holders(lock("a"))).containsExactly(2L);
        assertThat(coordinationFixture.holders(lock("c"))).containsExactly(2L);
        coordinationFixture.release(2, lock("a"), lock("b"), lock("c"));
        assertThat(coordinationFixture.holders(lock("c"))).containsExactly(3L);
    }

    @Test
    void requestsInDifferentOrdersDoNotDeadlock() {
        coordinationFixture.open(1, 2, 3);
        coordinationFixture.acquire(1, lock("a"));
        coordinationFixture.acquire(2, lock("a"), lock("b"));
        coordinationFixture.acquire(3, lock("b"), lock("a"));
        coordinationFixture.release(1, lock("a"));
        assertThat(coordinationFixture.holders(lock("b"))).containsExactly(2L);
        coordinationFixture.release(2, lock("b"), lock("a"));
        assertThat(coordinationFixture.holders(lock("a"))).containsExactly(3L);
        assertThat(coordinationFixture.holders(lock("b"))).containsExactly(3L);
    }

    @Test
    void aFencingTokenGrowsWithEveryHolder() {
        coordinationFixture.open(1, 2);
        long last = 0;
        for (int round = 0; round < 10; round++) {
            coordinationFixture.acquire(1 + round % 2, LOCK);
            assertThat(coordinationFixture.token(LOCK)).isGreaterThan(last);
            last = coordinationFixture.token(LOCK);
            coordinationFixture.release(1 + round % 2, LOCK);
        }
    }

    @Test
    void clientsKeysAreNotAffected() {
        coordinationFixture.open(1);
        coordinationFixture.acquire(1, LOCK);
        var everything = RangeQuery.of(new KeyRange(Bytes.EMPTY, null));
        assertThat(((CommandResult.Range) coordinationFixture.store.range(everything)).pairs())
                .isEmpty();
        var delete = new Command.DeleteRange(new KeyRange(Bytes.EMPTY, null), false);
        assertThat(((CommandResult.Deleted) coordinationFixture.apply(delete)).count())
                .isZero();
        assertThat(coordinationFixture.store.leaseKeys(1)).isEmpty();
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(1L);
    }

    @Test
    void holdsSurviveARestartWithTheSameHash() {
        coordinationFixture.open(1, 2, 3);
        coordinationFixture.acquire(1, LOCK);
        coordinationFixture.acquire(2, LOCK);
        coordinationFixture.acquire(3, lock("other"));
        var before =
                coordinationFixture.store.keys(CoordinationModule.NUMBER).range(new KeyRange(Bytes.EMPTY, null), 100);
        assertThat(before).hasSize(8);
        long live = coordinationFixture.store.liveBytes();
        coordinationFixture.store.close();
        coordinationFixture.store = Store.open(coordinationFixture.home.open(), Features.stateMachines());
        assertThat(coordinationFixture
                        .store
                        .keys(CoordinationModule.NUMBER)
                        .range(new KeyRange(Bytes.EMPTY, null), 100))
                .isEqualTo(before);
        assertThat(coordinationFixture.store.liveBytes()).isEqualTo(live);
        coordinationFixture.release(1, LOCK);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(2L);
    }

    @Test
    void anUnknownRequestStopsTheMember() {
        var unknown = new Command.ModuleRequest(
                CoordinationModule.NUMBER, List.of(), false, Bytes.wrap(new byte[] {0, 0, 99, 0}));
        assertThatThrownBy(() -> coordinationFixture.apply(unknown))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("which this build does not know");
    }

    @Test
    void invalidNamesAndNumbersAreRefusedWithAdvice() {
        assertThatThrownBy(() -> coordinationFixture.acquire(1, lock("")))
                .isInstanceOf(RefusalException.class)
                .hasMessageContaining("give the resource a name");
        assertThatThrownBy(() -> coordinationFixture.acquire(1, lock("x".repeat(1025))))
                .hasMessageContaining("use a shorter one");
        assertThatThrownBy(() -> coordinationFixture.acquire(1, CoordinationFixture.permits("p", -1)))
                .hasMessageContaining("ask for 1 or more");
        assertThatThrownBy(() -> coordinationFixture.acquire(1, LOCK, SHARED)).hasMessageContaining("named twice");
    }

    @Test
    void aRequestNumberCannotBeReusedWithAnotherValue() {
        var locks = new CoordinationFixture();
        locks.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        locks.open(1, 2);
        // The first session holds the lock, and the second waits for it.
        for (long session : List.of(1L, 2L)) {
            assertThat(List.of("a", "a", "b"))
                    .map(value -> locks.ask(new CoordinationRequest.Acquire(
                                    who(session),
                                    7,
                                    List.of(LOCK),
                                    CoordinationRequest.AcquireOptions.WAIT,
                                    Bytes.utf8(value)))
                            .isRefusal())
                    .containsExactly(false, false, true);
        }
    }
}
