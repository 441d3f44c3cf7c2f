package io.althing.node;

import io.althing.store.engine.EngineFailure;
import java.io.IOException;
import java.nio.file.FileSystemException;
import org.jspecify.annotations.Nullable;

/// Recognizes the failures after which a member may open its files again: the disk has rejected an
/// operation, and nothing shows that acknowledged data is lost.
public final class DiskFailure {
    private DiskFailure() {}

    /// Returns whether a failure, or one of its causes, is an error of the file system, such as a
    /// full disk or an I/O error. Damaged files are no such error; see [CorruptDataException].
    public static boolean isCauseOf(@Nullable Throwable end) {
        for (Throwable each = end; each != null; each = each.getCause()) {
            // Other subclasses of IOException report invalid content or a failed connection.
            if (each.getClass() == IOException.class
                    || each instanceof FileSystemException
                    || each instanceof EngineFailure failure && failure.isInputOutputError()) {
                return !CorruptDataException.isCauseOf(end);
            }
        }
        return false;
    }
}
