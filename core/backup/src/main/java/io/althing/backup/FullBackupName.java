package io.althing.backup;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.Locale;

/// The name of a full backup, which contains the store as it was after the log entry `index`.
///
/// @param term the term of the leader that wrote the full backup
/// @param time a time by which all its entries had been applied
public record FullBackupName(long index, long term, long revision, Instant time) implements Comparable<FullBackupName> {
    private static final Comparator<FullBackupName> ORDER = Comparator.comparingLong(FullBackupName::index)
            .thenComparingLong(FullBackupName::term)
            .thenComparingLong(FullBackupName::revision)
            .thenComparing(FullBackupName::time);

    static final String FOLDER = "full/";

    public FullBackupName {
        if (index <= 0 || term <= 0 || revision < 0) {
            throw new IllegalArgumentException("not a full backup");
        }
        time = time.truncatedTo(ChronoUnit.MILLIS);
    }

    String text() {
        return FOLDER + ObjectNames.index(index) + ObjectNames.rest(term, revision, time);
    }

    String manifest() {
        return text() + "/manifest";
    }

    String fingerprint() {
        return text() + "/fingerprint";
    }

    String part(int number) {
        return String.format(Locale.ROOT, "%s/part-%06d", text(), number);
    }

    @Override
    public int compareTo(FullBackupName other) {
        return ORDER.compare(this, other);
    }
}
