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
/// It needs no index: it follows the sorted keys letter by letter, in both cases.
public final class NameSpelling {
    /// Of one search. A name needs at most two for each byte, unless many other names begin with
    /// the same letters in different cases.
    private static final int READS_MAX = 4_096;

    private static final int CASE_BIT = 0x20;

    private final KeyspaceView keys;
    private int reads;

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
        reads = 0;
        return exists(key, key.length) || respell(key, prefix.length)
                ? Optional.of(new String(key, prefix.length, letters.length, StandardCharsets.UTF_8))
                : Optional.empty();
    }

    /// Changes the case of letters from this position on until a stored key begins with the key.
    private boolean respell(byte[] key, int from) {
        int at = from;
        while (at < key.length && !isLetter(key[at])) {
            at++;
        }
        if (at == key.length) {
            return exists(key, key.length);
        }
        for (int i = 0; i < 2; i++) {
            if (exists(key, at + 1) && respell(key, at + 1)) {
                return true;
            }
            key[at] ^= CASE_BIT;
        }
        return false;
    }

    private static boolean isLetter(byte each) {
        return each >= 'a' && each <= 'z' || each >= 'A' && each <= 'Z';
    }

    private boolean exists(byte[] key, int length) {
        return ++reads <= READS_MAX
                && !keys.rangeWithoutValues(KeyRange.prefix(Bytes.wrap(Arrays.copyOf(key, length))), 1)
                        .isEmpty();
    }
}
