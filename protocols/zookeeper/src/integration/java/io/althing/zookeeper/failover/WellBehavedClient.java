package io.althing.zookeeper.failover;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;

/// Writes and reads a node again and again. It loses its connection if it waits for seconds.
final class WellBehavedClient extends Thread {
    static final String PATH = "/well-behaved";
    private static final int REQUESTS_MIN = 100;

    private final AtomicInteger disconnections = new AtomicInteger();
    private final CountDownLatch enough = new CountDownLatch(REQUESTS_MIN);
    private final Client zooKeeper;
    private volatile boolean isStopped;
    private volatile Throwable failure;

    WellBehavedClient(int port) throws Exception {
        zooKeeper = new Client("127.0.0.1:" + port, 10_000, event -> {
            if (event.getState() == Watcher.Event.KeeperState.Disconnected) {
                disconnections.incrementAndGet();
            }
        });
        zooKeeper.create(PATH, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        start();
    }

    @Override
    public void run() {
        try {
            for (int count = 1; !isStopped; count++) {
                int version = zooKeeper.setData(PATH, new byte[100], -1).getVersion();
                zooKeeper.getData(PATH, false, null);
                assertThat(version).isEqualTo(count);
                enough.countDown();
            }
        } catch (Throwable e) {
            failure = e;
            while (enough.getCount() > 0) {
                enough.countDown();
            }
        }
    }

    /// Ends the client.
    ///
    /// @throws AssertionError if it lost its connection, or a request failed
    void finish() throws InterruptedException {
        enough.await();
        isStopped = true;
        join();
        zooKeeper.close();
        assertThat(failure).isNull();
        assertThat(disconnections.get()).as("lost connections").isZero();
    }
}
