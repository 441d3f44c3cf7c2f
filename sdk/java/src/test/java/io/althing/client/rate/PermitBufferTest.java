package io.althing.client.rate;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PermitBufferTest {
    private final PermitBuffer permitBuffer = new PermitBuffer(100, 8);

    @Test
    void quickUseDoublesTheNextRequestUpToALimit() {
        for (long expected : new long[] {1, 2, 4, 8, 8}) {
            assertThat(permitBuffer.step(49)).isEqualTo(expected);
            permitBuffer.add(expected, 0);
            assertThat(permitBuffer.spend(expected)).isEqualTo(expected);
        }
    }

    @Test
    void rareUseRequestsOnePermitAtATime() {
        for (long now = 0; now < 10_000; now += 51) {
            assertThat(permitBuffer.step(now)).isEqualTo(1);
            permitBuffer.add(1, now);
            permitBuffer.spend(1);
        }
    }

    @Test
    void unusedPermitsAreDroppedAndTheNextRequestIsNoLargerThanTheUse() {
        while (permitBuffer.step(0) < 8) {
            permitBuffer.add(permitBuffer.step(0), 0);
            permitBuffer.spend(permitBuffer.count());
        }
        permitBuffer.add(8, 50);
        permitBuffer.spend(3);
        permitBuffer.expire(149);
        assertThat(permitBuffer.count()).isEqualTo(5);
        permitBuffer.expire(150);
        assertThat(permitBuffer.count()).isZero();
        assertThat(permitBuffer.step(150)).isEqualTo(3);
    }

    @Test
    void theOldestPermitsAreUsedFirstAndReturnedOnesAreTheOldest() {
        permitBuffer.add(2, 10);
        permitBuffer.addBack(1, 5);
        assertThat(permitBuffer.oldestNanos()).isEqualTo(5);
        assertThat(permitBuffer.spend(2)).isEqualTo(2);
        assertThat(permitBuffer.oldestNanos()).isEqualTo(10);
        assertThat(permitBuffer.spend(5)).as("at most the available ones").isEqualTo(1);
    }
}
