package io.althing.backup;

import io.althing.node.encryption.DecryptionException;
import java.io.IOException;

/// Thrown if objects of a backup are missing or invalid. The message is one line that names the
/// object, says what is wrong, and says what to do.
public final class BackupException extends IOException {
    private static final long serialVersionUID = 1L;

    private enum Kind {
        INVALID,
        OTHER_FORMAT,
        OTHER_HISTORY
    }

    private final Kind kind;

    BackupException(String message) {
        this(message, Kind.INVALID);
    }

    BackupException(DecryptionException cause) {
        super(cause.getMessage(), cause);
        this.kind = Kind.INVALID;
    }

    private BackupException(String message, Kind kind) {
        super(message);
        this.kind = kind;
    }

    /// @param what completes the sentence "the backup …"
    static BackupException otherHistory(Backup backup, String what) {
        return new BackupException(
                backup.storage() + " holds another history of a cluster " + backup.cluster() + ": it " + what
                        + ". It may have the only copy of some writes, so this cluster adds and deletes nothing there."
                        + " Choose one: (1) go back to the data of the backup, with `ctl snapshot restore --from`; (2)"
                        + " keep the data of this cluster, and move the folder " + backup.cluster()
                        + " away or set another --backup-to. See docs/operate/backup.md",
                Kind.OTHER_HISTORY);
    }

    /// Throws if an object is of another kind or in another format than expected.
    ///
    /// @param found the object's first eight bytes: seven for the kind of object, and one for the
    ///     format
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
                    Kind.OTHER_FORMAT);
        }
    }

    boolean isOtherFormat() {
        return kind == Kind.OTHER_FORMAT;
    }

    boolean isOtherHistory() {
        return kind == Kind.OTHER_HISTORY;
    }

    /// Returns whether the object was refused for this reason when it was decrypted.
    boolean is(DecryptionException.Reason reason) {
        return getCause() instanceof DecryptionException cause && cause.reason() == reason;
    }
}
