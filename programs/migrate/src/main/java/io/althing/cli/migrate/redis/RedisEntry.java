package io.althing.cli.migrate.redis;

import io.althing.client.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// A Redis key with its value.
///
/// @param type the type of the value, as the command `TYPE` names it
/// @param content the string itself, the elements of a list, or the sorted members of a set. For a
///     hash or a sorted set, it has alternating names and values, ordered by name.
/// @param expiresMillis the expiry time in milliseconds since 1970, by this machine's clock; 0 if
///     the key never expires
record RedisEntry(int database, Bytes key, String type, List<Bytes> content, long expiresMillis) {
    /// Creates an entry with normalised content, so that equal values have equal entries.
    ///
    /// @param content the value; the pairs of a hash or sorted set may be in any order, and scores
    ///     in any notation
    static RedisEntry of(int database, Bytes key, String type, List<Bytes> content, long expiresMillis) {
        if (type.equals("set")) {
            return new RedisEntry(database, key, type, content.stream().sorted().toList(), expiresMillis);
        }
        if (!type.equals("hash") && !type.equals("zset")) {
            return new RedisEntry(database, key, type, content, expiresMillis);
        }
        var pairs = new TreeMap<Bytes, Bytes>();
        for (int i = 0; i < content.size(); i += 2) {
            pairs.put(content.get(i), type.equals("zset") ? score(content.get(i + 1)) : content.get(i + 1));
        }
        List<Bytes> ordered = new ArrayList<>();
        pairs.forEach((name, value) -> ordered.addAll(List.of(name, value)));
        return new RedisEntry(database, key, type, ordered, expiresMillis);
    }

    private static Bytes score(Bytes given) {
        // Adding zero turns a negative zero into the positive one.
        double score = Double.parseDouble(given.utf8().replaceFirst("inf$", "Infinity")) + 0.0;
        return Bytes.of(Double.toString(score).replace("Infinity", "inf"));
    }

    long sizeBytes() {
        return key.size() + content.stream().mapToLong(Bytes::size).sum();
    }

    /// Returns the number of elements, members or fields; 1 for a string.
    int elements() {
        return hasPairs() ? content.size() / 2 : content.size();
    }

    /// Returns the size of the longest field name or member; 0 for a string or a list.
    int longestMemberBytes() {
        int longest = 0;
        for (int i = 0; (hasPairs() || type.equals("set")) && i < content.size(); i += hasPairs() ? 2 : 1) {
            longest = Math.max(longest, content.get(i).size());
        }
        return longest;
    }

    private boolean hasPairs() {
        return type.equals("hash") || type.equals("zset");
    }

    String name() {
        return key + (database == 0 ? "" : " in database " + database);
    }
}
