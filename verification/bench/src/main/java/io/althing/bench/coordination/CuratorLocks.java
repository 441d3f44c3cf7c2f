package io.althing.bench.coordination;

import com.google.protobuf.ByteString;
import io.althing.bench.system.BenchCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

/// Clients of ZooKeeper that use Curator's lock recipe for one lock. Curator's locks belong to
/// threads, so each client has a virtual thread.
final class CuratorLocks implements AutoCloseable {
    private static final String PATH = "/lock";
    private static final int SESSION_MILLIS = 60_000;
    private static final int CONNECT_SECONDS = 30;

    private final List<CuratorFramework> connections = new ArrayList<>();
    private final List<ExecutorService> threads = new ArrayList<>();
    private final MutualExclusionCheck mutualExclusionCheck = new MutualExclusionCheck();

    /// Opens `count` connections, spread evenly over the members.
    static CuratorLocks connect(BenchCluster benchCluster, int count) throws IOException {
        CuratorLocks curatorLocks = new CuratorLocks();
        for (int i = 0; i < count; i++) {
            String endpoint =
                    benchCluster.endpoints().get(i % benchCluster.endpoints().size());
            CuratorFramework connection = CuratorFrameworkFactory.newClient(
                    endpoint, SESSION_MILLIS, CONNECT_SECONDS * 1_000, new ExponentialBackoffRetry(100, 3));
            curatorLocks.connections.add(connection);
            connection.start();
            try {
                if (!connection.blockUntilConnected(CONNECT_SECONDS, TimeUnit.SECONDS)) {
                    curatorLocks.close();
                    throw new IOException("no connection to " + endpoint);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
        return curatorLocks;
    }

    /// Adds a client of the lock.
    BenchLock lock(int number) {
        InterProcessMutex mutex = new InterProcessMutex(connections.get(number % connections.size()), PATH);
        ExecutorService thread =
                Executors.newSingleThreadExecutor(Thread.ofVirtual().factory());
        threads.add(thread);
        return new BenchLock() {
            @Override
            public CompletionStage<Held> acquire() {
                return on(thread, () -> {
                    mutex.acquire();
                    mutualExclusionCheck.enter();
                    // Report no revision: ZooKeeper's transaction ids do not identify lock holders.
                    return new Held(0, ByteString.EMPTY);
                });
            }

            @Override
            public CompletionStage<Long> release(Held held) {
                return on(thread, () -> {
                    mutualExclusionCheck.leave();
                    mutex.release();
                    return 0L;
                });
            }
        };
    }

    private static <A> CompletableFuture<A> on(ExecutorService thread, Callable<A> task) {
        CompletableFuture<A> end = new CompletableFuture<>();
        thread.execute(() -> {
            try {
                end.complete(task.call());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                end.completeExceptionally(e);
            } catch (Exception e) {
                // Catch Exception, because Curator's methods declare no more specific type.
                end.completeExceptionally(e);
            }
        });
        return end;
    }

    /// Closes all connections, and interrupts the clients that still wait for the lock.
    @Override
    public void close() {
        threads.forEach(ExecutorService::shutdownNow);
        connections.forEach(CuratorFramework::close);
    }
}
