package io.althing.testkit;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Three members that restart one after the other, as in an upgrade. A [RestartLoad] sends requests
/// meanwhile.
///
/// ```java
/// try (var members = RestartingCluster.start("zookeeper")) {
///     var client = connect(members.addresses("zookeeper"));
///     new RestartLoad("client", number -> client.set(number))
///             .during(members::step)
///             .requireNoFailure();
/// }
/// ```
public final class RestartingCluster implements AutoCloseable {
    public static final int MEMBERS = 3;

    /// The number of steps in a rolling restart: one stop and one start for each member.
    static final int STEPS = 2 * MEMBERS;

    private final TestCluster cluster;
    private int stepsDone;
    private volatile int restarting = -1;

    /// Wraps a cluster, which must have three running members.
    public RestartingCluster(TestCluster cluster) {
        this.cluster = cluster;
    }

    public static RestartingCluster start(String... protocols) {
        return new RestartingCluster(
                TestCluster.inJvm(MEMBERS).withProtocols(protocols).startAll());
    }

    /// Starts a cluster whose members advertise the addresses of all members to their clients.
    ///
    /// @param flag the flag that accepts a list of `NAME=host:port` for all members
    /// @param port the name of a protocol or flag, as for [TestCluster#protocolPort(int, String)]
    public static TestCluster startAdvertising(TestCluster cluster, String flag, String port) {
        return advertise(cluster, flag, port).startAll();
    }

    /// Adds the flag of [#startAdvertising] to a cluster, without starting it.
    public static TestCluster advertise(TestCluster cluster, String flag, String port) {
        String all = IntStream.range(0, cluster.size())
                .mapToObj(member -> "m" + member + "=" + address(cluster, member, port))
                .collect(Collectors.joining(","));
        return cluster.withFlags(flag + "=" + all);
    }

    private static String address(TestCluster cluster, int member, String port) {
        return "127.0.0.1:" + cluster.protocolPort(member, port);
    }

    public TestCluster cluster() {
        return cluster;
    }

    /// Returns `host:port` of each member, in the order of the members.
    ///
    /// @param port the name of a protocol or flag, as for [TestCluster#protocolPort(int, String)]
    public List<String> addresses(String port) {
        return IntStream.range(0, MEMBERS)
                .mapToObj(member -> address(cluster, member, port))
                .toList();
    }

    /// Returns whether a member has begun to stop and is not yet ready again. Any thread may call
    /// this method.
    public boolean isRestarting(int member) {
        return restarting == member;
    }

    /// Performs the next step of the rolling restart. It either stops the next member as SIGTERM
    /// does, or starts the stopped member and waits until that member is ready.
    public void step() {
        int member = stepsDone++ / 2 % MEMBERS;
        if (cluster.isRunning(member)) {
            restarting = member;
            cluster.stop(member);
        } else {
            cluster.restart(member);
            cluster.awaitServing(member);
            restarting = -1;
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
