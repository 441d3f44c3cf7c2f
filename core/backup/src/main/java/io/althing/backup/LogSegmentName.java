package io.althing.backup;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;

/// The name of a log segment with the entries `firstIndex` to `lastIndex`.
///
/// @param term of the leader that archived it, so that two leaders never use the same name
/// @param revision of the store after its last entry; 0 if only a later segment records it
/// @param time at which all of it was applied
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
