package io.althing.bench.sizing;

import io.althing.bench.client.BackgroundWriter;
import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.TimedWait;
import io.althing.bench.client.Timing;
import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.MemberAddRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Adds a learner to a running member, while a client keeps writing to that member.
final class JoiningMember {
    private static final double LIMIT_SECONDS = 3_600;
    private static final int ANSWER_SECONDS = 30;

    private JoiningMember() {}

    /// Describes how long the learner needs to receive the keys, and how slow the writes are
    /// meanwhile.
    ///
    /// @param java the command that starts the program, without its arguments
    /// @param endpoint the client address of the running member
    /// @param keys the number of keys of the running member
    static String measure(List<String> java, Path folder, String endpoint, long keys) throws IOException {
        List<Integer> ports = FreePorts.take(2);
        String clients = "127.0.0.1:" + ports.get(0);
        String peer = "http://127.0.0.1:" + ports.get(1);
        ChildProgram learner = ChildProgram.of(java)
                .arguments("serve", "--name=m2", "--data-dir=" + folder.resolve("m2"))
                .arguments("--listen-client-urls=http://" + clients, "--advertise-client-urls=http://" + clients)
                .arguments("--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer)
                .arguments("--initial-cluster-state=existing", "--initial-cluster=" + add(endpoint, peer))
                .logTo(folder.resolve("m2.log"));
        long fromNanos = System.nanoTime();
        Process process = learner.start().process();
        try (var puts = new BackgroundWriter(endpoint);
                var reader = new EtcdClient(clients)) {
            puts.startCounting();
            var count =
                    EtcdClient.all().setCountOnly(true).setSerializable(true).build();
            TimedWait.until(
                    "the new member has all keys",
                    LIMIT_SECONDS,
                    () -> process.isAlive()
                            ? reader.kv()
                                    .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                                    .range(count)
                                    .getCount()
                            : keys,
                    found -> found >= keys);
            if (!process.isAlive()) {
                throw new IOException("the new member has stopped with the exit code " + process.exitValue());
            }
            return String.format(
                    Locale.ROOT,
                    "%,.1f s; puts meanwhile: p99 %,.0f ms, longest %,.0f ms",
                    Timing.secondsSince(fromNanos),
                    puts.millis(99),
                    puts.millis(100));
        } finally {
            process.destroyForcibly().onExit().join();
        }
    }

    /// Adds the learner to the list of members, and returns its `--initial-cluster`.
    private static String add(String endpoint, String peer) {
        try (var etcd = new EtcdClient(endpoint)) {
            return ClusterGrpc.newBlockingStub(etcd.channel())
                    .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                    .memberAdd(MemberAddRequest.newBuilder()
                            .addPeerURLs(peer)
                            .setIsLearner(true)
                            .build())
                    .getMembersList()
                    .stream()
                    .map(member -> (member.getIsLearner() ? "m2=" : "m1=") + member.getPeerURLs(0))
                    .collect(Collectors.joining(","));
        }
    }
}
