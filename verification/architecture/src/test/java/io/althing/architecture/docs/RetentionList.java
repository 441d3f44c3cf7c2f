package io.althing.architecture.docs;

import io.althing.architecture.docs.GeneratedList.Row;
import io.althing.platform.feature.Features;
import io.althing.platform.state.Retention;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.module.StateMachineModule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Locale;

/// Reads what removes the rows of each table. Tables with the same declaration share a row.
final class RetentionList {
    /// The sample feature is on the class path of these tests, but a server does not have it.
    private static final String EXAMPLE = "todo";

    private RetentionList() {}

    static GeneratedList read() {
        var rows = new ArrayList<Row>();
        for (StateMachineModule module : Features.stateMachines().all()) {
            if (module.name().equals(EXAMPLE)) {
                continue;
            }
            var tables = new LinkedHashMap<Retention, String>();
            ((TypedStateMachine<?>) module)
                    .retentions()
                    .forEach((table, retention) -> tables.merge(retention, table.toString(), (a, b) -> a + ", " + b));
            tables.forEach((retention, names) -> rows.add(Row.of(
                    module.name(),
                    module.name(),
                    names,
                    kind(retention),
                    (retention.rule() + " " + retention.harmless()).strip())));
        }
        rows.sort(Comparator.comparing(Row::name));
        return new GeneratedList("| area | tables | removed by | rule |\n|---|---|---|---|", rows, "");
    }

    private static String kind(Retention retention) {
        return switch (retention.kind()) {
            case USERS -> "users";
            case AUTOMATIC -> "the cluster";
            case LIMITED -> String.format(Locale.ROOT, "a limit of %,d", retention.rowsMax());
        };
    }
}
