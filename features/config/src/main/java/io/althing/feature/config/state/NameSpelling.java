package io.althing.feature.config.state;

import io.althing.feature.config.state.model.NamespaceId;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Finds how a stored name is spelled, for protocols that do not distinguish upper from lower case
/// of the letters A to Z. The spelling that is asked for is preferred.
///
/// It needs no index: each read skips from a spelling to the next stored key, and from there to the
/// next spelling. It serves reads and is not used while the log is applied.
public final class NameSpelling {
    /// Of one search, which reads one key for each place where other names branch off. If there are
    /// more of those, only the spelling that is asked for is found.
    private static final int READS_MAX = 128;

    private static final int CASE_BIT = 0x20;

    private final KeyspaceView keys;

    NameSpelling(KeyspaceView keys) {
        this.keys = keys;
    }

    /// Returns the spelling of an application, environment, cluster or namespace; empty if there is
    /// none with this name.
    ///
    /// @param before the names in front of it, from the organisation on, spelled as they are stored
    public Optional<String> of(List<String> before, String name) {
        return find(ConfigKeys.prefix(ConfigKeys.CURRENT, before), name);
    }

    /// Returns the spelling of the public namespace with this name in the same environment.
    public Optional<String> ofPublic(NamespaceId id) {
        return find(ConfigKeys.prefix(ConfigKeys.PUBLIC, List.of(id.organisation(), id.environment())), id.name());
    }

    private Optional<String> find(byte[] prefix, String name) {
        if (!NamespaceId.isName(name)) {
            return Optional.empty();
        }
        byte[] letters = name.getBytes(StandardCharsets.UTF_8);
        // The zero byte at the end is that of the name.
        byte[] key = Arrays.copyOf(prefix, prefix.length + letters.length + 1);
        System.arraycopy(letters, 0, key, prefix.length, letters.length);
        if (!keys.rangeWithoutValues(KeyRange.prefix(Bytes.wrap(key)), 1).isEmpty()) {
            return Optional.of(name);
        }
        toUpperCase(key, prefix.length);
        Bytes end = KeyRange.prefix(Bytes.wrap(prefix)).to();
        for (int reads = 1; reads < READS_MAX; reads++) {
            var next = keys.rangeWithoutValues(new KeyRange(Bytes.wrap(key.clone()), end), 1);
            if (next.isEmpty()) {
                break;
            }
            byte[] stored = next.getFirst().key().array();
            if (!skipTo(stored, key, prefix.length)) {
                break;
            }
            if (stored.length >= key.length && Arrays.equals(key, 0, key.length, stored, 0, key.length)) {
                return Optional.of(new String(key, prefix.length, letters.length, StandardCharsets.UTF_8));
            }
        }
        return Optional.empty();
    }

    /// Changes the key to its first spelling that the stored key begins with, or that follows the
    /// stored key. Returns false if there is none.
    ///
    /// @param from where the name begins
    private static boolean skipTo(byte[] stored, byte[] key, int from) {
        toUpperCase(key, from);
        int at = from;
        while (at < key.length && at < stored.length && key[at] == upperCase(stored[at])) {
            key[at] = stored[at];
            at++;
        }
        if (at == key.length || at == stored.length || Byte.compareUnsigned(key[at], stored[at]) > 0) {
            return true;
        }
        for (; at >= from; at--) {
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
