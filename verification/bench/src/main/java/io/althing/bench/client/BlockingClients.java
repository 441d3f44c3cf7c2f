package io.althing.bench.client;

import io.althing.bench.harness.Turn;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Gives each client of a blocking protocol its own connection and thread. A client connects at its
/// first request, because servers close silent connections, and again after a failure.
public final class BlockingClients<C extends AutoCloseable> {
    public interface Exchange<C> {
        void with(C connection) throws Exception;
    }

    private final Turn turn;
    private final Turn.Connector<C> connector;
    private final Map<Integer, Executor> threads = new ConcurrentHashMap<>();
    private final Map<Integer, C> connections = new ConcurrentHashMap<>();

    public BlockingClients(Turn turn, Turn.Connector<C> connector) {
        this.turn = turn;
        this.connector = connector;
    }

    public CompletionStage<?> send(int client, Exchange<C> exchange) {
        return CompletableFuture.runAsync(
                () -> run(client, exchange), threads.computeIfAbsent(client, _ -> newThread()));
    }

    /// Repeats an exchange until it succeeds, because some servers listen before they are ready.
    public BlockingClients<C> awaitServed(Exchange<C> exchange) throws IOException {
        Turn.retry(() -> Turn.await(send(0, exchange).thenApply(_ -> true)));
        disconnect(0);
        return this;
    }

    private void disconnect(int client) {
        if (connections.remove(client) instanceof AutoCloseable connection) {
            Turn.close(connection);
        }
    }

    private Executor newThread() {
        ExecutorService thread =
                Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
        turn.own(thread::shutdownNow);
        return thread;
    }

    private void run(int client, Exchange<C> exchange) {
        try {
            C connection = connections.get(client);
            if (connection == null) {
                connection = turn.own(connector.connect(client));
                connections.put(client, connection);
            }
            exchange.with(connection);
        } catch (Exception e) {
            disconnect(client);
            throw new CompletionException(e);
        }
    }
}
