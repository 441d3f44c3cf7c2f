package io.althing.backup.storage;

import java.io.IOException;
import java.util.List;

/// Stores objects with names such as `a/b/c`, each small enough to be kept in memory. May be used
/// by any thread, and by several processes.
///
/// All errors are [IOException]s whose message says where, what is wrong, and what to do.
public interface BackupStorage extends AutoCloseable {
    /// The name and the size of one object in a listing.
    record StoredObject(String name, long sizeBytes) {}

    /// Lists the objects whose names start with `prefix` and sort after `after`, in the order of
    /// their names.
    ///
    /// @param prefix empty, or a path that ends with a slash
    /// @param after empty to list all objects with the prefix
    List<StoredObject> list(String prefix, String after) throws IOException;

    /// Reads a whole object.
    ///
    /// @throws IOException if reading fails, if the object does not exist, or if it is longer than
    ///     `bytesMax`
    byte[] read(String name, int bytesMax) throws IOException;

    /// Creates an object atomically. It is durable when this method returns.
    ///
    /// @return false if an object of this name already exists; it is then left unchanged
    boolean write(String name, byte[] content) throws IOException;

    /// Deletes an object. Does nothing if it does not exist.
    void delete(String name) throws IOException;

    /// Returns the location of the storage for use in messages. It contains no secrets.
    @Override
    String toString();

    @Override
    void close();
}
