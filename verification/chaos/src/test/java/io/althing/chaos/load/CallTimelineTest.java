package io.althing.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.simulation.workload.RecordedCall;
import io.althing.store.command.CommandResult;
import java.util.List;
import org.junit.jupiter.api.Test;

class CallTimelineTest {
    private static final long SECOND = 1_000_000_000L;

    private static CallTimeline beating(long... moments) {
        CallTimeline callTimeline = new CallTimeline(0);
        for (long moment : moments) {
            callTimeline.continuousWriteAnswered(moment);
        }
        return callTimeline;
    }

    private static RecordedCall call(long begunNanos, long endedNanos, boolean isAnswered) {
        RecordedCall recordedCall = new RecordedCall(1, RecordedCall.Kind.WRITE, null, null, List.of(), 1, begunNanos);
        recordedCall.end(
                isAnswered ? RecordedCall.Ending.ANSWERED : RecordedCall.Ending.UNKNOWN,
                isAnswered ? new CommandResult.Done(1) : null,
                endedNanos);
        return recordedCall;
    }

    @Test
    void theLongestGapIsBetweenTwoResponses() {
        assertThat(beating(10, 20, 70, 80, 90).longestGapNanos(10, 90)).isEqualTo(50);
    }

    @Test
    void aGapThatBeganEarlierCountsInFull() {
        assertThat(beating(10, 100, 110).longestGapNanos(40, 110)).isEqualTo(90);
    }

    @Test
    void aGapThatHasNotEndedCountsUpToNow() {
        assertThat(beating(10, 20).longestGapNanos(10, 500)).isEqualTo(480);
    }

    @Test
    void gapsBeforeAndAfterDoNotCount() {
        assertThat(beating(0, 1_000, 1_010, 1_020, 9_000).longestGapNanos(1_005, 1_020))
                .isEqualTo(10);
    }

    @Test
    void aSecondIsSummedUpByItsEnd() {
        CallTimeline callTimeline = new CallTimeline(0);
        callTimeline.ended(call(0, 4_000_000, true), 4_000_000);
        callTimeline.ended(call(0, 8_000_000, true), 8_000_000);
        callTimeline.ended(call(0, 9_000_000, false), 9_000_000);
        assertThat(callTimeline.seconds(2 * SECOND))
                .containsExactly(new CallTimeline.Second(2, 8_000, 8_000), new CallTimeline.Second(0, 0, 0));
        assertThat(callTimeline.calls()).isEqualTo(3);
    }
}
