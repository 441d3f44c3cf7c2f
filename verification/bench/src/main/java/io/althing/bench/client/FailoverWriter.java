package io.althing.bench.client;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A client that puts one key every 2 ms, to measure outages. After a failure or a timeout it
/// switches to the next member.
public final class FailoverWriter implements AutoCloseable {
    private static final long EVERY_NANOS = 2_000_000L;
    private static final long ANSWER_MILLIS = 100;

    private final List<EtcdClient> etcdClients;
    private @Nullable StatusRuntimeException lastFailure;
    private long acknowledged;
    private long lastNanos = System.nanoTime();
    private long longestNanos;
    private volatile boolean isOver;

    /// Starts the writer.
    public FailoverWriter(List<String> endpoints) {
        this.etcdClients = endpoints.stream().map(EtcdClient::new).toList();
        Thread.ofPlatform().daemon().name("roving puts").start(this::putAll);
    }

    private void putAll() {
        for (int at = 0; !isOver; ) {
            long dueNanos = System.nanoTime() + EVERY_NANOS;
            try {
                etcdClients
                        .get(at)
                        .kvOnce()
                        .withDeadlineAfter(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                        .put(EtcdClient.put("roving", EtcdClient.ALL));
                acknowledged();
            } catch (StatusRuntimeException e) {
                failed(e);
                at = (at + 1) % etcdClients.size();
            }
            for (long left = EVERY_NANOS; left > 0; left = dueNanos - System.nanoTime()) {
                LockSupport.parkNanos(left);
            }
        }
    }

    /// Records a successful put. The method is synchronized, because the measuring thread reads
    /// these counts.
    private synchronized void acknowledged() {
        long nowNanos = System.nanoTime();
        longestNanos = Math.max(longestNanos, nowNanos - lastNanos);
        lastNanos = nowNanos;
        acknowledged++;
        notifyAll();
    }

    private synchronized void failed(StatusRuntimeException e) {
        lastFailure = e;
    }

    /// Waits until `more` further puts are acknowledged.
    public synchronized void await(int more, double limitSeconds) throws IOException {
        long goal = acknowledged + more;
        long fromNanos = System.nanoTime();
        while (acknowledged < goal) {
            if (Timing.secondsSince(fromNanos) > limitSeconds) {
                throw new IOException("puts have failed for " + limitSeconds + " s", lastFailure);
            }
            try {
                wait(ANSWER_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", e);
            }
        }
    }

    public synchronized void forgetLongest() {
        longestNanos = 0;
    }

    /// Returns the longest time between two acknowledged puts.
    public synchronized long longestNanos() {
        return longestNanos;
    }

    @Override
    public void close() {
        isOver = true;
        etcdClients.forEach(EtcdClient::close);
    }
}
