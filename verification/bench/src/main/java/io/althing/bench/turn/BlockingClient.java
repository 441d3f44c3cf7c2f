package io.althing.bench.turn;

import io.althing.bench.system.BenchCluster;
import io.althing.testkit.process.Polling;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/// A load client with its own connection and thread. It sends the next request when the previous
/// one has been answered.
public record BlockingClient(Request request, Closeable connection) {
    private static final Duration SERVE_LIMIT = Duration.ofSeconds(60);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(100);

    public interface Request {
        /// Sends one request, and waits for its response.
        ///
        /// @param number how many requests of this client have succeeded so far
        void send(long number) throws IOException;
    }

    public interface Connector {
        BlockingClient connect(int number) throws IOException;
    }

    /// Runs `count` clients, and returns the measured figures. They start once a request of one
    /// extra client, with the number `count`, has succeeded.
    public static TurnFigures measure(BenchCluster cluster, LoadMeter meter, int count, Connector connector)
            throws IOException {
        awaitServed(connector, count);
        List<BlockingClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                clients.add(connector.connect(i));
            }
            clients.forEach(client -> Thread.ofPlatform().daemon().start(() -> client.repeat(meter)));
            return meter.measure(cluster);
        } finally {
            for (BlockingClient client : clients) {
                client.connection.close();
            }
        }
    }

    /// Repeats the first request of the client with this number, on new connections, until it succeeds.
    public static void awaitServed(Connector connector, int number) throws IOException {
        var problem = new AtomicReference<IOException>();
        boolean serves = Polling.isTrueWithin(SERVE_LIMIT, Duration.ofMillis(50), () -> {
            try {
                BlockingClient client = connector.connect(number);
                try (var _ = client.connection) {
                    client.request.send(0);
                    return true;
                }
            } catch (IOException e) {
                problem.set(e);
                return false;
            }
        });
        if (!serves) {
            throw new IOException("the cluster does not serve: " + problem.get());
        }
    }

    private void repeat(LoadMeter meter) {
        for (long number = 0; !meter.isOver(); ) {
            long sentNanos = System.nanoTime();
            try {
                request.send(number);
                meter.succeeded(sentNanos);
                number++;
            } catch (IOException e) {
                meter.failed(e.toString());
                LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
            }
        }
    }
}
