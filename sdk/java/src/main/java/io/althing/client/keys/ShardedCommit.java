package io.althing.client.keys;

import com.google.protobuf.ByteString;
import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.CommitKeysResponse;
import io.althing.api.v1.KeyTransactionId;
import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.PrewriteRequest;
import io.althing.api.v1.RangeRead;
import io.althing.api.v1.ShardsGrpc;
import io.althing.api.v1.ValidateReadsRequest;
import io.althing.client.error.AlthingException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnavailableException;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Commits one transaction over sharded keys. If one cluster owns all the keys, the commit is a
/// single request. Otherwise it prewrites (locks) the keys, gets a timestamp, validates the reads,
/// commits at the primary, and then commits at the secondaries. This follows Peng and Dabek,
/// "Large-scale Incremental Processing Using Distributed Transactions and Notifications", section
/// 2.2.
final class ShardedCommit {
    private final ShardRouter router;
    private final KeyTransactionId transaction;
    private final long snapshot;

    /// What each cluster has to write and to check, in the order of the keys.
    private final Map<ClusterCalls, CommitKeysRequest.Builder> parts = new LinkedHashMap<>();

    /// The clusters that have not responded. A rollback does not wait for them again.
    private final Set<ClusterCalls> silent = new HashSet<>();

    ShardedCommit(ShardRouter router, CommitKeysRequest request) {
        this.router = router;
        this.transaction = request.getTransaction();
        this.snapshot = request.getSnapshot();
        request.getWritesList()
                .forEach(write ->
                        partOf(router.route(write.getKey(), ByteString.EMPTY)).addWrites(write));
        request.getReadsList()
                .forEach(read ->
                        partOf(router.route(read.getKey(), ByteString.EMPTY)).addReads(read));
        for (RangeRead range : request.getRangesList()) {
            for (ByteString key = range.getKey(); !key.isEmpty(); ) {
                ShardRouter.Route route = router.route(key, range.getRangeEnd());
                partOf(route).addRanges(RangeRead.newBuilder().setKey(key).setRangeEnd(route.end()));
                key = route.next();
            }
        }
    }

    private CommitKeysRequest.Builder partOf(ShardRouter.Route route) {
        return parts.computeIfAbsent(
                route.cluster(),
                cluster -> CommitKeysRequest.newBuilder()
                        .setTransaction(transaction)
                        .setSnapshot(snapshot)
                        .setSharded(true));
    }

    /// Performs the commit, and returns its timestamp.
    long run(TimeLimit time) {
        List<ClusterCalls> writers = parts.entrySet().stream()
                .filter(part -> part.getValue().getWritesCount() > 0)
                .map(Map.Entry::getKey)
                .toList();
        if (writers.isEmpty()) {
            validate(snapshot);
            return snapshot;
        }
        ClusterCalls primary = writers.get(0);
        if (parts.size() == 1) {
            CommitKeysRequest request = partOf(primary).build();
            long revision = pastLocks(primary, primary.commit(request), () -> primary.commit(request))
                    .getRevision();
            if (!primary.endpoints().isEmpty()) {
                router.awaitVisible(revision, time);
            }
            return revision;
        }
        List<ClusterCalls> secondaries = writers.subList(1, writers.size());
        long timestamp;
        try {
            prewrite(writers, primary);
            timestamp = router.timestamp().getTimestamp();
            validate(timestamp);
        } catch (AlthingException e) {
            // No commit was sent, so the clusters can be rolled back in any order.
            var rollback = primary.send(KeyTransactionsGrpc.getRollbackMethod(), transaction);
            finish(secondaries, 0);
            if (!silent.contains(primary)) {
                primary.succeeds(rollback);
            }
            throw e;
        }
        decide(primary, secondaries, timestamp);
        if (finish(secondaries, timestamp)) {
            primary.succeeds(primary.send(ShardsGrpc.getForgetMethod(), transaction));
        }
        return timestamp;
    }

    private CommitKeysRequest.Builder partOf(ClusterCalls cluster) {
        return Objects.requireNonNull(parts.get(cluster));
    }

    private void prewrite(List<ClusterCalls> writers, ClusterCalls primary) {
        atEach(
                writers,
                ShardsGrpc.getPrewriteMethod(),
                part -> PrewriteRequest.newBuilder()
                        .setTransaction(transaction)
                        .setSnapshot(snapshot)
                        .setPrimaryCluster(primary.name())
                        .addAllWrites(part.getWritesList())
                        .build());
    }

    private void validate(long timestamp) {
        List<ClusterCalls> readers = parts.keySet().stream()
                .filter(cluster ->
                        partOf(cluster).getRangesCount() > 0 || partOf(cluster).getReadsCount() > 0)
                .toList();
        atEach(
                readers,
                ShardsGrpc.getValidateMethod(),
                part -> ValidateReadsRequest.newBuilder()
                        .setTransaction(transaction)
                        .setSnapshot(snapshot)
                        .setTimestamp(timestamp)
                        .addAllReads(part.getReadsList())
                        .addAllRanges(part.getRangesList())
                        .build());
    }

    /// Sends a request to several clusters at once, and waits for all.
    private <Q> void atEach(
            List<ClusterCalls> clusters,
            MethodDescriptor<Q, CommitKeysResponse> method,
            Function<CommitKeysRequest.Builder, Q> make) {
        List<Q> requests =
                clusters.stream().map(cluster -> make.apply(partOf(cluster))).toList();
        var responses = new ArrayList<CompletableFuture<CommitKeysResponse>>();
        for (int i = 0; i < clusters.size(); i++) {
            responses.add(clusters.get(i).send(method, requests.get(i)));
        }
        AlthingException failure = null;
        for (int i = 0; i < clusters.size(); i++) {
            ClusterCalls cluster = clusters.get(i);
            Q request = requests.get(i);
            try {
                pastLocks(cluster, cluster.prepared(responses.get(i)), () -> cluster.prepare(method, request));
            } catch (AlthingException e) {
                // Keep waiting for the other clusters. A rollback that overtook a pending request to lock keys
                // would leave those locks behind.
                failure = failure == null ? e : failure;
                if (e instanceof UnavailableException) {
                    silent.add(cluster);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /// Resolves the locks of finished transactions that block a request, and retries the request. A
    /// lock of a running transaction causes a conflict instead, because waiting for it could
    /// deadlock.
    private CommitKeysResponse pastLocks(
            ClusterCalls cluster, CommitKeysResponse first, Supplier<CommitKeysResponse> again) {
        CommitKeysResponse response = first;
        while (response.hasLock()) {
            if (!router.resolve(cluster, response.getLock())) {
                throw KeyFailures.conflict("another transaction is committing one of its keys", null);
            }
            response = again.get();
        }
        return response;
    }

    private void decide(ClusterCalls primary, List<ClusterCalls> secondaries, long timestamp) {
        try {
            primary.commitPrimary(ShardRouter.finish(transaction, timestamp));
        } catch (RefusedException e) {
            finish(secondaries, 0);
            throw e;
        }
    }

    /// Commits or rolls back at the secondaries, which are the clusters that follow the decision of
    /// the primary cluster. If a secondary cannot be reached, later readers finish the work there.
    ///
    /// @param timestamp the commit timestamp; 0 to roll back
    /// @return whether all secondaries have confirmed
    private boolean finish(List<ClusterCalls> secondaries, long timestamp) {
        var responses = secondaries.stream()
                .map(cluster -> cluster.send(ShardsGrpc.getFinishMethod(), ShardRouter.finish(transaction, timestamp)))
                .toList();
        return IntStream.range(0, secondaries.size())
                        .filter(i -> !silent.contains(secondaries.get(i)) && router.home.succeeds(responses.get(i)))
                        .count()
                == secondaries.size();
    }
}
