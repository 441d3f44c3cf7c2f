package io.althing.testkit;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.embedded.AlthingCluster;
import io.althing.node.Member;
import io.althing.server.AlthingServer;
import io.althing.testkit.process.ClusterStart;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.ServerCommand;
import io.althing.testkit.process.ServerProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// A cluster of real members, with real consensus, disks and sockets, on free ports of the loopback
/// interface. The members run in this JVM, or as processes of the built program.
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
/// To configure more than flags, create the cluster with [#inJvm] or [#ofProcesses], call the
/// `with` methods, and then [#startAll()]. A `with` method applies to each member from its next
/// start on.
///
/// ```java
/// TestCluster cluster = TestCluster.inJvm(3).withProtocols("redis").startAll();
/// int port = cluster.protocolPort(0, "redis");
/// ```
///
/// Members are counted from 0. If a member in this JVM halts because of an internal error, the next
/// call here fails with an [AssertionError]. Internal state, and faults of links and clocks, are
/// available only for members in this JVM; for processes these methods throw an
/// [IllegalStateException]. Only one thread at a time may configure, start and stop members; the
/// other methods are thread-safe.
public final class TestCluster implements AlthingCluster, ServerProcesses {

    /// How often to try to start a cluster. A start can fail because another process takes a free
    /// port before a member binds it.
    private static final int ATTEMPTS = 5;

    private final ClusterLayout layout;
    private final ClusterMembers members;
    private volatile boolean isClosed;

    private TestCluster(ClusterLayout layout, ClusterMembers members) {
        this.layout = layout;
        this.members = members;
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
        AssertionError last = null;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try {
                return inJvm(members).withFlags(flags).startAll();
            } catch (JvmMembers.StartFailure e) {
                last = e;
            }
        }
        throw new IllegalStateException("no cluster started in " + ATTEMPTS + " attempts", last);
    }

    /// Creates a cluster whose members will run in this JVM, but does not start it. Closing the
    /// cluster deletes its data.
    ///
    /// @param flags additional flags for each member, as for [#withFlags(String...)]
    public static TestCluster inJvm(int members, String... flags) {
        int size = ClusterLayout.checkedSize(members);
        try {
            var layout = new ClusterLayout(Files.createTempDirectory("althing-testkit"), size, true);
            return new TestCluster(layout, new JvmMembers(size)).withFlags(flags);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the data directory of a test cluster", e);
        }
    }

    /// Creates a cluster whose members will be processes, but does not start it. The system
    /// property `althing.program` names the folder that contains `althing.jar`.
    ///
    /// @param folder an existing folder for data and logs, which remain there after [#close()]
    /// @param flags additional flags for each member, as for [#withFlags(String...)]
    public static TestCluster ofProcesses(Path folder, int members, String... flags) {
        var layout = new ClusterLayout(folder, ClusterLayout.checkedSize(members), false);
        return new TestCluster(layout, new ProcessMembers(layout)).withFlags(flags);
    }

    /// Adds flags of `./althing serve`. In a flag, `{i}` stands for the number of the member.
    public TestCluster withFlags(String... flags) {
        return withFlags(member -> ClusterLayout.withNumber(flags, member));
    }

    /// Adds flags that depend on the number of the member.
    public TestCluster withFlags(IntFunction<List<String>> flags) {
        layout.moreFlags.add(flags);
        return this;
    }

    /// Gives the members all their flags in a configuration file, as `ctl init` does.
    ///
    /// @param beside returns further flags of a member, which stay on its command line
    public TestCluster withConfigFile(IntFunction<List<String>> beside) {
        layout.besideConfigFile = beside;
        return this;
    }

    /// Enables protocols on free ports, which stay the same when a member restarts.
    ///
    /// @param protocols names as in `--protocols`
    public TestCluster withProtocols(String... protocols) {
        for (String protocol : protocols) {
            layout.protocols.enable(protocol, size());
        }
        return this;
    }

    /// Turns the protocols of [#withProtocols] off at one member.
    public TestCluster withoutProtocolsAt(int member) {
        layout.protocols.disableAt(member);
        return this;
    }

    /// Enables TLS between members, and for clients on a second port: see [#tlsUrls()]. The first
    /// port stays unencrypted.
    ///
    /// @param flags the flags that name the certificates, as for [#withFlags(String...)]
    public TestCluster withTls(String... flags) {
        layout.tlsPorts = ClusterLayout.freePorts(size());
        return withFlags(flags);
    }

    /// Sets `--initial-cluster-token`.
    public TestCluster withToken(String token) {
        layout.token = token;
        return this;
    }

    /// Makes the members start from a copy of an already formed cluster's data, so that they are
    /// ready sooner. Call this method before the first start.
    ///
    /// Such clusters with the same number of members share their peer ports, unless they have only
    /// one member. So in one JVM, only one cluster of each size above 1 may run at a time.
    public TestCluster withPreparedData() {
        PreparedData.copyTo(layout);
        return this;
    }

    /// Adds options for the JVMs of member processes. They override the default options.
    public TestCluster withJvmOptions(String... options) {
        processes().jvmOptions.addAll(List.of(options));
        return this;
    }

    /// Adds entries to the class path of member processes.
    public TestCluster withPlugins(Path... entries) {
        processes().plugins.addAll(List.of(entries));
        return this;
    }

    /// Makes member processes run another program, as in an upgrade.
    ///
    /// @param folder contains `althing.jar`
    /// @param plugins replace the entries of earlier calls of this method and of [#withPlugins]
    public TestCluster withProgram(Path folder, Path... plugins) {
        processes().programFolder = folder;
        processes().plugins.clear();
        return withPlugins(plugins);
    }

    /// Replaces the command of member processes, which by default is tuned for short tests. The
    /// other methods for their program, JVM options and environment then have no effect.
    public TestCluster withCommand(ServerCommand command) {
        processes().command = command;
        return this;
    }

    /// Sets an environment variable of member processes.
    public TestCluster withEnvironment(String name, String value) {
        processes().environment.put(name, value);
        return this;
    }

    /// Registers a shutdown hook that closes the cluster when this JVM exits. Use it for a cluster
    /// that several test classes share.
    public TestCluster closedAtExit() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
        return this;
    }

    /// Starts all members that are not running, and returns when all members serve requests. If
    /// that fails, the cluster is closed.
    public TestCluster startAll() {
        ClusterStart start = members instanceof JvmMembers ? ClusterStart.inProcess() : ClusterStart.ofProcesses();
        boolean isFirstStart = !Files.exists(directory(0));
        try {
            IntStream.range(0, size()).forEach(this::restart);
            IntStream.range(0, size()).forEach(this::awaitServing);
            // Member processes need no such wait, because they report healthy only when they have a leader.
            if (members instanceof JvmMembers) {
                leader();
            } else if (isFirstStart) {
                urls().forEach(MemberPages::awaitFeatureLevel);
            }
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
        start.end();
        return this;
    }

    /// Waits until a running member has caught up and serves all requests.
    @Override
    public void awaitServing(int member) {
        members.await("member " + member + " serves", () -> members.isReady(member));
    }

    /// Adds the user `root` with the role `root`, and turns authentication on.
    public TestCluster enableAuthentication(String rootPassword) {
        try (Althing anonymous = connect()) {
            anonymous.access().addUser("root", rootPassword).await();
            anonymous.access().grantRole("root", "root").await();
            anonymous.access().enable().await();
        }
        return this;
    }

    @Override
    public int size() {
        return layout.size;
    }

    /// Returns the client addresses of all members, including stopped members.
    @Override
    public List<URI> endpoints() {
        return urls().stream().map(URI::create).toList();
    }

    /// Returns the client address of this member.
    public URI endpoint(int member) {
        return URI.create(url(member));
    }

    /// Returns [#endpoints()] as strings.
    public List<String> urls() {
        return IntStream.range(0, size()).mapToObj(this::url).toList();
    }

    /// Returns [#endpoint(int)] as a string, such as `http://127.0.0.1:12379`.
    public String url(int member) {
        return layout.url(member);
    }

    /// Returns the TLS client addresses of all members. It requires [#withTls].
    public List<String> tlsUrls() {
        return IntStream.range(0, size()).mapToObj(layout::tlsUrl).toList();
    }

    public int clientPort(int member) {
        return endpoint(member).getPort();
    }

    public int peerPort(int member) {
        return layout.peerPorts.get(member);
    }

    /// Returns the port on which a member serves a protocol. If [#withProtocols] enabled the
    /// protocol, the port is known before the start. If a flag enabled it, the member must be
    /// running in this JVM.
    ///
    /// @param name the protocol's name in `--protocols`, to get its first port. After
    ///     [#withProtocols], it can also be the name of a second port, such as `nacos-grpc`, or of its flag
    @Override
    public int protocolPort(int member, String name) {
        return layout.protocols
                .port(member, name)
                .orElseGet(
                        () -> server(member).protocolAddresses(name).getFirst().getPort());
    }

    /// Returns `127.0.0.1:PORT` for each running member that serves a protocol, with the leader
    /// first.
    ///
    /// @param name the name of a protocol or flag, as for [#protocolPort(int, String)]
    public List<String> protocolAddresses(String name) {
        int leader = leader();
        return IntStream.range(0, size())
                .map(i -> (leader + i) % size())
                .filter(member -> isRunning(member) && layout.protocols.areEnabledAt(member))
                .mapToObj(member -> "127.0.0.1:" + protocolPort(member, name))
                .toList();
    }

    /// Connects a client to all members. The caller must close it.
    public Althing connect() {
        return connect(AlthingOptions.defaults());
    }

    /// Connects a client to all members. The caller must close it.
    public Althing connect(AlthingOptions options) {
        return Althing.connect(urls(), options);
    }

    /// Returns a member that runs in this JVM, so that a test can inspect its internal state.
    ///
    /// @throws IllegalStateException if the member is stopped
    public Member member(int member) {
        return server(member).member();
    }

    /// Returns the server of a member that runs in this JVM, which gives access to its routes and
    /// addresses.
    public AlthingServer server(int member) {
        return jvm().server(member);
    }

    /// Returns the latest process of a member, which may have ended.
    @Override
    public Process process(int member) {
        return processes().process(member);
    }

    /// Returns all flags with which a member starts.
    public List<String> flags(int member) {
        return layout.flags(member);
    }

    /// Returns the data directory of a member.
    public Path directory(int member) {
        return layout.directory(member);
    }

    /// Returns the file to which the processes of a member append their output.
    public Path log(int member) {
        return layout.log(member);
    }

    /// Returns the last lines of the logs of member processes, for failure messages. For members in
    /// this JVM, it returns which conditions of readiness they meet, and the use of the heap.
    public String logs() {
        return members.logs();
    }

    /// Returns the body of a member's HTTP page, or an empty string if the request fails.
    public String page(int member, String path) {
        return MemberPages.page(url(member), path);
    }

    /// Returns the metrics page of a running member. Failed requests are retried for up to 60 s,
    /// because a busy member may stall.
    public String metrics(int member) {
        return MemberPages.awaitMetrics(url(member));
    }

    /// Returns the current value of a running member's metric, or -1 if the metric is missing.
    public long metric(int member, String name) {
        return MemberPages.metric(metrics(member), name);
    }

    /// Waits until all members have the same applied index and the same state hash.
    public void awaitEqualStates() {
        MemberPages.awaitEqualStates(urls());
    }

    @Override
    public boolean isRunning(int member) {
        return members.isRunning(member);
    }

    /// Returns whether a member responds and considers itself the leader.
    public boolean isLeader(int member) {
        return MemberPages.isLeader(url(member));
    }

    /// Waits, at most three minutes, for a leader that is running and neither paused nor cut off.
    /// Returns its number. For members in this JVM, a majority of all members must agree on it.
    ///
    /// @throws AssertionError on timeout, or if a member halted
    @Override
    public int leader() {
        int[] found = {-1};
        members.await("a member leads", () -> {
            found[0] = members.leader();
            return found[0] >= 0;
        });
        return found[0];
    }

    /// Expires a session or lease, as if its TTL had passed without a heartbeat. Its locks go to
    /// the next waiters, and its client does not notice before its next request. Use this method to
    /// test how code behaves when it has lost a lock without knowing.
    ///
    /// @param session the id of the session or lease, such as that of `grant.session()`
    /// @throws AssertionError if there is no such session
    public void expire(long session) {
        new SessionOperations(member(leader())).expire(session);
    }

    /// Forcibly releases every lock or other resource with this name that a session holds, acting
    /// as the user `operator`. The next waiter gets the resource at once. The former holder finds
    /// out with its next heartbeat.
    ///
    /// @param session the id of the session
    /// @throws AssertionError if the session holds nothing with that name
    public void forceRelease(long session, String name) {
        new SessionOperations(member(leader())).forceRelease(session, name);
    }

    /// Pauses a member, like a process that receives SIGSTOP: its connections stay open, and it
    /// does not respond. A running operation may still finish. Has no effect if it is paused
    /// already.
    ///
    /// @throws IllegalStateException if it is stopped
    @Override
    public void pause(int member) {
        members.pause(member);
    }

    /// Resumes a paused member. Has no effect if it is not paused.
    @Override
    public void resume(int member) {
        members.resume(member);
        members.check();
    }

    /// Cuts a member off from all others, in both directions. Clients still reach it. Has no effect
    /// if it is cut off already.
    ///
    /// @throws IllegalStateException if it is stopped
    public void cut(int member) {
        server(member);
        jvm().changeLinks(links -> links.cutOff(member));
    }

    /// Reconnects a member that was cut off. Has no effect if it was not.
    public void heal(int member) {
        jvm().changeLinks(links -> links.heal(member));
        members.check();
    }

    /// Cuts the link between two members, in both directions: their connections break; other links
    /// are not affected. The link stays cut when one of them restarts.
    public void cutLink(int one, int other) {
        jvm().changeLinks(links -> links.cut(one, other));
    }

    /// Drops all messages from one member to another, but not in the other direction. Connections
    /// stay open, and neither member sees an error.
    public void cutOneWay(int from, int to) {
        jvm().changeLinks(links -> links.lose(from, to));
    }

    /// Delays all messages between two members, in both directions. No message is lost, and the
    /// order is kept.
    ///
    /// @param way the extra one-way delay of each message; zero removes the delay
    public void slow(int one, int other, Duration way) {
        jvm().changeLinks(links -> links.slow(one, other, way));
    }

    /// Removes all faults of the link between two members. Has no effect if there are none.
    public void healLink(int one, int other) {
        jvm().changeLinks(links -> links.heal(one, other));
        members.check();
    }

    /// Shifts a member's wall clock by `error` from the real time, until the member stops. A
    /// negative duration sets the clock back.
    public void shiftClock(int member, Duration error) {
        jvm().faultsOf(member).clockErrorMillis = error.toMillis();
    }

    /// Stops a member gracefully and keeps its data. A paused or isolated member is resumed and
    /// reconnected first. Has no effect if the member is already stopped.
    ///
    /// @return the exit code of a member process, which receives SIGTERM; 0 for a member in this
    ///     JVM
    @Override
    public int stop(int member) {
        int exitCode = members.stop(member);
        members.check();
        return exitCode;
    }

    /// Kills a member process with SIGKILL. A member in this JVM stops without transferring its
    /// leadership, but still closes its files.
    @Override
    public void kill(int member) {
        members.kill(member);
        members.check();
    }

    /// Starts a member with its existing data and ports, or starts it for the first time. Has no
    /// effect if the member is running. Use [#awaitServing(int)] to wait until it is ready.
    @Override
    public void restart(int member) {
        if (!isClosed && !isRunning(member)) {
            members.start(member, layout.commandLine(member));
        }
        members.check();
    }

    ClusterLayout layout() {
        return layout;
    }

    private JvmMembers jvm() {
        if (members instanceof JvmMembers jvm) {
            return jvm;
        }
        throw new IllegalStateException("this needs members in the JVM of the test: use TestCluster.inJvm");
    }

    private ProcessMembers processes() {
        if (members instanceof ProcessMembers processes) {
            return processes;
        }
        throw new IllegalStateException("this needs members that are processes: use TestCluster.ofProcesses");
    }

    /// Stops all members. If they run in this JVM, their data is deleted.
    ///
    /// @throws AssertionError if a member halted at any time
    @Override
    public void close() {
        isClosed = true;
        members.close();
        if (members instanceof JvmMembers) {
            try {
                FileTrees.delete(layout.root);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot delete the test cluster's data", e);
            }
        }
        members.check();
    }
}
