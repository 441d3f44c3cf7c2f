package io.althing.feature.coordination.simulation;

import io.althing.backup.storage.BackupStorage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// A backup storage in memory. Thread-safe, because a restore reads ahead on threads of its own.
final class SimulatedStorage implements BackupStorage {

    final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

    /// Whether writes fail.
    boolean isFull;

    /// Replaces all objects.
    void load(Map<String, byte[]> others) {
        objects.clear();
        objects.putAll(others);
    }

    @Override
    public List<StoredObject> list(String prefix, String after) {
        return objects.tailMap(after, false).entrySet().stream()
                .filter(each -> each.getKey().startsWith(prefix))
                .map(each -> new StoredObject(each.getKey(), each.getValue().length))
                .toList();
    }

    @Override
    public byte[] read(String name, int bytesMax) throws IOException {
        if (objects.get(name) instanceof byte[] content) {
            return content;
        }
        throw new IOException("cannot read " + name + ": it does not exist");
    }

    @Override
    public boolean write(String name, byte[] content) throws IOException {
        if (isFull) {
            throw new IOException("cannot write " + name + ": the storage is full");
        }
        return objects.putIfAbsent(name, content) == null;
    }

    @Override
    public void delete(String name) {
        objects.remove(name);
    }

    @Override
    public String toString() {
        return "storage";
    }

    @Override
    public void close() {}
}
