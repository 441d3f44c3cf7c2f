package io.althing.golden;

import io.althing.platform.feature.Features;
import io.althing.platform.state.Table;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.Store;
import io.althing.store.StoreSnapshot;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.KeyspaceId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A change of a key in the history of a store.
///
/// @param machine null for a key of clients
record StoredVersion(@Nullable TypedStateMachine<?> machine, KeyValue pair, boolean isDelete) {
    static List<TypedStateMachine<?>> machines() {
        return Features.stateMachines().all().stream()
                .<TypedStateMachine<?>>map(machine -> (TypedStateMachine<?>) machine)
                .toList();
    }

    /// Returns the changes since the last compaction, by revision.
    static List<StoredVersion> allOf(Store store) throws IOException {
        var all = new ArrayList<StoredVersion>();
        try (StoreSnapshot snapshot = store.snapshot()) {
            snapshot.versions(KeyspaceId.CLIENTS, (pair, isDelete) -> all.add(new StoredVersion(null, pair, isDelete)));
            for (var machine : machines()) {
                snapshot.versions(
                        machine.number(), (pair, isDelete) -> all.add(new StoredVersion(machine, pair, isDelete)));
            }
        }
        return all.stream()
                .filter(version -> version.pair.modRevision() > store.compactedRevision())
                .sorted(Comparator.comparingLong(version -> version.pair.modRevision()))
                .toList();
    }

    @Nullable
    Table<?, ?> table() {
        return machine == null
                ? null
                : machine.tables().stream()
                        .filter(table -> table.has(pair.key()))
                        .findFirst()
                        .orElse(null);
    }

    @Override
    public String toString() {
        String place = machine == null ? "the keys of clients" : "the table " + table() + " of " + machine.name();
        return "revision %d %s \"%s\" in %s, with the value \"%s\" and lease %x"
                .formatted(
                        pair.modRevision(),
                        isDelete ? "deletes" : "puts",
                        show(pair.key()),
                        place,
                        show(pair.value()),
                        pair.lease());
    }

    private static String show(Bytes bytes) {
        var text = new StringBuilder();
        for (byte each : bytes.array()) {
            text.append(each >= ' ' && each <= '~' ? Character.toString(each) : "\\x%02x".formatted(each));
        }
        return text.toString();
    }
}
