package io.althing.chaos.cluster;

import io.althing.testkit.TestCluster;
import io.althing.testkit.peer.MemberClient;
import io.althing.testkit.process.ClusterStart;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A [TestCluster] of processes that can have their own disks and clocks. All traffic between the
/// members passes through a [NetworkProxy].
public final class ChaosCluster implements AutoCloseable {
    private static final Duration LEADER_LIMIT = Duration.ofSeconds(60);
    private static final Duration SERVE_LIMIT = Duration.ofSeconds(90);

    private final List<MemberProcess> memberProcesses = new ArrayList<>();
    private final NetworkProxy network;
    private final WallClocks wallClocks;
    private ServerProgram newest;

    /// Creates the members, without starting them.
    ///
    /// @param root the folder for the members' logs
    /// @param hasDisks whether each member gets a [LoopDeviceDisk]
    /// @param electionMillis the members' election timeout
    /// @param more additional flags for all members
    public ChaosCluster(
            Path root,
            int members,
            ServerProgram serverProgram,
            boolean hasDisks,
            WallClocks wallClocks,
            long electionMillis,
            List<String> more)
            throws IOException {
        this.wallClocks = wallClocks;
        this.newest = serverProgram;
        TestCluster cluster = TestCluster.ofProcesses(root, members);
        this.network = new NetworkProxy(
                IntStream.range(0, members).mapToObj(cluster::peerPort).toList());
        List<Map<String, String>> environments = new ArrayList<>();
        try {
            for (int i = 0; i < members; i++) {
                var disk =
                        hasDisks ? new LoopDeviceDisk(root.resolve("m" + i + ".memory"), cluster.directory(i)) : null;
                memberProcesses.add(new MemberProcess(cluster, i, disk, serverProgram));
                member(i).addFlags(more);
                environments.add(wallClocks.environment(i));
            }
        } catch (IOException e) {
            close();
            throw e;
        }
        cluster.withFlags(i -> flags(i, electionMillis))
                .withFlags(i -> member(i).flags)
                .withCommand(i -> member(i).program.command(List.of()).environment(environments.get(i)));
    }

    private List<String> flags(int member, long electionMillis) {
        String founders = memberProcesses.stream()
                .map(each -> each.name() + "=" + network.url(each.number))
                .collect(Collectors.joining(","));
        return List.of(
                "--data-dir=" + member(member).directory(),
                "--initial-advertise-peer-urls=" + network.url(member),
                "--initial-cluster=" + founders,
                "--election-timeout=" + electionMillis,
                "--heartbeat-interval=" + Math.max(1, electionMillis / 10),
                // These values are small, so that snapshots and compactions of the journal happen often.
                "--snapshot-count=500",
                "--snapshot-catchup-entries=300");
    }

    /// Sets the program that members run after [#upgrade].
    public void upgradeProgram(ServerProgram serverProgram) {
        newest = serverProgram;
    }

    /// Makes the member run the program that was set with [#upgradeProgram], from its next start
    /// on.
    public void upgrade(MemberProcess memberProcess) {
        memberProcess.program = newest;
    }

    public List<MemberProcess> members() {
        return memberProcesses;
    }

    public MemberProcess member(int member) {
        return memberProcesses.get(member);
    }

    /// Returns the members' URLs for clients.
    public List<String> endpoints() {
        return memberProcesses.stream().map(member -> member.client.endpoint()).toList();
    }

    public int size() {
        return memberProcesses.size();
    }

    /// Returns the largest number of members that may fail without the loss of the majority.
    public int minority() {
        return (size() - 1) / 2;
    }

    public NetworkProxy network() {
        return network;
    }

    public WallClocks clocks() {
        return wallClocks;
    }

    public void start() {
        ClusterStart start = ClusterStart.ofProcesses();
        memberProcesses.forEach(MemberProcess::start);
        memberProcesses.forEach(this::awaitServing);
        start.end();
    }

    /// Waits until the member reports that it is healthy.
    ///
    /// @throws AssertionError if that does not happen in time
    public void awaitServing(MemberProcess memberProcess) {
        Polling.await(memberProcess.name() + " serves", SERVE_LIMIT, () -> {
            memberProcess.client.reconnect();
            return memberProcess.client.isHealthy();
        });
    }

    /// Queries the Raft status of all members, and returns it by member index. Members that do not
    /// respond are absent.
    public Map<Integer, MemberClient.RaftView> raftViews() {
        // Query in parallel: a paused member must not delay the others.
        Map<Integer, MemberClient.RaftView> raftViews = new ConcurrentHashMap<>();
        try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
            for (MemberProcess memberProcess : memberProcesses) {
                if (memberProcess.isAlive()) {
                    each.execute(() -> memberProcess
                            .client
                            .raftView()
                            .ifPresent(raftView -> raftViews.put(memberProcess.number, raftView)));
                }
            }
        }
        return raftViews;
    }

    /// A member that reports itself as the leader, and its term.
    public record CurrentLeader(int member, long term) {}

    /// Returns the member that reports itself as the leader in the highest term, or empty if none
    /// does.
    public Optional<CurrentLeader> leader() {
        return raftViews().entrySet().stream()
                .filter(each -> each.getValue().isLeader())
                .map(each -> new CurrentLeader(each.getKey(), each.getValue().term()))
                .max(Comparator.comparingLong(CurrentLeader::term));
    }

    /// Waits until there is a leader, and returns it.
    ///
    /// @throws AssertionError if there is no leader in time
    public MemberProcess awaitLeader() {
        MemberProcess[] leader = new MemberProcess[1];
        Polling.await("a leader", LEADER_LIMIT, () -> {
            leader().ifPresent(found -> leader[0] = member(found.member));
            return leader[0] != null;
        });
        return leader[0];
    }

    /// Waits until all members have the same applied index and state hash.
    ///
    /// @throws AssertionError if their states still differ after the limit
    public void awaitEqualStates(Duration limit) {
        Polling.await("equal states on all members", limit, () -> {
            String first = memberProcesses.getFirst().client.stateHash();
            return !first.isEmpty()
                    && memberProcesses.stream()
                            .allMatch(memberProcess ->
                                    memberProcess.client.stateHash().equals(first));
        });
    }

    @Override
    public void close() {
        memberProcesses.forEach(memberProcess -> {
            memberProcess.killForGood();
            memberProcess.client.close();
            if (memberProcess.disk != null) {
                memberProcess.disk.close();
            }
        });
        network.close();
    }
}
