package io.althing.feature.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModules;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BusyCounterTest {
    private static final long START_MILLIS = 10 * Counters.PERIOD_MILLIS - 1;

    private final Store store =
            Store.open(new MemoryDirectory().open(), StateMachineModules.of(CoordinationModule.MACHINE));
    private long index;

    private CommandResult apply(long timeMillis, Command command) {
        var result = store.apply(1, ++index, timeMillis, List.of(command)).getFirst();
        store.publish();
        return result;
    }

    private ModuleResponse increment(long timeMillis, long request) {
        var change = new CoordinationRequest.ChangeCounter(
                Bytes.utf8("busy"), request, CoordinationRequest.CounterChange.ADD, 1, 0);
        return ((CommandResult.ModuleResult) apply(timeMillis, CoordinationModule.MACHINE.command(change))).response();
    }

    @Test
    void aChangeIsRecognisedForItsTimeHoweverManyFollow() {
        apply(START_MILLIS, new Command.RaiseFeatureLevel(FeatureLevel.NEWEST));
        ModuleResponse first = increment(START_MILLIS, 1);
        LongStream.range(2, 200).forEach(request -> increment(START_MILLIS, request));
        LongStream.range(200, 300).forEach(request -> increment(START_MILLIS + Counters.PERIOD_MILLIS, request));

        assertThat(increment(START_MILLIS + Counters.PERIOD_MILLIS, 1)).isEqualTo(first);

        LongStream.range(300, 450).forEach(request -> increment(START_MILLIS + 4 * Counters.PERIOD_MILLIS, request));
        assertThat(CoordinationTables.PAST_CHANGES.all().count(store.keys(CoordinationModule.NUMBER)))
                .isEqualTo(150);
    }
}
