package io.althing.client.keys;

import io.althing.api.v1.ListKeyTransactionsResponse;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/// The transactions that hold or await locks in one cluster, and its keys with most conflicts. Keys
/// are cut after 200 bytes.
///
/// @param now the cluster's time

public record KeyContention(List<Open> transactions, List<Conflicted> conflicts, Instant now) {
    /// @param id its first six digits, as in the message of a deadlock
    /// @param lockedKeys the first 10
    /// @param waitsFor the id of the holder of `waitsForKey`; both are empty unless it waits
    /// @param primaryCluster not empty if the locks are those of a prewrite
    public record Open(
            String id,
            String label,
            String user,
            Instant since,
            int lockCount,
            List<String> lockedKeys,
            String waitsForKey,
            String waitsFor,
            String primaryCluster) {}

    public record Conflicted(String key, boolean isSharded, long conflicts, Instant last) {}

    static KeyContention of(ListKeyTransactionsResponse list) {
        return new KeyContention(
                list.getTransactionsList().stream()
                        .map(open -> new Open(
                                shortId(open.getTransaction().getId()),
                                open.getLabel(),
                                open.getUser(),
                                Instant.ofEpochMilli(open.getSinceMillis()),
                                open.getLockCount(),
                                List.copyOf(open.getLockedKeysList()),
                                open.getWaitsForKey(),
                                shortId(open.getWaitsFor()),
                                open.getPrimaryCluster()))
                        .toList(),
                list.getConflictsList().stream()
                        .map(key -> new Conflicted(
                                key.getKey(),
                                key.getSharded(),
                                key.getConflicts(),
                                Instant.ofEpochMilli(key.getLastMillis())))
                        .toList(),
                Instant.ofEpochMilli(list.getTimeMillis()));
    }

    private static String shortId(long id) {
        return id == 0 ? "" : HexFormat.of().toHexDigits(id).substring(0, 6);
    }
}
