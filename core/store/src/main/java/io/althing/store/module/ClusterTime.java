package io.althing.store.module;

import io.althing.store.data.ExpiryTime;
import java.util.ArrayList;
import java.util.List;

/// The time that state machines and controllers see. It has two scales, both in milliseconds.
///
/// - The *steady time* counts only time that the monotonic clock of a leader has measured. No wall
///   clock can advance it, so a duration on this scale may end late, but never early. It falls
///   behind the date whenever all members are stopped. Deadlines use it: see [#after].
/// - The *date* follows the wall clocks of a majority: see [EntryTime]. Timestamps use it, and so
///   do deadlines that a client has given as a date.
///
/// Never compare a value of one scale with a value of the other. [#endOf] and [#timestampAgo]
/// measure the age of a timestamp in steady time, and [#dateOf] converts a deadline for display.
///
/// At feature level 1, both scales are the date. The steady time begins at the date at which the
/// level rises, so the deadlines that are already stored stay valid.
///
/// @param millis the steady time
/// @param dates the date
/// @param marks how the two scales have differed in the past, oldest first; empty at level 1
public record ClusterTime(long millis, EntryTime dates, List<Mark> marks) implements ExpiryTime {
    /// By how much the scales may move against each other, in either direction, before a new mark
    /// records that. The age of a timestamp is too low by up to twice this value.
    private static final long MARGIN_MILLIS = 25;

    private static final int MARKS_MAX = 32;

    /// Says that the steady time was at most `steadyMillis + x` when the date was `dateMillis + x`.
    /// That holds until the next mark.
    public record Mark(long dateMillis, long steadyMillis) {
        long steadyAt(long otherDateMillis) {
            return plus(otherDateMillis, steadyMillis - dateMillis);
        }
    }

    /// Returns a time of feature level 1, in which durations follow the date.
    public static ClusterTime of(EntryTime dates) {
        return new ClusterTime(dates.millis(), dates, List.of());
    }

    /// Returns whether the steady time has begun. It begins right after the rise to level 2.
    public boolean isSteady() {
        return !marks.isEmpty();
    }

    /// Returns the steady time at which a delay ends that starts now.
    public long after(long delayMillis) {
        return isSteady() ? millis + delayMillis : dates.after(delayMillis);
    }

    /// Returns the steady time to store as the start of a long period, whose length is not known
    /// yet.
    public long startMillis() {
        return isSteady() ? millis : dates.calendarMillis();
    }

    /// Returns the steady time at which a period ends that began at a timestamp. The result can
    /// grow from call to call, but every result is late enough.
    public long endOf(long timestampMillis, long lengthMillis) {
        if (!isSteady()) {
            return timestampMillis + lengthMillis;
        }
        long startMillis = millis;
        int at = marks.size() - 1;
        for (; at > 0 && marks.get(at).dateMillis > timestampMillis; at--) {
            startMillis = Math.min(startMillis, marks.get(at).steadyMillis);
        }
        return Math.min(startMillis, marks.get(at).steadyAt(timestampMillis)) + lengthMillis;
    }

    /// Returns [#endOf] as a date, for code that otherwise works with dates. Do not store it.
    public long endDateOf(long timestampMillis, long lengthMillis) {
        return endOf(timestampMillis, lengthMillis) + (dates.millis() - millis);
    }

    @Override
    public long dateMillis() {
        return dates.millis();
    }

    @Override
    public boolean hasEnded(long timestampMillis, long endDateMillis) {
        return endDateMillis <= dates.millis() && endOf(timestampMillis, endDateMillis - timestampMillis) <= millis;
    }

    /// Returns this time with another date. At feature level 1, the date replaces both scales.
    public ClusterTime withDate(long dateMillis) {
        return new ClusterTime(isSteady() ? millis : dateMillis, EntryTime.of(dateMillis), marks);
    }

    /// Returns the latest timestamp that is provably at least `ageMillis` old.
    public long timestampAgo(long ageMillis) {
        long startMillis = millis - ageMillis;
        if (!isSteady()) {
            return startMillis;
        }
        long latestMillis = Long.MAX_VALUE;
        int at = marks.size() - 1;
        for (; at > 0 && marks.get(at).steadyMillis > startMillis; at--) {
            latestMillis = marks.get(at).dateMillis - 1;
        }
        Mark mark = marks.get(at);
        return ageMillis == 0
                ? Long.MAX_VALUE
                : Math.min(latestMillis, mark.dateMillis + (startMillis - mark.steadyMillis));
    }

    /// Returns the date to show for a deadline in steady time. The deadline 0, for none, stays 0.
    ///
    /// The result is an estimate. The two scales are rounded and corrected separately, so it can
    /// differ by [#MARGIN_MILLIS] from the current date plus the time that is left.
    public long dateOf(long deadlineMillis) {
        if (!isSteady() || deadlineMillis == 0) {
            return deadlineMillis;
        }
        return plus(deadlineMillis, lagMillis());
    }

    /// Reverses [#dateOf], for a deadline that comes back from an export, possibly of another
    /// cluster. No jump of the date since the export makes the result earlier.
    ///
    /// @param timestampMillis a timestamp from before the export
    public long deadlineOf(long dateMillis, long timestampMillis) {
        if (!isSteady() || dateMillis == 0) {
            return dateMillis;
        }
        long smallestLagMillis = Math.min(lagMillis(), timestampMillis - endOf(timestampMillis, 0));
        return Math.max(1, plus(dateMillis, -smallestLagMillis));
    }

    /// Uses the last mark and not the current difference, which changes with each rounding.
    private long lagMillis() {
        Mark mark = marks.getLast();
        return mark.dateMillis - mark.steadyMillis + MARGIN_MILLIS + dates.stepMillis();
    }

    /// Returns the steady time at which a date comes if no clock jumps. Use it to decide how long
    /// to wait, and do not store it. [Long#MAX_VALUE], for never, stays as it is.
    public long expectedAt(long dateMillis) {
        return plus(dateMillis, millis - dates.millis());
    }

    private static long plus(long millis, long moreMillis) {
        return millis >= Long.MAX_VALUE - Math.max(0, moreMillis) ? Long.MAX_VALUE : millis + moreMillis;
    }

    /// Returns the time after a log entry.
    ///
    /// @param entry the time of the entry, whose date must not be before the current date
    public ClusterTime next(EntryTime entry) {
        if (!isSteady() && !entry.isMeasured()) {
            return of(entry);
        }
        long nextMillis = millis == 0 ? entry.millis() : millis + Math.max(0, entry.passedMillis());
        if (isSteady()) {
            long spareMillis = marks.getLast().steadyAt(entry.millis()) - nextMillis;
            if (spareMillis >= 0 && spareMillis <= 2 * MARGIN_MILLIS) {
                return new ClusterTime(nextMillis, entry, marks);
            }
        }
        var more = new ArrayList<>(isSteady() ? marks : List.of(new Mark(0, 0)));
        more.add(new Mark(entry.millis(), nextMillis + MARGIN_MILLIS));
        if (more.size() > MARKS_MAX) {
            mergeTwo(more);
        }
        return new ClusterTime(nextMillis, entry, List.copyOf(more));
    }

    /// Replaces two neighbouring marks by one that holds for the periods of both. That lowers the
    /// age of some timestamps, so it chooses the pair for which the error is the smallest fraction
    /// of their age.
    private static void mergeTwo(List<Mark> marks) {
        int best = 1;
        double bestShare = Double.MAX_VALUE;
        for (int i = 1; i < marks.size() - 1; i++) {
            Mark before = marks.get(i - 1);
            long endMillis = marks.get(i + 1).steadyMillis;
            long errorMillis = Math.min(
                    Math.abs(before.steadyAt(marks.get(i).dateMillis) - marks.get(i).steadyMillis),
                    endMillis - before.steadyMillis);
            double share = errorMillis / (marks.getLast().steadyMillis - endMillis + 1.0);
            if (share < bestShare) {
                best = i;
                bestShare = share;
            }
        }
        Mark removed = marks.remove(best);
        Mark kept = marks.get(best - 1);
        marks.set(best - 1, new Mark(kept.dateMillis, Math.max(kept.steadyMillis, removed.steadyAt(kept.dateMillis))));
    }
}
