package io.althing.stacks.state;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The mutable state during an operation that holds the stack's lock. Changes to managed objects
/// are also written to the journal, so that [JournaledState] can rebuild them after a crash.
public final class WorkingState {
    private final StackBackend.Writer writer;
    // The monitor guards all fields below.
    @GuardedBy("this")
    private final SortedMap<ObjectAddress, StateObject> objects;

    private final SortedSet<ResourceAddress> unknownCreations;

    @GuardedBy("this")
    private StateFile written;

    @GuardedBy("this")
    private boolean hasJournal;

    public WorkingState(JournaledState start, StackBackend.Writer writer) {
        this.writer = writer;
        this.written = start.state();
        this.objects = new TreeMap<>(written.objects());
        this.unknownCreations = new TreeSet<>(start.unknownCreations());
        this.hasJournal = start.hasJournal();
    }

    /// Replaces all objects in memory; [#save] makes that durable.
    public synchronized void reset(Map<ObjectAddress, StateObject> refreshed) {
        objects.clear();
        objects.putAll(refreshed);
    }

    /// Stores an object in memory without a journal entry. This is for results that can be obtained
    /// again, such as reading a data source.
    public synchronized void put(ObjectAddress address, StateObject object) {
        objects.put(address, object);
    }

    public synchronized @Nullable StateObject get(ObjectAddress address) {
        return objects.get(address);
    }

    public synchronized List<ResourceAddress> unknownCreations() {
        return List.copyOf(unknownCreations);
    }

    /// Forgets the creations whose outcome is unknown, so that the next write of the state empties
    /// the journal.
    public synchronized void assumeNotCreated() {
        unknownCreations.clear();
    }

    public synchronized void dropDataSources() {
        objects.keySet().removeIf(address -> address.resource().isData());
    }

    /// Writes the intent of a change to the journal. If this method throws, the caller must not
    /// make the change.
    public void intend(JournalEntry.Kind kind, ObjectAddress address) {
        JournalEntry entry = entry(kind, address, null);
        writer.append(entry.toBytes());
        remember(entry);
    }

    /// Applies the outcome of a change in memory and writes it to the journal. If the write fails,
    /// the outcome stays in memory, so that [#save] can still store it.
    public void record(JournalEntry.Kind kind, ObjectAddress address, @Nullable StateObject object) {
        JournalEntry entry = entry(kind, address, object);
        remember(entry);
        writer.append(entry.toBytes());
    }

    private synchronized JournalEntry entry(
            JournalEntry.Kind kind, ObjectAddress address, @Nullable StateObject object) {
        hasJournal = true;
        return new JournalEntry(written.serial(), kind, address, object);
    }

    private synchronized void remember(JournalEntry entry) {
        entry.track(unknownCreations);
        entry.change(objects);
    }

    /// Returns the state that [#save] would write.
    public synchronized StateFile next(SortedMap<String, ObjectNode> outputs) {
        return new StateFile(written.lineage(), written.serial() + 1, outputs, objects);
    }

    /// Writes the state if it has changed, and empties the journal. The journal is kept if it has
    /// creations with an unknown outcome.
    public synchronized void save(SortedMap<String, ObjectNode> outputs) {
        if (hasJournal || !objects.equals(written.objects()) || !outputs.equals(written.outputs())) {
            StateFile next = next(outputs);
            writer.write(next.toBytes(), unknownCreations.isEmpty());
            written = next;
            hasJournal = false;
        }
    }
}
