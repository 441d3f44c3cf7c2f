package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationFixture.LOCK;
import static io.althing.feature.coordination.state.CoordinationFixture.SHARED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.state.Refusal;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.command.AuthChange;
import io.althing.store.command.GrantedLease;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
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
            GrantedLease timer = fixture.store.leases().getLast();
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

    @Test
    void aWaitingRequestCannotMultiplyItsValue() {
        fixture.acquire(1, LOCK);
        var many = new ArrayList<>(List.of(SHARED));
        IntStream.range(1, 256).forEach(name -> many.add(CoordinationFixture.lock("lock-" + name)));

        assertThatThrownBy(() -> await(1, many, Bytes.wrap(new byte[257]))).hasMessageContaining("stored with each");
        assertThat(await(2, many, Bytes.wrap(new byte[256]))).isInstanceOf(CoordinationResponse.Waiting.class);
    }

    @Test
    void aGrantIsChargedToTheUserWhoWaitedAndNotToTheOneWhoReleases() {
        var everything = new RangePermission(RangePermission.Access.READ_WRITE, new KeyRange(Bytes.EMPTY, null));
        List.of(
                        new AuthChange.AddUser(User.ROOT, ""),
                        new AuthChange.GrantRole(User.ROOT, User.ROOT),
                        new AuthChange.AddRole("all"),
                        new AuthChange.GrantPermission("all", everything),
                        new AuthChange.AddUser("ann", ""),
                        new AuthChange.GrantRole("ann", "all"),
                        new AuthChange.AddUser("eve", ""),
                        new AuthChange.GrantRole("eve", "all"),
                        new AuthChange.Enable(Bytes.utf8("key")))
                .forEach(fixture::apply);
        var wait = CoordinationRequest.AcquireOptions.WAIT;
        var ann = CoordinationFixture.who(1);
        askAs("ann", new CoordinationRequest.Acquire(ann, 1, List.of(LOCK), wait, Bytes.EMPTY));
        var value = Bytes.wrap(new byte[50_000]);
        askAs("eve", new CoordinationRequest.Acquire(CoordinationFixture.who(2), 1, List.of(LOCK), wait, value));

        askAs("ann", new CoordinationRequest.Release(ann, 2, List.of(LOCK), false));

        assertThat(fixture.holders(LOCK)).containsExactly(2L);
        assertThat(fixture.store.account(User.account("eve")).storedBytes).isGreaterThan(50_000);
        assertThat(fixture.store.account(User.account("ann")).storedBytes).isLessThan(1_000);
    }

    private void askAs(String user, CoordinationRequest request) {
        fixture.apply(CoordinationModule.MACHINE.command(Caller.of(user), request));
    }
}
