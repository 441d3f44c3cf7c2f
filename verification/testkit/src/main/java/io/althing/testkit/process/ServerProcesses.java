package io.althing.testkit.process;

/// The processes of one system on this machine, which are numbered from 0.
public interface ServerProcesses extends AutoCloseable {
    int size();

    /// Returns the latest process of a server, which may have ended.
    Process process(int server);

    /// Kills a server with SIGKILL, and waits until it has exited.
    void kill(int server);

    /// Stops a server with SIGTERM, and returns its exit code.
    int stop(int server);

    /// Starts a stopped server with its data and ports, and does not wait until it serves.
    void restart(int server);

    void awaitServing(int server);

    @Override
    void close();
}
