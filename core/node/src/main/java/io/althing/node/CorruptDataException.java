package io.althing.node;

import io.althing.journal.JournalException;
import io.althing.store.engine.EngineFailure;
import org.jspecify.annotations.Nullable;

/// Thrown if a member's files have lost acknowledged data, so that the member must never vote with
/// them again. The machine can rejoin as a new member that replaces this one; see
/// [io.althing.node.recovery.Quarantine].
public final class CorruptDataException extends MemberStartException {
    private static final long serialVersionUID = 1L;

    public CorruptDataException(String message) {
        super(message);
    }

    public CorruptDataException(String message, Throwable cause) {
        super(message, cause);
    }

    /// Returns whether a failure, or one of its causes, says that the member's files are damaged.
    public static boolean isCauseOf(@Nullable Throwable end) {
        for (Throwable each = end; each != null; each = each.getCause()) {
            if (each instanceof CorruptDataException
                    || each instanceof JournalException e && e.isDamage()
                    || each instanceof EngineFailure f && f.isDamage()) {
                return true;
            }
        }
        return false;
    }
}
