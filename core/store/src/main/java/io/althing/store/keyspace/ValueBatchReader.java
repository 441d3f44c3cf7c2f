package io.althing.store.keyspace;

import io.althing.store.command.MemoryBudget;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.encoding.ChangeRecord;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Loads the values of many pairs efficiently. It reads them in the order of their revisions, which
/// is their order on disk, so that one scan can fetch values that are close together. The result
/// keeps the order of the input.
final class ValueBatchReader {
    /// To sort pairs by revision, each is packed into a `long`: its revision in the high bits, and
    /// its position in this many low bits.
    private static final int PLACE_BITS = 16;

    private static final int PAIRS_MAX = 1 << PLACE_BITS;

    /// After sorting by revision, the pairs are read in groups of this size.
    private static final int TOGETHER = 256;

    /// A group is scanned if it spans at most this many revisions per pair, because scanning one
    /// row costs about a third of a single lookup.
    private static final int REVISIONS_PER_PAIR = 3;

    /// A scan gives up after this many steps per wanted pair. The remaining pairs are then looked
    /// up individually.
    private static final int SCAN_STEPS_PER_PAIR = 16;

    private final Engine engine;
    private final int keyspace;
    private final List<KeyValue> bare;
    private final MemoryBudget memoryBudget;
    private final @Nullable KeyValue[] found;

    private ValueBatchReader(Engine engine, int keyspace, List<KeyValue> bare, MemoryBudget memoryBudget) {
        this.engine = engine;
        this.keyspace = keyspace;
        this.bare = bare;
        this.memoryBudget = memoryBudget;
        this.found = new @Nullable KeyValue[bare.size()];
    }

    /// Returns the pairs with their values, or null if a compaction has deleted one of the
    /// versions.
    static @Nullable List<KeyValue> of(Engine engine, int keyspace, List<KeyValue> bare, MemoryBudget memoryBudget) {
        var pairs = new ArrayList<KeyValue>(bare.size());
        for (int from = 0; from < bare.size(); from += PAIRS_MAX) {
            var some = bare.subList(from, Math.min(bare.size(), from + PAIRS_MAX));
            for (KeyValue pair : new ValueBatchReader(engine, keyspace, some, memoryBudget).read()) {
                if (pair == null) {
                    return null;
                }
                pairs.add(pair);
            }
        }
        return pairs;
    }

    private @Nullable KeyValue[] read() {
        long[] written = new long[bare.size()];
        for (int i = 0; i < written.length; i++) {
            written[i] = bare.get(i).modRevision() << PLACE_BITS | i;
        }
        Arrays.sort(written);
        for (int from = 0; from < written.length; from += TOGETHER) {
            long[] some = Arrays.copyOfRange(written, from, Math.min(written.length, from + TOGETHER));
            long first = revision(some[0]);
            long last = revision(some[some.length - 1]);
            if (last - first > (long) REVISIONS_PER_PAIR * some.length) {
                lookUp(some);
            } else if (!walk(some, first, last)) {
                lookUp(Arrays.stream(some)
                        .filter(each -> found[place(each)] == null)
                        .toArray());
            }
        }
        return found;
    }

    private static long revision(long written) {
        return written >>> PLACE_BITS;
    }

    private static int place(long written) {
        return (int) written & PAIRS_MAX - 1;
    }

    private byte[] row(int place) {
        var pair = bare.get(place);
        return ChangeKey.of(keyspace, pair.key().array(), pair.modRevision());
    }

    /// Loads the values of a group with one scan.
    ///
    /// @param some the packed pairs, sorted by revision like the rows
    /// @return false if the scan gave up because the revisions contain too many other changes
    private boolean walk(long[] some, long first, long last) {
        int next = 0;
        int stepsLeft = SCAN_STEPS_PER_PAIR * some.length;
        try (var cursor =
                engine.scan(Column.CHANGES, ChangeKey.from(keyspace, first), ChangeKey.from(keyspace, last + 1))) {
            while (next < some.length && cursor.next()) {
                if (--stepsLeft < 0) {
                    return false;
                }
                byte[] row = cursor.key();
                long revision = ChangeKey.revision(row);
                while (next < some.length && revision(some[next]) < revision) {
                    next++;
                }
                for (int i = next; i < some.length && revision(some[i]) == revision; i++) {
                    int place = place(some[i]);
                    stepsLeft--;
                    if (found[place] == null && Arrays.equals(row, row(place))) {
                        var head = ChangeRecord.decodeHead(cursor.valueHead(ChangeRecord.MAX_HEAD_BYTES));
                        memoryBudget.reserve(head.valueBytes());
                        byte[] value = cursor.valueFrom(head.headBytes());
                        found[place] = head.withValue(bare.get(place).key(), revision, value);
                        break;
                    }
                }
            }
        }
        return true;
    }

    private void lookUp(long[] some) {
        var rows = new ArrayList<byte[]>(some.length);
        for (long each : some) {
            rows.add(row(place(each)));
        }
        var records = engine.getAll(Column.CHANGES, rows);
        for (int i = 0; i < some.length; i++) {
            byte[] record = records.get(i);
            if (record != null) {
                memoryBudget.reserve(record.length);
                var pair = bare.get(place(some[i]));
                found[place(some[i])] = ChangeRecord.decodeHead(record).pair(pair.key(), pair.modRevision(), record);
            }
        }
    }
}
