package io.althing.store.engine;

import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/// A batch whose changes are collected in native memory. [RocksDbEngine#write] frees that memory.
final class RocksDbBatch implements Engine.Batch {
    private interface Change {
        void add(ColumnFamilyHandle family) throws RocksDBException;
    }

    private final List<ColumnFamilyHandle> families;
    private final CloseLock closeLock;
    private final WriteBatch changes = new WriteBatch();

    RocksDbBatch(List<ColumnFamilyHandle> families, CloseLock closeLock) {
        this.families = families;
        this.closeLock = closeLock;
    }

    WriteBatch changes() {
        return changes;
    }

    @Override
    public void put(Column column, byte[] key, byte[] value) {
        add(column, family -> changes.put(family, key, value));
    }

    @Override
    public void delete(Column column, byte[] key) {
        add(column, family -> changes.delete(family, key));
    }

    @Override
    public void deleteRange(Column column, byte[] from, byte[] to) {
        add(column, family -> changes.deleteRange(family, from, to));
    }

    /// Adds a change while holding the close lock, because RocksDB accesses the column family,
    /// whose memory is freed when the engine closes.
    private void add(Column column, Change change) {
        closeLock.enter();
        try {
            change.add(families.get(column.ordinal()));
        } catch (RocksDBException e) {
            throw new EngineFailure("cannot add to a batch", e);
        } finally {
            closeLock.leave();
        }
    }
}
