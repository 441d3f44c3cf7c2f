package io.althing.store.engine;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The key-value storage under the store: one sorted map of byte arrays for each [Column]. One
/// thread writes, and any thread may read.
///
/// A batch is written completely or not at all. After a crash, the engine holds all batches up to
/// some point, and at least all batches before the last completed [#flush]. If an engine can no
/// longer guarantee this, it throws [EngineFailure], and the process must stop.
public interface Engine extends AutoCloseable {
    byte @Nullable [] get(Column column, byte[] key);

    /// Returns the values of these keys in the same order, with null for each missing key. This is
    /// cheaper than separate reads, especially if the keys are close to each other.
    ///
    /// @param keys must not be empty
    List<byte @Nullable []> getAll(Column column, List<byte[]> keys);

    /// Opens a cursor over the keys from `from` (inclusive) to `to` (exclusive), or to the end if
    /// `to` is null. The cursor sees the content at the time of this call.
    Cursor scan(Column column, byte[] from, byte @Nullable [] to);

    /// Works like [#scan], but in descending order.
    Cursor scanBackwards(Column column, byte[] from, byte[] to);

    /// Writes a batch atomically. Several threads may call this at the same time.
    void write(Batch batch);

    /// Makes every batch written before this call durable. May be called from another thread than
    /// the writer's.
    void flush();

    /// Frees the memory of write buffers and caches. May be called from any thread.
    default void releaseMemory() {}

    /// Creates a consistent copy of everything written so far. The copy can be read as files while
    /// writes continue.
    Checkpoint checkpoint();

    /// Returns the size of the engine's files plus the data that is still only in memory. The call
    /// is cheap.
    long sizeBytes();

    /// Frees the space of deleted data now, instead of later in the background. This can take a
    /// long time. Returns false if the disk had too little space to free all of it.
    boolean defragment();

    @Override
    void close();

    /// An iterator over rows in unsigned key order. It starts before the first row, so
    /// call [#next] first. If the engine is being closed, the cursor throws
    /// [EngineClosedException], and the engine waits until the cursor is closed.
    interface Cursor extends AutoCloseable {
        boolean next();

        byte[] key();

        byte[] value();

        /// Returns at most the first `maxBytes` of the value: cheaper when only the head is
        /// needed.
        byte[] valueHead(int maxBytes);

        /// Returns the value without its first `offset` bytes. The value must be at least that
        /// long.
        byte[] valueFrom(int offset);

        @Override
        void close();
    }

    /// Changes that are written together, in the order they were added.
    interface Batch {
        void put(Column column, byte[] key, byte[] value);

        void delete(Column column, byte[] key);

        /// Deletes the keys from `from` (inclusive) to `to` (exclusive).
        void deleteRange(Column column, byte[] from, byte[] to);
    }

    Batch newBatch();

    /// A set of immutable files that together hold the complete content of an engine at one moment.
    interface Checkpoint extends AutoCloseable {
        List<CheckpointFile> files();

        /// Reads up to `maxBytes` at `offset`; fewer only at the end of the file.
        byte[] read(CheckpointFile file, long offset, int maxBytes);

        @Override
        void close();
    }

    record CheckpointFile(String name, long sizeBytes) {}
}
