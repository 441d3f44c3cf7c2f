package io.althing.server.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.condition.Warmth;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlowStartTest {
    private static final int WAITING = 1_000;

    private final Warmth warmth = new Warmth();
    private long nowNanos;
    private final SlowStart slowStart = new SlowStart(warmth, () -> nowNanos);

    private long admitted() {
        return IntStream.range(0, WAITING).filter(_ -> slowStart.admit()).count();
    }

    @Test
    void theAdmittedConnectionsDoubleOnceTheMemberHasCaughtUp() {
        warmth.set(Warmth.State.WARMING_UP);
        nowNanos += SlowStart.DOUBLING_NANOS;
        assertThat(admitted()).isZero();

        slowStart.caughtUp();
        for (int expected : new int[] {1, 1, 2, 4}) {
            assertThat(admitted()).isEqualTo(expected);
            nowNanos += SlowStart.DOUBLING_NANOS;
        }
    }

    @Test
    void theDelayEndsEvenIfTheMemberDoesNotCatchUp() {
        warmth.set(Warmth.State.WARMING_UP);
        nowNanos += SlowStart.DELAY_NANOS_MAX;
        assertThat(admitted()).isEqualTo(WAITING);
    }

    @Test
    void aMemberThatNoOtherCanReplaceAdmitsAllConnections() {
        warmth.set(Warmth.State.COLD);
        assertThat(admitted()).isEqualTo(WAITING);
    }
}
