package org.apache.zookeeper.test;

import io.althing.compatibility.Ensemble;
import io.althing.testkit.FreePorts;
import java.io.File;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.zookeeper.TestableZooKeeper;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZKTestCase;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces the class of this name in ZooKeeper's tests: each test gets a new [Ensemble]. It has
/// what the tests use, and the names that they use.
public abstract class ClientBase extends ZKTestCase {
    public static int CONNECTION_TIMEOUT = 30_000;

    protected static final Logger LOG = LoggerFactory.getLogger(ClientBase.class);

    protected String hostPort = "127.0.0.1:" + freePort();
    protected int maxCnxns;

    /// Tells tests which watches a session has. Tests that need more of ZooKeeper's server are
    /// skipped.
    protected ServerCnxnFactory serverFactory;

    protected File tmpDir;

    private final List<TestableZooKeeper> clients = new CopyOnWriteArrayList<>();
    private Ensemble server;

    private static int freePort() {
        try {
            return FreePorts.take(1).getFirst();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    @BeforeEach
    public void setUp() throws Exception {
        setUpWithServerId(1);
    }

    /// @param id the number of a server has no meaning here
    protected void setUpWithServerId(int id) throws Exception {
        HostPort address = parseHostPortList(hostPort).getFirst();
        server = Ensemble.create(List.of(address.port), Ensemble.TIMEOUT_MIN_MILLIS);
        serverFactory = new RequestedWatches(address, clients);
        startServer();
    }

    protected void startServer() throws Exception {
        server.start(0);
    }

    protected void stopServer() throws Exception {
        server.stop(0);
    }

    @AfterEach
    public void tearDown() throws Exception {
        for (ZooKeeper client : clients) {
            client.close();
        }
        server.close();
    }

    protected TestableZooKeeper createClient() throws IOException, InterruptedException {
        return createClient(hostPort);
    }

    protected TestableZooKeeper createClient(String servers) throws IOException, InterruptedException {
        return createClient(new CountdownWatcher(), servers);
    }

    protected TestableZooKeeper createClient(String servers, int timeoutMillis)
            throws IOException, InterruptedException {
        return createClient(new CountdownWatcher(), servers, timeoutMillis);
    }

    protected TestableZooKeeper createClient(CountdownWatcher watcher) throws IOException, InterruptedException {
        return createClient(watcher, hostPort);
    }

    protected TestableZooKeeper createClient(CountdownWatcher watcher, String servers)
            throws IOException, InterruptedException {
        return createClient(watcher, servers, CONNECTION_TIMEOUT);
    }

    protected TestableZooKeeper createClient(CountdownWatcher watcher, String servers, int timeoutMillis)
            throws IOException, InterruptedException {
        watcher.reset();
        TestableZooKeeper client = new TestableZooKeeper(servers, timeoutMillis, watcher);
        clients.add(client);
        try {
            watcher.waitForConnected(CONNECTION_TIMEOUT);
        } catch (TimeoutException e) {
            throw new AssertionError("no connection to " + servers, e);
        }
        return client;
    }

    protected static String getHexSessionId(long id) {
        return "0x" + Long.toHexString(id);
    }

    public static void setupTestEnv() {}

    static void verifyThreadTerminated(Thread thread, long millis) throws InterruptedException {
        thread.join(millis);
        if (thread.isAlive()) {
            throw new AssertionError(thread + " still runs");
        }
    }

    public static List<HostPort> parseHostPortList(String servers) {
        return Arrays.stream(servers.replaceFirst("/.*", "").split(","))
                .map(server -> server.split(":"))
                .map(parts -> new HostPort(parts[0], Integer.parseInt(parts[1])))
                .toList();
    }

    /// The address of a server.
    public static class HostPort {
        String host;
        int port;

        public HostPort(String host, int port) {
            this.host = host;
            this.port = port;
        }
    }

    /// Waits until its client has a connection, or has none.
    public static class CountdownWatcher implements Watcher {
        private Event.KeeperState state = Event.KeeperState.Disconnected;

        public synchronized void reset() {
            state = Event.KeeperState.Disconnected;
        }

        @Override
        public synchronized void process(WatchedEvent event) {
            state = event.getState();
            notifyAll();
        }

        public synchronized boolean isConnected() {
            return state == Event.KeeperState.SyncConnected || state == Event.KeeperState.ConnectedReadOnly;
        }

        public synchronized void waitForConnected(long millis) throws InterruptedException, TimeoutException {
            await(true, millis);
        }

        public synchronized void waitForDisconnected(long millis) throws InterruptedException, TimeoutException {
            await(false, millis);
        }

        private synchronized void await(boolean isConnected, long millis)
                throws InterruptedException, TimeoutException {
            long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
            while (isConnected() != isConnected) {
                long restNanos = endNanos - System.nanoTime();
                if (restNanos <= 0) {
                    throw new TimeoutException("the client is " + state);
                }
                TimeUnit.NANOSECONDS.timedWait(this, restNanos);
            }
        }
    }
}
