package io.althing.testkit;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.node.Member;
import io.althing.node.MemberStartException;
import io.althing.node.environment.FatalErrorHandler;
import io.althing.raft.membership.MemberId;
import io.althing.server.AlthingServer;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.UsageException;
import io.althing.testkit.process.ClusterStart;
import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A cluster of real members in this process, with real consensus, disks and sockets, on free ports
/// of the loopback interface. Its data is deleted when the cluster is closed.
///
/// ```java
/// try (TestCluster cluster = TestCluster.start(3);
///         Althing althing = cluster.connect()) {
///     althing.kv().put("key", "value").await();
///     cluster.stop(cluster.leader());
///     althing.kv().put("key", "other").await();
/// }
/// ```
///
/// Members are counted from 0. If a member halts because of an internal error, the next call here
/// fails with an [AssertionError]. Only one thread at a time may start and stop members; the other
/// methods are thread-safe.
public final class TestCluster implements AutoCloseable {
    private static final int MEMBERS_MAX = 7;
    private static final Duration LEADER_WAIT = Duration.ofSeconds(30);
    private static final long POLL_NANOS = 5_000_000;

    /// Another process may take a free port before a member binds it.
    private static final int ATTEMPTS = 5;

    private final Path root;
    private final IntFunction<List<String>> flags;
    private final List<String> names;
    private final List<Integer> peerPorts;
    private final List<Integer> clientPorts;
    private final TreeMap<Integer, AlthingServer> running = new TreeMap<>();

    /// The faults of running members.
    private final TreeMap<Integer, MemberFaults> faults = new TreeMap<>();

    /// Members that are paused or cut off do not count for a leader.
    private final Set<Integer> paused = new TreeSet<>();

    private final LinkFaults linkFaults;
    private volatile @Nullable AssertionError halted;
    private boolean isClosed;

    private TestCluster(Path root, int members, IntFunction<List<String>> flags) throws IOException {
        this.root = root;
        this.flags = flags;
        this.names = IntStream.range(0, members).mapToObj(i -> "m" + i).toList();
        this.linkFaults = new LinkFaults(members);
        List<Integer> ports = FreePorts.take(2 * members);
        this.peerPorts = ports.subList(0, members);
        this.clientPorts = ports.subList(members, 2 * members);
    }

    /// Starts a cluster and returns when it has a leader.
    ///
    /// @param members from 1 to 7
    /// @param flags more flags for each member, as for `./althing serve`; with `--cert-file`
    ///     clients connect with TLS
    /// @throws IllegalArgumentException for an invalid number of members
    /// @throws IllegalStateException for an invalid flag
    public static TestCluster start(int members, String... flags) {
        return start(members, member -> List.of(flags));
    }

    /// Like [#start(int, String...)], with flags that depend on the member's number, such as ports.
    public static TestCluster start(int members, IntFunction<List<String>> flags) {
        if (members < 1 || members > MEMBERS_MAX) {
            throw new IllegalArgumentException("a cluster has 1 to " + MEMBERS_MAX + " members, not " + members);
        }
        MemberStartException last = null;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try {
                TestCluster cluster = new TestCluster(Files.createTempDirectory("althing-testkit"), members, flags);
                try {
                    cluster.startAll();
                    return cluster;
                } catch (MemberStartException e) {
                    cluster.close();
                    last = e;
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot create the data directory of a test cluster", e);
            }
        }
        throw new IllegalStateException("no cluster started in " + ATTEMPTS + " attempts", last);
    }

    private void startAll() throws MemberStartException {
        ClusterStart start = ClusterStart.inProcess();
        for (int member = 0; member < names.size(); member++) {
            startMember(member);
        }
        leader();
        await("members that have caught up", () -> running.keySet().stream().allMatch(this::isReady));
        start.end();
    }

    private boolean isReady(int member) {
        return member(member).isCaughtUp() && EnabledFeatures.areComplete(member(member));
    }

    public int size() {
        return names.size();
    }

    /// Returns the client addresses of all members, also of stopped ones.
    public List<URI> endpoints() {
        String scheme = flags.apply(0).stream().anyMatch(flag -> flag.startsWith("--cert-file=")) ? "https" : "http";
        return clientPorts.stream()
                .map(port -> URI.create(scheme + "://127.0.0.1:" + port))
                .toList();
    }

    /// Returns the client address of this member.
    public URI endpoint(int member) {
        return endpoints().get(member);
    }

    /// Connects a client to all members. The caller must close it.
    public Althing connect() {
        return connect(AlthingOptions.defaults());
    }

    /// Connects a client to all members. The caller must close it.
    public Althing connect(AlthingOptions options) {
        return Althing.connect(endpoints().stream().map(URI::toString).toList(), options);
    }

    /// Returns a running member, for its internal state.
    ///
    /// @throws IllegalStateException if it is stopped
    public Member member(int member) {
        return server(member).member();
    }

    /// Returns the server of a running member, for its routes and addresses.
    public AlthingServer server(int member) {
        AlthingServer server = running.get(member);
        if (server == null) {
            throw new IllegalStateException("member " + member + " is stopped");
        }
        return server;
    }

    /// Returns the first port of a protocol on a running member. So a test can let the system
    /// choose the port, with a flag such as `--zookeeper-listen-urls=tcp://127.0.0.1:0`.
    ///
    /// @param protocol its name in `--protocols`
    /// @throws IllegalStateException if the member is stopped
    public int protocolPort(int member, String protocol) {
        return server(member).protocolAddresses(protocol).getFirst().getPort();
    }

    public boolean isRunning(int member) {
        return running.containsKey(member);
    }

    /// Waits, at most 30 s, until a majority of all members agrees on a leader that is running and
    /// neither paused nor cut off. Returns its number.
    ///
    /// @throws AssertionError on timeout, or if a member halted
    public int leader() {
        int[] found = {-1};
        await("leader", () -> {
            found[0] = agreedLeader();
            return found[0] >= 0;
        });
        return found[0];
    }

    private void await(String what, BooleanSupplier condition) {
        long deadlineNanos = System.nanoTime() + LEADER_WAIT.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            check();
            if (condition.getAsBoolean()) {
                return;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new AssertionError("no " + what + " within " + LEADER_WAIT + "; running members: " + running.keySet());
    }

    private int agreedLeader() {
        List<Integer> present = running.keySet().stream()
                .filter(member -> !paused.contains(member) && !linkFaults.isAlone(member))
                .toList();
        for (int candidate : present) {
            long id = member(candidate).status().memberId();
            long followers = present.stream()
                    .filter(each -> member(each).status().leaderId() == id)
                    .count();
            if (followers * 2 > names.size()) {
                return candidate;
            }
        }
        return -1;
    }

    /// Ends a session or lease, as the cluster does after its TTL without a heartbeat: the next
    /// waiter gets what it held, and its client does not know before its next request. So a test
    /// can check how code behaves with a lock that it has lost without noticing.
    ///
    /// @param session its id, such as that of `grant.session()`
    /// @throws AssertionError if there is no such session
    public void expire(long session) {
        new SessionOperations(member(leader())).expire(session);
    }

    /// Releases everything that a session holds under a name by force, as the user `operator`: the
    /// next waiter gets it at once, and the holder learns of it with its next heartbeat.
    ///
    /// @param session its id
    /// @throws AssertionError if it holds nothing with that name
    public void forceRelease(long session, String name) {
        new SessionOperations(member(leader())).forceRelease(session, name);
    }

    /// Pauses a member, like a process that receives SIGSTOP: its connections stay open, and it does not
    /// respond. A running operation may still finish. Has no effect if it is paused already.
    ///
    /// @throws IllegalStateException if it is stopped
    public void pause(int member) {
        member(member);
        paused.add(member);
        faultsOf(member).pause();
    }

    /// Resumes a paused member. Has no effect if it is not paused.
    public void resume(int member) {
        if (paused.remove(member)) {
            faultsOf(member).resume();
        }
        check();
    }

    /// Cuts a member off from all others, in both directions. Clients still reach it. Has no effect
    /// if it is cut off already.
    ///
    /// @throws IllegalStateException if it is stopped
    public void cut(int member) {
        member(member);
        linkFaults.cutOff(member);
        linkFaults.apply(faults, this::id);
    }

    /// Reconnects a member that was cut off. Has no effect if it was not.
    public void mend(int member) {
        linkFaults.mend(member);
        linkFaults.apply(faults, this::id);
        check();
    }

    /// Cuts the link between two members, in both directions: their connections break; other links
    /// are not affected. The link stays cut when one of them restarts.
    public void cutLink(int one, int other) {
        linkFaults.cut(one, other);
        linkFaults.apply(faults, this::id);
    }

    /// Loses all messages from one member to another, but not in the other direction. Connections
    /// stay open, and neither member sees an error.
    public void cutOneWay(int from, int to) {
        linkFaults.lose(from, to);
        linkFaults.apply(faults, this::id);
    }

    /// Delays all messages between two members, in both directions. None is lost, and their order
    /// is kept.
    ///
    /// @param way extra delay per message; zero ends the delay
    public void slow(int one, int other, Duration way) {
        linkFaults.slow(one, other, way);
        linkFaults.apply(faults, this::id);
    }

    /// Removes all faults of the link between two members. Has no effect if there are none.
    public void mendLink(int one, int other) {
        linkFaults.mend(one, other);
        linkFaults.apply(faults, this::id);
        check();
    }

    private MemberId id(int member) {
        return new MemberId(member(member).status().memberId());
    }

    /// Sets a member's wall clock ahead of the true time, or behind it, until the member stops.
    public void shiftClock(int member, Duration error) {
        faultsOf(member).clockErrorMillis = error.toMillis();
    }

    private MemberFaults faultsOf(int member) {
        return Objects.requireNonNull(faults.get(member));
    }

    /// Stops a member cleanly; its data stays. A paused or isolated member is resumed and
    /// reconnected first. Has no effect if it is stopped.
    public void stop(int member) {
        resume(member);
        mend(member);
        faults.remove(member);
        AlthingServer server = running.remove(member);
        if (server != null) {
            server.close();
        }
        check();
    }

    /// Starts a stopped member again, with its data and ports. Has no effect if it runs.
    public void restart(int member) {
        try {
            startMember(member);
        } catch (MemberStartException e) {
            throw new AssertionError("member " + member + " cannot be restarted", e);
        }
        check();
    }

    private void startMember(int member) throws MemberStartException {
        if (isClosed || running.containsKey(member)) {
            return;
        }
        List<String> founders = IntStream.range(0, size())
                .mapToObj(i -> names.get(i) + "=http://127.0.0.1:" + peerPorts.get(i))
                .toList();
        String clients = endpoint(member).toString();
        String peers = "http://127.0.0.1:" + peerPorts.get(member);
        try {
            List<String> all = new ArrayList<>(List.of(
                    "--name=" + names.get(member),
                    "--data-dir=" + root.resolve(names.get(member)),
                    "--listen-client-urls=" + clients,
                    "--listen-peer-urls=" + peers,
                    "--initial-cluster=" + String.join(",", founders),
                    // Otherwise a test that adds a member would have to wait until the others have been connected for
                    // some seconds.
                    "--strict-reconfig-check=false"));
            all.addAll(flags.apply(member));
            MemberFaults own = new MemberFaults();
            FatalErrorHandler onHalt = new FailOnDefect(member, failure -> halted = failure);
            running.put(member, AlthingServer.start(ServerConfig.of(all), onHalt, own::around));
            faults.put(member, own);
            linkFaults.apply(faults, this::id);
        } catch (UsageException e) {
            throw new IllegalStateException("invalid flags for the test cluster: " + e.getMessage(), e);
        }
    }

    private void check() {
        AssertionError failure = halted;
        if (failure != null) {
            throw failure;
        }
    }

    /// Stops all members and deletes their data.
    ///
    /// @throws AssertionError if a member halted at any time
    @Override
    public void close() {
        isClosed = true;
        faults.values().forEach(MemberFaults::resume);
        running.values().forEach(AlthingServer::stop);
        running.clear();
        try {
            FileTrees.delete(root);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete the test cluster's data", e);
        }
        check();
    }
}
