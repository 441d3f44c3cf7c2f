package io.althing.bench.load;

import static io.althing.bench.client.GrpcClients.call;
import static io.althing.bench.harness.LoadSetting.OUTSTANDING;
import static io.althing.bench.harness.LoadSetting.RATE;
import static io.althing.bench.harness.LoadSetting.SECONDS;
import static io.althing.bench.harness.LoadSetting.WARM_UP;

import com.google.protobuf.ByteString;
import io.althing.bench.client.EtcdChannels;
import io.althing.bench.harness.BenchCluster;
import io.althing.bench.harness.Load;
import io.althing.bench.harness.LoadMeter;
import io.althing.bench.harness.LoadWindow;
import io.althing.bench.harness.Turn;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.kv.Bytes;
import io.althing.client.restart.RestartFailedException;
import io.althing.client.restart.RollingRestart;
import io.althing.testkit.load.LoadDriver.Request;
import io.althing.testkit.peer.MemberClient;
import io.etcd.jetcd.api.KVGrpc;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Restarts all members with SIGTERM, the leader last, while clients put keys at a fixed rate. It
/// reports the worst window of `--seconds`. With `--rate 0`, the rate is half of the warm rate.
///
/// @param usesSdk whether the clients are Althing's SDK. Otherwise they use all members in turn, as
///     etcd's Go client does
record RollingRestartLoad(boolean usesSdk) implements Load {
    private static final int CLIENTS = 12;
    private static final int OUTSTANDING_MAX = 20_000;

    @Override
    public void run(Turn turn) throws Exception {
        BenchCluster cluster = RecoveryLoads.replicated(turn);
        double seconds = turn.get(SECONDS);
        var warming = new LoadMeter(turn, EtcdTraffic.puts(turn), turn.count(OUTSTANDING), 0);
        Turn.pause(turn.get(WARM_UP));
        double halfRate = Math.ceil(warming.measure(seconds).perSecond() / 2);
        warming.finish();
        double rate = turn.get(RATE) > 0 ? turn.get(RATE) : halfRate;

        List<Request> clients =
                Stream.generate(() -> connect(turn)).limit(CLIENTS).toList();
        var meter = new LoadMeter(turn, client -> clients.get(client % CLIENTS).send(client), OUTSTANDING_MAX, rate);
        Turn.pause(seconds);
        var restart = new FutureTask<>(() -> {
            if (cluster.isAlthing()) {
                restartAlthing(cluster);
            } else {
                restartEtcd(cluster, seconds);
            }
            return true;
        });
        Thread.ofPlatform().daemon().start(restart);
        turn.own(() -> restart.cancel(true));
        List<LoadWindow> windows = new ArrayList<>();
        do {
            windows.add(meter.measure(seconds));
        } while (!restart.isDone());
        restart.get();
        meter.stop();
        turn.figures()
                .note("due/s", rate)
                .higher(
                        "lowest requests/s",
                        windows.stream()
                                .mapToDouble(LoadWindow::perSecond)
                                .min()
                                .orElseThrow())
                .lower(
                        "highest p99 ms",
                        windows.stream()
                                .mapToDouble(each -> each.millis(99))
                                .max()
                                .orElseThrow())
                .lower(
                        "failures",
                        windows.stream().mapToDouble(LoadWindow::failures).sum());
    }

    private Request connect(Turn turn) {
        List<String> endpoints = turn.cluster().endpoints();
        if (usesSdk) {
            Althing althing = turn.own(
                    Althing.connect(endpoints, AlthingOptions.defaults().callbacks(Runnable::run)));
            Bytes value = Bytes.of(turn.randomValue());
            return _ ->
                    althing.kv().put(Bytes.of("key-" + turn.randomKey()), value).future();
        }
        ManagedChannel channel = EtcdChannels.balancing(endpoints);
        turn.own(channel::shutdownNow);
        var stub = KVGrpc.newStub(channel).withWaitForReady();
        ByteString value = ByteString.copyFrom(turn.randomValue());
        return _ -> call(stub.withDeadlineAfter(10, TimeUnit.SECONDS)::put, EtcdTraffic.put(turn.randomKey(), value));
    }

    /// Does what `ctl rolling-restart` does.
    private static void restartAlthing(BenchCluster cluster) throws RestartFailedException, InterruptedException {
        var options = AlthingOptions.defaults().lazily().timeout(Duration.ofSeconds(3));
        try (var restart = new RollingRestart(
                cluster.endpoints(),
                endpoint -> Althing.connect(List.of(endpoint), options),
                Duration.ofMinutes(3),
                _ -> {})) {
            restart.plan(Instant.now());
            restart.run(
                    member -> {
                        int number = Integer.parseInt(member.name().substring(1));
                        cluster.processes().stop(number);
                        cluster.processes().restart(number);
                    },
                    Duration.ZERO);
        }
    }

    /// The pause lets etcd's clients reconnect, and keeps two restarts out of one window.
    private static void restartEtcd(BenchCluster cluster, double pauseSeconds) throws IOException {
        int size = cluster.processes().size();
        int leader = cluster.leader();
        for (int i = 1; i <= size; i++) {
            int member = (leader + i) % size;
            if (cluster.leader() == member) {
                try (MemberClient from = cluster.member(member);
                        MemberClient to = cluster.member(member + 1)) {
                    from.transferLeadership(to.raftView().orElseThrow().memberId());
                }
            }
            cluster.processes().stop(member);
            RecoveryLoads.restart(cluster, member);
            Turn.pause(pauseSeconds);
        }
    }
}
