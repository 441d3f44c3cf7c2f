package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationFixture.permits;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.state.Refusal;
import org.junit.jupiter.api.Test;

class SemaphoreTest {
    private static final CoordinationRequest.AcquireOptions OF_THREE =
            new CoordinationRequest.AcquireOptions(true, false, 0, 0, 3);

    private final CoordinationFixture coordinationFixture = new CoordinationFixture();

    @Test
    void noMorePermitsAreHeldThanExist() {
        coordinationFixture.open(1, 2, 3);
        assertThat(coordinationFixture.acquire(1, OF_THREE, permits("pool", 2)))
                .isInstanceOf(CoordinationResponse.Granted.class);
        assertThat(coordinationFixture.acquire(2, OF_THREE, permits("pool", 2)))
                .isInstanceOf(CoordinationResponse.Waiting.class);
        // There are free permits, but a waiting request comes first.
        assertThat(coordinationFixture.acquire(3, OF_THREE, permits("pool", 1)))
                .isInstanceOf(CoordinationResponse.Waiting.class);
        coordinationFixture.release(1, permits("pool", 1));
        assertThat(coordinationFixture.holders(permits("pool", 1))).containsExactly(1L, 2L);
        coordinationFixture.release(1, permits("pool", 1));
        assertThat(coordinationFixture.holders(permits("pool", 1))).containsExactly(2L, 3L);
    }

    @Test
    void aSemaphoreMustExistOrBeCreatedByTheRequest() {
        coordinationFixture.open(1);
        assertThat(coordinationFixture.acquire(1, permits("pool", 1)))
                .isInstanceOfSatisfying(Refusal.class, rejected -> {
                    assertThat(rejected.reason()).isEqualTo(CoordinationReason.NO_SEMAPHORE);
                    assertThat(rejected.message()).contains("resize it first");
                });
        coordinationFixture.ask(new CoordinationRequest.ResizeSemaphore(permits("pool", 2)));
        assertThat(coordinationFixture.acquire(1, permits("pool", 1))).isInstanceOf(CoordinationResponse.Granted.class);
    }

    @Test
    void aRequestForMoreThanAllPermitsIsRefused() {
        coordinationFixture.open(1);
        assertThat(coordinationFixture.acquire(1, OF_THREE, permits("pool", 4)))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        rejected -> assertThat(rejected.message()).contains("has 3 permits, and 4 were requested"));
    }

    @Test
    void enlargingItGrantsWaitingRequests() {
        coordinationFixture.open(1, 2);
        coordinationFixture.acquire(1, OF_THREE, permits("pool", 3));
        coordinationFixture.acquire(2, OF_THREE, permits("pool", 1));
        coordinationFixture.ask(new CoordinationRequest.ResizeSemaphore(permits("pool", 4)));
        assertThat(coordinationFixture.holders(permits("pool", 1))).containsExactly(1L, 2L);
    }

    @Test
    void shrinkingItRevokesNothing() {
        coordinationFixture.open(1, 2);
        coordinationFixture.acquire(1, OF_THREE, permits("pool", 3));
        coordinationFixture.ask(new CoordinationRequest.ResizeSemaphore(permits("pool", 1)));
        coordinationFixture.acquire(2, permits("pool", 1));
        coordinationFixture.release(1, permits("pool", 2));
        assertThat(coordinationFixture.inLine(permits("pool", 1))).containsExactly(2L);
        coordinationFixture.release(1, permits("pool", 1));
        assertThat(coordinationFixture.holders(permits("pool", 1))).containsExactly(2L);
    }

    @Test
    void anExpiredPermitIsReleased() {
        coordinationFixture.open(1, 2);
        coordinationFixture.acquire(
                1, new CoordinationRequest.AcquireOptions(true, false, 0, 30, 1), permits("pool", 1));
        long timer = coordinationFixture.store.takeModuleLeases().getFirst();
        coordinationFixture.acquire(2, permits("pool", 1));
        coordinationFixture.expire(timer);
        assertThat(coordinationFixture.holders(permits("pool", 1))).containsExactly(2L);
    }

    @Test
    void higherPriorityIsServedFirst() {
        coordinationFixture.open(1, 2, 3);
        coordinationFixture.acquire(1, OF_THREE, permits("pool", 3));
        coordinationFixture.acquire(2, permits("pool", 1));
        coordinationFixture.acquire(
                3, new CoordinationRequest.AcquireOptions(true, false, 7, 0, 0), permits("pool", 1));
        assertThat(coordinationFixture.inLine(permits("pool", 1))).containsExactly(3L, 2L);
        coordinationFixture.release(1, permits("pool", 1));
        assertThat(coordinationFixture.holders(permits("pool", 1))).containsExactly(1L, 3L);
    }

    @Test
    void aNegativePriorityIsServedLast() {
        coordinationFixture.open(1, 2, 3);
        coordinationFixture.acquire(1, OF_THREE, permits("pool", 3));
        coordinationFixture.acquire(
                2, new CoordinationRequest.AcquireOptions(true, false, Integer.MIN_VALUE, 0, 0), permits("pool", 1));
        coordinationFixture.acquire(3, permits("pool", 1));
        assertThat(coordinationFixture.inLine(permits("pool", 1))).containsExactly(3L, 2L);
    }
}
