package io.althing.store.engine;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Wraps an engine, and notifies a listener of each failed read before the failure is thrown. Any
/// thread may read the store, and many of them catch every exception of a request. Without the
/// listener, a member would keep running with damaged files.
///
/// Failed writes and flushes are only thrown, because their threads stop the member themselves.
public final class ReportingEngine implements Engine {
    /// Is called on the reading thread before each scan, with the arguments of [Engine#scan].
    public interface ScanListener {
        void beforeScan(Column column, byte[] from, byte @Nullable [] to);
    }

    private final Engine engine;
    private volatile ScanListener scanListener = (_, _, _) -> {};
    private volatile Consumer<EngineFailure> listener = _ -> {};

    public ReportingEngine(Engine engine) {
        this.engine = engine;
    }

    /// Sets the listener, which is called on the thread whose read has failed.
    public void reportTo(Consumer<EngineFailure> other) {
        listener = other;
    }

    public void announceScansTo(ScanListener other) {
        scanListener = other;
    }

    public Consumer<EngineFailure> listener() {
        return listener;
    }

    /// Notifies the listener, and returns the failure for the caller to throw. Code that finds
    /// damage in the content of a row calls this too.
    public EngineFailure report(EngineFailure failure) {
        listener.accept(failure);
        return failure;
    }

    @Override
    public byte @Nullable [] get(Column column, byte[] key) {
        try {
            return engine.get(column, key);
        } catch (EngineFailure e) {
            throw report(e);
        }
    }

    @Override
    public List<byte @Nullable []> getAll(Column column, List<byte[]> keys) {
        try {
            return engine.getAll(column, keys);
        } catch (EngineFailure e) {
            throw report(e);
        }
    }

    @Override
    public Cursor scan(Column column, byte[] from, byte @Nullable [] to) {
        beforeScan(column, from, to);
        return new ReportingCursor(engine.scan(column, from, to));
    }

    @Override
    public Cursor scanBackwards(Column column, byte[] from, byte[] to) {
        beforeScan(column, from, to);
        return new ReportingCursor(engine.scanBackwards(column, from, to));
    }

    private void beforeScan(Column column, byte[] from, byte @Nullable [] to) {
        try {
            scanListener.beforeScan(column, from, to);
        } catch (EngineFailure e) {
            throw report(e);
        }
    }

    /// Reports only damage, because a defragmentation can also fail because of the disk.
    @Override
    public boolean defragment() {
        try {
            return engine.defragment();
        } catch (EngineFailure e) {
            throw e.isDamage() ? report(e) : e;
        }
    }

    @Override
    public Batch newBatch() {
        return engine.newBatch();
    }

    @Override
    public void write(Batch batch) {
        engine.write(batch);
    }

    @Override
    public void releaseMemory() {
        engine.releaseMemory();
    }

    @Override
    public void flush() {
        engine.flush();
    }

    @Override
    public Checkpoint checkpoint() {
        return engine.checkpoint();
    }

    @Override
    public long sizeBytes() {
        return engine.sizeBytes();
    }

    @Override
    public void close() {
        engine.close();
    }

    /// A cursor reads from the disk only when it moves.
    private final class ReportingCursor implements Cursor {
        private final Cursor cursor;

        ReportingCursor(Cursor cursor) {
            this.cursor = cursor;
        }

        @Override
        public boolean next() {
            try {
                return cursor.next();
            } catch (EngineFailure e) {
                throw report(e);
            }
        }

        @Override
        public byte[] key() {
            return cursor.key();
        }

        @Override
        public byte[] value() {
            return cursor.value();
        }

        @Override
        public byte[] valueHead(int maxBytes) {
            return cursor.valueHead(maxBytes);
        }

        @Override
        public byte[] valueFrom(int offset) {
            return cursor.valueFrom(offset);
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
