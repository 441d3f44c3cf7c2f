package io.althing.store.engine;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/// A cursor over one RocksDB column family. It reuses its buffer, so each row costs only a few
/// native calls and one array for its key.
final class RocksDbCursor implements Engine.Cursor {
    private final byte[] from;
    private final CloseLock closeLock;
    private final ReadOptions options;
    private final @Nullable Slice bound;

    /// Only a cursor that moves backwards has this bound.
    private final @Nullable Slice lowerBound;

    private final RocksIterator iterator;
    private byte[] buffer = new byte[256];
    private boolean isStarted;
    private boolean isClosed;

    /// Opens the cursor. The caller must have entered `closeLock`, and the cursor leaves it when it
    /// is closed.
    RocksDbCursor(
            RocksDB database,
            ColumnFamilyHandle family,
            byte[] from,
            byte @Nullable [] to,
            boolean isBackwards,
            CloseLock closeLock) {
        this.from = from;
        this.closeLock = closeLock;
        this.bound = to == null ? null : new Slice(to);
        // Do not fill the cache: a long scan would evict frequently used blocks. No read-ahead is set, because a
        // large one would slow down short scans, and RocksDB increases it by itself during a long scan.
        this.options = new ReadOptions().setFillCache(false);
        if (bound != null) {
            options.setIterateUpperBound(bound);
        }
        this.lowerBound = isBackwards ? new Slice(from) : null;
        if (lowerBound != null) {
            options.setIterateLowerBound(lowerBound);
        }
        this.iterator = database.newIterator(family, options);
    }

    @Override
    public boolean next() {
        closeLock.checkNotClosing();
        if (isStarted && lowerBound == null) {
            iterator.next();
        } else if (isStarted) {
            iterator.prev();
        } else if (lowerBound == null) {
            iterator.seek(from);
        } else {
            iterator.seekToLast();
        }
        isStarted = true;
        if (iterator.isValid()) {
            return true;
        }
        try {
            iterator.status();
        } catch (RocksDBException e) {
            throw new EngineFailure("cannot continue to read the store", e);
        }
        return false;
    }

    @Override
    public byte[] key() {
        int length = iterator.key(buffer);
        if (length > buffer.length) {
            buffer = new byte[length * 2];
            length = iterator.key(buffer);
        }
        return Arrays.copyOf(buffer, length);
    }

    @Override
    public byte[] value() {
        return iterator.value();
    }

    @Override
    public byte[] valueHead(int maxBytes) {
        if (buffer.length < maxBytes) {
            buffer = new byte[maxBytes];
        }
        int length = iterator.value(buffer, 0, maxBytes);
        return Arrays.copyOf(buffer, Math.min(length, maxBytes));
    }

    @Override
    public byte[] valueFrom(int offset) {
        int length = iterator.value(buffer, 0, buffer.length);
        if (length > buffer.length) {
            buffer = new byte[length * 2];
            length = iterator.value(buffer, 0, buffer.length);
        }
        return Arrays.copyOfRange(buffer, offset, length);
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        iterator.close();
        options.close();
        if (bound != null) {
            bound.close();
        }
        if (lowerBound != null) {
            lowerBound.close();
        }
        closeLock.leave();
    }
}
