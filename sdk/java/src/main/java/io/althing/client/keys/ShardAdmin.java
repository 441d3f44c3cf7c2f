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

/// Shows and changes the map of sharded keys. Its methods block, and need the role root in all
/// clusters. Each may be repeated after a failure.

public final class ShardAdmin {
    /// Much longer than the lock of a prewrite blocks others.
    private static final Duration SLICE_TIME = Duration.ofSeconds(30);

    /// A part of a range that has arrived at its cluster.
    public record MovedSlice(ShardLayout.Assignment range, int keyCount) {}

    private final ShardRouter router;

    ShardAdmin(ShardRouter router) {
        this.router = router;
    }

    /// Returns the map, which has no clusters if this cluster is not the home of one.
    public ShardLayout map() {
        return ShardLayout.of(router.reload());
    }

    /// Returns how many keys a cluster of the map stores, with deleted ones that are not collected yet.
    public long keyCount(String cluster) {
        return router.cluster(cluster)
                .call(ShardsGrpc.getGetMapMethod(), ShardsRequest.getDefaultInstance())
                .getKeyCount();
    }

    /// Returns the transactions that hold or await locks in a cluster, and its keys with most
    /// conflicts.
    ///
    /// @param cluster empty for the one that the client is connected to, which needs no map
    public KeyContention contention(String cluster) {
        return KeyContention.of(transactions(cluster));
    }

    private ListKeyTransactionsResponse transactions(String cluster) {
        return (cluster.isEmpty() ? router.home : router.cluster(cluster))
                .call(KeyTransactionsGrpc.getListMethod(), ListKeyTransactionsRequest.getDefaultInstance());
    }

    /// Adds a cluster to the map, or changes its endpoints. The first call creates the map. A new
    /// cluster has no keys until a range is moved to it.
    ///
    /// @param endpoints as all clients reach its members
    /// @throws RefusedException if that cluster has another map, or another name in this one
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

    /// Moves a range to a cluster, or assigns it for the first time, while transactions run. It
    /// moves in slices of at most 1,000 keys; transactions wait for the slice that is on its way.
    /// If this is interrupted, that slice is unavailable until a move is called again, which
    /// finishes it first.
    ///
    /// @param from empty for the beginning
    /// @param to exclusive; empty for no end
    /// @param progress gets each slice that has moved
    public void move(Bytes from, Bytes to, String target, Consumer<MovedSlice> progress) {
        router.reload();
        // A target that is away must not leave a slice unavailable.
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
                // Otherwise another client has finished this slice.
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

    /// Finishes what dead clients have left: their expired locks, and their decisions. Readers
    /// resolve the locks that they meet anyway, so this only frees memory. It needs all clusters.
    ///
    /// @return how many locks of transactions and how many decisions it has removed, together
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
                // The map is read again, because a cluster that was added meanwhile may have a secondary.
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
            // No cluster can decide it, so it would block its keys and their move for ever.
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
