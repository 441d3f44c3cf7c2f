package io.althing.chaos.load;

import io.althing.simulation.workload.WatchFilter;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.KeyEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Watches all keys at every member and resumes after interruptions. The events form the history
/// that all responses are checked against. Every member must report the same events.
final class GrpcHistoryRecorder {
    private static final long AGAIN_NANOS = 100_000_000L;
    private static final WatchFilter EVERYTHING = new WatchFilter(new KeyRange(Bytes.EMPTY, null), true, true, true);

    private final GrpcRequestRecorder recorder;
    private final List<MemberWatch> witnesses = new ArrayList<>();
    private SortedMap<Long, List<KeyEvent>> history = new TreeMap<>();
    private final Map<Long, Long> firstToldNanos = new HashMap<>();
    private long since;
    private long unbrokenTo;
    private long observed;

    /// Creates the recorder, without starting its watches.
    ///
    /// @param since the revision after which the history begins
    GrpcHistoryRecorder(GrpcRequestRecorder grpcRequestRecorder, long since) {
        this.recorder = grpcRequestRecorder;
        this.since = since;
        this.unbrokenTo = since;
        for (int member = 0; member < grpcRequestRecorder.size(); member++) {
            witnesses.add(new MemberWatch(member, since + 1));
        }
    }

    void start() {
        witnesses.forEach(MemberWatch::open);
    }

    /// Returns the revision up to which the recorded history has no gaps.
    long unbrokenTo() {
        return unbrokenTo;
    }

    /// Returns whether the history is complete up to `revision`, and the watch on every member has
    /// passed that revision, through events or a compaction.
    boolean haveAllObserved(long revision) {
        return unbrokenTo >= revision && witnesses.stream().allMatch(memberWatch -> memberWatch.next > revision);
    }

    /// Returns the number of reported revisions, summed over all members.
    long observedRevisions() {
        return observed;
    }

    long since() {
        return since;
    }

    /// Returns the history up to a revision and keeps only later events.
    SortedMap<Long, List<KeyEvent>> takeHistory(long upTo) {
        SortedMap<Long, List<KeyEvent>> taken = new TreeMap<>(history.headMap(upTo + 1));
        history = new TreeMap<>(history.tailMap(upTo + 1));
        since = upTo;
        return taken;
    }

    /// Returns the time at which each revision was first reported. Afterwards, only the times of
    /// revisions after `upTo` are kept.
    Map<Long, Long> takeFirstObserved(long upTo) {
        Map<Long, Long> taken = new HashMap<>(firstToldNanos);
        firstToldNanos.keySet().removeIf(revision -> revision <= upTo);
        return taken;
    }

    private void take(MemberWatch memberWatch, List<KeyEvent> keyEvents) {
        SortedMap<Long, List<KeyEvent>> byRevision = new TreeMap<>();
        keyEvents.forEach(keyEvent -> byRevision
                .computeIfAbsent(keyEvent.pair().modRevision(), any -> new ArrayList<>())
                .add(keyEvent));
        byRevision.forEach((revision, happened) -> {
            if (revision < memberWatch.next) {
                throw new AssertionError("m" + memberWatch.member + " reports revision " + revision + " twice");
            }
            memberWatch.next = revision + 1;
            observed++;
            firstToldNanos.putIfAbsent(revision, System.nanoTime());
            List<KeyEvent> known = revision <= since ? null : history.putIfAbsent(revision, List.copyOf(happened));
            if (known != null && !withoutPrevious(known).equals(withoutPrevious(happened))) {
                throw new AssertionError("revision " + revision + " is " + happened + " on m" + memberWatch.member
                        + ", on another member it is " + known);
            }
        });
        while (history.containsKey(unbrokenTo + 1)) {
            unbrokenTo++;
        }
    }

    /// Removes the previous values for a comparison, because they may be compacted on one member
    /// and not on another.
    private static List<KeyEvent> withoutPrevious(List<KeyEvent> keyEvents) {
        return keyEvents.stream()
                .map(each -> new KeyEvent(each.isDelete(), each.pair(), null))
                .toList();
    }

    private final class MemberWatch implements WatchConnection.Listener {
        private final int member;
        private long next;

        MemberWatch(int member, long next) {
            this.member = member;
            this.next = next;
        }

        void open() {
            new WatchConnection(recorder, member, EVERYTHING, next, this);
        }

        @Override
        public void events(List<KeyEvent> keyEvents, long revision) {
            // The history is built from events only, so a progress notification changes nothing.
            take(this, keyEvents);
        }

        @Override
        public void compacted(long revision) {
            next = Math.max(next, revision + 1);
            ended();
        }

        @Override
        public void ended() {
            recorder.after(AGAIN_NANOS, this::open);
        }
    }
}
