package io.althing.embedded;

import java.net.URI;
import java.util.List;

/// A cluster for tests, whose members a test can stop, kill and pause. Members are numbered from 0.
/// They keep their ports and their data through all of these faults.
///
/// [EmbeddedCluster] runs the members as processes or containers. `TestCluster` of the artifact
/// `althing-testkit` runs them in the JVM of the test, and has finer faults.
public interface AlthingCluster extends AutoCloseable {
    /// Returns the number of members, including stopped members.
    int size();

    /// Returns the addresses for Althing's SDK and etcd's clients, one for each member.
    List<URI> endpoints();

    /// Returns the port on which a member serves a protocol.
    ///
    /// @param name the name of a protocol, such as `nacos` or `redis`, or that of a second port:
    ///     `nacos-grpc` or `rocketmq-classic`
    int protocolPort(int member, String name);

    /// Waits until the cluster has a leader, and returns that member. This needs a majority of
    /// members that are running and not paused.
    int leader();

    /// Returns whether a member has been started and has not ended. A paused member is running.
    boolean isRunning(int member);

    /// Waits until a running member has caught up, and serves all requests.
    void awaitServing(int member);

    /// Stops a member cleanly, and returns its exit code. A leader first hands over its leadership.
    int stop(int member);

    /// Stops a member abruptly, as a crash does. The others must notice that and elect a leader.
    void kill(int member);

    /// Starts a stopped member again, and does not wait until it serves. Has no effect on a running
    /// member.
    void restart(int member);

    /// Freezes a running member. Its connections stay open, but it sends no response.
    void pause(int member);

    /// Lets a paused member continue. Has no effect on any other member.
    void resume(int member);

    /// Stops all members.
    @Override
    void close();
}
