package io.althing.client.keys;

import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.ReadKeysRequest;
import io.althing.api.v1.ReadKeysResponse;

/// The keys of one cluster, where a commit is one log entry.
final class OrdinaryKeys implements TransactedKeys {
    private final ClusterCalls cluster;

    OrdinaryKeys(KeysNetwork network) {
        this.cluster = ClusterCalls.home(network);
    }

    @Override
    public boolean isSharded() {
        return false;
    }

    @Override
    public ReadKeysResponse read(ReadKeysRequest request, TimeLimit time) {
        return cluster.prepare(KeyTransactionsGrpc.getReadMethod(), request);
    }

    @Override
    public long commit(CommitKeysRequest request, TimeLimit time) {
        return cluster.commit(request).getRevision();
    }
}
