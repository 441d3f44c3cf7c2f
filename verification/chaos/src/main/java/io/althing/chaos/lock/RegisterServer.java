package io.althing.chaos.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.althing.client.error.StaleTokenException;
import io.althing.client.guard.Fence;
import io.althing.client.guard.HttpGuard;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// An HTTP server that stores one number for each lock. It stands for an external resource, and
/// does not use the cluster. If fencing is on, it rejects a token that is smaller than an earlier
/// token of the same lock.
final class RegisterServer implements AutoCloseable {
    private static final int OK = 200;

    private final boolean isFenced;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final HttpGuard guard = new HttpGuard();

    /// The current number for each lock.
    @GuardedBy("this")
    private final Map<String, Long> numbers = new HashMap<>();

    @GuardedBy("this")
    private final Map<String, Long> greatest = new HashMap<>();

    @GuardedBy("this")
    private List<Write> writes = new ArrayList<>();

    /// One received write.
    ///
    /// @param before the number before the write
    /// @param seen the greatest token received before
    /// @param isTaken whether the write was accepted
    /// @param isBelievedSafe the result of the holder's last check
    record Write(
            String lock, long token, long before, long number, long seen, boolean isTaken, boolean isBelievedSafe) {
        /// Returns whether the server had already seen the token of a later holder.
        boolean isStale() {
            return token < seen;
        }
    }

    RegisterServer(boolean isFenced) throws IOException {
        this.isFenced = isFenced;
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", this::serve);
        server.start();
    }

    URI uri() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + "/");
    }

    /// Returns the writes so far in their order and forgets them.
    synchronized List<Write> takeWrites() {
        List<Write> taken = writes;
        writes = new ArrayList<>();
        return taken;
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String header = exchange.getRequestHeaders().getFirst(HttpGuard.HEADER);
            Fence fence = HttpGuard.parse(header == null ? "" : header)
                    .orElseThrow(() -> new IOException("no fencing token: " + header));
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            boolean isBelieved =
                    Boolean.parseBoolean(exchange.getRequestHeaders().getFirst(ProtectedRegister.BELIEF));
            byte[] answer;
            int status = OK;
            try {
                answer = Long.toString(body.isEmpty() ? read(fence) : write(fence, Long.parseLong(body), isBelieved))
                        .getBytes(StandardCharsets.UTF_8);
            } catch (StaleTokenException e) {
                status = ProtectedRegister.STALE;
                answer = String.valueOf(e.getMessage()).getBytes(StandardCharsets.UTF_8);
            }
            exchange.sendResponseHeaders(status, answer.length);
            exchange.getResponseBody().write(answer);
        }
    }

    /// Reads a number. The method is synchronized, because the check of the token and the access
    /// must be atomic.
    private synchronized long read(Fence fence) {
        greatest.merge(fence.name(), fence.token(), Math::max);
        if (isFenced) {
            guard.enter(fence);
        }
        return numbers.getOrDefault(fence.name(), 0L);
    }

    private synchronized long write(Fence fence, long number, boolean isBelieved) {
        long before = numbers.getOrDefault(fence.name(), 0L);
        long seen = greatest.getOrDefault(fence.name(), 0L);
        boolean isTaken = false;
        try {
            if (isFenced) {
                guard.enter(fence);
            }
            isTaken = true;
            numbers.put(fence.name(), number);
            greatest.merge(fence.name(), fence.token(), Math::max);
            return number;
        } finally {
            writes.add(new Write(fence.name(), fence.token(), before, number, seen, isTaken, isBelieved));
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
