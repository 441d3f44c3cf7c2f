package io.althing.feature.kubernetes.controller;

import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.state.ObjectTables;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Selects the objects for the next batch of a long task, such as the deletion of all objects in a
/// namespace. A batch continues after the previous one, so objects whose writes keep failing do not
/// block the others.
public final class BatchCursors {

    /// Forgetting a cursor is harmless: its task starts again with the first remaining object.
    private static final int CURSORS_MAX = 1_000;

    private final StoredObjects stored;
    private final int batchSize;
    private final LinkedHashMap<ObjectKey, ObjectKey> lastByTask = new LinkedHashMap<>();

    public BatchCursors(StoredObjects stored, int batchSize) {
        this.stored = stored;
        this.batchSize = batchSize;
    }

    /// Returns the next batch, which is empty only if no object is selected. The parameters are
    /// those of [StoredObjects#find].
    public List<ObjectKey> next(ObjectKey task, Predicate<ObjectTables.Category> selected, @Nullable String namespace) {
        ObjectKey after = lastByTask.remove(task);
        List<ObjectKey> found = stored.find(selected, namespace, after, batchSize + 1);
        if (found.size() <= batchSize) {
            return found.isEmpty() && after != null ? next(task, selected, namespace) : found;
        }
        lastByTask.put(task, found.get(batchSize - 1));
        if (lastByTask.size() > CURSORS_MAX) {
            lastByTask.pollFirstEntry();
        }
        return found.subList(0, batchSize);
    }

    /// Returns whether more objects follow the last batch of a task.
    public boolean hasMore(ObjectKey task) {
        return lastByTask.containsKey(task);
    }

    /// Lets the next batch of a task begin with the first object.
    public void reset(ObjectKey task) {
        lastByTask.remove(task);
    }
}
