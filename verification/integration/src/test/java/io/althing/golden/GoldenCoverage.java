package io.althing.golden;

import io.althing.feature.redis.state.data.RedisTables;
import io.althing.platform.feature.Features;
import io.althing.platform.state.Subspace;
import io.althing.platform.state.Table;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.SiteChange;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the commands, operations, stored records and tables that no golden directory has.
final class GoldenCoverage {
    private final Set<Class<?>> records = new HashSet<>();
    private final Set<Table<?, ?>> tables = new HashSet<>();

    /// Counts what an accepted command consists of.
    void addAccepted(Command command) {
        add(command);
    }

    /// Counts the records of all rows in the history of a store, and the tables that have rows at
    /// its end.
    void addRows(Store store) throws IOException {
        for (StoredVersion version : StoredVersion.allOf(store)) {
            if (!version.isDelete() && version.table() instanceof Table<?, ?> table && !hasSubspaces(table)) {
                add(table.rowOf(version.pair()).key());
                add(table.rowOf(version.pair()).value());
            }
        }
        for (var machine : StoredVersion.machines()) {
            machine.tables().stream()
                    .filter(table -> !table.all().isEmpty(store.keys(machine.number())))
                    .forEach(tables::add);
        }
    }

    /// The rows of this table are those of the registry's tables, behind the name of a data centre.
    private static boolean hasSubspaces(Table<?, ?> table) {
        return table.toString().equals("registries");
    }

    private void add(@Nullable Object value) {
        if (value instanceof Command.ModuleRequest request
                && Features.stateMachines().find(request.module()) instanceof TypedStateMachine<?> machine) {
            add(machine.operationOf(request));
        }
        switch (value) {
            case Collection<?> elements -> elements.forEach(this::add);
            case Map<?, ?> map -> add(List.of(map.keySet(), map.values()));
            case Record record -> {
                records.add(record.getClass());
                Stream.of(record.getClass().getRecordComponents()).forEach(part -> add(valueOf(part, record)));
            }
            case null, default -> {}
        }
    }

    private static @Nullable Object valueOf(RecordComponent part, Record record) {
        try {
            var accessor = part.getAccessor();
            accessor.setAccessible(true);
            return accessor.invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot read " + part, e);
        }
    }

    List<String> missing() {
        var types = new ArrayList<Class<?>>(List.of(Command.class, KeyOperation.class));
        var missing = new TreeSet<String>();
        for (var machine : StoredVersion.machines()) {
            types.addAll(machine.schema().types());
            machine.tables().stream()
                    .filter(table -> !tables.contains(table))
                    // Its row exists only right after the rise of the level. The replayed log writes that row.
                    .filter(table -> table != RedisTables.CONVERSION)
                    // Its rows move to another table within a second. The replayed log writes such rows.
                    .filter(table -> !table.toString().equals("quick transactions"))
                    .forEach(table -> missing.add("a row in the table " + table + " of " + machine.name()));
        }
        types.stream()
                .flatMap(GoldenCoverage::withSubtypes)
                // They need a second cluster. StandbyStoreTest fixes their bytes.
                .filter(type -> !SiteChange.class.isAssignableFrom(type))
                // The scenario compacts the history of that row, which is still part of the state hash.
                .filter(type -> type != RedisTables.Conversion.class)
                // Subspace.Rows only marks a table, and is not stored.
                .filter(type -> type.isRecord() && !records.contains(type) && type != Subspace.Rows.class)
                .forEach(type -> missing.add(type.getName()));
        return List.copyOf(missing);
    }

    private static Stream<Class<?>> withSubtypes(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(GoldenCoverage::withSubtypes)
                : Stream.of(type);
    }
}
