package io.althing.simulation.check;

import io.althing.simulation.workload.RecordedCall;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks linearizability from values alone. A store whose revisions were consistent but wrong
/// would pass [RevisionCheck] and fail here.
///
/// Linearizability is local, so each key is checked as a register. The search looks for an order of
/// calls that respects real time and explains every value read. It is the algorithm of Wing and
/// Gong with Lowe's cache of failed configurations. A call without a response may have taken effect
/// at any later time, or never.
public final class LinearizabilityCheck {
    private static final int STEPS_MAX = 100_000;

    /// One call's access to one key.
    ///
    /// @param seen the value that the call read, or null if it only wrote
    /// @param left the value that the call wrote, or null if it only read
    /// @param returnNanos when the call returned, or `Long.MAX_VALUE` if it got no response
    private record Access(
            long callNanos,
            long returnNanos,
            @Nullable String seen,
            @Nullable String left,
            RecordedCall recordedCall) {
        boolean isOptional() {
            return returnNanos == Long.MAX_VALUE;
        }
    }

    private final List<RecordedCall> recordedCalls;
    private long checked;
    private long undecided;

    public LinearizabilityCheck(List<RecordedCall> recordedCalls) {
        this.recordedCalls = recordedCalls;
    }

    public long checked() {
        return checked;
    }

    /// Returns the number of keys that were skipped because their search took too many steps.
    public long undecided() {
        return undecided;
    }

    /// Checks the calls of every key.
    ///
    /// @throws AssertionError if no order of calls explains the values of some key
    public void check() {
        Set<String> keys = KeyAccesses.keys(recordedCalls);
        Map<String, List<Access>> byKey = new TreeMap<>();
        for (RecordedCall recordedCall : recordedCalls) {
            if (recordedCall.kind != RecordedCall.Kind.LOCAL_READ) {
                collect(new KeyAccesses(recordedCall, keys), byKey);
            }
        }
        byKey.forEach((key, accesses) -> {
            removeUnseen(accesses);
            accesses.sort(Comparator.comparingLong(Access::callNanos));
            checked += accesses.size();
            new Search(accesses).run(key);
        });
    }

    private static void collect(KeyAccesses keyAccesses, Map<String, List<Access>> byKey) {
        Set<String> touched = new HashSet<>(keyAccesses.reads.keySet());
        touched.addAll(keyAccesses.writes.keySet());
        for (String key : touched) {
            byKey.computeIfAbsent(key, any -> new ArrayList<>())
                    .add(new Access(
                            keyAccesses.recordedCall.begunNanos,
                            keyAccesses.recordedCall.endedNanos(),
                            keyAccesses.reads.get(key),
                            keyAccesses.writes.get(key),
                            keyAccesses.recordedCall));
        }
    }

    /// Removes the writes that got no response and whose value was never read. The search can
    /// assume that they never took effect.
    private static void removeUnseen(List<Access> accesses) {
        Set<String> seen = new HashSet<>();
        for (Access access : accesses) {
            if (access.seen != null) {
                seen.add(access.seen);
            }
        }
        accesses.removeIf(access -> access.isOptional() && !seen.contains(access.left));
    }

    /// A visited state of the search: the calls in the order so far, and the current value.
    private record Configuration(BitSet done, String value) {}

    private record Step(int access, String before) {}

    private final class Search {
        private final List<Access> accesses;
        private final BitSet done = new BitSet();
        private final Set<Configuration> tried = new HashSet<>();
        private final List<Step> path = new ArrayList<>();
        private String value = KeyAccesses.NOTHING;

        /// The number of calls that got a response. The order must contain all of them.
        private final long due;

        private long doneDue;

        Search(List<Access> accesses) {
            this.accesses = accesses;
            this.due = accesses.stream().filter(access -> !access.isOptional()).count();
        }

        void run(String key) {
            int next = 0;
            long deepest = 0;
            for (int steps = 0; doneDue < due; steps++) {
                if (steps > STEPS_MAX) {
                    undecided++;
                    return;
                }
                int found = candidate(next);
                if (found >= 0) {
                    take(found);
                    deepest = Math.max(deepest, doneDue);
                    next = 0;
                } else if (path.isEmpty()) {
                    throw new AssertionError("no order of calls explains the values read from " + key + "; " + deepest
                            + " of " + due + " could be explained; among them " + around());
                } else {
                    next = back() + 1;
                }
            }
        }

        /// Returns the index of the next call, from `from` on, that can be appended to the order,
        /// or -1 if there is none. The call must have begun before any remaining call returned, and
        /// must agree with the current value.
        private int candidate(int from) {
            long firstReturn = Long.MAX_VALUE;
            for (int i = done.nextClearBit(0); i < accesses.size(); i = done.nextClearBit(i + 1)) {
                if (accesses.get(i).callNanos > firstReturn) {
                    break;
                }
                firstReturn = Math.min(firstReturn, accesses.get(i).returnNanos);
            }
            for (int i = done.nextClearBit(from); i < accesses.size(); i = done.nextClearBit(i + 1)) {
                Access access = accesses.get(i);
                if (access.callNanos > firstReturn) {
                    return -1;
                }
                boolean fits = access.seen == null || access.seen.equals(value);
                if (fits && isNew(i, access)) {
                    return i;
                }
            }
            return -1;
        }

        private boolean isNew(int i, Access access) {
            BitSet after = (BitSet) done.clone();
            after.set(i);
            return tried.add(new Configuration(after, access.left == null ? value : access.left));
        }

        private void take(int i) {
            Access access = accesses.get(i);
            path.add(new Step(i, value));
            done.set(i);
            doneDue += access.isOptional() ? 0 : 1;
            if (access.left != null) {
                value = access.left;
            }
        }

        private int back() {
            Step step = path.removeLast();
            done.clear(step.access);
            doneDue -= accesses.get(step.access).isOptional() ? 0 : 1;
            value = step.before;
            return step.access;
        }

        private String around() {
            return accesses.stream()
                    .limit(6)
                    .map(access -> access.recordedCall.toString())
                    .toList()
                    .toString();
        }
    }
}
