package io.althing.platform.state;

import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Declares how a team's rows in one state machine are exported, restored and deleted. Immutable.
///
/// A restore first writes the rows that differ, table by table. It begins with the tables that are
/// not declared here, and continues in the order of the declarations. So declare a table after the
/// tables that it refers to. The restore then deletes the surplus rows, in the opposite order.
///
/// A row can be refused because a row that it needs is not restored yet. So the whole restore is
/// repeated until it changes nothing.
public final class TeamRestore {

    /// Gives a row its restored value in the way that the feature's own operations would. It must
    /// write nothing if the row already has an equivalent value.
    public interface Rewriter<K, V> {
        /// @param value null to delete the row
        /// @throws RefusalException to leave the row as it is. The
        ///     operator sees the message
        void write(Workspace keys, K key, @Nullable V value);
    }

    /// The declarations for one table.
    public record Rule<K, V>(
            Table<K, V> table,
            Rewriter<K, V> rewriter,
            BiPredicate<KeyspaceView, Row<K, V>> isLive,
            BiFunction<KeyspaceView, Row<K, V>, V> exported) {
        static <K, V> Rule<K, V> plain(Table<K, V> table) {
            return new Rule<>(
                    table,
                    (keys, key, value) -> copy(table, keys, key, value),
                    (_, row) -> row.lease() != 0,
                    (_, row) -> row.value());
        }
    }

    private final List<Rule<?, ?>> rules;
    private final List<Table<?, ?>> derived;
    private final List<Table<?, ?>> lasting;

    private TeamRestore(List<Rule<?, ?>> rules, List<Table<?, ?>> derived, List<Table<?, ?>> lasting) {
        this.rules = rules;
        this.derived = derived;
        this.lasting = lasting;
    }

    public static TeamRestore of() {
        return new TeamRestore(List.of(), List.of(), List.of());
    }

    /// Puts a row as it is, or deletes it if the value is null.
    public static <K, V> void copy(Table<K, V> table, Workspace keys, K key, @Nullable V value) {
        if (value == null) {
            table.delete(keys, key);
        } else {
            table.put(keys, key, value);
        }
    }

    /// Leaves the current row as it is unless a condition holds. Call this in a [Rewriter].
    ///
    /// @param otherwise tells the operator why the row was left
    public static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw Refusal.Kind.FAILED_PRECONDITION.because(otherwise);
        }
    }

    /// Declares a table whose rows are copied as they are, to give it its place in the order.
    public <K, V> TeamRestore copied(Table<K, V> table) {
        return with(ruleOf(table));
    }

    /// Declares a table whose changes need code, for example to update counts or to notify clients.
    public <K, V> TeamRestore rewritten(Table<K, V> table, Rewriter<K, V> rewriter) {
        Rule<K, V> rule = ruleOf(table);
        return with(new Rule<>(table, rewriter, rule.isLive, rule.exported));
    }

    /// Declares which rows are *live*: they belong to a session or to unfinished work. Live rows
    /// are not exported, overwritten or deleted. By default, these are the rows with a lease.
    public <K, V> TeamRestore live(Table<K, V> table, BiPredicate<KeyspaceView, Row<K, V>> isLive) {
        Rule<K, V> rule = ruleOf(table);
        return with(new Rule<>(table, rule.rewriter, isLive, rule.exported));
    }

    /// Declares the value that an export has for a row, if that is not the stored value.
    public <K, V> TeamRestore exportedAs(Table<K, V> table, BiFunction<KeyspaceView, Row<K, V>, V> exported) {
        Rule<K, V> rule = ruleOf(table);
        return with(new Rule<>(table, rule.rewriter, rule.isLive, exported));
    }

    /// Declares tables that are not exported, because the rewriters of other tables maintain them.
    public TeamRestore derived(Table<?, ?>... tables) {
        return new TeamRestore(
                rules, Stream.concat(derived.stream(), Stream.of(tables)).toList(), lasting);
    }

    /// Declares tables from which a restore deletes no rows, because ids would be issued again. The
    /// deletion of a team's data does delete them.
    public TeamRestore lasting(Table<?, ?>... tables) {
        return new TeamRestore(
                rules,
                derived,
                Stream.concat(lasting.stream(), Stream.of(tables)).toList());
    }

    @SuppressWarnings("unchecked") // A rule has the types of its table.
    private <K, V> Rule<K, V> ruleOf(Table<K, V> table) {
        return (Rule<K, V>)
                rules.stream().filter(each -> each.table == table).findFirst().orElseGet(() -> Rule.plain(table));
    }

    private TeamRestore with(Rule<?, ?> rule) {
        var all = new ArrayList<>(rules);
        all.removeIf(each -> each.table == rule.table);
        all.add(rule);
        return new TeamRestore(all, derived, lasting);
    }

    /// Returns the rules of those of these tables that are exported, in the order of a restore.
    public List<Rule<?, ?>> inOrder(List<Table<?, ?>> named) {
        List<Rule<?, ?>> all = new ArrayList<>();
        for (Table<?, ?> table : named) {
            if (!derived.contains(table) && rules.stream().noneMatch(each -> each.table == table)) {
                all.add(Rule.plain(table));
            }
        }
        all.addAll(rules);
        return all;
    }

    public boolean isLasting(Table<?, ?> table) {
        return lasting.contains(table);
    }
}
