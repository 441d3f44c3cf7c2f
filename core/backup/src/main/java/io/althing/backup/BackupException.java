package io.althing.backup;

import java.io.IOException;

/// A backup with missing or invalid objects. The message is one line: which object, what is wrong,
/// what to do.
public final class BackupException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean isOtherFormat;

    BackupException(String message) {
        this(message, false);
    }

    private BackupException(String message, boolean isOtherFormat) {
        super(message);
        this.isOtherFormat = isOtherFormat;
    }

    /// Refuses an object of another kind or format.
    ///
    /// @param found its first eight bytes: seven for the kind of object, and one for the format
    static void checkMagic(String what, long found, long expected) throws BackupException {
        if (found >>> Byte.SIZE != expected >>> Byte.SIZE) {
            throw new BackupException(what + " is not the kind of object that its name says; move it away");
        }
        if (found != expected) {
            throw new BackupException(
                    what + " was written by another build of Althing, in format " + (found & 0xFF)
                            + ", and this build reads format " + (expected & 0xFF)
                            + " only: restore it with that build, and give"
                            + " this one another place for backups (docs/operate/upgrade.md)",
                    true);
        }
    }

    boolean isOtherFormat() {
        return isOtherFormat;
    }
}
