package io.althing.feature.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.state.Refusal;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import org.junit.jupiter.api.Test;

class BarrierTest {
    private static final ResourceRequest GATE = new ResourceRequest(ResourceType.BARRIER, Bytes.utf8("gate"), 1);
    private static final CoordinationRequest.AcquireOptions FOR_THREE =
            new CoordinationRequest.AcquireOptions(true, false, 0, 0, 3);

    private final CoordinationFixture coordinationFixture = new CoordinationFixture();

    private ModuleResponse enter(long session) {
        return coordinationFixture.acquire(session, FOR_THREE, GATE);
    }

    private boolean isOpen() {
        return coordinationFixture.look().isOpen(GATE.name());
    }

    @Test
    void opensWhenAllHaveArrived() {
        coordinationFixture.open(1, 2, 3);
        assertThat(enter(1)).isInstanceOf(CoordinationResponse.Granted.class);
        enter(2);
        assertThat(isOpen()).isFalse();
        enter(3);
        assertThat(isOpen()).isTrue();
    }

    @Test
    void staysOpenUntilTheLastHasLeft() {
        coordinationFixture.open(1, 2, 3);
        enter(1);
        enter(2);
        enter(3);
        coordinationFixture.release(1, GATE);
        coordinationFixture.release(2, GATE);
        assertThat(isOpen()).isTrue();
        coordinationFixture.release(3, GATE);
        assertThat(isOpen()).isFalse();
        assertThat(coordinationFixture.store.keys(CoordinationModule.NUMBER).range(new KeyRange(Bytes.EMPTY, null), 10))
                .isEmpty();
    }

    @Test
    void anExpiredSessionLeaves() {
        coordinationFixture.open(1, 2, 3, 4);
        enter(1);
        enter(2);
        coordinationFixture.expire(2);
        enter(3);
        assertThat(isOpen()).isFalse();
        enter(4);
        assertThat(isOpen()).isTrue();
        coordinationFixture.expire(1);
        coordinationFixture.expire(3);
        coordinationFixture.expire(4);
        assertThat(isOpen()).isFalse();
    }

    @Test
    void allRequestsMustExpectTheSameSize() {
        coordinationFixture.open(1, 2);
        enter(1);
        assertThat(coordinationFixture.acquire(2, new CoordinationRequest.AcquireOptions(true, false, 0, 0, 5), GATE))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(CoordinationReason.OTHER_PERMITS));
    }
}
