package io.althing.node.recovery;

import io.althing.journal.Journal;
import io.althing.journal.JournalException;
import io.althing.journal.disk.Disk;
import io.althing.node.ApplyStep;
import io.althing.node.MemberOptions;
import io.althing.node.MemberStartException;
import io.althing.node.request.CommandBatch;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The commands that an operator has told this member to skip, because applying them stops every
/// member. They are kept in the file `skipped-commands` of the data directory, one per line.
///
/// The cluster cannot agree on skipping through its log, because it cannot apply the log. So the
/// journal stays unchanged, and [SkipMarks] are added to an entry whenever it is read. Backups and
/// lagging members receive the entry with its marks, and so skip the same command.
public final class SkippedCommands {
    private static final System.Logger LOG = System.getLogger(SkippedCommands.class.getName());

    private final List<ApplyStep> steps;

    private SkippedCommands(List<ApplyStep> steps) {
        this.steps = List.copyOf(steps);
    }

    /// Loads the file, adds the steps from the options to it, and makes the journal mark the
    /// entries that it returns.
    ///
    /// @param appliedIndex the store's applied index. A new step at or before it is ignored,
    ///     because it is too late to skip it
    public static SkippedCommands open(Disk disk, MemberOptions options, Journal journal, long appliedIndex)
            throws MemberStartException {
        Path file = options.directory().resolve("skipped-commands");
        var steps = new ArrayList<ApplyStep>();
        try {
            if (disk.exists(file)) {
                DataDirectory.read(disk, file).lines().map(ApplyStep::parse).forEach(steps::add);
            }
            int known = steps.size();
            for (ApplyStep step : options.skippedSteps()) {
                if (steps.contains(step)) {
                    continue;
                }
                if (step.index() > appliedIndex && isContradicted(step, journal)) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "event=skip_ignored command=" + step + " note=\"the value does not match that entry of"
                                    + " the log: copy it from the line that names --skip-command\"");
                } else if (step.index() > appliedIndex) {
                    steps.add(step);
                } else {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "event=skip_ignored command=" + step + " note=\"this member is past that entry; if it has"
                                    + " applied what the majority skips, it is replaced\"");
                }
            }
            if (steps.size() > known) {
                DataDirectory.replace(
                        disk, file, steps.stream().map(step -> step + "\n").collect(Collectors.joining()));
            }
        } catch (IOException | JournalException | IllegalArgumentException e) {
            throw new MemberStartException("cannot use " + file + ": " + e.getMessage(), e);
        }
        var skipped = new SkippedCommands(steps);
        journal.readThrough(skipped::mark);
        return skipped;
    }

    /// Returns whether a value of `--skip-command` names an existing log entry but does not match
    /// it, for example because it was mistyped.
    private static boolean isContradicted(ApplyStep step, Journal journal) throws JournalException {
        if (step.index() <= journal.start().position().index() || step.index() > journal.lastIndex()) {
            return false;
        }
        LogEntry logEntry = journal.read(step.index(), 1).getFirst();
        return logEntry.kind() != EntryKind.COMMAND || !matches(step, CommandBatch.decode(logEntry.payload()));
    }

    private static boolean matches(ApplyStep step, CommandBatch batch) {
        return batch.check() == step.check()
                && step.position() < batch.commands().size();
    }

    /// Returns whether a step is skipped, alone or with its whole command.
    public boolean covers(ApplyStep step) {
        return steps.contains(step) || steps.contains(step.endOfLease(0, 0));
    }

    /// Returns the entry with a [SkipMarks] mark on each command that the operator wants skipped.
    /// Thread-safe.
    public LogEntry mark(LogEntry logEntry) {
        LogEntry marked = logEntry;
        for (ApplyStep step : steps) {
            if (step.index() == logEntry.index() && logEntry.kind() == EntryKind.COMMAND) {
                marked = mark(marked, step);
            }
        }
        return marked;
    }

    private static LogEntry mark(LogEntry logEntry, ApplyStep step) {
        CommandBatch batch = CommandBatch.decode(logEntry.payload());
        if (!matches(step, batch)) {
            return logEntry;
        }
        ByteBuffer command = batch.commands().get(step.position());
        if (SkipMarks.has(command, step.module(), step.lease())) {
            return logEntry;
        }
        byte[] payload = batch.encodeWith(step.position(), SkipMarks.add(command, step.module(), step.lease()));
        return new LogEntry(logEntry.term(), logEntry.index(), logEntry.kind(), payload);
    }
}
