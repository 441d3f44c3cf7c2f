package io.althing.client.keys;

import io.althing.api.v1.FinishShardRequest;
import io.althing.api.v1.JoinShardsRequest;
import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.ListKeyTransactionsRequest;
import io.althing.api.v1.ListKeyTransactionsResponse;
import io.althing.api.v1.OpenKeyTransaction;
import io.althing.api.v1.PrewriteLock;
import io.althing.api.v1.ShardCluster;
import io.althing.api.v1.ShardMap;
import io.althing.api.v1.ShardMove;
import io.althing.api.v1.ShardSlice;
import io.althing.api.v1.ShardsGrpc;
import io.althing.api.v1.ShardsRequest;
import io.althing.client.error.AlthingException;
import io.althing.client.error.RefusedException;
import io.althing.client.kv.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Shows and changes the shard map, which assigns ranges of sharded keys to clusters. All methods
/// block, need the role `root` in all clusters, and are safe to retry after a failure.
public final class ShardAdmin {
    /// How long a move waits for the locks in one slice (a batch of keys). This is much longer than
    /// a committing transaction can block others with its locks.
    private static final Duration SLICE_TIME = Duration.ofSeconds(30);

    /// A slice of a moving range that has arrived at the target cluster.
    public record MovedSlice(ShardLayout.Assignment range, int keyCount) {}

    private final ShardRouter router;

    ShardAdmin(ShardRouter router) {
        this.router = router;
    }

    /// Returns the shard map. It lists no clusters unless the connected cluster is the one that
    /// stores the map.
    public ShardLayout map() {
        return ShardLayout.of(router.reload());
    }

    /// Returns how many sharded keys a cluster stores, including deleted keys that are not
    /// garbage-collected yet.
    public long keyCount(String cluster) {
        return router.cluster(cluster)
                .call(ShardsGrpc.getGetMapMethod(), ShardsRequest.getDefaultInstance())
                .getKeyCount();
    }

    /// Returns the transactions that hold or wait for locks in a cluster, and the keys with the
    /// most conflicts.
    ///
    /// @param cluster the cluster's name; empty for the connected cluster, which works without a
    ///     shard map
    public KeyContention contention(String cluster) {
        return KeyContention.MAPPING.apply(transactions(cluster));
    }

    private ListKeyTransactionsResponse transactions(String cluster) {
        return (cluster.isEmpty() ? router.home : router.cluster(cluster))
                .call(KeyTransactionsGrpc.getListMethod(), ListKeyTransactionsRequest.getDefaultInstance());
    }

    /// Adds a cluster to the shard map, or changes its endpoints. The first call creates the map. A
    /// new cluster has no keys until a range is moved to it.
    ///
    /// @param endpoints the addresses at which all clients can reach the cluster's members
    /// @throws RefusedException if the cluster belongs to another map, or has another name in this
    ///     map
    public void addCluster(String name, List<String> endpoints) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("a cluster needs at least one endpoint, such as 10.0.0.1:2379");
        }
        ShardMap map = router.reload();
        var cluster = new ClusterCalls(router.home.network(), name, List.copyOf(endpoints));
        boolean isKnown =
                map.getClustersList().stream().anyMatch(each -> each.getName().equals(name));
        if (isKnown
                && !cluster.call(ShardsGrpc.getGetMapMethod(), ShardsRequest.getDefaultInstance())
                        .getName()
                        .equals(name)) {
            throw new RefusedException(
                    "the map has a cluster " + name
                            + ", and these endpoints are those of another one: choose another name",
                    null);
        }
        cluster.call(
                ShardsGrpc.getJoinMethod(),
                JoinShardsRequest.newBuilder()
                        .setMapId(map.getId())
                        .setName(name)
                        .build());
        router.home.call(
                ShardsGrpc.getAddClusterMethod(),
                ShardCluster.newBuilder()
                        .setName(name)
                        .addAllEndpoints(endpoints)
                        .build());
        router.reload();
    }

    /// Moves a range of keys to a cluster, or assigns the range for the first time, while
    /// transactions keep running. The range moves in slices of at most 1,000 keys, and transactions
    /// wait only for the slice in transit. If the move is interrupted, that slice stays unavailable
    /// until the next call of this method finishes it.
    ///
    /// @param from the first key; empty for the start of the keyspace
    /// @param to the end of the range, exclusive; empty for no end
    /// @param progress called after each slice has moved
    public void move(Bytes from, Bytes to, String target, Consumer<MovedSlice> progress) {
        router.reload();
        // Check that the target responds. Otherwise the first slice would become unavailable.
        keyCount(target);
        var wanted = ShardMove.newBuilder()
                .setFrom(from.toByteString())
                .setTo(to.toByteString())
                .setTarget(target)
                .build();
        for (ShardMove move = begin(wanted); move.getId() != 0; move = begin(wanted)) {
            try {
                ShardSlice slice = moveSlice(move);
                progress.accept(new MovedSlice(ShardLayout.assignment(slice.getMove()), slice.getKeysCount()));
            } catch (AlthingException e) {
                // The error is harmless only if another client has finished this slice.
                if (!KeyFailures.has(e, "STALE_MAP")
                        || router.reload().getMove().getId() == move.getId()) {
                    throw e;
                }
            }
        }
        router.reload();
    }

    private ShardMove begin(ShardMove wanted) {
        return router.home.call(ShardsGrpc.getBeginMoveMethod(), wanted);
    }

    private ShardSlice moveSlice(ShardMove move) {
        ClusterCalls source = move.getSource().isEmpty() ? null : router.cluster(move.getSource());
        ShardSlice slice =
                source == null ? ShardSlice.newBuilder().setMove(move).build() : release(source, move);
        router.cluster(move.getTarget()).call(ShardsGrpc.getAcceptMethod(), slice);
        if (source != null) {
            source.call(ShardsGrpc.getDropMethod(), slice.getMove());
        }
        router.home.call(ShardsGrpc.getEndMoveMethod(), slice.getMove());
        return slice;
    }

    private ShardSlice release(ClusterCalls source, ShardMove move) {
        var time = new TimeLimit(source.network(), SLICE_TIME);
        for (int attempt = 0; ; attempt++) {
            ShardSlice slice = source.call(ShardsGrpc.getReleaseMethod(), move);
            if (!slice.hasLock()) {
                return slice;
            }
            if (!router.resolve(source, slice.getLock())) {
                time.check("the move has waited for the commit of a transaction; run it again");
                time.pause(attempt);
            }
        }
    }

    /// Removes the expired locks and the commit records that crashed clients have left behind.
    /// Readers resolve such locks anyway when they meet them, so this method only frees memory. All
    /// clusters must be reachable.
    ///
    /// @return the number of transactions whose locks were removed, plus the number of removed
    ///     commit records
    public int cleanUp() {
        List<ClusterCalls> clusters = router.reload().getClustersList().stream()
                .map(each -> router.cluster(each.getName()))
                .toList();
        int removed = 0;
        for (ClusterCalls cluster : clusters) {
            var listed = transactions(cluster.name());
            for (OpenKeyTransaction open : listed.getTransactionsList()) {
                if (!open.getPrimaryCluster().isEmpty()
                        && open.getTransaction().getDeadlineMillis() < listed.getTimeMillis()) {
                    resolve(cluster, open);
                    removed++;
                }
            }
            for (FinishShardRequest commit : cluster.call(
                            ShardsGrpc.getListDecisionsMethod(), ShardsRequest.getDefaultInstance())
                    .getCommitsList()) {
                // Read the shard map again, because the transaction may also involve a cluster that was added
                // meanwhile.
                router.reload()
                        .getClustersList()
                        .forEach(each -> router.cluster(each.getName()).call(ShardsGrpc.getFinishMethod(), commit));
                cluster.call(ShardsGrpc.getForgetMethod(), commit.getTransaction());
                removed++;
            }
        }
        return removed;
    }

    private void resolve(ClusterCalls cluster, OpenKeyTransaction open) {
        if (router.reload().getClustersList().stream()
                .noneMatch(each -> each.getName().equals(open.getPrimaryCluster()))) {
            // The cluster that decides this transaction is not in the shard map, so roll back. Otherwise the lock
            // would block its keys forever.
            cluster.call(ShardsGrpc.getFinishMethod(), ShardRouter.finish(open.getTransaction(), 0));
            return;
        }
        router.resolve(
                cluster,
                PrewriteLock.newBuilder()
                        .setTransaction(open.getTransaction())
                        .setPrimaryCluster(open.getPrimaryCluster())
                        .setExpired(true)
                        .build());
    }
}
