package io.althing.store.engine;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An [EngineDirectory] in memory, which stands in for the disk in simulations and tests, and can
/// simulate a crash. Thread-safe.
public final class MemoryDirectory implements EngineDirectory {
    static final String FILE = "memory";

    private MemoryContent durable = MemoryContent.empty();
    private final List<MemoryContent> unflushed = new ArrayList<>();
    private final TreeMap<Long, MemoryDirectory> replaced = new TreeMap<>();
    private @Nullable MemoryEngine inForce;

    @Override
    public synchronized Engine open() {
        var content = unflushed.isEmpty() ? durable : unflushed.getLast();
        inForce = new MemoryEngine(this, content);
        return inForce;
    }

    /// Returns how many batches a crash could lose.
    public synchronized int unflushedBatches() {
        return unflushed.size();
    }

    /// Simulates a crash: closes the engine, and keeps only the flushed batches and the first
    /// `batchesKept` unflushed ones.
    public synchronized void crash(int batchesKept) {
        if (inForce != null) {
            inForce.close();
        }
        if (batchesKept > 0) {
            durable = unflushed.get(batchesKept - 1);
        }
        unflushed.clear();
    }

    /// Returns an independent directory with what a crash would leave of this one.
    public synchronized MemoryDirectory copy() {
        var copy = new MemoryDirectory();
        copy.durable = durable;
        copy.replaced.putAll(replaced);
        return copy;
    }

    @Override
    public synchronized void keepWhenReplaced(long timeMillis) {
        replaced.put(timeMillis, copy());
    }

    @Override
    public synchronized void deleteReplacedBefore(long timeMillis) {
        replaced.headMap(timeMillis).clear();
    }

    /// Returns the engines that were kept, the oldest first.
    public synchronized List<MemoryDirectory> replaced() {
        return List.copyOf(replaced.values());
    }

    synchronized void written(MemoryContent content) {
        unflushed.add(content);
    }

    synchronized void flushed(MemoryContent content) {
        durable = content;
        unflushed.removeIf(each -> each.number() <= content.number());
    }

    @Override
    public Staging stage() {
        return new MemoryStaging();
    }

    private synchronized void promote(MemoryContent content) {
        durable = content;
        unflushed.clear();
    }

    private final class MemoryStaging implements Staging {
        private final ByteArrayOutputStream received = new ByteArrayOutputStream();

        /// Holds what was written to the opened copy.
        private @Nullable MemoryDirectory apart;

        @Override
        public void write(String file, long offset, byte[] bytes) {
            if (!file.equals(FILE) || offset != received.size()) {
                throw new IllegalArgumentException(
                        "expected byte " + received.size() + " of " + FILE + ", not " + offset + " of " + file);
            }
            received.writeBytes(bytes);
        }

        @Override
        public Engine open() {
            return apart().open();
        }

        private MemoryDirectory apart() {
            if (apart == null) {
                apart = new MemoryDirectory();
                apart.promote(MemoryContent.decode(received.toByteArray()));
            }
            return apart;
        }

        @Override
        public void promote() {
            MemoryDirectory.this.promote(apart().durable);
        }

        @Override
        public void close() {
            received.reset();
        }
    }
}
