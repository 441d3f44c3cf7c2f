package io.althing.embedded;

import java.io.IOException;

/// Runs the members of an [EmbeddedCluster] as processes or as containers. Its caller knows which
/// members are running or paused, and calls each method only in a state that allows it. The caller
/// also limits the time of each call.
interface MemberRunner {
    /// Returns the host at which clients reach the members.
    String host();

    /// Starts a member with the data that it has, and does not wait until it serves.
    void start(int member) throws IOException, InterruptedException;

    boolean isRunning(int member);

    /// Sends a signal such as `TERM` or `KILL`, and does not wait for its effect. The member may have
    /// ended meanwhile.
    void signal(int member, String name) throws IOException, InterruptedException;

    /// Returns the exit code of a member that has ended.
    int exitCode(int member);

    void pause(int member) throws IOException, InterruptedException;

    void resume(int member) throws IOException, InterruptedException;

    /// Deletes the data of a member that is not running.
    void erase(int member) throws IOException;

    /// Returns all that a member has logged since its data was created.
    String log(int member) throws IOException;

    /// Releases all that is left when no member is running.
    void close() throws IOException, InterruptedException;
}
