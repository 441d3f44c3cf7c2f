package io.althing.node.recovery;

import io.althing.journal.disk.Disk;
import io.althing.node.ApplyStep;
import io.althing.node.MemberStartException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Keeps the step that a member is applying in the file `applying`, so that the next start can name it
/// if the process ends without a word, as it does when it is out of memory.
///
/// Only entries that were in the journal at the start are recorded. A command that ends the process
/// each time is among them, and later writes never wait for this file.
public final class ReplayTrail {
    private static final int BYTES = 2 * Long.BYTES + 3 * Integer.BYTES;

    private final ByteBuffer file;
    private final long lastIndex;

    /// @param lastIndex of the journal
    public ReplayTrail(Disk disk, Path directory, long lastIndex) throws MemberStartException {
        Path path = directory.resolve("applying");
        try {
            this.file = disk.map(path, BYTES);
        } catch (IOException e) {
            throw new MemberStartException("cannot use " + path + ": " + e.getMessage(), e);
        }
        this.lastIndex = lastIndex;
    }

    /// Returns the step that has begun and not ended; null if there is none.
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
