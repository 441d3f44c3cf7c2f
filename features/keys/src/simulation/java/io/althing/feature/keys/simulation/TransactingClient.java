package io.althing.feature.keys.simulation;

import io.althing.api.v1.PublishRequest;
import io.althing.client.keys.KeyTransaction;
import io.althing.client.keys.KeyTransactions;
import io.althing.client.keys.KeysNetwork;
import io.althing.client.keys.ShardedKeys;
import io.althing.client.keys.TransactOptions;
import io.althing.client.keys.TransactionBody;
import java.util.function.Consumer;

/// Runs transactions over the ordinary or the sharded keys.

@FunctionalInterface
public interface TransactingClient {
    /// Runs a transaction.
    ///
    /// @throws MortalNetwork.Killed if the client is killed during the transaction
    void transact(TransactOptions options, Consumer<KeyTransaction> body);

    static TransactingClient of(KeysNetwork network, boolean isSharded) {
        var sharded = new ShardedKeys(network);
        var ordinary = KeyTransactions.ordinary(network, (_, _) -> PublishRequest.getDefaultInstance());
        return (options, body) -> {
            TransactionBody<Boolean, RuntimeException> run = tx -> {
                body.accept(tx);
                return true;
            };
            var _ = isSharded ? sharded.transact(options, run) : ordinary.transact(options, run);
        };
    }
}
