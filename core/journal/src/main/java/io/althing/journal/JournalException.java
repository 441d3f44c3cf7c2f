package io.althing.journal;

/// The journal cannot be opened or read. The message is one line for the operator: the problem and
/// the file.
public final class JournalException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isDamage;

    JournalException(String message, boolean isDamage) {
        super(message);
        this.isDamage = isDamage;
    }

    public JournalException(String message, Throwable cause) {
        super(message, cause);
        this.isDamage = false;
    }

    /// Returns true if acknowledged data is lost, so that neither a retry nor different settings
    /// can help.
    public boolean isDamage() {
        return isDamage;
    }
}
