package io.althing.backup;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;

/// The name of a log segment, which holds the entries from `firstIndex` to `lastIndex`.
///
/// @param term the term of the leader that archived the segment. It keeps two leaders from using
///     the same name
/// @param revision the store's revision after the last entry; 0 if it is unknown, because only the
///     last segment of an upload records it
/// @param time a time by which all its entries had been applied
public record LogSegmentName(long firstIndex, long lastIndex, long term, long revision, Instant time)
        implements Comparable<LogSegmentName> {
    private static final Comparator<LogSegmentName> ORDER = Comparator.comparingLong(LogSegmentName::firstIndex)
            .thenComparingLong(LogSegmentName::lastIndex)
            .thenComparingLong(LogSegmentName::term)
            .thenComparingLong(LogSegmentName::revision)
            .thenComparing(LogSegmentName::time);

    static final String FOLDER = "log/";

    public LogSegmentName {
        if (firstIndex <= 0 || lastIndex < firstIndex || term <= 0 || revision < 0) {
            throw new IllegalArgumentException("not a log segment");
        }
        time = time.truncatedTo(ChronoUnit.MILLIS);
    }

    String text() {
        return FOLDER + ObjectNames.index(firstIndex) + "-" + ObjectNames.index(lastIndex)
                + ObjectNames.rest(term, revision, time);
    }

    @Override
    public int compareTo(LogSegmentName other) {
        return ORDER.compare(this, other);
    }
}
