package io.althing.chaos.load;

import io.althing.simulation.workload.RecordedCall;
import io.althing.simulation.workload.RequestGenerator;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// Clients that send random requests, each one request at a time. Most clients always use the same
/// member, and two choose a random member for each request.
final class KeyValueClients {
    private static final int COUNT = 8;
    private static final int ROVERS = 2;
    private static final long THINK_NANOS = 30_000_000L;

    /// The mean pause after a call that got no response. Without it, calls to a dead member would
    /// fail so quickly that they would fill the history.
    private static final long UNREACHED_NANOS = 300_000_000L;

    private final GrpcRequestRecorder recorder;
    private final RequestGenerator requestGenerator;
    private final List<RandomGenerator> random = new ArrayList<>();

    KeyValueClients(
            GrpcRequestRecorder grpcRequestRecorder, RequestGenerator requestGenerator, SplittableRandom seeds) {
        this.recorder = grpcRequestRecorder;
        this.requestGenerator = requestGenerator;
        for (int client = 0; client <= COUNT; client++) {
            random.add(seeds.split());
        }
    }

    void start() {
        for (int client = 1; client <= COUNT; client++) {
            think(client, THINK_NANOS);
        }
    }

    private void think(int client, long meanNanos) {
        long nanos = (long) (-Math.log(1 - random.get(client).nextDouble()) * meanNanos);
        recorder.after(nanos, () -> {
            if (!recorder.isStopped()) {
                ask(client);
            }
        });
    }

    private int member(int client) {
        return client <= ROVERS ? random.get(client).nextInt(recorder.size()) : client % recorder.size();
    }

    private void ask(int client) {
        int what = random.get(client).nextInt(RequestGenerator.KINDS);
        if (RequestGenerator.isWrite(what)) {
            List<String> values = new ArrayList<>();
            Command command = requestGenerator.command(what, random.get(client), values);
            recorder.write(client, member(client), command, values, this::handleResponse);
        } else {
            RangeQuery query = requestGenerator.query(what, random.get(client));
            recorder.read(client, member(client), query, RequestGenerator.isLocal(what), this::handleResponse);
        }
    }

    private void handleResponse(RecordedCall recordedCall) {
        int client = recordedCall.client;
        CommandResult commandResult = recordedCall.result();
        if (commandResult != null) {
            requestGenerator.remember(commandResult);
        }
        boolean isWorthRetrying = recordedCall.ending() == RecordedCall.Ending.UNKNOWN
                && !recorder.isStopped()
                && random.get(client).nextInt(4) > 0;
        if (isWorthRetrying
                && recordedCall.command instanceof Command.Transaction guarded
                && !guarded.keyConditions().isEmpty()) {
            // Retrying is safe: both attempts have the same condition, so only one of them can succeed.
            List<String> values = new ArrayList<>();
            Command again = requestGenerator.withFreshValues(guarded, values);
            recorder.write(client, member(client), again, values, this::handleResponse);
        } else {
            think(client, commandResult == null ? UNREACHED_NANOS : THINK_NANOS);
        }
    }
}
