package io.althing.simulation.workload;

import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.script.SimConditions;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Clients that watch keys, some of them slowly. When its member crashes, a watcher continues at
/// another one.
public final class WatchWorkload {
    /// The events that one watcher received, for a range of revisions without gaps.
    public static final class RecordedWatch {
        public final WatchFilter filter;

        /// The revision at which the watch started.
        public final long from;

        private final List<KeyEvent> keyEvents = new ArrayList<>();
        private long upTo;

        public RecordedWatch(WatchFilter filter, long from) {
            this.filter = filter;
            this.from = from;
            this.upTo = from - 1;
        }

        public List<KeyEvent> events() {
            return keyEvents;
        }

        /// Returns the revision up to which the watcher has received all events.
        public long upTo() {
            return upTo;
        }

        /// Checks that a compaction up to `revision` has taken events that the watcher still needs.
        public void checkCompacted(long revision) {
            if (revision <= upTo) {
                throw new AssertionError("a watcher at revision " + (upTo + 1)
                        + " receives a compaction error, but the log is compacted up to " + revision + " only");
            }
        }

        /// Adds received events, and records that the watcher now has all events up to `revision`.
        public void add(List<KeyEvent> more, long revision) {
            keyEvents.addAll(more);
            upTo = Math.max(upTo, revision);
        }
    }

    private static final long MILLI = 1_000_000L;

    private final SimScheduler scheduler;
    private final RequestRecorder recorder;
    private final SimConditions simConditions;
    private final List<RecordedWatch> recordedWatches = new ArrayList<>();

    public WatchWorkload(SimScheduler simScheduler, RequestRecorder requestRecorder, SimConditions simConditions) {
        this.scheduler = simScheduler;
        this.recorder = requestRecorder;
        this.simConditions = simConditions;
    }

    public List<RecordedWatch> recordedWatches() {
        return recordedWatches;
    }

    public void start() {
        for (int i = 1; i <= simConditions.watchers(); i++) {
            int client = simConditions.clients() + simConditions.lockers() + i;
            RandomGenerator random = scheduler.randomness().of("watcher", client);
            WatchClient watchClient = new WatchClient(client, random);
            recorder.after(client, random.nextLong(3_000 * MILLI), () -> watchClient.open(null));
        }
    }

    private final class WatchClient {
        private final int client;
        private final RandomGenerator random;
        private final WatchFilter filter;
        private final long paceNanos;

        WatchClient(int client, RandomGenerator random) {
            this.client = client;
            this.random = random;
            this.filter = WatchFilter.draw(random, simConditions.keys());
            this.paceNanos = random.nextLong(5, 1_500) * MILLI;
        }

        /// Opens a watch at any member. It continues `before`, unless that is null.
        void open(@Nullable RecordedWatch before) {
            Optional<SimMember> up = recorder.anyMember(random);
            if (up.isEmpty()) {
                recorder.after(client, paceNanos, () -> open(before));
                return;
            }
            SimMember at = up.get();
            long from = before == null ? firstRevision() : before.upTo + 1;
            StoreWatcher next = at.member()
                    .watches()
                    .open(
                            filter.range(),
                            from,
                            filter.wantsPuts(),
                            filter.wantsDeletes(),
                            filter.withPrevious(),
                            () -> {});
            poll(at, next, before == null ? startRecording(from == 0 ? next.openedAt() + 1 : from) : before);
        }

        private long firstRevision() {
            return switch (random.nextInt(3)) {
                case 0 -> 0;
                case 1 -> recorder.observedRevision() + random.nextInt(1, 20);
                default -> Math.max(1, recorder.observedRevision() - random.nextInt(60));
            };
        }

        private RecordedWatch startRecording(long from) {
            RecordedWatch next = new RecordedWatch(filter, from);
            recordedWatches.add(next);
            return next;
        }

        private void poll(SimMember member, StoreWatcher watcher, RecordedWatch current) {
            int life = member.incarnation();
            recorder.after(client, random.nextLong(paceNanos) + 1, () -> {
                if (member.isUp() && member.incarnation() == life) {
                    member.attempt(() -> take(member, watcher, current));
                } else {
                    open(current);
                }
            });
        }

        private void take(SimMember member, StoreWatcher watcher, RecordedWatch current) {
            switch (watcher.poll(random.nextInt(50, 20_000))) {
                case StoreWatcher.PollResult.Events(var keyEvents, var _, var _) ->
                    current.add(keyEvents, keyEvents.getLast().pair().modRevision());
                case StoreWatcher.PollResult.NoEvents(var revision) -> current.add(List.of(), revision);
                case StoreWatcher.PollResult.Compacted(var revision) -> {
                    watcher.close();
                    current.checkCompacted(revision);
                    open(startRecording(revision + 1));
                    return;
                }
            }
            poll(member, watcher, current);
        }
    }
}
