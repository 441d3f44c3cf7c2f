package io.althing.platform.state;

import java.util.List;

/// A part of a list: see [Slice#page].
///
/// @param token what a client sends to get the next page, from any member; empty after the last page
public record Page<K, V>(List<Row<K, V>> rows, String token) {
    public Page {
        rows = List.copyOf(rows);
    }

    /// Returns the token that continues after a row which the caller may read.
    public static String tokenAfter(Row<?, ?> row) {
        return PageTokens.plain(row.pair().key());
    }
}
