package io.althing.platform.team;

import io.althing.platform.encoding.ValueCodec;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.RefusalException;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.platform.state.Table;
import io.althing.platform.state.TeamRestore;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.StoreView;
import io.althing.store.auth.DerivedNames;
import io.althing.store.auth.Team;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Exports, restores and deletes the rows of a team in the tables of one state machine. The
/// feature's [TeamRows] say which rows belong to the team, and its [TeamRestore] says how they are
/// written.
public final class TeamTables {

    /// One step of a restore or a deletion. It is stored in the log.
    ///
    /// @param isErasure whether the step belongs to the deletion of all of the team's data
    public record Step(String team, String table, boolean isErasure, List<TeamPart.StoredRow> rows) {}

    /// The result of a [Step].
    ///
    /// @param done how many of the first rows were dealt with; the others must be sent again
    /// @param left the number of rows that were left as they are, for each reason
    public record Rewritten(int done, int changed, SortedMap<String, Integer> left) implements ModuleResponse {}

    private static final ValueCodec<Step> STEPS = new ValueCodec<>(Step.class);
    private static final String FOREIGN = "the row is not the team's, or the row that it depends on is missing";

    private final TypedStateMachine<?> machine;
    private final TeamNames names;
    private final TeamRows rows;
    private final TeamRestore restore;
    private final List<TeamRestore.Rule<?, ?>> rules;

    public TeamTables(TypedStateMachine<?> machine, TeamNames names, TeamRows rows, TeamRestore restore) {
        this.machine = machine;
        this.names = names;
        this.rows = rows;
        this.restore = restore;
        this.rules = restore.inOrder(machine.tables().stream()
                .filter(table -> rows.kindOf(table) == TeamRows.Kind.NAMED)
                .toList());
    }

    /// Makes the state machine accept the commands of [#command].
    public void install() {
        machine.applyTeamDataWith(this::apply);
    }

    List<TeamPart> parts() {
        return rules.stream().<TeamPart>map(rule -> new OfTable<>(rule)).toList();
    }

    private final class OfTable<K, V> implements TeamPart {
        private final TeamRestore.Rule<K, V> rule;

        OfTable(TeamRestore.Rule<K, V> rule) {
            this.rule = rule;
        }

        @Override
        public String name() {
            return machine.name() + "/" + rule.table();
        }

        @Override
        public boolean existsAt(int featureLevel) {
            return rule.table().existsAt(featureLevel);
        }

        @Override
        public RowPage read(StoreView store, Team team, Bytes from) {
            return store.read(machine.number(), keys -> read(keys, team, from));
        }

        private RowPage read(KeyspaceView keys, Team team, Bytes from) {
            Table<K, V> table = rule.table();
            KeyRange all = table.all().range();
            var rest = new Slice<>(table, new KeyRange(from.compareTo(all.from()) > 0 ? from : all.from(), all.to()));
            List<StoredRow> found = new ArrayList<>();
            int examined = 0;
            long bytes = 0;
            for (var each = rest.scan(keys).iterator(); each.hasNext(); examined++) {
                Row<K, V> row = each.next();
                Bytes key = table.bytesOf(row.key());
                if (examined == RowPage.EXAMINED_MAX || bytes >= RowPage.BYTES_MAX) {
                    return new RowPage(found, key);
                }
                if (owns(team, table, keys, row)) {
                    Bytes value = rule.isLive().test(keys, row)
                            ? null
                            : table.encode(rule.exported().apply(keys, row));
                    found.add(new StoredRow(key, value));
                    bytes += key.length() + (value == null ? 0 : value.length());
                }
            }
            return new RowPage(found, null);
        }
    }

    private boolean owns(Team team, Table<?, ?> table, KeyspaceView keys, Row<?, ?> row) {
        return rows.permissionKey(table, keys, row) instanceof Bytes key
                && names.owns(team, keys.featureLevel() < FeatureLevel.SECOND ? key : DerivedNames.ownerFirst(key));
    }

    /// Returns the command for a step, or null if the part is no table of this state machine.
    ///
    /// @throws IllegalArgumentException if a row is malformed
    public Command.@Nullable ModuleRequest command(
            Team team, String part, boolean isErasure, List<TeamPart.StoredRow> changes) {
        for (TeamRestore.Rule<?, ?> rule : rules) {
            if (part.equals(machine.name() + "/" + rule.table())) {
                int level = changes.stream()
                        .mapToInt(row -> check(part, rule.table(), row))
                        .reduce(FeatureLevel.FIRST, Math::max);
                var step = new Step(team.name(), rule.table().toString(), isErasure, changes);
                return Command.ModuleRequest.ofTeamData(machine.number(), STEPS.encodeRequest(step, level));
            }
        }
        return null;
    }

    /// Returns the feature level that the row needs. An older member would stop at the row.
    private static <K, V> int check(String part, Table<K, V> table, TeamPart.StoredRow row) {
        try {
            if (!table.has(row.key()) || !table.bytesOf(table.keyOf(row.key())).equals(row.key())) {
                throw new IllegalStateException("its key is not of this table");
            }
            V value = row.value() instanceof Bytes bytes
                    ? decode(table, row.key(), bytes).value()
                    : null;
            return table.levelOf(table.keyOf(row.key()), value);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "a row of " + part + " is malformed, or is from a later version: " + e.getMessage(), e);
        }
    }

    private static <K, V> Row<K, V> decode(Table<K, V> table, Bytes key, Bytes value) {
        return table.rowOf(new KeyValue(key, 0, 0, 0, value, 0));
    }

    /// Returns the refusal of a step for a team that is not frozen.
    public static Refusal notFrozen(Team team) {
        return new Refusal(
                Refusal.Kind.FAILED_PRECONDITION,
                "the team " + team.name() + " is not frozen, so its data cannot be rewritten: run the command again");
    }

    private ModuleResponse apply(Bytes request, Workspace keys) {
        Step step = STEPS.decodeRequest(request, keys.budget());
        var team = new Team(step.team());
        if (!keys.auth().teams().isFrozen(team)) {
            return notFrozen(team);
        }
        TeamRestore.Rule<?, ?> rule = rules.stream()
                .filter(each -> each.table().toString().equals(step.table()))
                .findFirst()
                .orElseThrow();
        var left = new TreeMap<String, Integer>();
        int done = 0;
        int changed = 0;
        for (; done < step.rows().size() && (done == 0 || !keys.budget().isSpent()); done++) {
            TeamPart.StoredRow row = step.rows().get(done);
            Runnable undo = keys.savepoint();
            try {
                KeyValue before = keys.get(row.key());
                write(rule, keys, step, row);
                changed += Objects.equals(before, keys.get(row.key())) ? 0 : 1;
            } catch (RefusalException e) {
                undo.run();
                left.merge(e.refusal().message(), 1, Integer::sum);
            }
        }
        return new Rewritten(done, changed, left);
    }

    /// Both the current row and the new row must be the team's, because a key need not contain the
    /// name of its team.
    private <K, V> void write(TeamRestore.Rule<K, V> rule, Workspace keys, Step step, TeamPart.StoredRow change) {
        var team = new Team(step.team());
        Table<K, V> table = rule.table();
        K key = table.keyOf(change.key());
        Row<K, V> current = table.row(keys, key);
        if (current != null) {
            TeamRestore.require(owns(team, table, keys, current), FOREIGN);
            TeamRestore.require(!rule.isLive().test(keys, current), "a session or unfinished work is using the row");
        }
        if (change.value() instanceof Bytes value) {
            Row<K, V> wanted = decode(table, change.key(), value);
            TeamRestore.require(owns(team, table, keys, wanted), FOREIGN);
            rule.rewriter().write(keys, key, wanted.value());
        } else if (current != null) {
            TeamRestore.require(
                    step.isErasure() || !restore.isLasting(table),
                    "the row is newer, and stays so that its ids are not used again");
            rule.rewriter().write(keys, key, null);
        }
    }
}
