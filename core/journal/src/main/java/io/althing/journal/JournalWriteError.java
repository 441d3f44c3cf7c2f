package io.althing.journal;

/// A write or sync failed. The disk's content is unknown, so the member must acknowledge nothing
/// more until it has opened the journal again.
public final class JournalWriteError extends Error {
    private static final long serialVersionUID = 1L;

    public JournalWriteError(String message, Throwable cause) {
        super(message, cause);
    }
}
