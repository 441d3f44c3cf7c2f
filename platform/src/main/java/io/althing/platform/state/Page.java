package io.althing.platform.state;

import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A part of a list: see [Slice#page].
///
/// @param last the row after which the next page begins; null if this page is the last one
public record Page<K, V>(List<Row<K, V>> rows, @Nullable Row<K, V> last) {
    public Page {
        rows = List.copyOf(rows);
    }

    /// Returns what a client sends to get the next page, from any member; empty after the last page.
    public String token() {
        return last == null
                ? ""
                : Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(last.pair().key().array());
    }
}
