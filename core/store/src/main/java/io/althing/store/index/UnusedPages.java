package io.althing.store.index;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/// Deletes the pages that checkpoints have replaced, once readers of older states have had time to
/// finish. The ids wait in numbered lists in the engine, so a crash leaks no page. Only
/// [#whileKept] may be called on other threads than the apply thread.
final class UnusedPages {
    private static final int LIST = 'U';
    private static final int IDS_PER_LIST = 2_048;

    /// A stored list of ids, and the cluster time from which its pages may be deleted.
    private record Waiting(long number, long dueMillis) {}

    private final Engine engine;
    private final long retentionMillis;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private volatile long nextNumber;

    /// For each running call of [#whileKept], the number of the first list that it may need.
    @GuardedBy("this")
    private final PriorityQueue<Long> kept = new PriorityQueue<>();

    UnusedPages(Engine engine, long retentionMillis) {
        this.engine = engine;
        this.retentionMillis = retentionMillis;
        try (var cursor = engine.scan(Column.INDEX, rowKey(0), rowKey(Long.MAX_VALUE))) {
            while (cursor.next()) {
                // A store that is being opened has no readers, so these lists are due at once.
                long number = new ByteReader(cursor.key(), 1, 1 + Long.BYTES).readLong();
                waiting.add(new Waiting(number, 0));
                nextNumber = number + 1;
            }
        }
    }

    private static byte[] rowKey(long number) {
        return new ByteWriter(1 + Long.BYTES).writeByte(LIST).writeLong(number).toByteArray();
    }

    /// Adds lists with these sorted page ids to the batch of a checkpoint, and returns their
    /// number.
    int add(Engine.Batch batch, long[] pageIds, long nowMillis) {
        long number = nextNumber;
        for (int from = 0; from < pageIds.length; from += IDS_PER_LIST) {
            int count = Math.min(IDS_PER_LIST, pageIds.length - from);
            var out = new ByteWriter(2 * count).writeVarint(count);
            for (int i = from; i < from + count; i++) {
                out.writeVarint(pageIds[i] - (i == from ? 0 : pageIds[i - 1]));
            }
            IndexPages.put(batch, rowKey(number), out.toByteArray());
            waiting.add(new Waiting(number++, nowMillis + retentionMillis));
        }
        nextNumber = number;
        return Math.ceilDiv(pageIds.length, IDS_PER_LIST);
    }

    /// Returns whether the pages of the oldest list may be deleted now.
    boolean isDue(long nowMillis) {
        Waiting oldest = waiting.peek();
        return oldest != null && oldest.dueMillis <= nowMillis && !isKept(oldest.number);
    }

    private synchronized boolean isKept(long number) {
        Long first = kept.peek();
        return first != null && first <= number;
    }

    /// Deletes the pages of at most this many lists that are due.
    void delete(int listsMax, long nowMillis) {
        for (int i = 0; i < listsMax && isDue(nowMillis); i++) {
            long number = waiting.remove().number;
            Engine.Batch batch = engine.newBatch();
            readList(number, pageId -> batch.delete(Column.INDEX, IndexPages.rowKey(pageId)));
            batch.delete(Column.INDEX, rowKey(number));
            engine.write(batch);
        }
    }

    /// Passes the id of each page that waits for its deletion to the consumer.
    void forEach(LongConsumer pageIds) {
        waiting.forEach(each -> readList(each.number, pageIds));
    }

    private void readList(long number, LongConsumer pageIds) {
        byte[] key = rowKey(number);
        byte[] row = Objects.requireNonNullElse(engine.get(Column.INDEX, key), new byte[0]);
        var in = new ByteReader(IndexPages.checked(key, row));
        long pageId = 0;
        for (int left = in.readCount(); left > 0; left--) {
            pageId += in.readVarint();
            pageIds.accept(pageId);
        }
    }

    /// Runs a read, and meanwhile deletes no page of a state that is current during the call.
    <T> T whileKept(Supplier<T> read) {
        Long first;
        synchronized (this) {
            first = nextNumber;
            kept.add(first);
        }
        try {
            return read.get();
        } finally {
            synchronized (this) {
                kept.remove(first);
            }
        }
    }
}
