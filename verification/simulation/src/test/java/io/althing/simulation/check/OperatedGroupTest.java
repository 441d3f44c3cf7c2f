package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.messaging.simulation.OperatedGroup;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A consumer group whose handlers fail, and whose operator issues and repeats every command.
class OperatedGroupTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void eachMessageHasOneDeliveryAtATimeAndOneStep(long seed) {
        assertThat(OperatedGroup.run(seed)).containsKey("steps committed");
    }

    @Test
    @Tag("thorough")
    void theOperatorReachesEachCommandInManyRuns() {
        var seen = new TreeSet<String>();
        LongStream.rangeClosed(1, 100)
                .forEach(seed -> seen.addAll(OperatedGroup.run(seed).keySet()));

        assertThat(seen)
                .contains("SaveTopic", "DeleteTopic", "SaveGroup", "DeleteGroup", "SeekTime", "SeekOffset")
                .contains("ReplayDeadLetters", "ReplaySelected", "DiscardDeadLetters")
                .contains("consumers refused after a deletion", "crashes with several messages", "handlers that hung");
    }
}
