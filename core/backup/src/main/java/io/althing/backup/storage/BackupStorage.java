package io.althing.backup.storage;

import java.io.IOException;
import java.util.List;

/// Stores objects with names such as `a/b/c`, each small enough to be kept in memory. May be used
/// by any thread, and by several processes.
///
/// All errors are [IOException]s whose message says where, what is wrong, and what to do.
public interface BackupStorage extends AutoCloseable {
    /// @param name of the object
    record StoredObject(String name, long sizeBytes) {}

    /// Lists the objects whose names start with `prefix` and are greater than `after`, by name.
    ///
    /// @param prefix empty, or a path that ends with a slash
    /// @param after empty for all of them
    List<StoredObject> list(String prefix, String after) throws IOException;

    /// @throws IOException also if the object does not exist, or is longer than `bytesMax`
    byte[] read(String name, int bytesMax) throws IOException;

    /// Writes an object atomically; durable when this returns.
    ///
    /// @return false, without any change, if the name exists
    boolean write(String name, byte[] content) throws IOException;

    /// Does nothing if the object does not exist.
    void delete(String name) throws IOException;

    /// The location, for messages; contains no secrets.
    @Override
    String toString();

    @Override
    void close();
}
