package io.althing.platform.state;

import java.util.List;

/// One page of a list, as [Slice#page] returns it.
///
/// @param token the token that a client sends to any member to get the next page; empty on the last
///     page
public record Page<K, V>(List<Row<K, V>> rows, String token) {
    public Page {
        rows = List.copyOf(rows);
    }

    /// Returns a token that continues the list after a row. The token reveals the row's key, so use
    /// it only for a row that the caller may read.
    public static String tokenAfter(Row<?, ?> row) {
        return PageTokens.plain(row.pair().key());
    }
}
