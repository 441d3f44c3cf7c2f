package io.althing.node.recovery;

import io.althing.node.BootstrapInfo;
import io.althing.node.request.CommandBatch;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.membership.Configuration;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.SiteChange;
import io.althing.store.engine.Engine;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.EntryTime;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.site.FollowedEntry;
import java.util.List;

/// Applies log entries to a store outside a running member, for a restore or a recovery. The same
/// entries produce the same state and state hash as on the members. Not thread-safe.
public final class LogReplay implements AutoCloseable {
    private static final int PUBLISH_BYTES_MAX = 4 << 20;

    private final Engine engine;
    private final StateMachineModules modules;
    private Store store;
    private long unpublishedBytes;

    /// Opens the store in the engine.
    ///
    /// @param engine is closed when this object is closed
    /// @param modules the state machine modules that the members had when they wrote the entries
    public LogReplay(Engine engine, StateMachineModules modules) {
        this.engine = engine;
        this.modules = modules;
        this.store = Store.open(engine, modules);
    }

    /// Applies the next entry of the log.
    ///
    /// @throws IllegalArgumentException if the entry cannot be decoded
    public void apply(LogEntry logEntry) {
        switch (logEntry.kind()) {
            case NOOP -> store.apply(logEntry.term(), logEntry.index(), List.of());
            case CONFIGURATION -> LogEntryHandler.applyConfiguration(store, logEntry);
            case COMMAND -> {
                var batch = CommandBatch.decode(logEntry.payload());
                List<Command> commands = LogEntryHandler.decodeCommands(batch);
                apply(logEntry, batch, commands);
                follow(store, commands);
            }
        }
        unpublishedBytes += logEntry.sizeBytes() + store.lastHeldBytes();
        if (unpublishedBytes >= PUBLISH_BYTES_MAX) {
            publish();
        }
    }

    private List<CommandResult> apply(LogEntry logEntry, CommandBatch batch, List<Command> commands) {
        return store.apply(logEntry.term(), logEntry.index(), batch.time(), commands, new ReplaySupervisor(batch));
    }

    /// Applies the entries of a primary that the commands of the last applied entry have brought to
    /// a standby.
    public static void follow(Store store, List<Command> commands) {
        for (Command command : commands) {
            if (command instanceof SiteChange.Follow follow) {
                store.standby().follow(follow, LogReplay::decode);
            }
        }
    }

    /// Decodes an entry of a primary's log.
    ///
    /// @throws IllegalArgumentException if this version cannot read the entry
    public static FollowedEntry decode(SiteChange.Entry entry) {
        byte[] payload = entry.payload().array();
        return switch (EntryKind.of(entry.kind())) {
            case NOOP -> new FollowedEntry(EntryTime.of(0), List.of(), ApplySupervisor.STRICT, null);
            case CONFIGURATION ->
                new FollowedEntry(
                        EntryTime.of(0),
                        List.of(),
                        ApplySupervisor.STRICT,
                        BootstrapInfo.ids(Configuration.decode(payload)));
            case COMMAND -> {
                var batch = CommandBatch.decode(payload);
                yield new FollowedEntry(
                        batch.time(), LogEntryHandler.decodeCommands(batch), new ReplaySupervisor(batch), null);
            }
        };
    }

    /// Makes the replay behave as the members did. It skips the cleanups of ended leases that an
    /// operator told them to skip, and continues after a command that throws an exception.
    private static final class ReplaySupervisor implements ApplySupervisor {
        private final CommandBatch batch;
        private int position;

        ReplaySupervisor(CommandBatch batch) {
            this.batch = batch;
        }

        @Override
        public void commandBegins(int next) {
            position = next;
        }

        @Override
        public String protocolOf(int next) {
            return SkipMarks.protocolOf(batch.commands().get(next));
        }

        @Override
        public boolean followsPrevious(int next) {
            return batch.followers().get(next);
        }

        @Override
        public void leaseEnds(StateMachineModule module, long lease, Runnable handler) {
            if (!SkipMarks.has(batch.commands().get(position), module.number(), lease)) {
                handler.run();
            }
        }

        @Override
        public void failed(String step, RuntimeException failure) {}
    }

    /// Applies the next entry, but stops after the command that creates `revision`. If one command
    /// goes past that revision, stops before that command.
    ///
    /// @return whether the revision was reached within this entry
    public boolean applyUpTo(LogEntry logEntry, long revision) {
        publish();
        switch (logEntry.kind()) {
            case NOOP, CONFIGURATION -> apply(logEntry);
            case COMMAND -> {
                var batch = CommandBatch.decode(logEntry.payload());
                List<Command> commands = LogEntryHandler.decodeCommands(batch);
                List<CommandResult> commandResults = apply(logEntry, batch, commands);
                int reached = 0;
                while (reached < commandResults.size()
                        && commandResults.get(reached).revision() < revision) {
                    reached++;
                }
                if (reached < commandResults.size()) {
                    int wanted = commandResults.get(reached).revision() == revision ? reached + 1 : reached;
                    // Undo the entry by reopening the store. That works because none of the entry's changes have
                    // been written to the engine yet.
                    store = Store.open(engine, modules);
                    apply(logEntry, batch, commands.subList(0, wanted));
                    publish();
                    return true;
                }
            }
        }
        publish();
        return false;
    }

    /// Makes the changes of the applied entries visible to readers of the store.
    public void publish() {
        store.publish();
        unpublishedBytes = 0;
    }

    public Store store() {
        return store;
    }

    @Override
    public void close() {
        store.close();
    }
}
