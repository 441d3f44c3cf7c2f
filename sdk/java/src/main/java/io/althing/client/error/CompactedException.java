package io.althing.client.error;

import org.jspecify.annotations.Nullable;

/// The requested revision has been compacted.
public final class CompactedException extends AlthingException {
    private static final long serialVersionUID = 1;

    private final long compactRevision;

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
