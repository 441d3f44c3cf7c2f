package io.althing.simulation.check;

import io.althing.platform.feature.Features;
import io.althing.platform.state.Retention;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.Store;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks that the stored data has stopped growing. It takes one sample a day, and compares the
/// mean of the last quarter of the samples with the mean of the quarter before.
public final class GrowthCheck {
    /// The growth that is tolerated, because faults make clients repeat requests.
    private static final double GROWTH_MAX = 1.1;

    private static final int SPARE_ROWS = 2;
    private static final int SPARE_BYTES = 256;

    /// The totals of one sample.
    ///
    /// @param rows the live rows of all keyspaces, including indexes
    /// @param limitedRows the part of `rows` that is in tables with a fixed limit
    /// @param engineRows all rows of the storage engine, including old versions and index pages
    public record Totals(long rows, long bytes, long limitedRows, long leases, long engineRows, long engineBytes) {}

    private record Series(long spare, List<Long> values) {
        double mean(int quartersAgo) {
            int quarter = values.size() / 4;
            int end = values.size() - quartersAgo * quarter;
            return values.subList(end - quarter, end).stream()
                    .mapToLong(each -> each)
                    .average()
                    .orElse(0);
        }
    }

    private final SortedMap<String, Series> series = new TreeMap<>();
    private final Set<String> problems = new TreeSet<>();

    /// Takes a sample of a store.
    public Totals sample(Store store) {
        long rows = 0;
        long bytes = 0;
        long limitedRows = 0;
        for (StateMachineModule module : Features.stateMachines().all()) {
            KeyspaceView keys = store.keys(module.number());
            // This also proves that the indexes match their tables, so that only the tables need to be measured.
            module.checkInvariants(keys);
            rows += keys.count(new KeyRange(Bytes.EMPTY, null));
            bytes += keys.liveBytes();
            if (module instanceof TypedStateMachine<?> machine) {
                limitedRows += sample(machine, keys);
            }
        }
        var clientKeys = store.rangeUnchecked(RangeQuery.of(new KeyRange(Bytes.EMPTY, null)))
                .pairs();
        add("etcd's keys", clientKeys);
        add("the number of leases", SPARE_ROWS, store.leaseCount());
        return sampleEngine(store, rows + clientKeys.size(), bytes + bytesOf(clientKeys), limitedRows);
    }

    /// Measures the tables of a state machine, and returns the number of rows in limited tables. A
    /// limited table may need longer than a run to fill up, so it is compared with its limit.
    private long sample(TypedStateMachine<?> machine, KeyspaceView keys) {
        long limitedRows = 0;
        for (var entry : machine.retentions().entrySet()) {
            String name = "the table \"" + entry.getKey() + "\" of " + machine.name();
            List<KeyValue> pairs = keys.range(entry.getKey().all().range(), Integer.MAX_VALUE);
            if (entry.getValue().kind() == Retention.Kind.LIMITED) {
                limitedRows += pairs.size();
                if (pairs.size() > entry.getValue().rowsMax()) {
                    problems.add(name + " has exceeded its limit of "
                            + entry.getValue().rowsMax() + " rows");
                }
            } else {
                add(name, pairs);
            }
        }
        return limitedRows;
    }

    /// Measures the engine in proportion to the live data, which grows while limited tables fill
    /// up.
    private Totals sampleEngine(Store store, long rows, long bytes, long limitedRows) {
        long engineRows = 0;
        long engineBytes = 0;
        for (Column column : Column.values()) {
            try (Engine.Cursor cursor = store.engine().scan(column, new byte[0], null)) {
                while (cursor.next()) {
                    engineRows++;
                    engineBytes += cursor.key().length + cursor.value().length;
                }
            }
        }
        add("the number of the engine's rows for 100 live rows", 0, 100 * engineRows / Math.max(1, rows));
        add("the number of the engine's bytes for 100 live bytes", 0, 100 * engineBytes / Math.max(1, bytes));
        return new Totals(rows, bytes, limitedRows, store.leaseCount(), engineRows, engineBytes);
    }

    private void add(String name, List<KeyValue> pairs) {
        add("the number of rows in " + name, SPARE_ROWS, pairs.size());
        add("the number of bytes in " + name, SPARE_BYTES, bytesOf(pairs));
    }

    private static long bytesOf(List<KeyValue> pairs) {
        return pairs.stream()
                .mapToLong(pair -> pair.key().length() + pair.value().length())
                .sum();
    }

    private void add(String name, long spare, long value) {
        series.computeIfAbsent(name, _ -> new Series(spare, new ArrayList<>()))
                .values
                .add(value);
    }

    /// Returns one sentence for each figure that still grows. The list is empty if all are flat.
    public List<String> problems() {
        var all = new ArrayList<>(problems);
        series.forEach((name, each) -> {
            if (each.mean(0) > each.mean(1) * GROWTH_MAX + each.spare) {
                all.add(String.format(Locale.ROOT, "%s grows from %.0f to %.0f", name, each.mean(1), each.mean(0)));
            }
        });
        return all;
    }
}
