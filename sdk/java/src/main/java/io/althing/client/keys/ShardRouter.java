package io.althing.client.keys;

import com.google.protobuf.ByteString;
import io.althing.api.v1.FinishShardRequest;
import io.althing.api.v1.KeyTransactionId;
import io.althing.api.v1.KeyTransactionOutcome;
import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.PrewriteLock;
import io.althing.api.v1.ShardMap;
import io.althing.api.v1.ShardTimestamp;
import io.althing.api.v1.ShardsGrpc;
import io.althing.api.v1.ShardsRequest;
import io.althing.client.error.AlthingException;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.RefusedException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Finds the cluster that owns a sharded key, and resolves locks that other clients have left
/// behind. Thread-safe.
final class ShardRouter {
    static final ByteString NO_END = ByteString.copyFrom(new byte[1]);
    static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    /// The leading part of a requested range that belongs to a single cluster.
    ///
    /// @param end the end of that part, encoded like a request's `range_end`
    /// @param next the first key of the remaining range; empty if nothing remains
    record Route(ClusterCalls cluster, ByteString end, ByteString next) {}

    /// A timestamp of the home cluster, and the local time at which it has arrived.
    private record Issued(long timestamp, long nanos) {}

    /// The number of low bits of a timestamp that are a counter. The higher bits are milliseconds.
    private static final int COUNTER_BITS = 16;

    final ClusterCalls home;
    private volatile Issued lastIssued = new Issued(0, 0);
    private volatile @Nullable ShardMap cached;

    ShardRouter(KeysNetwork network) {
        this.home = ClusterCalls.home(network);
    }

    ShardMap reload() {
        ShardMap map = home.prepare(ShardsGrpc.getGetMapMethod(), ShardsRequest.getDefaultInstance());
        cached = map;
        return map;
    }

    /// Makes the next request read the map again.
    void forget() {
        cached = null;
    }

    private ShardMap map() {
        ShardMap map = cached;
        return map == null ? reload() : map;
    }

    ClusterCalls cluster(String name) {
        return find(map(), name)
                .or(() -> find(reload(), name))
                .orElseThrow(() ->
                        new NotFoundException("the map has no cluster " + name + ": see 'ctl shards list'", null));
    }

    private Optional<ClusterCalls> find(ShardMap map, String name) {
        return map.getClustersList().stream()
                .filter(each -> each.getName().equals(name))
                .map(each -> new ClusterCalls(
                        home.network(),
                        name,
                        name.equals(map.getName()) ? List.of() : List.copyOf(each.getEndpointsList())))
                .findFirst();
    }

    Route route(ByteString key, ByteString end) {
        Route route = route(map(), key, end);
        route = route == null ? route(reload(), key, end) : route;
        if (route == null) {
            throw new RefusedException(
                    "no cluster has the sharded key '" + key.toStringUtf8()
                            + "', and nothing was written: assign its range with 'ctl shards move'",
                    null,
                    "NO_MAP");
        }
        return route;
    }

    private @Nullable Route route(ShardMap map, ByteString key, ByteString end) {
        int next = 0;
        while (next < map.getRangesCount() && ORDER.compare(map.getRanges(next).getFrom(), key) <= 0) {
            next++;
        }
        if (next == 0 || map.getRanges(next - 1).getCluster().isEmpty()) {
            return null;
        }
        ClusterCalls cluster = cluster(map.getRanges(next - 1).getCluster());
        ByteString boundary = next == map.getRangesCount()
                ? ByteString.EMPTY
                : map.getRanges(next).getFrom();
        boolean isCut =
                !end.isEmpty() && !boundary.isEmpty() && (end.equals(NO_END) || ORDER.compare(boundary, end) < 0);
        return isCut ? new Route(cluster, boundary, boundary) : new Route(cluster, end, ByteString.EMPTY);
    }

    /// Reloads the shard map after a cluster has rejected keys, and pauses before the retry,
    /// because the keys may be moving.
    void refresh(TimeLimit time, int attempt) {
        ShardMap map = reload();
        time.check(
                map.hasMove()
                        ? "its keys are moving to the cluster " + map.getMove().getTarget()
                                + "; if 'ctl shards move' was interrupted, run it again"
                        : "a cluster does not serve the keys that the map assigns to it; see 'ctl shards list'");
        time.pause(attempt);
    }

    /// Commits or rolls back a locked write according to the decision at its primary cluster. An
    /// undecided transaction is rolled back once the lock has expired.
    ///
    /// @return false if the transaction is undecided and may still commit
    boolean resolve(ClusterCalls cluster, PrewriteLock lock) {
        KeyTransactionOutcome outcome = cluster(lock.getPrimaryCluster())
                .prepare(
                        lock.getExpired() ? KeyTransactionsGrpc.getRollbackMethod() : ShardsGrpc.getGetOutcomeMethod(),
                        lock.getTransaction());
        if (outcome.getState() == KeyTransactionOutcome.State.UNDECIDED) {
            return false;
        }
        if (!cluster.name().equals(lock.getPrimaryCluster())) {
            cluster.prepare(ShardsGrpc.getFinishMethod(), finish(lock.getTransaction(), outcome.getRevision()));
        }
        return true;
    }

    static FinishShardRequest finish(KeyTransactionId transaction, long timestamp) {
        return FinishShardRequest.newBuilder()
                .setTransaction(transaction)
                .setTimestamp(timestamp)
                .build();
    }

    ShardTimestamp timestamp() {
        ShardTimestamp now = home.prepare(ShardsGrpc.getTimestampMethod(), ShardsRequest.getDefaultInstance());
        lastIssued = new Issued(now.getTimestamp(), home.network().nanoTime());
        return now;
    }

    /// Waits until new snapshots include a commit whose timestamp a further cluster has chosen. That
    /// cluster goes by the timestamps that its clients have sent, and one of them may be ahead of the
    /// home cluster. Usually the elapsed time shows that this is not so, and no request is needed.
    void awaitVisible(long commit, TimeLimit time) {
        Issued last = lastIssued;
        long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(home.network().nanoTime() - last.nanos());
        if (commit <= last.timestamp() + 1
                || commit >> COUNTER_BITS < (last.timestamp() >> COUNTER_BITS) + elapsedMillis) {
            return;
        }
        try {
            for (int attempt = 0; timestamp().getTimestamp() < commit && time.leftMillis() > 0; attempt++) {
                time.pause(attempt);
            }
        } catch (AlthingException e) {
            // The commit has succeeded, so it must not be reported as failed.
        }
    }
}
