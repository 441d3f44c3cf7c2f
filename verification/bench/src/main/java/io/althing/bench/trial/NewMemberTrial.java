package io.althing.bench.trial;

import io.althing.bench.client.BackgroundWriter;
import io.althing.bench.client.ConsensusStatus;
import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.TimedWait;
import io.althing.bench.client.Timing;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.system.BenchCluster;
import io.etcd.jetcd.api.ClusterGrpc;
import io.etcd.jetcd.api.Member;
import io.etcd.jetcd.api.MemberAddRequest;
import io.etcd.jetcd.api.MemberAddResponse;
import io.etcd.jetcd.api.MemberListRequest;
import io.etcd.jetcd.api.MemberRemoveRequest;
import io.etcd.jetcd.api.MemberRemoveResponse;
import io.etcd.jetcd.api.RangeRequest;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Replaces a member that was lost with its disk. Measures how long the new member needs to receive
/// all data, and the effect on other clients.
public final class NewMemberTrial implements Trial {
    private static final int ANSWER_SECONDS = 30;
    private static final double LIMIT_SECONDS = 300;
    private static final double MIB = 1 << 20;

    /// The length of the keys that the load writes.
    private static final int KEY_BYTES = 20;

    @Override
    public String label() {
        return "newcomer";
    }

    @Override
    public String title(Scale scale) {
        LoadProfile loadProfile = scale.loadProfile();
        return String.format(
                Locale.ROOT,
                "a new member where there are %,d keys of %d B",
                loadProfile.keys(),
                loadProfile.valueBytes());
    }

    @Override
    public int membersMin() {
        return 3;
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        LoadProfile loadProfile = scale.loadProfile();
        benchCluster.fill(loadProfile);
        int last = benchCluster.endpoints().size() - 1;
        benchCluster.kill(last);
        benchCluster.erase(last);
        List<String> others = benchCluster.endpoints().subList(0, last);
        String leader = others.get(ConsensusStatus.leader(others));
        replace(leader, benchCluster.endpoints().get(last));
        try (BackgroundWriter puts = new BackgroundWriter(leader)) {
            TimedWait.pause(loadProfile.warmUpSeconds());
            puts.startCounting();
            long fromNanos = System.nanoTime();
            benchCluster.start(last, "--initial-cluster-state=existing");
            TimedWait.until(
                    "the new member listens",
                    LIMIT_SECONDS,
                    () -> isListening(benchCluster.endpoints().get(last)),
                    isListening -> isListening);
            TimedWait.until(
                    "the new member has all keys",
                    LIMIT_SECONDS,
                    () -> count(benchCluster.endpoints().get(last)),
                    count -> count == loadProfile.keys());
            double seconds = Timing.secondsSince(fromNanos);
            double mib = loadProfile.keys() * (loadProfile.valueBytes() + KEY_BYTES) / MIB;
            return List.of(
                    Measurement.lower("from its start until it has everything, s", seconds),
                    Measurement.higher("MiB/s", mib / seconds),
                    Measurement.lower("puts at the leader meanwhile, p99 ms", puts.millis(99)));
        }
    }

    /// Removes the lost member and adds a new one with the same address.
    private static void replace(String leader, String lost) throws IOException {
        try (EtcdClient etcdClient = new EtcdClient(leader)) {
            Member member = TimedWait.until(
                            "reading the list of members",
                            LIMIT_SECONDS,
                            () -> find(etcdClient, lost),
                            Optional::isPresent)
                    .orElseThrow();
            TimedWait.until("removing the member", LIMIT_SECONDS, () -> remove(etcdClient, member), _ -> true);
            // etcd rejects this until all other members have been connected for some seconds, so retry.
            TimedWait.until("adding the member", LIMIT_SECONDS, () -> add(etcdClient, member), _ -> true);
        }
    }

    private static ClusterGrpc.ClusterBlockingStub cluster(EtcdClient etcdClient) {
        return ClusterGrpc.newBlockingStub(etcdClient.channel())
                .withWaitForReady()
                .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS);
    }

    private static Optional<Member> find(EtcdClient etcdClient, String endpoint) {
        return cluster(etcdClient).memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
                .filter(member -> member.getClientURLsList().contains("http://" + endpoint))
                .findFirst();
    }

    private static MemberRemoveResponse remove(EtcdClient etcdClient, Member member) {
        return cluster(etcdClient)
                .memberRemove(
                        MemberRemoveRequest.newBuilder().setID(member.getID()).build());
    }

    private static MemberAddResponse add(EtcdClient etcdClient, Member member) {
        return cluster(etcdClient)
                .memberAdd(MemberAddRequest.newBuilder()
                        .addAllPeerURLs(member.getPeerURLsList())
                        .build());
    }

    /// Returns whether the port accepts connections. It uses a plain socket, because a gRPC channel
    /// for each attempt would take CPU time from the starting member.
    private static boolean isListening(String endpoint) {
        URI address = URI.create("http://" + endpoint);
        try {
            new Socket(address.getHost(), address.getPort()).close();
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /// Returns the number of keys in the member's local state.
    private static long count(String endpoint) {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(EtcdClient.bytes("key-"))
                .setRangeEnd(EtcdClient.bytes("key."))
                .setCountOnly(true)
                .setSerializable(true)
                .build();
        // Use a new connection, because an existing one would back off after a failure.
        try (EtcdClient etcdClient = new EtcdClient(endpoint)) {
            return etcdClient
                    .kvOnce()
                    .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                    .range(request)
                    .getCount();
        }
    }
}
