package io.althing.feature.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A hundred locks, of which many requests need many at once.
class StripedLockTest {
    private static final int STRIPES = 256;

    private final CoordinationFixture coordinationFixture = new CoordinationFixture();

    private static ResourceRequest[] stripes(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> CoordinationFixture.lock("stock/" + i))
                .toArray(ResourceRequest[]::new);
    }

    @Test
    void allStripesAreGrantedInOneRevision() {
        coordinationFixture.open(1, 2, 3);
        coordinationFixture.acquire(1, stripes(0, STRIPES));
        coordinationFixture.acquire(2, stripes(0, STRIPES));
        coordinationFixture.acquire(3, stripes(STRIPES - 1, STRIPES));
        long before = coordinationFixture.store.revision();
        coordinationFixture.release(1, stripes(0, STRIPES));
        assertThat(coordinationFixture.store.revision()).isEqualTo(before + 1);
        for (ResourceRequest stripe : stripes(0, STRIPES)) {
            assertThat(coordinationFixture.holders(stripe)).containsExactly(2L);
        }
        coordinationFixture.release(2, stripes(STRIPES - 1, STRIPES));
        assertThat(coordinationFixture.holders(CoordinationFixture.lock("stock/255")))
                .containsExactly(3L);
    }

    @Test
    void requestsForOtherStripesDoNotWait() {
        coordinationFixture.open(1, 2);
        coordinationFixture.acquire(1, stripes(0, 50));
        assertThat(coordinationFixture.acquire(2, stripes(50, 100))).isInstanceOf(CoordinationResponse.Granted.class);
    }
}
