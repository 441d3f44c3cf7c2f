package io.althing.backup;

import io.althing.backup.storage.BackupStorage;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;

/// A storage in memory whose writes can fail.
final class MemoryStorage implements BackupStorage {
    final TreeMap<String, byte[]> objects = new TreeMap<>();

    /// The number of successful writes before one fails; later ones succeed again.
    int writesUntilFailure = Integer.MAX_VALUE;

    /// Whether the failing write takes effect, as if only the response were lost.
    boolean isResponseLost;

    @Override
    public synchronized List<StoredObject> list(String prefix, String after) {
        return objects.tailMap(prefix, true).entrySet().stream()
                .filter(each ->
                        each.getKey().startsWith(prefix) && each.getKey().compareTo(after) > 0)
                .map(each -> new StoredObject(each.getKey(), each.getValue().length))
                .toList();
    }

    @Override
    public synchronized byte[] read(String name, int bytesMax) throws IOException {
        byte[] content = objects.get(name);
        if (content == null) {
            throw new IOException("cannot read " + name + ": it does not exist");
        }
        return content.clone();
    }

    @Override
    public synchronized boolean write(String name, byte[] content) throws IOException {
        boolean isFailing = writesUntilFailure-- == 0;
        if (isFailing && !isResponseLost) {
            throw new IOException("the storage is unreachable");
        }
        boolean isNew = objects.putIfAbsent(name, content.clone()) == null;
        if (isFailing) {
            throw new IOException("the response is lost");
        }
        return isNew;
    }

    @Override
    public synchronized void delete(String name) {
        objects.remove(name);
    }

    @Override
    public String toString() {
        return "storage";
    }

    @Override
    public void close() {}
}
