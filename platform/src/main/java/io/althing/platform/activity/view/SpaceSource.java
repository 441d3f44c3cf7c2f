package io.althing.platform.activity.view;

import io.althing.platform.activity.NameKind;
import io.althing.platform.state.Table;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Declares which rows hold the keys of one kind, for the view of the space.
///
/// @param separator the character at which names are divided into prefixes
/// @param parts the first part has one row for each name, and the others have further data
/// @param prefixOfTeam returns the prefix of a team's names from the name of the team, so that the
///     view need not read the rows of other teams. The result is empty if the rows are not sorted
///     by name
public record SpaceSource(
        NameKind kind, int stateMachine, char separator, List<Part> parts, UnaryOperator<String> prefixOfTeam) {

    /// Rows that belong to names, such as those of one table.
    ///
    /// @param ranges returns disjoint ranges that include the rows of all names with a prefix
    /// @param nameOf returns the name to which a row belongs, from the row's stored key
    public record Part(Function<Bytes, List<KeyRange>> ranges, UnaryOperator<Bytes> nameOf) {

        /// Creates the part for a table that is not sorted by name.
        public static <K> Part ofAll(Table<K, ?> table, Function<K, Bytes> nameOf) {
            return new Part(_ -> List.of(table.all().range()), row -> nameOf.apply(table.keyOf(row)));
        }
    }
}
