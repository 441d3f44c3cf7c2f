package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationFixture.LOCK;
import static io.althing.feature.coordination.state.CoordinationFixture.SHARED;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.state.Refusal;
import io.althing.store.Store;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CoordinationBudgetTest {
    private final CoordinationFixture fixture = new CoordinationFixture();

    @BeforeEach
    void open() {
        fixture.open(1, 2, 3);
    }

    private ModuleResponse await(int owner, List<ResourceRequest> resources, Bytes value) {
        return fixture.ask(new CoordinationRequest.Acquire(
                new OwnerId(2, "owner-" + owner), 1, resources, CoordinationRequest.AcquireOptions.WAIT, value));
    }

    private int holders() {
        return fixture.look().status(LOCK.id(), 1).holdersCount();
    }

    @Test
    void aReleaseThatWakesTooManyContinuesInLaterEntriesAndKeepsTheOrder() {
        fixture.acquire(1, LOCK);
        var value = Bytes.wrap(new byte[CoordinationRequest.VALUE_BYTES_MAX]);
        IntStream.range(0, 600).forEach(owner -> await(owner, List.of(SHARED), value));

        assertThat(fixture.release(1, LOCK)).isEqualTo(new CoordinationResponse.Released(false));
        assertThat(holders()).isBetween(1, 599);
        assertThat(fixture.acquire(3, SHARED)).isInstanceOf(CoordinationResponse.Waiting.class);

        for (int entries = 0; entries < 10 && fixture.store.leaseCount() > 3; entries++) {
            Store.Lease timer = fixture.store.leases().getLast();
            assertThat(timer.ttl()).hasMillis(1);
            fixture.expire(timer.id());
            CoordinationModule.MACHINE.checkInvariants(fixture.store.keys(CoordinationModule.NUMBER));
        }
        assertThat(holders()).isEqualTo(601);
        assertThat(fixture.store.leaseCount()).isEqualTo(3);
    }

    @Test
    void aSessionWaitsForALimitedNumberOfResources() {
        fixture.acquire(1, LOCK);
        int small = SessionSize.CLAIMS_MAX / CoordinationRequest.PARTS_MAX;
        IntStream.range(0, small).forEach(owner -> await(owner, List.of(LOCK), Bytes.EMPTY));
        var many = IntStream.range(0, CoordinationRequest.PARTS_MAX)
                .mapToObj(name -> CoordinationFixture.lock("lock-" + name))
                .toList();

        assertThat(await(small, many, Bytes.EMPTY))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(CoordinationReason.SESSION_FULL));
        assertThat(fixture.acquire(3, many.toArray(ResourceRequest[]::new)))
                .isInstanceOf(CoordinationResponse.Granted.class);
    }
}
