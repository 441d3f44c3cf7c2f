package io.althing.feature.consul.state;

import static io.althing.feature.consul.state.ConsulTables.ENTRIES;

import io.althing.platform.state.PageTokens;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One page of the list of keys that begin with a prefix.
///
/// @param token the token that requests the next page; empty on the last page. It is encrypted, so
///     it reveals no key to the caller
public record KeyPage(List<Item> items, String token) {
    @Limit(
            of = "keys and values that one page of a list of keys reads",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "the page is shorter, and has a token for the next")
    private static final int BYTES_MAX = 1 << 20;

    /// The maximum length of a separator. Searching a key for the separator can take time
    /// proportional to the product of both lengths.
    @Limit(of = "separator in a list of keys", per = Limit.Per.REQUEST, unit = Limit.Unit.CHARACTERS)
    private static final int SEPARATOR_LENGTH_MAX = 64;

    /// A key or a folder in the list.
    ///
    /// @param entry the entry of the key; null for a folder
    public record Item(String name, @Nullable KvEntry entry) {}

    /// Reads one page of the keys that the caller may read. A folder is listed only if the caller
    /// may read a key in it.
    ///
    /// @param separator the end of a folder's name; empty for a list without folders
    /// @param token the token of the previous page; empty for the first page
    /// @throws IllegalArgumentException if the token is not from this list, or the separator is too
    ///     long
    public static KeyPage read(
            KeyspaceView keys, String prefix, String separator, String token, int limit, Predicate<String> mayRead) {
        checkSeparator(separator);
        var rest = ENTRIES.startingWith(prefix);
        rest = token.isEmpty() ? rest : rest.from(firstKey(keys, token));
        var items = new ArrayList<Item>();
        long bytes = 0;
        int examined = 0;
        for (var row = rest.first(keys); row != null; row = rest.first(keys)) {
            String key = row.key();
            boolean isReadable = mayRead.test(key);
            if (++examined > PageTokens.SCAN_MAX || isReadable && (items.size() >= limit || bytes > BYTES_MAX)) {
                return new KeyPage(items, PageTokens.sealed(Bytes.utf8(key), keys.secret()));
            }
            rest = rest.after(key);
            int end = separator.isEmpty() || !isReadable ? -1 : key.indexOf(separator, prefix.length());
            if (end >= 0) {
                String folder = key.substring(0, end + separator.length());
                items.add(new Item(folder, null));
                bytes += folder.length();
                rest = rest.beyond(ENTRIES.startingWith(folder));
            } else if (isReadable) {
                items.add(new Item(key, KvEntry.of(row)));
                bytes += key.length() + row.value().value().length();
            }
        }
        return new KeyPage(items, "");
    }

    /// Checks the length of a separator.
    ///
    /// @throws IllegalArgumentException if the separator is too long
    public static void checkSeparator(String separator) {
        if (separator.length() > SEPARATOR_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "the separator has more than " + SEPARATOR_LENGTH_MAX + " characters: use a shorter one");
        }
    }

    private static String firstKey(KeyspaceView keys, String token) {
        try {
            return new String(PageTokens.keyOf(token, keys.secret()).array(), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the page token is not from this list: send the one of the last page, or none", e);
        }
    }
}
