package io.althing.client.keys;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.ListKeyTransactionsResponse;
import io.althing.api.v1.OpenKeyTransaction;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/// A report on contention in one cluster: the transactions that hold or wait for locks, and the
/// keys with the most conflicts. Keys are truncated to 200 bytes.
///
/// @param now the cluster's current time
public record KeyContention(List<Open> transactions, List<Conflicted> conflicts, Instant now) {
    static final Mapping<ListKeyTransactionsResponse, KeyContention> MAPPING = Mapping.of(
                    ListKeyTransactionsResponse.class, KeyContention.class)
            .copy("now", "timeMillis")
            .using(Mapping.of(OpenKeyTransaction.class, Open.class)
                    .compute("id", open -> shortId(open.getTransaction().getId()))
                    .compute("waitsFor", open -> shortId(open.getWaitsFor())));

    /// A transaction that holds or waits for locks.
    ///
    /// @param id the first six digits of its id, as deadlock messages show them
    /// @param lockedKeys the first 10 keys that it has locked
    /// @param waitsFor the id of the transaction that holds `waitsForKey`; both are empty unless
    ///     this transaction waits
    /// @param primaryCluster the cluster that decides the commit, if the locks belong to a
    ///     cross-cluster commit; otherwise empty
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

    /// A key with its number of conflicts and the time of the last conflict.
    public record Conflicted(String key, boolean isSharded, long conflicts, Instant last) {}

    private static String shortId(long id) {
        return id == 0 ? "" : HexFormat.of().toHexDigits(id).substring(0, 6);
    }
}
