package io.althing.store.module;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Finds keys without regard to case, for protocols whose names ignore it. It needs no index: it
/// tries both cases letter by letter, and gives up a spelling as soon as no key begins with it. Only
/// the letters of ASCII have a case here, so the result does not depend on the version of Unicode.
public final class Spellings {
    private static final int LOWER_CASE_BIT = 0x20;

    private final KeyspaceView keys;
    private final byte[] spelling;
    private final int limit;
    private final List<Bytes> found = new ArrayList<>();

    private Spellings(KeyspaceView keys, Bytes prefix, int limit) {
        this.keys = keys;
        this.spelling = prefix.array().clone();
        this.limit = limit;
    }

    /// Returns the spellings of a prefix with which at least one key begins, in key order.
    ///
    /// @param exactBytes how many bytes at the beginning of the prefix must match exactly
    /// @param limit most spellings in the result; at least 1
    public static List<Bytes> of(KeyspaceView keys, Bytes prefix, int exactBytes, int limit) {
        var spellings = new Spellings(keys, prefix, limit);
        spellings.search(exactBytes);
        return spellings.found;
    }

    private void search(int from) {
        int letter = from;
        while (letter < spelling.length && !isLetter(spelling[letter])) {
            letter++;
        }
        if (letter == spelling.length) {
            if (beginsAKey(letter)) {
                found.add(Bytes.wrap(spelling.clone()));
            }
            return;
        }
        for (int variant : new int[] {spelling[letter] & ~LOWER_CASE_BIT, spelling[letter] | LOWER_CASE_BIT}) {
            spelling[letter] = (byte) variant;
            if (found.size() < limit && beginsAKey(letter + 1)) {
                search(letter + 1);
            }
        }
    }

    private static boolean isLetter(byte character) {
        int lowerCase = character | LOWER_CASE_BIT;
        return lowerCase >= 'a' && lowerCase <= 'z';
    }

    private boolean beginsAKey(int length) {
        return keys.count(KeyRange.prefix(Bytes.wrap(Arrays.copyOf(spelling, length)))) > 0;
    }
}
