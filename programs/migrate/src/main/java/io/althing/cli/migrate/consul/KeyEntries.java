package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.JsonServer.text;
import static io.althing.cli.migrate.consul.ConsulHttp.operation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.api.v1.MigrationItem;
import io.althing.format.json.JsonTrees;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the fields of a key as Consul returns it, its *entry*, and builds the operations that
/// depend on an entry. A missing key has the entry `null`.
final class KeyEntries {
    /// Each lock raises the `LockIndex` by one. One that is further behind than this is not raised to the cluster's.
    static final int LOCK_GAP_MAX = 100_000;

    /// Consul accepts a transaction of 512 KiB, with the values in Base64. An unlock needs no space for other
    /// operations.
    private static final int UNLOCK_BYTES_MAX = 380 << 10;

    private KeyEntries() {}

    static long number(@Nullable ObjectNode entry, String field) {
        return entry == null ? 0 : JsonTrees.asLong(entry.get(field));
    }

    /// Returns the session that holds a key; empty if there is none.
    static String holder(@Nullable ObjectNode entry) {
        return entry == null ? "" : text(entry, "Session");
    }

    static boolean hasSameContent(MigrationItem item, @Nullable ObjectNode entry) {
        return entry != null
                && text(entry, "Value")
                        .equals(Base64.getEncoder()
                                .encodeToString(item.getValue().toByteArray()))
                && text(entry, "Flags").equals(Long.toUnsignedString(item.getFlags()));
    }

    static ObjectNode at(String verb, String key, long index) {
        return operation(verb, key).put("Index", index);
    }

    static ObjectNode unchanged(String key, @Nullable ObjectNode entry) {
        return at(entry == null ? "check-not-exists" : "check-index", key, number(entry, "ModifyIndex"));
    }

    /// Returns whether [#unlockIfUnchanged] fits into a transaction.
    static boolean canUnlock(ObjectNode entry) {
        return Base64.getDecoder().decode(text(entry, "Value")).length <= UNLOCK_BYTES_MAX;
    }

    /// An unlock also writes the value and the flags, so it repeats those that the key has.
    static List<ObjectNode> unlockIfUnchanged(ObjectNode entry) {
        String key = text(entry, "Key");
        ObjectNode unlock = operation("unlock", key);
        List.of("Value", "Flags", "Session").forEach(field -> unlock.set(field, entry.get(field)));
        return List.of(unchanged(key, entry), unlock);
    }

    static List<ObjectNode> deleteIfUnchanged(ObjectNode entry) {
        return List.of(at("delete-cas", text(entry, "Key"), number(entry, "ModifyIndex")));
    }
}
