package io.althing.chaos.load;

import io.althing.simulation.workload.WatchFilter;
import io.althing.simulation.workload.WatchWorkload.RecordedWatch;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Clients that watch some keys. When its member crashes, and sometimes by choice, a watcher
/// continues at another member.
final class WatchClients {
    private static final int COUNT = 6;
    private static final int KEYS = 6;
    private static final long MILLI = 1_000_000L;

    private final GrpcRequestRecorder recorder;
    private final List<WatchClient> watchClients = new ArrayList<>();
    private List<RecordedWatch> recordedWatches = new ArrayList<>();

    WatchClients(GrpcRequestRecorder grpcRequestRecorder, SplittableRandom seeds) {
        this.recorder = grpcRequestRecorder;
        for (int i = 0; i < COUNT; i++) {
            watchClients.add(new WatchClient(seeds.split()));
        }
    }

    void start() {
        watchClients.forEach(WatchClient::begin);
    }

    /// Stops all watchers.
    void stop() {
        watchClients.forEach(WatchClient::stop);
    }

    /// Returns what all watchers received so far and forgets it.
    List<RecordedWatch> takeRecordedWatches() {
        List<RecordedWatch> taken = recordedWatches;
        recordedWatches = new ArrayList<>();
        return taken;
    }

    private final class WatchClient implements WatchConnection.Listener {
        private final SplittableRandom random;
        private WatchFilter watchFilter;
        private @Nullable RecordedWatch recordedWatch;
        private @Nullable WatchConnection stream;

        /// Counts the starts of this client, so that a timer from an earlier start can tell that it
        /// is obsolete.
        private int life;

        WatchClient(SplittableRandom random) {
            this.random = random;
            this.watchFilter = WatchFilter.draw(random, KEYS);
        }

        void begin() {
            life++;
            watchFilter = WatchFilter.draw(random, KEYS);
            startRecording(recorder.observedRevision() + random.nextInt(1, 20));
            open();
            checkProgress(life);
        }

        void stop() {
            if (stream != null) {
                stream.close();
            }
            stream = null;
            recordedWatch = null;
        }

        private void startRecording(long from) {
            recordedWatch = new RecordedWatch(watchFilter, from);
            recordedWatches.add(recordedWatch);
        }

        private void open() {
            if (stream != null) {
                stream.close();
            }
            if (recordedWatch != null) {
                int member = random.nextInt(recorder.size());
                stream = new WatchConnection(
                        recorder, member, watchFilter, Math.max(recordedWatch.from, recordedWatch.upTo() + 1), this);
            }
        }

        /// Schedules a recurring task that either requests a progress notification or moves the
        /// watch to a random member.
        private void checkProgress(int expectedRun) {
            recorder.after(random.nextLong(500, 3_000) * MILLI, () -> {
                if (recordedWatch == null || life != expectedRun) {
                    return;
                }
                if (random.nextInt(4) == 0) {
                    open();
                } else if (stream != null) {
                    stream.askForProgress();
                }
                checkProgress(expectedRun);
            });
        }

        @Override
        public void events(List<KeyEvent> keyEvents, long revision) {
            // Ignore a progress notification for a revision before the watch's start revision.
            if (recordedWatch != null && (!keyEvents.isEmpty() || revision >= recordedWatch.from)) {
                recordedWatch.add(keyEvents, revision);
            }
        }

        @Override
        public void compacted(long revision) {
            if (recordedWatch != null) {
                recordedWatch.checkCompacted(revision);
                startRecording(revision + 1);
                ended();
            }
        }

        @Override
        public void ended() {
            recorder.after(200 * MILLI, this::open);
        }
    }
}
