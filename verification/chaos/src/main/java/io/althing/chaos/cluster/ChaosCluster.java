package io.althing.chaos.cluster;

import io.althing.testkit.FreePorts;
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

/// A cluster whose members are processes on this machine. All traffic between the members passes
/// through a [NetworkProxy].
public final class ChaosCluster implements AutoCloseable {
    private static final Duration LEADER_LIMIT = Duration.ofSeconds(60);
    private static final Duration SERVE_LIMIT = Duration.ofSeconds(90);

    private final List<MemberProcess> memberProcesses = new ArrayList<>();
    private final NetworkProxy network;
    private final WallClocks wallClocks;
    private ServerProgram newest;

    /// Creates the disk of a member.
    public interface Disks {
        MemberDisk of(int member) throws IOException;
    }

    /// Creates the members, without starting them.
    ///
    /// @param root the folder for the members' logs
    /// @param electionMillis the members' election timeout
    /// @param more additional flags for all members
    public ChaosCluster(
            Path root,
            int members,
            ServerProgram serverProgram,
            Disks disks,
            WallClocks wallClocks,
            long electionMillis,
            List<String> more)
            throws IOException {
        this.wallClocks = wallClocks;
        this.newest = serverProgram;
        List<Integer> ports = FreePorts.take(2 * members);
        this.network = new NetworkProxy(ports.subList(0, members));
        try {
            for (int i = 0; i < members; i++) {
                int clientPort = ports.get(members + i);
                MemberDisk memberDisk = disks.of(i);
                memberProcesses.add(new MemberProcess(
                        i,
                        memberDisk,
                        new MemberClient(clientPort),
                        serverProgram,
                        root.resolve("m" + (i + 1) + ".log"),
                        flags(i, memberDisk.directory(), clientPort, ports.get(i), electionMillis, more),
                        wallClocks.environment(i)));
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private List<String> flags(
            int member, Path data, int clientPort, int hiddenPort, long electionMillis, List<String> more) {
        List<String> founders = new ArrayList<>();
        for (int i = 0; i < network.size(); i++) {
            founders.add("m" + (i + 1) + "=" + network.url(i));
        }
        String clients = "http://127.0.0.1:" + clientPort;
        List<String> flags = new ArrayList<>(List.of(
                "--name=m" + (member + 1),
                "--data-dir=" + data,
                "--listen-client-urls=" + clients,
                "--advertise-client-urls=" + clients,
                "--listen-peer-urls=http://127.0.0.1:" + hiddenPort,
                "--initial-advertise-peer-urls=" + network.url(member),
                "--initial-cluster=" + String.join(",", founders),
                "--initial-cluster-token=chaos",
                "--election-timeout=" + electionMillis,
                "--heartbeat-interval=" + Math.max(1, electionMillis / 10),
                // These values are small, so that snapshots and compactions of the journal happen often.
                "--snapshot-count=500",
                "--snapshot-catchup-entries=300"));
        flags.addAll(more);
        return flags;
    }

    /// Sets the program that members run after [#upgrade].
    public void upgradeProgram(ServerProgram serverProgram) {
        newest = serverProgram;
    }

    /// Makes the member run the program that was set with [#upgradeProgram], from its next start
    /// on.
    public void upgrade(MemberProcess memberProcess) {
        memberProcess.program(newest);
    }

    public List<MemberProcess> members() {
        return memberProcesses;
    }

    public MemberProcess member(int member) {
        return memberProcesses.get(member);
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

    public void start() throws IOException {
        ClusterStart start = ClusterStart.ofProcesses();
        for (MemberProcess memberProcess : memberProcesses) {
            memberProcess.start();
        }
        for (MemberProcess memberProcess : memberProcesses) {
            awaitServing(memberProcess);
        }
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
    public static Optional<CurrentLeader> leader(Map<Integer, MemberClient.RaftView> raftViews) {
        return raftViews.entrySet().stream()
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
            leader(raftViews()).ifPresent(found -> leader[0] = member(found.member));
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
            memberProcess.memberDisk.close();
        });
        network.close();
    }
}
