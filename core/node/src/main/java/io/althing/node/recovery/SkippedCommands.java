package io.althing.node.recovery;

import io.althing.journal.disk.Disk;
import io.althing.node.ApplyStep;
import io.althing.node.MemberStartException;
import io.althing.node.SkipState;
import io.althing.node.request.CommandBatch;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The commands that this member skips, because applying them stops every member. They are kept in
/// the file `skipped-commands` of the data directory, one per line. Thread-safe.
///
/// The cluster cannot agree on skipping through its log, because it cannot apply the log. So the
/// journal stays unchanged, and [SkipMarks] are added to an entry whenever it is read. Backups and
/// lagging members receive the entry with its marks, and so skip the same command.
///
/// The file lists [ApplyStep]s, which are usually whole commands. A step may be added only if this
/// member has never stored the result of applying it. So the apply thread calls [#begin] and
/// [#ended] for each entry, and [#add] refuses a step whose entry has ended.
public final class SkippedCommands {
    private final Disk disk;
    private final Path file;
    private volatile List<ApplyStep> steps;

    private volatile boolean isRunningAbandoned;

    // The lock of this object guards the following fields.
    private long endedIndex;
    private @Nullable LogEntry running;

    private SkippedCommands(Disk disk, Path file, List<ApplyStep> steps, long appliedIndex) {
        this.disk = disk;
        this.file = file;
        this.steps = steps;
        this.endedIndex = appliedIndex;
    }

    /// Loads the file. Pass every entry that is read from the journal through [#mark].
    public static SkippedCommands open(Disk disk, Path directory, long appliedIndex) throws MemberStartException {
        Path file = directory.resolve("skipped-commands");
        try {
            List<ApplyStep> steps = disk.exists(file)
                    ? DataDirectory.read(disk, file)
                            .lines()
                            .map(ApplyStep::parse)
                            .toList()
                    : List.of();
            return new SkippedCommands(disk, file, steps, appliedIndex);
        } catch (IOException | IllegalArgumentException e) {
            throw new MemberStartException("cannot use " + file + ": " + FileErrors.explain(e), e);
        }
    }

    public List<ApplyStep> steps() {
        return steps;
    }

    /// Returns whether a step was skipped while the apply thread was in its entry.
    public boolean needsRestart() {
        return isRunningAbandoned;
    }

    /// Saves the decision to skip a step, unless it is too late. Blocks until the file is synced.
    ///
    /// @return `APPLIED` if it is too late, `SKIPS_AFTER_RESTART` if the apply thread is in the
    ///     step's entry, and otherwise `SKIPS`
    public synchronized SkipState add(ApplyStep step) throws IOException {
        if (!steps.contains(step)) {
            if (step.index() <= endedIndex) {
                return SkipState.APPLIED;
            }
            List<ApplyStep> all = Stream.concat(steps.stream(), Stream.of(step)).toList();
            String text = all.stream().map(each -> each + "\n").collect(Collectors.joining());
            DataDirectory.replace(disk, file, text.getBytes(StandardCharsets.UTF_8));
            if (running != null && isPending(step, running)) {
                isRunningAbandoned = true;
            }
            steps = all;
        }
        return isRunningAbandoned ? SkipState.SKIPS_AFTER_RESTART : SkipState.SKIPS;
    }

    /// Returns the entry with its marks, and notes that the apply thread begins it.
    ///
    /// @param fatal a step that must not be applied again; null if there is none
    /// @return null if the entry contains `fatal`, and that step is not skipped
    public synchronized @Nullable LogEntry begin(LogEntry logEntry, @Nullable ApplyStep fatal) {
        LogEntry marked = mark(logEntry);
        running = fatal != null && isPending(fatal, marked) ? null : marked;
        return running;
    }

    /// Notes that the store now contains the entries up to `index`. Call it before these changes
    /// are published.
    ///
    /// @throws IllegalStateException if a step of the last entry was skipped while it ran
    public synchronized void ended(long index) {
        if (isRunningAbandoned) {
            throw new IllegalStateException("a command of the log entry " + index
                    + " was skipped while this member applied it: start this member again");
        }
        running = null;
        endedIndex = index;
    }

    /// Returns the entry with marks for the steps that are skipped in it.
    public LogEntry mark(LogEntry logEntry) {
        LogEntry marked = logEntry;
        for (ApplyStep step : steps) {
            if (isPending(step, marked)) {
                CommandBatch batch = CommandBatch.decode(marked.payload());
                ByteBuffer command = SkipMarks.add(batch.commands().get(step.position()), step.module(), step.lease());
                marked = new LogEntry(
                        marked.term(), marked.index(), marked.kind(), batch.encodeWith(step.position(), command));
            }
        }
        return marked;
    }

    /// Returns whether the entry contains the step without a mark that skips it.
    static boolean isPending(ApplyStep step, LogEntry logEntry) {
        if (step.index() != logEntry.index() || logEntry.kind() != EntryKind.COMMAND) {
            return false;
        }
        CommandBatch batch = CommandBatch.decode(logEntry.payload());
        if (batch.check() != step.check() || step.position() >= batch.commands().size()) {
            return false;
        }
        ByteBuffer command = batch.commands().get(step.position());
        return !SkipMarks.isCommandSkipped(command) && !SkipMarks.has(command, step.module(), step.lease());
    }
}
