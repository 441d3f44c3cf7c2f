package io.althing.cli.migrate.redis;

import io.althing.client.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// A key of Redis with its value.
///
/// @param type as `TYPE` names it
/// @param content the string, the elements of a list, or names and values in turn, ordered by name
/// @param expiresMillis since 1970, by the clock of this machine; 0 for never
record RedisEntry(int database, Bytes key, String type, List<Bytes> content, long expiresMillis) {
    /// Returns an entry whose content is equal for equal values.
    ///
    /// @param content in any order, with scores in any notation
    static RedisEntry of(int database, Bytes key, String type, List<Bytes> content, long expiresMillis) {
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

    String name() {
        return key + (database == 0 ? "" : " in database " + database);
    }
}
