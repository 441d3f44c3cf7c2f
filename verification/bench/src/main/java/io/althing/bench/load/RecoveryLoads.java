package io.althing.bench.load;

import static io.althing.bench.client.GrpcClients.call;
import static io.althing.bench.harness.LoadSetting.KEYS;
import static io.althing.bench.harness.LoadSetting.MEMBERS;
import static io.althing.bench.harness.LoadSetting.OUTSTANDING;
import static io.althing.bench.harness.LoadSetting.TIMES;
import static io.althing.bench.harness.LoadSetting.WARM_UP;

import com.google.protobuf.ByteString;
import io.althing.bench.client.GrpcClients;
import io.althing.bench.harness.BenchCluster;
import io.althing.bench.harness.Figures;
import io.althing.bench.harness.Load;
import io.althing.bench.harness.LoadMeter;
import io.althing.bench.harness.LoadWindow;
import io.althing.bench.harness.Traffic;
import io.althing.bench.harness.Turn;
import io.althing.testkit.TestCluster;
import io.althing.testkit.peer.MemberClient;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// Loads that kill members of Althing or etcd.
final class RecoveryLoads {
    private static final PutRequest PROBE = EtcdTraffic.put(0, ByteString.EMPTY);
    private static final int PUTS_AROUND_FAILOVER = 100;

    private RecoveryLoads() {}

    /// Measures the memory after `--warm-up` idle seconds, and then restarts and failovers.
    static void recovery(Turn turn) throws Exception {
        BenchCluster cluster = replicated(turn);
        Turn.pause(turn.get(WARM_UP));
        double idleBytes = cluster.usage().residentBytes() / turn.get(MEMBERS);
        EtcdTraffic.fill(turn);
        DoubleStream.Builder restarts = DoubleStream.builder();
        DoubleStream.Builder failovers = DoubleStream.builder();
        for (int i = 0; i < turn.count(TIMES); i++) {
            restarts.add(restart(cluster, (cluster.leader() + 1 + i % 2) % turn.count(MEMBERS)));
        }
        for (int i = 0; i < turn.count(TIMES); i++) {
            failovers.add(failOver(turn));
        }
        turn.figures()
                .note("keys", turn.get(KEYS))
                .lower("idle member MiB", idleBytes / Figures.MIB)
                .lower("restart s", Figures.median(restarts.build()))
                .lower("failover s", Figures.median(failovers.build()));
    }

    /// Kills a follower, or the only member, after `--warm-up` seconds of traffic at full speed.
    static Load crash(Traffic traffic) {
        return turn -> {
            var meter = new LoadMeter(turn, traffic.connect(turn), turn.count(OUTSTANDING), 0);
            DoubleStream.Builder restarts = DoubleStream.builder();
            for (int i = 0; i < turn.count(TIMES); i++) {
                Turn.pause(turn.get(WARM_UP));
                restarts.add(restart(turn.cluster(), (turn.cluster().leader() + 1) % turn.count(MEMBERS)));
            }
            meter.stop();
            turn.figures().lower("restart s", Figures.median(restarts.build()));
        };
    }

    /// Replaces a follower that was lost with its disk, while one client puts keys at the leader.
    static void newcomer(Turn turn) throws Exception {
        var members = (TestCluster) replicated(turn).processes();
        var stubs = EtcdTraffic.fill(turn);
        int leader = members.leader();
        int lost = (leader + 1) % members.size();
        MemberClient operator = turn.own(turn.cluster().member(leader));
        MemberClient newcomer = turn.own(turn.cluster().member(lost));
        long id = Turn.retry(() -> newcomer.raftView().orElseThrow().memberId());
        members.kill(lost);
        FileTrees.delete(members.directory(lost));
        Polling.await("the member is removed", () -> operator.removeMember(id));
        Polling.await("the member is added", () -> operator.addMember("http://127.0.0.1:" + members.peerPort(lost)));
        var puts = new LoadMeter(turn, _ -> call(stubs.apply(leader)::put, PROBE), 1, 0);
        LoadWindow meanwhile = puts.begin();
        long fromNanos = System.nanoTime();
        members.withFlags("--initial-cluster-state=existing").restart(lost);
        Polling.await(
                "the new member serves", Duration.ofHours(1), () -> !members.isRunning(lost) || newcomer.isHealthy());
        var count =
                EtcdTraffic.allKeys().setCountOnly(true).setSerializable(true).build();
        long keys = KVGrpc.newBlockingStub(GrpcClients.channel(turn, lost))
                .range(count)
                .getCount();
        meanwhile.end(System.nanoTime());
        turn.figures().lower("until it serves, s", Turn.secondsSince(fromNanos)).note("its keys", (double) keys);
        puts.finish();
        meanwhile.addTo(turn.figures(), "puts meanwhile: ");
    }

    static BenchCluster replicated(Turn turn) {
        if (turn.count(MEMBERS) < 3) {
            throw new IllegalArgumentException("this load needs --members 3 or more");
        }
        return turn.cluster();
    }

    /// Kills a member, and returns the seconds from its start until it acknowledges a put.
    static double restart(BenchCluster cluster, int member) throws IOException {
        cluster.processes().kill(member);
        long fromNanos = System.nanoTime();
        cluster.processes().restart(member);
        try (MemberClient client = cluster.member(member)) {
            Turn.retry(() -> {
                client.reconnect();
                return KVGrpc.newBlockingStub(client.channel())
                        .withDeadlineAfter(5, TimeUnit.SECONDS)
                        .put(PROBE);
            });
        }
        return Turn.secondsSince(fromNanos);
    }

    /// Kills the leader, and returns the longest time that a put needed. The client changes to the
    /// next member when an attempt fails or takes 100 ms.
    private static double failOver(Turn turn) throws IOException {
        BenchCluster cluster = turn.cluster();
        var stubs = IntStream.range(0, turn.count(MEMBERS))
                .mapToObj(i -> KVGrpc.newStub(GrpcClients.channel(turn, i)))
                .toList();
        var member = new AtomicInteger();
        var meter = new LoadMeter(turn, _ -> putAnywhere(stubs, member, System.nanoTime()), 1, 0);
        awaitPuts(meter);
        int leader = cluster.leader();
        LoadWindow window = meter.begin();
        cluster.processes().kill(leader);
        awaitPuts(meter);
        window.end(System.nanoTime());
        meter.finish();
        restart(cluster, leader);
        return window.millis(100) / 1e3;
    }

    private static CompletableFuture<PutResponse> putAnywhere(
            List<KVGrpc.KVStub> stubs, AtomicInteger member, long firstNanos) {
        var stub = stubs.get(member.get() % stubs.size()).withDeadlineAfter(100, TimeUnit.MILLISECONDS);
        return call(stub::put, PROBE)
                .exceptionallyComposeAsync(
                        failure -> {
                            member.incrementAndGet();
                            return Turn.secondsSince(firstNanos) < 60
                                    ? putAnywhere(stubs, member, firstNanos)
                                    : CompletableFuture.failedFuture(failure);
                        },
                        CompletableFuture.delayedExecutor(2, TimeUnit.MILLISECONDS));
    }

    private static void awaitPuts(LoadMeter meter) {
        LoadWindow window = meter.begin();
        Polling.await("puts succeed", () -> window.successes() >= PUTS_AROUND_FAILOVER);
    }
}
