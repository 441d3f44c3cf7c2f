package io.althing.server.tls;

import java.io.IOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// What all connections of one kind share.
///
/// @param tasks executes what would block an event loop: files, signatures, name lookups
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

    /// Drops tasks silently once this is closed: their connections are about to be closed.
    private static void refuse(Runnable task, ThreadPoolExecutor tasks) {
        if (!tasks.isShutdown()) {
            throw new RejectedExecutionException("too many handshakes wait");
        }
    }

    /// Waits for running tasks: they return to an event loop, which must still run.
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
