package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// The requested revision can no longer be read, because compaction has removed that part of the
/// history.
public final class CompactedException extends AlthingException {
    private static final long serialVersionUID = 1;

    private final long compactRevision;

    /// Creates the exception.
    ///
    /// @param compactRevision the oldest revision that can still be read, or 0 if unknown
    public CompactedException(String message, long compactRevision, @Nullable Throwable cause) {
        super(message, cause);
        this.compactRevision = compactRevision;
    }

    /// Returns the oldest revision that can still be read, or 0 if unknown.
    public long compactRevision() {
        return compactRevision;
    }
}
