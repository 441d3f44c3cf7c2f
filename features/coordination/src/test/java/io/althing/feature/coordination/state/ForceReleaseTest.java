package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationFixture.LOCK;
import static io.althing.feature.coordination.state.CoordinationFixture.permits;
import static io.althing.feature.coordination.state.CoordinationFixture.who;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.feature.Features;
import io.althing.platform.state.Refusal;
import io.althing.store.Store;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForceReleaseTest {
    private final CoordinationFixture coordinationFixture = new CoordinationFixture();

    private ModuleResponse force(long session, ResourceRequest resourceRequest, long token) {
        return coordinationFixture.ask(
                new CoordinationRequest.ForceRelease(who(session), resourceRequest.id(), token, ""));
    }

    @Test
    void theNextWaitingOwnerGetsItInTheSameRevision() {
        coordinationFixture.open(1, 2);
        coordinationFixture.acquire(1, LOCK);
        coordinationFixture.acquire(1, LOCK);
        coordinationFixture.acquire(2, LOCK);
        long old = coordinationFixture.token(LOCK);
        long before = coordinationFixture.store.revision();
        assertThat(force(1, LOCK, old)).isEqualTo(new CoordinationResponse.Done());
        assertThat(coordinationFixture.store.revision()).isEqualTo(before + 1);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(2L);
        assertThat(coordinationFixture.token(LOCK)).isGreaterThan(old);
        assertThat(coordinationFixture.release(1, LOCK))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(CoordinationReason.NOT_HELD));
    }

    @Test
    void aLaterHoldIsNotReleased() {
        coordinationFixture.open(1);
        coordinationFixture.acquire(1, LOCK);
        long old = coordinationFixture.token(LOCK);
        coordinationFixture.release(1, LOCK);
        coordinationFixture.acquire(1, LOCK);
        long before = coordinationFixture.store.revision();
        assertThat(force(1, LOCK, old)).isInstanceOfSatisfying(Refusal.class, rejected -> {
            assertThat(rejected.reason()).isEqualTo(CoordinationReason.NOT_HELD);
            assertThat(rejected.isRefusal()).isTrue();
            assertThat(rejected.message()).contains("nothing was released");
        });
        assertThat(coordinationFixture.store.revision()).isEqualTo(before);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(1L);
    }

    @Test
    void otherHoldsOfTheSessionStay() {
        coordinationFixture.open(1);
        var other = CoordinationFixture.lock("other");
        coordinationFixture.acquire(1, LOCK, other);
        long token = coordinationFixture.token(LOCK);
        force(1, LOCK, token);
        assertThat(coordinationFixture.holders(LOCK)).isEmpty();
        assertThat(coordinationFixture.holders(other)).containsExactly(1L);
        coordinationFixture.close(1);
        assertThat(coordinationFixture.holders(other)).isEmpty();
    }

    @Test
    void allPermitsOfOneOwnerAreReleasedAndNoOthers() {
        coordinationFixture.open(1, 2, 3);
        var size = permits("p", 3);
        coordinationFixture.ask(new CoordinationRequest.ResizeSemaphore(size));
        coordinationFixture.acquire(1, permits("p", 2));
        coordinationFixture.acquire(2, permits("p", 1));
        coordinationFixture.acquire(3, permits("p", 2));
        long token = coordinationFixture
                .look()
                .status(size.id(), 10)
                .holders()
                .getFirst()
                .token();
        force(1, size, token);
        assertThat(coordinationFixture.holders(size)).containsExactlyInAnyOrder(2L, 3L);
    }

    @Test
    void anExpiredHoldIsRemovedCompletely() {
        coordinationFixture.open(1, 2);
        var acquireOptions = new CoordinationRequest.AcquireOptions(true, false, 0, 5, 0);
        coordinationFixture.acquire(1, acquireOptions, LOCK);
        force(1, LOCK, coordinationFixture.token(LOCK));
        assertThat(coordinationFixture.store.leases())
                .extracting(lease -> lease.id())
                .containsExactlyInAnyOrder(1L, 2L);
        coordinationFixture.acquire(2, LOCK);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(2L);
    }

    /// Granted to the first of two sessions.
    private CoordinationRequest.Acquire theLockAndTwoOfThreePermits() {
        coordinationFixture.open(1, 2);
        coordinationFixture.ask(new CoordinationRequest.ResizeSemaphore(permits("p", 3)));
        var ask = new CoordinationRequest.Acquire(
                who(1), 7, List.of(LOCK, permits("p", 2)), CoordinationRequest.AcquireOptions.WAIT, Bytes.EMPTY);
        assertThat(coordinationFixture.ask(ask)).isInstanceOf(CoordinationResponse.Granted.class);
        return ask;
    }

    /// Its client does not know it yet.
    @Test
    void aRepeatedRequestAfterAForcedReleaseHoldsEachResourceOnce() {
        var ask = theLockAndTwoOfThreePermits();
        var pool = permits("p", 3);
        long old = coordinationFixture.token(pool);
        force(1, LOCK, coordinationFixture.token(LOCK));
        assertThat(coordinationFixture.ask(ask)).isEqualTo(new CoordinationResponse.Granted(List.of(old + 2, old + 2)));
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(1L);
        assertThat(coordinationFixture.look().status(pool.id(), 10).holders())
                .singleElement()
                .satisfies(holder -> assertThat(holder.shared()).isEqualTo(2));
        assertThat(coordinationFixture.ask(ask)).isEqualTo(new CoordinationResponse.Granted(List.of(old + 2, old + 2)));
        coordinationFixture.release(1, LOCK, permits("p", 2));
        assertThat(coordinationFixture.holders(pool)).isEmpty();
    }

    /// It does not keep the remaining resources while it waits, as other requests may need them.
    @Test
    void aRepeatedRequestAfterAForcedReleaseWaitsWithoutHolds() {
        var ask = theLockAndTwoOfThreePermits();
        var pool = permits("p", 3);
        coordinationFixture.acquire(2, LOCK);
        force(1, LOCK, coordinationFixture.token(LOCK));
        assertThat(coordinationFixture.ask(ask)).isInstanceOf(CoordinationResponse.Waiting.class);
        assertThat(coordinationFixture.holders(pool)).isEmpty();
        coordinationFixture.release(2, LOCK);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(1L);
        assertThat(coordinationFixture.holders(pool)).containsExactly(1L);
    }

    private ModuleResponse forceAndTell(long session, ResourceRequest resourceRequest, String by) {
        long token = coordinationFixture.look().status(resourceRequest.id(), 10).holders().stream()
                .filter(each -> each.ownerId().session() == session)
                .findFirst()
                .orElseThrow()
                .token();
        return coordinationFixture.ask(
                new CoordinationRequest.ForceRelease(who(session), resourceRequest.id(), token, by));
    }

    @Test
    void theSessionStoresWhatWasReleasedAndByWhom() {
        coordinationFixture.open(1, 2);
        coordinationFixture.acquire(1, LOCK);
        coordinationFixture.acquire(2, LOCK);
        long token = coordinationFixture.token(LOCK);
        assertThat(coordinationFixture.look().forcedReleaseRevision(1)).isZero();
        assertThat(coordinationFixture.look().isHeld(LOCK.id(), who(1), token)).isTrue();
        forceAndTell(1, LOCK, "ann");
        assertThat(coordinationFixture.look().forcedReleaseRevision(1)).isEqualTo(coordinationFixture.store.revision());
        assertThat(coordinationFixture.look().isHeld(LOCK.id(), who(1), token)).isFalse();
        assertThat(coordinationFixture.look().forceReleasedBy(LOCK.id(), who(1), token))
                .isEqualTo("ann");
        assertThat(coordinationFixture.look().forceReleasedBy(LOCK.id(), who(1), token + 1))
                .isNull();
        assertThat(coordinationFixture.look().forcedReleaseRevision(2)).isZero();
    }

    @Test
    void aLaterAcquisitionIsAnotherHold() {
        coordinationFixture.open(1);
        coordinationFixture.acquire(1, LOCK);
        long token = coordinationFixture.token(LOCK);
        forceAndTell(1, LOCK, "");
        coordinationFixture.acquire(1, LOCK);
        assertThat(coordinationFixture.look().isHeld(LOCK.id(), who(1), token)).isFalse();
        assertThat(coordinationFixture.look().forceReleasedBy(LOCK.id(), who(1), token))
                .isEmpty();
        assertThat(coordinationFixture.look().isHeld(LOCK.id(), who(1), coordinationFixture.token(LOCK)))
                .isTrue();
        assertThat(coordinationFixture.look().forceReleasedBy(LOCK.id(), who(1), coordinationFixture.token(LOCK)))
                .isNull();
    }

    @Test
    void theLatestSixtyFourAreStoredUntilTheSessionEnds() {
        coordinationFixture.open(1);
        long first = 0;
        for (int i = 0; i < 65; i++) {
            coordinationFixture.acquire(1, LOCK);
            first = i == 0 ? coordinationFixture.token(LOCK) : first;
            forceAndTell(1, LOCK, "ann " + i);
        }
        long last = coordinationFixture.look().forcedReleaseRevision(1);
        assertThat(coordinationFixture.look().forceReleasedBy(LOCK.id(), who(1), first))
                .isNull();
        coordinationFixture.store = Store.open(coordinationFixture.home.open(), Features.stateMachines());
        assertThat(coordinationFixture.look().forcedReleaseRevision(1)).isEqualTo(last);
        coordinationFixture.expire(1);
        assertThat(coordinationFixture.store.keys(CoordinationModule.NUMBER).range(new KeyRange(Bytes.EMPTY, null), 10))
                .isEmpty();
    }

    @Test
    void permissionDependsOnTheNameOfTheResource() {
        var ask = new CoordinationRequest.ForceRelease(who(1), LOCK.id(), 5, "");
        var command = CoordinationModule.MACHINE.command(ask);
        assertThat(CoordinationModule.MACHINE.permissions(
                        command, coordinationFixture.store.keys(CoordinationModule.NUMBER)))
                .isEqualTo(PermissionSpace.COORDINATION.writing(List.of(Bytes.utf8("orders"))));
        assertThat(command.takesSpace()).isFalse();
    }
}
