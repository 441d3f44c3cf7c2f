package io.althing.feature.redis.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.Expiries;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.EntryTime;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModules;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FirstLevelExpiriesTest {
    private static final long START_MILLIS = 1_800_000_000_000L;
    private static final long HOUR_MILLIS = 3_600_000;
    /// More than one step converts.
    private static final int KEYS = 1_100;

    private final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(RedisModule.MACHINE));
    private EntryTime time = EntryTime.of(START_MILLIS);

    private void apply(Command command) {
        store.apply(1, store.applied().index() + 1, time, List.of(command), ApplySupervisor.STRICT);
        store.publish();
    }

    private void run(String command) {
        var words =
                new RedisWords(Stream.of(command.split(" ")).map(Bytes::utf8).toList());
        apply(RedisModule.MACHINE.command(RedisOperation.Execute.of(0, words, RedisRights.ALL)));
    }

    private KeyspaceView keys() {
        return store.keys(RedisModule.NUMBER);
    }

    /// Advances the date without any steady time, as a downtime does, and runs the controller.
    private void resumeAt(long dateMillis) {
        time = new EntryTime(dateMillis, 0, 0, 1);
        run("ping");
        while (Expiries.nextMillis(keys()) <= keys().time().millis()) {
            apply(RedisModule.MACHINE.command(new RedisOperation.RemoveExpired()));
        }
        RedisModule.MACHINE.checkInvariants(keys());
    }

    private List<String> names() {
        return RedisTables.KEYS.all().keys(keys(), 2 * KEYS).stream()
                .map(key -> key.name().toString())
                .toList();
    }

    @Test
    void aDateOfLevelOneComesDuringADowntimeAndALaterTimeToLiveDoesNotEnd() {
        for (int i = 0; i < KEYS; i++) {
            run("set dated" + i + " 1 exat " + (START_MILLIS + HOUR_MILLIS) / 1_000);
        }
        run("set lock 1 ex 30");
        apply(new Command.RaiseFeatureLevel(FeatureLevel.THIRD));
        time = new EntryTime(START_MILLIS + 1, 0, 0, 1);
        run("expire lock 600");
        run("append dated0 x");
        resumeAt(START_MILLIS + 2);
        assertThat(names()).hasSize(KEYS + 1);

        resumeAt(START_MILLIS + 2 * HOUR_MILLIS);

        assertThat(names()).containsExactly("lock");
    }
}
