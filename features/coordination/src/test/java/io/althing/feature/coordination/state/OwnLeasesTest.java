package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationFixture.LOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.coordination.state.CoordinationRequest.AcquireOptions;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Clients see the ids of leases that the module granted for itself, such as in the list of leases.
class OwnLeasesTest {
    private static final Bytes POOL = Bytes.utf8("pool");

    private final CoordinationFixture fixture = new CoordinationFixture();

    /// Locks a resource whose session has expired, and returns the lease that keeps it locked.
    private long beginLockDelay() {
        fixture.open(1);
        fixture.ask(new CoordinationRequest.DescribeSession(1, 60, "test", "", null));
        fixture.acquire(1, LOCK);
        fixture.expire(1);
        return fixture.holders(LOCK).getFirst();
    }

    @Test
    void areNoSessions() {
        long lease = beginLockDelay();
        var who = CoordinationFixture.who(lease);
        var resources = List.of(LOCK);
        List<CoordinationRequest> requests = List.of(
                new CoordinationRequest.DescribeSession(lease, 0, "", "", null),
                new CoordinationRequest.Acquire(who, 1, resources, AcquireOptions.TRY, Bytes.EMPTY),
                new CoordinationRequest.Release(who, 1, resources, false),
                new CoordinationRequest.Cancel(who, 1, resources, true),
                new CoordinationRequest.Proclaim(who, Bytes.utf8("leader"), Bytes.EMPTY),
                new CoordinationRequest.AcquireWorkerNumber(who, POOL, 8),
                new CoordinationRequest.RenewWorkerNumber(who, POOL, 0, 1, false));
        for (CoordinationRequest request : requests) {
            assertThat(fixture.ask(request))
                    .as("%s", request)
                    .isEqualTo(Rejections.sessionLost(lease).refusal());
        }
        assertThat(fixture.holders(LOCK)).containsExactly(lease);
    }

    @Test
    void holdNoKeysOfClients() {
        long lease = beginLockDelay();
        var put = new Command.Put(Bytes.utf8("key"), Bytes.EMPTY, lease, false, false, false);
        assertThat(fixture.apply(put))
                .isInstanceOfSatisfying(
                        CommandResult.Failed.class,
                        failed -> assertThat(failed.failure()).isEqualTo(CommandResult.Failure.LEASE_NOT_FOUND));
    }

    @Test
    void endWhenAnOperatorReleasesTheLock() {
        long lease = beginLockDelay();
        var release = new CoordinationRequest.ForceRelease(
                CoordinationFixture.who(lease), LOCK.id(), fixture.token(LOCK), "");
        assertThat(fixture.ask(release)).isEqualTo(new CoordinationResponse.Done());
        assertThat(fixture.holders(LOCK)).isEmpty();
    }
}
