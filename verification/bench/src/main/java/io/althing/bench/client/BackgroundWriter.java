package io.althing.bench.client;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/// A client that puts one key repeatedly, and records the latency. A failed put is retried, and its
/// latency includes the failed attempts.
public final class BackgroundWriter implements AutoCloseable {
    private static final long AGAIN_NANOS = 1_000_000L;
    private static final int ANSWER_SECONDS = 60;

    private final EtcdClient etcdClient;
    private final Thread thread;

    /// The latencies. Only the writer's thread may access them until that thread has ended.
    private final Histogram micros = new Histogram(3);

    private volatile boolean isCounting;
    private volatile boolean isOver;

    /// Starts the writer.
    public BackgroundWriter(String endpoint) {
        this.etcdClient = new EtcdClient(endpoint);
        this.thread = Thread.ofPlatform().daemon().name("steady puts").start(this::putAll);
    }

    /// Records the latency of puts from now on.
    public void startCounting() {
        isCounting = true;
    }

    /// Stops the writer and returns a percentile of the latency.
    public double millis(double percentile) throws IOException {
        isOver = true;
        try {
            if (!thread.join(Duration.ofSeconds(2 * ANSWER_SECONDS))) {
                throw new IOException("no response to the last put within " + 2 * ANSWER_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        return micros.getValueAtPercentile(percentile) / 1e3;
    }

    private void putAll() {
        while (!isOver) {
            long fromNanos = System.nanoTime();
            while (!isPut() && !isOver) {
                LockSupport.parkNanos(AGAIN_NANOS);
            }
            if (isCounting) {
                micros.recordValue((System.nanoTime() - fromNanos) / 1_000);
            }
        }
    }

    private boolean isPut() {
        try {
            etcdClient
                    .kv()
                    .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                    .put(EtcdClient.put("steady", EtcdClient.ALL));
            return true;
        } catch (StatusRuntimeException _) {
            // The caller retries the put.
            return false;
        }
    }

    @Override
    public void close() {
        isOver = true;
        etcdClient.close();
    }
}
