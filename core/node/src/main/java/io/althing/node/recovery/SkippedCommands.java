package io.althing.node.recovery;

import io.althing.journal.Journal;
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

/// The commands that an operator has given up because they stop every member. The file
/// `skipped-commands` of the data directory keeps them, one on each line.
///
/// The cluster cannot agree on this through its log, which it cannot apply. So the journal stays as it
/// is, and each entry that is read from it gets [SkipMarks]. Backups and members that are behind
/// receive the entry with its marks, and skip the same.
public final class SkippedCommands {
    private static final System.Logger LOG = System.getLogger(SkippedCommands.class.getName());

    private final List<ApplyStep> steps;

    private SkippedCommands(List<ApplyStep> steps) {
        this.steps = List.copyOf(steps);
    }

    /// Adds the steps of the options to the file, and lets the journal mark its entries.
    ///
    /// @param appliedIndex of the store, which keeps what it has applied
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
                if (step.index() > appliedIndex) {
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
        } catch (IOException | IllegalArgumentException e) {
            throw new MemberStartException("cannot use " + file + ": " + e.getMessage(), e);
        }
        var skipped = new SkippedCommands(steps);
        journal.readThrough(skipped::mark);
        return skipped;
    }

    /// Returns the entry with a mark for each skipped step in it. Any thread.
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
        if (batch.check() != step.check() || step.position() >= batch.commands().size()) {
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
