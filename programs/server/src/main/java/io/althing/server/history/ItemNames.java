package io.althing.server.history;

import io.althing.platform.state.Table;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.data.Bytes;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Names stored rows for an operator. The names come from the declarations of the tables, so a new
/// feature needs no code here.
record ItemNames(StateMachineModules modules) {
    /// The text of a record, such as `Offset[topic=orders, queue=3]`.
    private static final Pattern RECORD = Pattern.compile("(?s)\\w+\\[(.*)]");

    record Item(String kind, String name) {}

    /// Returns null for the row of an index.
    @Nullable
    Item of(int keyspace, Bytes key) {
        StateMachineModule module = modules.find(keyspace);
        if (module == null) {
            return new Item("key", key.toString());
        }
        if (module instanceof TypedStateMachine<?> typed) {
            for (Table<?, ?> table : typed.tables()) {
                if (table.has(key)) {
                    return table.hasRetention() ? new Item(module.name() + "/" + table, nameOf(table, key)) : null;
                }
            }
        }
        return new Item(module.name(), key.toString());
    }

    private static String nameOf(Table<?, ?> table, Bytes key) {
        Object decoded;
        try {
            decoded = table.keyOf(key);
        } catch (IllegalArgumentException _) {
            // The key of a row in a nested keyspace continues after the table's own key.
            return key.toString();
        }
        return decoded instanceof Record ? RECORD.matcher(decoded.toString()).replaceFirst("$1") : decoded.toString();
    }
}
