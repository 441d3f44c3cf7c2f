package io.althing.node.recovery;

import io.althing.node.BootstrapInfo;
import io.althing.node.request.CommandBatch;
import io.althing.raft.log.LogEntry;
import io.althing.raft.membership.Configuration;
import io.althing.store.Store;
import io.althing.store.command.Command;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Applies log entries to a store, both in a running member and during recovery.
public final class LogEntryHandler {
    private LogEntryHandler() {}

    public static List<Command> decodeCommands(CommandBatch batch) {
        List<Command> commands = new ArrayList<>(batch.commands().size());
        for (ByteBuffer encoded : batch.commands()) {
            commands.add(SkipMarks.decode(encoded));
        }
        return commands;
    }

    /// Applies an entry that changes the configuration, and returns the configuration now in force.
    public static Configuration applyConfiguration(Store store, LogEntry logEntry) {
        store.apply(logEntry.term(), logEntry.index(), List.of());
        Configuration configuration = Configuration.decode(logEntry.payload());
        store.configuration(logEntry.payload(), BootstrapInfo.ids(configuration));
        return configuration;
    }
}
