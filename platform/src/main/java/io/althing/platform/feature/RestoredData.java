package io.althing.platform.feature;

import io.althing.api.mapping.Plural;
import io.althing.platform.read.OwnState;
import io.althing.platform.secret.MasterKeys;
import io.althing.platform.secret.StoredDataKey;
import io.althing.platform.state.Table;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.StoreView;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.memory.HeapShare;
import io.althing.store.module.StateMachineModule;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The data of a restored cluster, which `ctl backup drill` passes to [Feature#checkRestored].
///
/// @param store the store of a running member that has no clients and runs no controllers
/// @param masterKeys the master keys that the operator has given; null for none
public record RestoredData(StoreView store, @Nullable MasterKeys masterKeys) {
    private static final int BATCH_ROWS = 32;
    private static final int NAMED_TABLES_MAX = 3;

    /// The most data whose invariants are checked. Decoded rows are several times as large as
    /// stored ones.
    private static final long INVARIANTS_BYTES_MAX = HeapShare.WORK.bytes() / 5;

    private static final long INVARIANTS_ROWS_MAX = HeapShare.WORK.bytes() / 1024;

    /// Checks what a feature declares. It decodes every row of the feature's state machines, checks
    /// their invariants, and decrypts the feature's [Feature#dataKeys].
    ///
    /// @return one line that says what was found
    /// @throws IOException if a check fails; the message has the cause
    public String check(Feature feature) throws IOException {
        var rowsByTable = new TreeMap<String, Long>();
        long rows = 0;
        boolean isComplete = true;
        try {
            for (StateMachineModule machine : feature.stateMachines()) {
                rows += readRows(machine, rowsByTable);
                isComplete &= checkInvariants(machine);
            }
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new IOException(String.valueOf(e.getMessage()), e);
        }
        List<String> found =
                new ArrayList<>(List.of(rows == 0 ? "no data" : Plural.of(rows, "row") + largest(rowsByTable)));
        if (!isComplete) {
            found.add("too large for this heap to check the invariants between rows");
        }
        List<StoredDataKey> dataKeys = OwnState.read(() -> feature.dataKeys(store));
        for (StoredDataKey each : dataKeys) {
            decrypt(each);
        }
        if (!dataKeys.isEmpty()) {
            found.add(Plural.of(dataKeys.size(), "data key") + " decrypted");
        }
        return String.join("; ", found);
    }

    /// Reads each batch from the newest state, because a view must not be kept for long.
    private long readRows(StateMachineModule machine, Map<String, Long> rowsByTable) {
        long rows = 0;
        for (Bytes from = Bytes.EMPTY; from != null; ) {
            var rest = new KeyRange(from, null);
            List<KeyValue> batch = store.read(machine.number(), keys -> keys.range(rest, BATCH_ROWS));
            if (machine instanceof TypedStateMachine<?> typed) {
                for (KeyValue pair : batch) {
                    Table<?, ?> table = typed.checkRow(pair);
                    if (table.hasRetention()) {
                        rowsByTable.merge(table.toString(), 1L, Long::sum);
                    }
                }
            }
            rows += batch.size();
            from = batch.isEmpty()
                    ? null
                    : KeyRange.single(batch.getLast().key()).to();
        }
        return rows;
    }

    /// Returns false without a check if the data is too large, because the check loads whole
    /// tables.
    private boolean checkInvariants(StateMachineModule machine) {
        return store.read(machine.number(), keys -> {
            boolean fits = keys.liveBytes() <= INVARIANTS_BYTES_MAX
                    && keys.count(new KeyRange(Bytes.EMPTY, null)) <= INVARIANTS_ROWS_MAX;
            if (fits) {
                machine.checkInvariants(keys);
            }
            return fits;
        });
    }

    private static String largest(Map<String, Long> rowsByTable) {
        return rowsByTable.isEmpty()
                ? ""
                : rowsByTable.entrySet().stream()
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(NAMED_TABLES_MAX)
                        .map(each -> each.getKey() + " " + each.getValue())
                        .collect(Collectors.joining(", ", ", most in ", ""));
    }

    private void decrypt(StoredDataKey dataKey) throws IOException {
        String needs = "its secrets need the master key " + dataKey.masterKey();
        if (masterKeys == null) {
            throw new IOException(needs + ": pass that key with --secret-keys");
        }
        try {
            masterKeys.unwrap(dataKey.masterKey(), dataKey.wrapped().array());
        } catch (IOException e) {
            throw new IOException(needs + ", but " + e.getMessage(), e);
        }
    }
}
