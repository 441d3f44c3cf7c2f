package io.althing.chaos.lock;

import com.google.protobuf.ByteString;
import io.althing.chaos.cluster.MemberProcess;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Measures by what time each revision existed. It queries every member continuously, and each
/// response proves that its revision existed at that time. It also records when a member did not
/// respond, and when the leader changed.
final class RevisionClock implements AutoCloseable {
    private static final long REST_NANOS = 10_000_000L;
    private static final long ASK_MILLIS = 1_000;

    /// A member that does not respond for longer than this counts as disrupted. The tolerance of
    /// deadlines covers shorter interruptions.
    private static final long SILENCE_NANOS = 1_000_000_000L;

    private final List<Observation> seen = new ArrayList<>();
    private final List<Disruption> disruptions = new ArrayList<>();

    /// The times at which new terms were first observed.
    private final List<Long> leaders = new ArrayList<>();

    private long term;
    private volatile boolean isClosed;

    /// Evidence that a revision existed at the given time.
    private record Observation(long atNanos, long revision) {}

    /// A period in which a member did not respond, or the leader changed.
    record Disruption(long fromNanos, long untilNanos) {}

    void start(List<MemberProcess> memberProcesses) {
        for (MemberProcess memberProcess : memberProcesses) {
            Thread.ofPlatform()
                    .daemon()
                    .name("queries-" + memberProcess.name())
                    .start(() -> queryContinuously(memberProcess));
        }
    }

    private void queryContinuously(MemberProcess memberProcess) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("moment"))
                .setCountOnly(true)
                .build();
        long answeredNanos = System.nanoTime();
        while (!isClosed) {
            try {
                ResponseHeader header = KVGrpc.newBlockingStub(memberProcess.client.channel())
                        .withDeadlineAfter(ASK_MILLIS, TimeUnit.MILLISECONDS)
                        .range(request)
                        .getHeader();
                long nowNanos = System.nanoTime();
                responded(header, answeredNanos, nowNanos);
                answeredNanos = nowNanos;
            } catch (StatusRuntimeException _) {
                memberProcess.client.reconnect();
            }
            LockSupport.parkNanos(REST_NANOS);
        }
    }

    private synchronized void responded(ResponseHeader header, long beforeNanos, long nowNanos) {
        seen.add(new Observation(nowNanos, header.getRevision()));
        if (nowNanos - beforeNanos > SILENCE_NANOS) {
            disruptions.add(new Disruption(beforeNanos, nowNanos));
        }
        if (header.getRaftTerm() > term) {
            disruptions.add(new Disruption(nowNanos - SILENCE_NANOS, nowNanos));
            leaders.add(nowNanos);
            term = header.getRaftTerm();
        }
    }

    /// Records that a client saw the effect of a revision at the given time.
    synchronized void observed(long atNanos, long revision) {
        seen.add(new Observation(atNanos, revision));
    }

    /// Returns all observations so far and forgets them, because the checks of later histories do
    /// not need them.
    synchronized ObservedTimes takeObservedTimes() {
        seen.sort(Comparator.comparingLong(Observation::atNanos));
        NavigableMap<Long, Long> firstNanos = new TreeMap<>();
        for (Observation each : seen) {
            if (firstNanos.ceilingKey(each.revision) == null) {
                firstNanos.put(each.revision, each.atNanos);
            }
        }
        var taken = new ObservedTimes(firstNanos, List.copyOf(disruptions), List.copyOf(leaders));
        seen.clear();
        disruptions.clear();
        leaders.clear();
        return taken;
    }

    @Override
    public void close() {
        isClosed = true;
    }

    /// A snapshot of the observations, which maps revisions to times.
    ///
    /// @param firstNanos the time of each observation that exceeded all earlier ones, by its revision
    record ObservedTimes(NavigableMap<Long, Long> firstNanos, List<Disruption> disruptions, List<Long> leaders) {
        /// Returns whether a new leader was observed between two revisions.
        boolean hasNewLeader(long from, long until) {
            long fromNanos = atLatestNanos(from);
            long untilNanos = atLatestNanos(until);
            return leaders.stream().anyMatch(each -> each > fromNanos && each < untilNanos);
        }

        /// Returns the earliest time at which the revision is known to have existed, or
        /// [Long#MAX_VALUE] if it was never observed.
        long atLatestNanos(long revision) {
            var first = firstNanos.ceilingEntry(revision);
            return first == null ? Long.MAX_VALUE : first.getValue();
        }

        /// Returns when a timer of `lastsNanos` that starts at `fromNanos` expires, assuming that
        /// it restarts at the end of every disruption.
        long dueNanos(long fromNanos, long lastsNanos) {
            long due = fromNanos + lastsNanos;
            boolean isLater = true;
            while (isLater) {
                isLater = false;
                for (Disruption each : disruptions) {
                    boolean isMeanwhile = each.untilNanos > fromNanos && each.fromNanos < due;
                    if (isMeanwhile && each.untilNanos + lastsNanos > due) {
                        due = each.untilNanos + lastsNanos;
                        isLater = true;
                    }
                }
            }
            return due;
        }
    }
}
