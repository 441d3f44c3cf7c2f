package io.althing.node.recovery;

import io.althing.journal.disk.Disk;
import io.althing.node.ApplyStep;
import io.althing.node.MemberStartException;
import io.althing.store.engine.FileErrors;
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
///
/// The file also counts how many processes in a row have died in the same [ApplyStep]. After two,
/// the member does not try that step again.
public final class ReplayTrail {
    private static final int BYTES = 2 * Long.BYTES + 3 * Integer.BYTES;
    private static final int ENDED_RUNS_AT = 2 * BYTES;

    /// One run proves little, because the process may have been killed for another reason.
    private static final int ENDED_RUNS_MAX = 2;

    private final ByteBuffer file;
    private final long lastIndex;

    /// Whether the file names a step. After the replay, nothing may touch the mapped file: a page
    /// fault on a hung disk would freeze the whole process at its next garbage collection.
    private boolean hasStep;

    /// Opens or creates the file.
    ///
    /// @param lastIndex the index of the journal's last entry at the start; later entries are not
    ///     recorded
    public ReplayTrail(Disk disk, Path directory, long lastIndex) throws MemberStartException {
        Path path = directory.resolve("applying");
        try {
            this.file = disk.map(path, ENDED_RUNS_AT + Integer.BYTES);
        } catch (IOException e) {
            throw new MemberStartException("cannot use " + path + ": " + FileErrors.explain(e), e);
        }
        this.lastIndex = lastIndex;
        if (unfinished() instanceof ApplyStep step) {
            hasStep = true;
            file.putInt(ENDED_RUNS_AT, step.equals(read(BYTES)) ? file.getInt(ENDED_RUNS_AT) + 1 : 1);
            file.put(BYTES, file, 0, BYTES);
        }
    }

    /// Returns the step in which so many runs have ended that it must not be tried again; null if
    /// there is none.
    public @Nullable ApplyStep fatal() {
        return file.getInt(ENDED_RUNS_AT) >= ENDED_RUNS_MAX ? read(BYTES) : null;
    }

    /// Returns the command, or part of a command, whose application began but never finished; null
    /// if there is none.
    public @Nullable ApplyStep unfinished() {
        return read(0);
    }

    private @Nullable ApplyStep read(int place) {
        long index = file.position(place).getLong();
        return index == 0 ? null : new ApplyStep(index, file.getInt(), file.getInt(), file.getInt(), file.getLong());
    }

    public void begins(ApplyStep step) {
        if (step.index() <= lastIndex) {
            hasStep = true;
            file.rewind()
                    .putLong(step.index())
                    .putInt(step.position())
                    .putInt(step.check())
                    .putInt(step.module())
                    .putLong(step.lease());
        }
    }

    public void ended() {
        if (hasStep) {
            hasStep = false;
            file.putLong(0, 0);
        }
    }
}
