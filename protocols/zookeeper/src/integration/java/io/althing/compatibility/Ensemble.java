package io.althing.compatibility;

import java.io.IOException;
import java.util.List;

/// Servers for ZooKeeper's clients, with fixed ports.
public interface Ensemble extends AutoCloseable {
    String SUPER_DIGEST_PROPERTY = "zookeeper.DigestAuthenticationProvider.superDigest";

    /// The user `super` with the password `test`, as in ZooKeeper's build.
    String SUPER_DIGEST = "super:D/InIHSb7yEEbrWz8b9l71RjZJU=";

    /// ZooKeeper's default.
    int TIMEOUT_MIN_MILLIS = 4000;

    /// Which servers the tests use: Althing's members, or with `original` ZooKeeper's own server. A
    /// test that fails with both tests something else than the server.
    String SERVER = System.getProperty("zookeeper.server", "althing");

    /// Makes servers without data. They do not run yet.
    ///
    /// @param ports one for each server
    /// @param timeoutMinMillis the shortest session timeout that a client gets
    static Ensemble create(List<Integer> ports, int timeoutMinMillis) throws IOException {
        return SERVER.equals("original")
                ? new OriginalServer(ports, timeoutMinMillis)
                : new AlthingEnsemble(ports, timeoutMinMillis);
    }

    /// Starts a server with the data that it had when it was stopped. Returns when it accepts
    /// connections. Has no effect if it runs.
    void start(int server) throws IOException;

    /// Has no effect if the server does not run.
    void stop(int server);

    /// Stops all servers and deletes their data.
    @Override
    void close();
}
