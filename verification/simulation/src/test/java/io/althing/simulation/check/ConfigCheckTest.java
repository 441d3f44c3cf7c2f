package io.althing.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.config.simulation.ConfigCheck;
import io.althing.feature.config.simulation.ConfigUsers;
import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.platform.feature.Features;
import io.althing.simulation.workload.RecordedCall;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher.PollResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the configuration with the model of the simulator, on one store and without faults:
/// many more requests than a simulated cluster executes in the same time.
class ConfigCheckTest {
    private static final int REQUESTS = 600;

    /// Clients decide by a state that others have changed when their requests arrive.
    private static final int LATE_MAX = 4;

    private static final KeyRange EVERYTHING = new KeyRange(Bytes.EMPTY, null);

    /// No controller runs here, and the request of a former leader can arrive at any time.
    private static final Command RUN_DUE =
            ConfigModule.MACHINE.command(ConfigRequest.ofMember(List.of(new ConfigOperation.RunDue())));

    private final Store store = Store.open(new MemoryDirectory().open(), Features.stateMachines());
    private final SortedMap<Long, List<KeyEvent>> history = new TreeMap<>();
    private long nowNanos;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void randomRequestsDoWhatTheModelSays(long seed) {
        var random = new Random(seed);
        var requests = new ConfigUsers(() -> nowNanos / 1_000_000);
        var calls = new ArrayList<RecordedCall>();
        var sent = new ArrayList<Command>();
        var watcher = store.watches(ConfigModule.NUMBER).open(EVERYTHING, 1, true, true, false, () -> {});
        for (int index = 1; index <= REQUESTS; index++) {
            nowNanos += random.nextLong(100_000_000);
            while (sent.size() < LATE_MAX) {
                sent.add(random.nextInt(10) == 0 ? RUN_DUE : requests.next(store, random));
            }
            var lease = store.leases().size() > 2 ? store.leases().getFirst() : null;
            var command = lease == null ? sent.remove(random.nextInt(LATE_MAX)) : new Command.RevokeLease(lease.id());
            var result = store.apply(1, index, nowNanos / 1_000_000, List.of(command))
                    .getFirst();
            store.publish();
            var call = new RecordedCall(1, RecordedCall.Kind.WRITE, command, null, List.of(), 0, nowNanos);
            call.end(RecordedCall.Ending.ANSWERED, result, nowNanos);
            calls.add(call);
            if (watcher.poll(1 << 20) instanceof PollResult.Events(var events, var _, var _)) {
                events.forEach(event -> history.computeIfAbsent(event.pair().modRevision(), _ -> new ArrayList<>())
                        .add(event));
            }
        }
        var check = new ConfigCheck(history, 0, requests);
        check.check(calls);
        assertThat(check.checked()).isGreaterThan(REQUESTS);
    }
}
