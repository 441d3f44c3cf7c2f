package io.althing.embedded;

import java.io.IOException;

/// Runs the members of an [EmbeddedCluster] as processes or as containers. Its caller knows which
/// members are running or paused, and calls each method only in a state that allows it.
interface MemberRunner {
    /// Returns the host at which clients reach the members.
    String host();

    /// Starts a member with the data that it has, and does not wait until it serves.
    void start(int member) throws IOException, InterruptedException;

    boolean isRunning(int member);

    /// Sends SIGTERM, waits for the end, and returns the exit code.
    int stop(int member) throws IOException, InterruptedException;

    /// Sends SIGKILL, and waits for the end.
    void kill(int member) throws IOException, InterruptedException;

    void pause(int member) throws IOException, InterruptedException;

    void resume(int member) throws IOException, InterruptedException;

    /// Deletes the data of a member that is not running.
    void erase(int member) throws IOException;

    /// Returns all that a member has logged since its data was created.
    String log(int member) throws IOException;

    /// Releases all that is left when no member is running.
    void close() throws IOException, InterruptedException;
}
