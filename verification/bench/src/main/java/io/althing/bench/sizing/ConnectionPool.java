package io.althing.bench.sizing;

import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/// A pool of blocking connections. It opens a new connection whenever all others are in use.
final class ConnectionPool<C extends AutoCloseable> {
    interface Exchange<C> {
        void with(C connection) throws IOException;
    }

    private final Callable<C> connect;
    private final Executor threads;
    private final Queue<AutoCloseable> opened;
    private final Queue<C> idle = new ConcurrentLinkedQueue<>();

    /// Creates an empty pool.
    ///
    /// @param opened receives each new connection, which the caller must close
    ConnectionPool(Executor threads, Queue<AutoCloseable> opened, Callable<C> connect) {
        this.connect = connect;
        this.threads = threads;
        this.opened = opened;
    }

    CompletableFuture<Void> run(Exchange<C> exchange) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        C connection = idle.poll();
                        if (connection == null) {
                            connection = connect.call();
                            opened.add(connection);
                        }
                        exchange.with(connection);
                        idle.add(connection);
                    } catch (Exception e) {
                        throw new CompletionException(e);
                    }
                },
                threads);
    }
}
