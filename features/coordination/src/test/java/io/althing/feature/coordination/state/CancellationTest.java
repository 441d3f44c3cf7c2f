package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationFixture.LOCK;
import static io.althing.feature.coordination.state.CoordinationFixture.who;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.GrowthLimit;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Permanently cancelled requests, which may arrive after their cancellation, or again.
class CancellationTest {
    private final CoordinationFixture coordinationFixture = new CoordinationFixture();

    private ModuleResponse cancelForGood(OwnerId who, long request) {
        return coordinationFixture.ask(new CoordinationRequest.Cancel(who, request, List.of(LOCK), true));
    }

    private ModuleResponse acquire(OwnerId who, long request) {
        return coordinationFixture.ask(new CoordinationRequest.Acquire(
                who, request, List.of(LOCK), CoordinationRequest.AcquireOptions.WAIT, Bytes.EMPTY));
    }

    @Test
    void aRequestThatArrivesAfterItsCancellationIsRefused() {
        coordinationFixture.open(1, 2);
        assertThat(cancelForGood(who(1), 7)).isEqualTo(new CoordinationResponse.Cancelled());
        assertThat(acquire(who(1), 7)).isEqualTo(new CoordinationResponse.Cancelled());
        assertThat(coordinationFixture.holders(LOCK)).isEmpty();
        assertThat(acquire(who(1), 8)).isInstanceOf(CoordinationResponse.Granted.class);
        assertThat(acquire(who(2), 7)).as("another owner's").isInstanceOf(CoordinationResponse.Waiting.class);
    }

    @Test
    void aCancelledRequestIsNotGrantedAgain() {
        coordinationFixture.open(1, 2);
        acquire(who(1), 1);
        acquire(who(2), 2);
        cancelForGood(who(2), 2);
        assertThat(acquire(who(2), 2)).isEqualTo(new CoordinationResponse.Cancelled());
        cancelForGood(who(1), 1);
        assertThat(acquire(who(1), 1)).isEqualTo(new CoordinationResponse.Cancelled());
        assertThat(coordinationFixture.holders(LOCK)).isEmpty();
    }

    @Test
    void aGrantedRequestIsNotCancelledUnlessItIsReleased() {
        coordinationFixture.open(1);
        acquire(who(1), 1);
        assertThat(coordinationFixture.ask(new CoordinationRequest.Cancel(who(1), 1, List.of(LOCK), false)))
                .isInstanceOf(CoordinationResponse.Granted.class);
        assertThat(acquire(who(1), 1)).isInstanceOf(CoordinationResponse.Granted.class);
    }

    @Test
    void theLatestCancellationsOfASessionAreStored() {
        coordinationFixture.open(1);
        for (int i = 0; i < 65; i++) {
            cancelForGood(new OwnerId(1, "owner " + i), 7);
        }
        assertThat(acquire(new OwnerId(1, "owner 1"), 7)).isEqualTo(new CoordinationResponse.Cancelled());
        assertThat(acquire(new OwnerId(1, "owner 64"), 7)).isEqualTo(new CoordinationResponse.Cancelled());
        assertThat(acquire(new OwnerId(1, "owner 0"), 7))
                .as("the oldest")
                .isInstanceOf(CoordinationResponse.Granted.class);
    }

    @Test
    void cancellationsAreDeletedWithTheirSession() {
        coordinationFixture.open(1);
        coordinationFixture.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        cancelForGood(who(1), 6);
        cancelForGood(who(1), 7);
        coordinationFixture.close(1);
        cancelForGood(who(1), 8);
        assertThat(coordinationFixture.store.keys(CoordinationModule.NUMBER).range(new KeyRange(Bytes.EMPTY, null), 10))
                .isEmpty();
    }

    @Test
    void theRemainderIsReleasedAfterAForcedRelease() {
        coordinationFixture.open(1);
        var other = CoordinationFixture.lock("other");
        coordinationFixture.acquire(1, LOCK, other);
        long request = coordinationFixture.lastRequest();
        coordinationFixture.ask(
                new CoordinationRequest.ForceRelease(who(1), LOCK.id(), coordinationFixture.token(LOCK), ""));
        assertThat(coordinationFixture.ask(
                        new CoordinationRequest.Cancel(who(1), request, List.of(LOCK, other), false)))
                .isEqualTo(new CoordinationResponse.Cancelled());
        assertThat(coordinationFixture.holders(other)).isEmpty();
    }

    @Test
    void laterCancellationsDisplaceNoEarlierOne() {
        coordinationFixture.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        coordinationFixture.open(1);
        cancelForGood(who(1), 7);
        cancelForGood(who(1), 8);
        for (int i = 0; i < 100; i++) {
            cancelForGood(new OwnerId(1, "owner " + i), 7);
        }
        assertThat(List.of(acquire(who(1), 7), acquire(who(1), 8))).containsOnly(new CoordinationResponse.Cancelled());
    }

    @Test
    void expiredCancellationsDoNotKeepTheFeatureFull() {
        coordinationFixture.applyAt(1_000, new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        coordinationFixture.open(1, 2);
        for (int request = 1; request <= 50; request++) {
            cancelForGood(who(1), request);
        }
        assertThatSpaceReturnsAt(601_000);
    }

    @Test
    void expiredChangesOfCountersDoNotKeepTheFeatureFull() {
        coordinationFixture.applyAt(1_000, new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        coordinationFixture.open(2);
        for (int request = 1; request <= 2 * Counters.REMEMBERED; request++) {
            coordinationFixture.ask(new CoordinationRequest.ChangeCounter(
                    Bytes.utf8("visits"), request, CoordinationRequest.CounterChange.ADD, 1, 0));
        }
        assertThatSpaceReturnsAt(2 * Counters.PERIOD_MILLIS);
    }

    private void assertThatSpaceReturnsAt(long millis) {
        var acquire = new CoordinationRequest.Acquire(
                who(2), 1, List.of(LOCK), CoordinationRequest.AcquireOptions.WAIT, Bytes.EMPTY);
        var whileFull = CoordinationModule.MACHINE.command(acquire).limitedBy(GrowthLimit.RESERVE_FULL);
        coordinationFixture.applyAt(millis - 1_000, whileFull);
        assertThat(coordinationFixture.holders(LOCK)).isEmpty();
        coordinationFixture.applyAt(millis + 1_000, whileFull);
        assertThat(coordinationFixture.holders(LOCK)).containsExactly(2L);
    }
}
