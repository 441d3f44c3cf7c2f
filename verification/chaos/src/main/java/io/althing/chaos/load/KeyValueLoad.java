package io.althing.chaos.load;

import io.althing.simulation.workload.RecordedCall;
import io.althing.simulation.workload.RequestGenerator;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// A load that uses keys, watches, leases, and locks as etcd's clients build them. It sends the
/// simulator's requests over real connections.
public final class KeyValueLoad implements ClientLoad {
    private static final int KEYS = 6;
    private static final int CALLS_MAX = 15_000;
    private static final Duration WIPE_LIMIT = Duration.ofSeconds(30);
    private static final Duration EVENTS_LIMIT = Duration.ofSeconds(60);

    private final AvailabilityProbe availabilityProbe;
    private final GrpcRequestRecorder recorder;
    private final GrpcHistoryRecorder grpcHistoryRecorder;
    private final WatchClients watchClients;
    private final LeaseLockClients leaseLockClients;
    private final KeyValueClients keyValueClients;
    private List<RecordedCall> unknown = new ArrayList<>();
    private long lostWithoutTokens;

    public KeyValueLoad(AvailabilityProbe availabilityProbe, long seed) {
        SplittableRandom seeds = new SplittableRandom(seed);
        this.availabilityProbe = availabilityProbe;
        this.recorder = availabilityProbe.recorder();
        this.grpcHistoryRecorder = new GrpcHistoryRecorder(recorder, 1);
        this.watchClients = new WatchClients(recorder, seeds.split());
        this.leaseLockClients = new LeaseLockClients(recorder, seeds.split());
        // Clients may compact only revisions that the history recorder has already received.
        this.keyValueClients = new KeyValueClients(
                recorder, new RequestGenerator(KEYS, 0, grpcHistoryRecorder::unbrokenTo), seeds.split());
    }

    @Override
    public void start() {
        recorder.execute(grpcHistoryRecorder::start);
        resume();
    }

    @Override
    public void resume() {
        availabilityProbe.start();
        recorder.execute(() -> {
            watchClients.start();
            leaseLockClients.start();
            keyValueClients.start();
        });
    }

    @Override
    public boolean isPauseDue(long workedNanos) {
        return ClientLoad.super.isPauseDue(workedNanos) || recorder.call(recorder::callCount) > CALLS_MAX;
    }

    /// Pauses the clients, deletes all keys, and returns the history since the previous pause.
    @Override
    public ClientHistory quiesce() {
        recorder.execute(() -> {
            recorder.stop();
            leaseLockClients.stop();
        });
        availabilityProbe.stop();
        Command wipe = new Command.DeleteRange(new KeyRange(Bytes.EMPTY, null), true);
        CommandResult wiped = availabilityProbe.write(() -> wipe, -1, WIPE_LIMIT);
        if (wiped == null) {
            throw new AssertionError("not within " + WIPE_LIMIT.toSeconds() + " s: everything is deleted");
        }
        long upTo = wiped.revision();
        Polling.await(
                "watchers at all members receive all events up to revision " + upTo,
                EVENTS_LIMIT,
                () -> recorder.call(() -> grpcHistoryRecorder.haveAllObserved(upTo)));
        return recorder.call(() -> take(upTo));
    }

    private ClientHistory take(long upTo) {
        watchClients.stop();
        List<RecordedCall> recordedCalls = new ArrayList<>(unknown);
        List<RecordedCall> fresh = recorder.takeCalls();
        recordedCalls.addAll(fresh);
        // Keep the writes without a response for the next history too, because they may still take effect.
        unknown = fresh.stream()
                .filter(recordedCall -> recordedCall.kind == RecordedCall.Kind.WRITE
                        && recordedCall.ending() == RecordedCall.Ending.UNKNOWN)
                .toList();
        long since = grpcHistoryRecorder.since();
        lostWithoutTokens = leaseLockClients.resources().stream()
                .mapToLong(each -> each.lostUnfenced())
                .sum();
        return new KeyValueHistory(
                since,
                grpcHistoryRecorder.takeHistory(upTo),
                grpcHistoryRecorder.takeFirstObserved(upTo),
                recordedCalls,
                watchClients.takeRecordedWatches().stream()
                        .filter(recordedWatch -> recordedWatch.upTo() <= upTo)
                        .toList(),
                leaseLockClients.takeSessions(),
                leaseLockClients.resources());
    }

    /// Returns the number of revisions that the history recorder has received, summed over all
    /// members.
    @Override
    public long checkedEvents() {
        return recorder.call(grpcHistoryRecorder::observedRevisions);
    }

    @Override
    public List<Statistic> figures() {
        return List.of(
                Statistic.of("updates lost by a resource without fencing tokens", lostWithoutTokens),
                Statistic.of("updates lost by a resource with fencing tokens", 0));
    }

    @Override
    public void close() {
        // There is nothing to close: the clients run on the probe's recorder, which the probe closes.
    }
}
