package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigTables.CURRENT;
import static io.althing.feature.config.state.ConfigTables.PUBLIC_OWNERS;

import io.althing.feature.config.state.ConfigTables.PublicName;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.state.Table;
import io.althing.store.module.KeyspaceView;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Finds the stored spelling of a name, for protocols that ignore the case of the letters A to Z.
/// If several spellings are stored, the requested one is preferred.
///
/// The search needs no index. It alternates between reading the first stored key at or after a
/// candidate spelling, and computing the first spelling at or after that key. It is used only for
/// reads, never while the log is applied.
public final class NameSpelling {
    /// The maximum number of keys that one search reads. A search reads about one key for each
    /// position at which other stored names diverge from the name. If it needs more reads, it finds
    /// only the exact spelling that was requested.
    private static final int READS_MAX = 128;

    private static final int CASE_BIT = 0x20;

    private final KeyspaceView keys;

    NameSpelling(KeyspaceView keys) {
        this.keys = keys;
    }

    /// Returns the stored spelling of the name of an application, environment, cluster or
    /// namespace; empty if no spelling of it is stored.
    ///
    /// @param before the preceding names of the path, starting with the organisation, in their
    ///     stored spelling
    public Optional<String> of(List<String> before, String name) {
        return find(CURRENT, before, name, id -> id.names().get(before.size()));
    }

    /// Returns the spelling of the public namespace with this name in the same environment.
    public Optional<String> ofPublic(NamespaceId id) {
        return find(PUBLIC_OWNERS, List.of(id.organisation(), id.environment()), id.name(), PublicName::name);
    }

    private <K> Optional<String> find(Table<K, ?> table, List<String> before, String name, Function<K, String> nameOf) {
        var all = table.where(before.toArray());
        return find(
                name,
                from -> all.from(Stream.concat(before.stream(), Stream.of(from)).toArray()).keys(keys, 1).stream()
                        .map(nameOf)
                        .findFirst());
    }

    /// Returns the stored spelling of a name; empty if none is found.
    ///
    /// @param ceiling returns the first stored name that is not less than its argument, in UTF-8
    ///     byte order
    static Optional<String> find(String name, Function<String, Optional<String>> ceiling) {
        if (!NamespaceId.isName(name)) {
            return Optional.empty();
        }
        if (ceiling.apply(name).equals(Optional.of(name))) {
            return Optional.of(name);
        }
        byte[] key = terminated(name);
        toUpperCase(key, 0);
        for (int reads = 1; reads < READS_MAX; reads++) {
            var stored = ceiling.apply(new String(key, 0, key.length - 1, StandardCharsets.UTF_8));
            if (stored.isEmpty() || !skipTo(terminated(stored.get()), key)) {
                break;
            }
            if (Arrays.equals(key, terminated(stored.get()))) {
                return stored;
            }
        }
        return Optional.empty();
    }

    /// Returns the name's bytes followed by a zero byte. Names contain no zero, so no terminated
    /// name is a prefix of another.
    private static byte[] terminated(String name) {
        return (name + '\0').getBytes(StandardCharsets.UTF_8);
    }

    /// Changes the case of the letters in `key` to give the first spelling that is not less than
    /// `stored`. Returns false if there is no such spelling.
    private static boolean skipTo(byte[] stored, byte[] key) {
        toUpperCase(key, 0);
        int at = 0;
        while (at < key.length && at < stored.length && key[at] == upperCase(stored[at])) {
            key[at] = stored[at];
            at++;
        }
        if (at == key.length || at == stored.length || Byte.compareUnsigned(key[at], stored[at]) > 0) {
            return true;
        }
        for (; at >= 0; at--) {
            if (key[at] >= 'A' && key[at] <= 'Z' && (key[at] | CASE_BIT) > Byte.toUnsignedInt(stored[at])) {
                key[at] ^= CASE_BIT;
                toUpperCase(key, at + 1);
                return true;
            }
        }
        return false;
    }

    private static void toUpperCase(byte[] key, int from) {
        for (int at = from; at < key.length; at++) {
            key[at] = upperCase(key[at]);
        }
    }

    private static byte upperCase(byte each) {
        return each >= 'a' && each <= 'z' ? (byte) (each ^ CASE_BIT) : each;
    }
}
