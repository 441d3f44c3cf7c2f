package io.althing.bench.load;

import static io.althing.bench.client.GrpcClients.call;
import static io.althing.bench.harness.LoadSetting.KEYS;
import static io.althing.bench.harness.LoadSetting.MEMBERS;
import static io.althing.bench.harness.LoadSetting.OUTSTANDING;

import com.google.protobuf.ByteString;
import io.althing.bench.client.BlockingClients;
import io.althing.bench.client.GrpcClients;
import io.althing.bench.client.RespLocks;
import io.althing.bench.harness.BenchCluster;
import io.althing.bench.harness.Turn;
import io.althing.client.Althing;
import io.althing.testkit.load.LoadDriver.Request;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

/// Requests that acquire a lock and release it. Clients compete if there are fewer `--keys` than
/// clients.
final class LockTraffic {
    private LockTraffic() {}

    private static String name(Turn turn, int client) {
        return "lock-" + client % turn.count(KEYS);
    }

    /// Althing's clients use the leader, as with Redis Sentinel. Several servers of Redis form a
    /// Redlock.
    static Request redis(Turn turn) throws IOException {
        BenchCluster cluster = turn.cluster();
        IntStream servers =
                cluster.isAlthing() ? IntStream.of(cluster.leader()) : IntStream.range(0, turn.count(MEMBERS));
        List<Integer> ports = servers.mapToObj(i -> cluster.port("redis", i)).toList();
        var clients = new BlockingClients<>(turn, _ -> new RespLocks(ports)).awaitServed(_ -> {});
        return client -> clients.send(client, locks -> {
            locks.lock(name(turn, client));
            locks.unlock(name(turn, client));
        });
    }

    /// Uses the lock that each system recommends.
    static Request best(Turn turn) throws Exception {
        return switch (turn.cluster().system()) {
            case "etcd" -> etcd(turn);
            case "zookeeper" -> curator(turn);
            default -> {
                var clients = turn.connections(_ -> GrpcClients.sdk(turn));
                yield client -> sdk(clients.apply(client), name(turn, client));
            }
        };
    }

    static CompletionStage<?> sdk(Althing althing, String name) {
        return althing.locks()
                .lock(name)
                .acquire()
                .future()
                .thenCompose(grant -> grant.release().future());
    }

    private static Request etcd(Turn turn) throws Exception {
        var channels = turn.connections(i -> GrpcClients.channel(turn, i));
        // etcd takes all requests with one lease for the same holder.
        long[] leases = new long[turn.count(OUTSTANDING)];
        var grant = LeaseGrantRequest.newBuilder()
                .setTTL(Duration.ofDays(2).toSeconds())
                .build();
        Arrays.setAll(
                leases,
                i -> LeaseGrpc.newBlockingStub(channels.apply(i))
                        .leaseGrant(grant)
                        .getID());
        return client -> {
            var stub = LockGrpc.newStub(channels.apply(client));
            var lock = LockRequest.newBuilder().setName(ByteString.copyFromUtf8(name(turn, client)));
            return call(stub::lock, lock.setLease(leases[client]).build())
                    .thenCompose(held -> call(
                            stub::unlock,
                            UnlockRequest.newBuilder().setKey(held.getKey()).build()));
        };
    }

    private static Request curator(Turn turn) {
        var clients = new BlockingClients<>(turn, i -> {
            var curator = CuratorFrameworkFactory.newClient(
                    turn.cluster().address("zookeeper", i), new ExponentialBackoffRetry(100, 3));
            curator.start();
            return curator;
        });
        return client -> clients.send(client, curator -> {
            var mutex = new InterProcessMutex(curator, "/" + name(turn, client));
            mutex.acquire();
            mutex.release();
        });
    }
}
