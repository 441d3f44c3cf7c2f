package io.althing.server.tls;

import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// The TLS resources that all client connections, or all peer connections, share.
///
/// @param tasks runs the work that would block an event loop: reading files, computing signatures
///     and DNS lookups
record TlsResources(
        ConnectionKind connectionKind,
        CertificateReloader reloader,
        HandshakeFailures failures,
        ThreadPoolExecutor tasks)
        implements AutoCloseable {
    private static final int THREADS = 2;
    private static final int WAITING_MAX = 4096;
    private static final long IDLE_SECONDS = 30;
    private static final long STOP_SECONDS = 2;

    static TlsResources open(TlsOptions options, ConnectionKind connectionKind, String name) throws IOException {
        if (options.selfSigning() != null) {
            SelfSignedCertificates.createIfMissing(options.own(), options.selfSigning());
        }
        ThreadPoolExecutor tasks = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(WAITING_MAX),
                Thread.ofPlatform()
                        .name("tls-" + connectionKind.label + "-" + name + "-", 0)
                        .daemon(true)
                        .factory(),
                TlsResources::refuse);
        tasks.allowCoreThreadTimeOut(true);
        return new TlsResources(
                connectionKind,
                CertificateReloader.start(options, connectionKind),
                new HandshakeFailures(connectionKind),
                tasks);
    }

    /// Handles a task that the executor cannot accept. Throws if the queue is full. After shutdown,
    /// drops the task silently, because its connection is about to be closed.
    private static void refuse(Runnable task, ThreadPoolExecutor tasks) {
        if (!tasks.isShutdown()) {
            throw new RejectedExecutionException("too many handshakes wait");
        }
    }

    /// Discards the queued tasks and waits briefly for the running ones. Call this method before
    /// the event loops stop, because the tasks continue on an event loop.
    @Override
    public void close() {
        tasks.getQueue().clear();
        tasks.shutdown();
        try {
            tasks.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
