package io.althing.simulation.workload;

import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.script.SimConditions;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/// Clients that send random requests to any member, one at a time.
public final class KeyValueWorkload {
    private static final long MILLI = 1_000_000L;

    private final SimScheduler scheduler;
    private final RequestRecorder recorder;
    private final SimConditions simConditions;

    private final RequestGenerator requestGenerator;

    public KeyValueWorkload(SimScheduler simScheduler, RequestRecorder requestRecorder, SimConditions simConditions) {
        this.scheduler = simScheduler;
        this.recorder = requestRecorder;
        this.simConditions = simConditions;
        this.requestGenerator = new RequestGenerator(
                simConditions.keys(), simConditions.valueBytes(), requestRecorder::observedRevision);
    }

    public void start() {
        for (int client = 1; client <= simConditions.clients(); client++) {
            think(client, scheduler.randomness().of("client", client));
        }
    }

    private void think(int client, RandomGenerator random) {
        LongSupplier nanos = () -> (long) (-Math.log(1 - random.nextDouble()) * simConditions.thinkMillis() * MILLI);
        recorder.afterPause(client, random, nanos, member -> ask(client, random, member));
    }

    private void ask(int client, RandomGenerator random, SimMember member) {
        Consumer<RecordedCall> then = recordedCall -> handleResponse(recordedCall, client, random);
        int what = random.nextInt(RequestGenerator.KINDS);
        if (RequestGenerator.isWrite(what)) {
            List<String> values = new ArrayList<>();
            recorder.write(client, member, requestGenerator.command(what, random, values), values, then);
        } else {
            recorder.read(client, member, requestGenerator.query(what, random), RequestGenerator.isLocal(what), then);
        }
    }

    private void handleResponse(RecordedCall recordedCall, int client, RandomGenerator random) {
        CommandResult commandResult = recordedCall.result();
        if (commandResult != null) {
            requestGenerator.remember(commandResult);
        }
        boolean isGuarded = recordedCall.command instanceof Command.Transaction guarded
                && !guarded.keyConditions().isEmpty();
        if (isGuarded && recordedCall.ending() == RecordedCall.Ending.UNKNOWN && random.nextInt(4) > 0) {
            retry((Command.Transaction) Objects.requireNonNull(recordedCall.command), client, random);
        } else {
            think(client, random);
        }
    }

    /// Repeats a conditional transaction whose outcome is unknown. Both have the same condition, so
    /// only one of them can succeed.
    private void retry(Command.Transaction guarded, int client, RandomGenerator random) {
        Optional<SimMember> up = recorder.anyMember(random);
        if (up.isEmpty() || recorder.isClosed()) {
            think(client, random);
            return;
        }
        List<String> values = new ArrayList<>();
        Command again = requestGenerator.withFreshValues(guarded, values);
        recorder.write(client, up.get(), again, values, recordedCall -> handleResponse(recordedCall, client, random));
    }
}
