package io.althing.feature.coordination.state;

import static io.althing.feature.coordination.state.CoordinationTables.COUNTERS;
import static io.althing.feature.coordination.state.CoordinationTables.PAST_CHANGES;

import io.althing.platform.state.Refusal;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.LostWrites;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads and changes counters. Atomic numbers, sequences, segments of ids, latches and simple
/// barriers are all counters. They differ only in how clients change them and in what clients wait
/// for.
///
/// A counter remembers its changes with their results, so that a retried request has no further
/// effect. The 64 most recent ones are in its row. From feature level 2 on, older ones move to a
/// table, where they stay for at least two minutes.
public final class Counters {
    /// The number of recent changes in the row of a counter.
    static final int REMEMBERED = 64;

    @Limit(
            of = "time for which a repeated change of a counter is recognised",
            per = Limit.Per.OWNER,
            unit = Limit.Unit.MILLISECONDS,
            beyond = "it can take effect again")
    static final long PERIOD_MILLIS = 120_000;

    /// How long a counter at 0 is kept. It differs from a missing counter only in the changes that
    /// it remembers for retries.
    private static final long ZERO_KEPT_MILLIS = 600_000;

    record Past(long request, long before, long after) {}

    /// The key of a change that has left the row of its counter. The keys sort by age, so the table
    /// needs no index for its clean-up.
    ///
    /// @param period the time at which the change has left the row, divided by [#PERIOD_MILLIS]
    record PastKey(long period, Bytes name, long request) {}

    /// The stored form of a counter.
    ///
    /// @param pasts the most recent changes, the newest first
    /// @param zeroSinceMillis the time of the change that has set the counter to 0; 0 while the
    ///     counter has another value
    public record Counter(long number, List<Past> pasts, long zeroSinceMillis) {
        static final Counter NEW = new Counter(0, List.of(), 0);

        public Counter {
            pasts = List.copyOf(pasts);
        }

        @Nullable
        Past past(long request) {
            return pasts.stream()
                    .filter(each -> each.request == request)
                    .findFirst()
                    .orElse(null);
        }

        Counter changed(long request, long before, long after, long nowMillis) {
            var remembered = new ArrayList<Past>(REMEMBERED);
            remembered.add(new Past(request, before, after));
            remembered.addAll(pasts.subList(0, Math.min(pasts.size(), REMEMBERED - 1)));
            return new Counter(after, remembered, after == 0 ? nowMillis : 0);
        }
    }

    private Counters() {}

    static Counter read(KeyspaceView keys, Bytes name) {
        return Objects.requireNonNullElse(COUNTERS.get(keys, name), Counter.NEW);
    }

    static CoordinationResponse change(CoordinationRequest.ChangeCounter operation, Workspace keys) {
        var counter = read(keys, operation.name());
        var past = counter.past(operation.request());
        // Only a full row has lost changes to the table.
        boolean overflows = counter.pasts.size() == REMEMBERED && keys.featureLevel() >= FeatureLevel.SECOND;
        if (past == null && overflows) {
            past = earlier(operation, keys);
        }
        if (past != null) {
            // This request number was applied before. The request itself is not stored, so check that this one
            // would have had the same effect. Otherwise the client has reused the number.
            if (!isExpected(operation, past.before) || after(operation, past.before) != past.after) {
                throw Rejections.requestReused(operation.name(), past.before, past.after);
            }
            return new CoordinationResponse.CounterChanged(past.before, past.after, true);
        }
        long before = operation.counterChange() == CoordinationRequest.CounterChange.ADVANCE
                ? lastIssued(operation, counter, keys)
                : counter.number;
        if (!isExpected(operation, before)) {
            return new CoordinationResponse.CounterChanged(before, before, false);
        }
        long after = after(operation, before);
        if (counter.pasts.isEmpty()) {
            long oldMillis = keys.time().timestampAgo(ZERO_KEPT_MILLIS);
            Sweep.COUNTERS.run(COUNTERS, keys, other -> other.number == 0 && other.zeroSinceMillis < oldMillis);
        }
        if (overflows) {
            keep(operation.name(), counter.pasts.getLast(), keys);
        }
        COUNTERS.put(
                keys, operation.name(), counter.changed(operation.request(), before, after, keys.calendarMillis()));
        return new CoordinationResponse.CounterChanged(before, after, true);
    }

    private static @Nullable Past earlier(CoordinationRequest.ChangeCounter operation, Workspace keys) {
        long period = keys.timeMillis() / PERIOD_MILLIS;
        var past = PAST_CHANGES.get(keys, new PastKey(period, operation.name(), operation.request()));
        return past != null
                ? past
                : PAST_CHANGES.get(keys, new PastKey(period - 1, operation.name(), operation.request()));
    }

    /// Moves a change to the table. It deletes more old rows than it adds, so the table shrinks again.
    private static void keep(Bytes name, Past past, Workspace keys) {
        long period = keys.timeMillis() / PERIOD_MILLIS;
        PAST_CHANGES.put(keys, new PastKey(period, name, past.request), past);
        deleteExpired(keys, 2);
    }

    static void deleteExpired(Workspace keys, int limit) {
        PAST_CHANGES.all().before(keys.timeMillis() / PERIOD_MILLIS - 1).delete(keys, limit);
    }

    /// Returns the greatest number that this cluster, or a primary before it, may have issued.
    private static long lastIssued(CoordinationRequest.ChangeCounter operation, Counter counter, Workspace keys) {
        if (operation.operand() <= 0) {
            throw Refusal.Kind.INVALID_ARGUMENT.because(
                    "a sequence advances by a positive number, not by " + operation.operand());
        }
        if (keys.lostWrites().equals(LostWrites.NONE)) {
            return counter.number;
        }
        var row = COUNTERS.row(keys, operation.name());
        try {
            return keys.lostWrites().skip(counter.number, row == null ? 0 : row.modRevision());
        } catch (ArithmeticException _) {
            throw Rejections.outOfRange(operation.name(), counter.number, operation.operand());
        }
    }

    private static boolean isExpected(CoordinationRequest.ChangeCounter operation, long before) {
        return operation.counterChange() != CoordinationRequest.CounterChange.COMPARE_AND_SET
                || before == operation.expected();
    }

    private static long after(CoordinationRequest.ChangeCounter operation, long before) {
        try {
            return switch (operation.counterChange()) {
                case ADD, ADVANCE -> Math.addExact(before, operation.operand());
                case SET, COMPARE_AND_SET -> operation.operand();
                case COUNT_DOWN -> before <= 0 ? before : Math.max(0, Math.subtractExact(before, operation.operand()));
            };
        } catch (ArithmeticException _) {
            throw Rejections.outOfRange(operation.name(), before, operation.operand());
        }
    }
}
