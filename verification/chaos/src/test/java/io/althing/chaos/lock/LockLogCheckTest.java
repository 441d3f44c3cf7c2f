package io.althing.chaos.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationTables;
import io.althing.platform.state.Table;
import io.althing.store.watch.KeyEvent;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/// Valid and invalid logs. Invalid ones are valid ones without some events, or contain requests
/// that clients do not send.
class LockLogCheckTest {
    private final LockScenario lockScenario = new LockScenario();
    private final LockLogCheck lockLogCheck = new LockLogCheck();

    private void follow() {
        lockLogCheck.follow(lockScenario.log().claims());
    }

    private void followWithout(long revision, Predicate<KeyEvent> left) {
        SortedMap<Long, List<KeyEvent>> claims = lockScenario.log().claims();
        claims.computeIfPresent(
                revision,
                (_, keyEvents) -> keyEvents.stream().filter(left.negate()).toList());
        lockLogCheck.follow(claims);
    }

    private static boolean isOf(KeyEvent keyEvent, Table<?, ?> table) {
        return table.has(keyEvent.pair().key());
    }

    @Test
    void aReleasedLockIsGrantedToTheNextRequest() {
        lockScenario.acquire(1, ContendedResource.FAIR).acquire(2, ContendedResource.FAIR);
        LockHold first = lockScenario.hold(1, ContendedResource.FAIR);
        lockScenario.release(1, ContendedResource.FAIR);
        long released = lockScenario.revision();
        LockHold second = lockScenario.hold(2, ContendedResource.FAIR);
        follow();
        assertThat(lockLogCheck.grants()).isEqualTo(2);
        assertThat(lockLogCheck.handOvers()).isEqualTo(1);
        assertThat(lockLogCheck.end(first)).isEqualTo(released);
        assertThat(lockLogCheck.end(second)).isEqualTo(LockLogCheck.OPEN);
        assertThat(lockLogCheck.end(new LockHold(ContendedResource.FAIR, 3, 4))).isZero();
        assertThatThrownBy(lockLogCheck::requireIdle).hasMessageContaining("fair has holders");
    }

    @Test
    void anExpiredSessionLeavesNothing() {
        lockScenario
                .acquire(1, ContendedResource.ELECTION)
                .acquire(2, ContendedResource.ELECTION)
                .expire(2)
                .expire(1);
        long expired = lockScenario.revision();
        follow();
        lockLogCheck.requireIdle();
        assertThat(lockLogCheck.sessionEnd(1)).isEqualTo(expired);
        assertThat(lockLogCheck.sessionEnd(3)).isEqualTo(LockLogCheck.OPEN);
    }

    @Test
    void keysOfAnEndedSessionAreFound() {
        lockScenario.acquire(1, ContendedResource.ELECTION).expire(1);
        assertThatThrownBy(() ->
                        followWithout(lockScenario.revision(), each -> isOf(each, CoordinationTables.SESSION_HOLDS)))
                .hasMessageContaining("these keys remain");
    }

    @Test
    void twoHoldersAreFound() {
        lockScenario
                .acquire(1, ContendedResource.UNFAIR)
                .acquire(2, ContendedResource.UNFAIR)
                .release(1, ContendedResource.UNFAIR);
        assertThatThrownBy(() -> followWithout(
                        lockScenario.revision(), each -> isOf(each, CoordinationTables.HOLDS) && each.isDelete()))
                .hasMessageContaining("two owners hold unfair");
    }

    @Test
    void aFreeLockWithAQueueIsFound() {
        lockScenario
                .acquire(1, ContendedResource.FAIR)
                .acquire(2, ContendedResource.FAIR)
                .release(1, ContendedResource.FAIR);
        assertThatThrownBy(() -> followWithout(
                        lockScenario.revision(),
                        each -> isOf(each, CoordinationTables.HOLDS) && !each.isDelete()
                                || isOf(each, CoordinationTables.QUEUES)
                                || isOf(each, CoordinationTables.WAITS)
                                || isOf(each, CoordinationTables.RESOURCES)))
                .hasMessageContaining("fair is free");
    }

    @Test
    void tooManyPermitsAreFound() {
        lockScenario.acquire(1, LockScenario.permits(2), LockScenario.POOL);
        lockScenario.send(new CoordinationRequest.ResizeSemaphore(LockScenario.permits(5)));
        lockScenario.acquire(2, LockScenario.permits(2), CoordinationRequest.AcquireOptions.WAIT);
        assertThatThrownBy(this::follow).hasMessageContaining("4 permits of semaphore are held");
    }

    @Test
    void aGrantThatSkipsTheQueueIsFound() {
        lockScenario
                .acquire(1, LockScenario.permits(2), LockScenario.POOL)
                .acquire(2, LockScenario.permits(2), LockScenario.POOL);
        lockScenario.acquire(3, LockScenario.permits(1), new CoordinationRequest.AcquireOptions(true, true, 0, 0, 0));
        assertThatThrownBy(this::follow).hasMessageContaining("without waiting");
    }

    @Test
    void aGrantOutOfOrderIsFound() {
        lockScenario.acquire(1, ContendedResource.FAIR).acquire(2, ContendedResource.FAIR);
        lockScenario.acquire(
                3, ContendedResource.FAIR.whole(), new CoordinationRequest.AcquireOptions(true, false, 1, 0, 0));
        lockScenario.release(1, ContendedResource.FAIR);
        assertThatThrownBy(this::follow).hasMessageContaining("is granted fair").hasMessageContaining("before");
    }

    @Test
    void aLostPositionIsFound() {
        lockScenario
                .acquire(1, ContendedResource.FAIR)
                .acquire(2, ContendedResource.FAIR)
                .acquire(2, ContendedResource.FAIR);
        assertThatThrownBy(this::follow).hasMessageContaining("was in the queue before");
    }

    @Test
    void onlyALockWithAHoldLimitMayBeGrantedToAnOwnerAgain() {
        for (ContendedResource what : List.of(ContendedResource.LIMITED, ContendedResource.FAIR)) {
            lockScenario.acquire(1, what).acquire(2, what).release(1, what);
            lockScenario.release(2, what).acquire(1, what);
        }
        assertThatThrownBy(this::follow).hasMessageContaining("is granted fair a second time");
    }

    @Test
    void aTokenThatDoesNotGrowIsFound() {
        lockScenario.acquire(1, ContendedResource.FAIR);
        SortedMap<Long, List<KeyEvent>> claims = lockScenario.log().claims();
        List<KeyEvent> granted = claims.remove(lockScenario.revision());
        claims.put(lockScenario.revision() + 9, granted);
        assertThatThrownBy(() -> lockLogCheck.follow(claims)).hasMessageContaining("does not grow");
    }
}
