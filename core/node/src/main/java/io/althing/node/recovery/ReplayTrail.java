package io.althing.node.recovery;

import io.althing.journal.disk.Disk;
import io.althing.node.ApplyStep;
import io.althing.node.MemberStartException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Records in the file `applying` which step the member is currently applying. If the process dies
/// without logging anything, for example from lack of memory, the next start can tell the operator
/// which command it was.
///
/// Only entries that were already in the journal at the start are recorded. A command that kills
/// the process every time is among them after the first restart, and new writes never pay for this
/// file.
public final class ReplayTrail {
    private static final int BYTES = 2 * Long.BYTES + 3 * Integer.BYTES;

    private final ByteBuffer file;
    private final long lastIndex;

    /// Opens or creates the file.
    ///
    /// @param lastIndex the index of the journal's last entry at the start; later entries are not
    ///     recorded
    public ReplayTrail(Disk disk, Path directory, long lastIndex) throws MemberStartException {
        Path path = directory.resolve("applying");
        try {
            this.file = disk.map(path, BYTES);
        } catch (IOException e) {
            throw new MemberStartException("cannot use " + path + ": " + e.getMessage(), e);
        }
        this.lastIndex = lastIndex;
    }

    /// Returns the command, or part of a command, whose application began but never finished; null
    /// if there is none.
    public @Nullable ApplyStep unfinished() {
        long index = file.rewind().getLong();
        return index == 0 ? null : new ApplyStep(index, file.getInt(), file.getInt(), file.getInt(), file.getLong());
    }

    public void begins(ApplyStep step) {
        if (step.index() <= lastIndex) {
            file.rewind()
                    .putLong(step.index())
                    .putInt(step.position())
                    .putInt(step.check())
                    .putInt(step.module())
                    .putLong(step.lease());
        }
    }

    public void ended() {
        if (file.getLong(0) != 0) {
            file.putLong(0, 0);
        }
    }
}
