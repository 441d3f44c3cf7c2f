package io.althing.client.keys;

import org.jspecify.annotations.Nullable;

/// Keys that are spread over several clusters. They are separate from the ordinary keys, and only
/// transactions can read or change them. Connect to the cluster that stores the shard map; the
/// client uses the same login for the other clusters. Thread-safe.
///
/// ```java
/// althing.shards().transact(tx -> {
///     tx.put("alice", "90");
///     tx.put("zoe", "110");
///     return null;
/// });
/// ```
public final class ShardedKeys {
    private final ShardRouter router;
    private final KeyTransactions transactions;

    /// Creates an instance. Applications use `Althing.shards()` instead.
    public ShardedKeys(KeysNetwork network) {
        this.router = new ShardRouter(network);
        this.transactions = new KeyTransactions(new RoutedKeys(router), network, (topic, messages) -> {
            throw new IllegalStateException("a transaction over sharded keys has no messages");
        });
    }

    /// Runs a transaction with [TransactOptions#defaults()].
    public <T extends @Nullable Object, X extends Exception> T transact(TransactionBody<T, X> body) throws X {
        return transact(TransactOptions.defaults(), body);
    }

    /// Runs a transaction: see [KeyTransactions#transact] for its guarantees and errors.
    public <T extends @Nullable Object, X extends Exception> T transact(
            TransactOptions options, TransactionBody<T, X> body) throws X {
        return transactions.transact(options, body);
    }

    /// Returns the connections to all clusters, for tools that inject faults.
    public KeysNetwork network() {
        return router.home.network();
    }

    /// Returns the operator API that shows and changes the shard map.
    public ShardAdmin admin() {
        return new ShardAdmin(router);
    }
}
