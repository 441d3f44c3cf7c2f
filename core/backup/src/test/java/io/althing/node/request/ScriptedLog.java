package io.althing.node.request;

import io.althing.node.CommittedLog;
import io.althing.node.recovery.LogReplay;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The committed log of a member, written by a test and applied to its own store. It is in this
/// package because the encoding of batches is package-private.
public final class ScriptedLog implements CommittedLog {
    private final List<LogEntry> entries = new ArrayList<>();
    private final LogReplay logReplay = new LogReplay(new MemoryDirectory().open(), StateMachineModules.NONE);
    private final long clusterId;
    private final long incarnation;
    private long term = 1;
    private boolean isLeader = true;
    private long compactedIndex;
    private long archivedIndex;
    private Runnable beforeCopy = () -> {};

    public ScriptedLog(long clusterId) {
        this(clusterId, 2);
    }

    /// @param incarnation the random number that a member draws at its start
    public ScriptedLog(long clusterId, long incarnation) {
        this.clusterId = clusterId;
        this.incarnation = incarnation;
    }

    /// Appends one entry with all these commands.
    public void append(Command... commands) {
        List<byte[]> encoded = Arrays.stream(commands).map(CommandCodec::encode).toList();
        add(new LogEntry(term, end() + 1, EntryKind.COMMAND, CommandBatch.encode(1, incarnation, end(), encoded)));
    }

    public static Command put(String key, String value) {
        return new Command.Put(Bytes.utf8(key), Bytes.utf8(value), 0, false, false, false);
    }

    public void put(String key) {
        append(put(key, "value of " + end()));
    }

    /// Starts a new term with its first entry.
    public void elect(long newTerm) {
        term = newTerm;
        isLeader = true;
        add(LogEntry.noop(term, end() + 1));
    }

    public void depose() {
        isLeader = false;
    }

    private void add(LogEntry logEntry) {
        entries.add(logEntry);
        logReplay.apply(logEntry);
        logReplay.publish();
    }

    public void compactTo(long index) {
        compactedIndex = index;
    }

    /// Sets what happens between each request for a copy of the store and the copy.
    public void beforeCopy(Runnable work) {
        beforeCopy = work;
    }

    public long end() {
        return entries.size();
    }

    public List<LogEntry> entries() {
        return entries;
    }

    public Store store() {
        return logReplay.store();
    }

    /// The index that was last reported as archived.
    public long archivedIndex() {
        return archivedIndex;
    }

    @Override
    public long clusterId() {
        return clusterId;
    }

    @Override
    public LogStatus status() {
        return new LogStatus(isLeader ? term : 0, logReplay.store().applied());
    }

    @Override
    public List<LogEntry> read(long fromIndex, long toIndex, int maxBytes) {
        return fromIndex <= compactedIndex || fromIndex > end()
                ? List.of()
                : entries.subList((int) fromIndex - 1, (int) Math.min(toIndex, fromIndex + maxBytes / 64));
    }

    @Override
    public void archived(long index) {
        archivedIndex = index;
    }

    @Override
    public CompletableFuture<StoreCopy> copyStore() {
        beforeCopy.run();
        return CompletableFuture.completedFuture(new StoreCopy(
                logReplay.store().applied(), logReplay.store().engine().checkpoint()));
    }
}
