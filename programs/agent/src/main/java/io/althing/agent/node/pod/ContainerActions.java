package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.agent.node.runtime.RunningContainer;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.platform.OutboundConnections;
import io.althing.platform.OutboundThreads;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/// Executes the actions of probes and lifecycle hooks (`exec`, `httpGet`, `tcpSocket` and `sleep`)
/// for one run of a container.
record ContainerActions(PodSetup setup, JsonNode container, RunningContainer running) {
    /// All pods share one event loop, a daemon thread that starts with the first connection.
    private static final OutboundThreads THREADS = new OutboundThreads();

    /// Executes an action. Returns the reason if it fails, and an empty result if it succeeds.
    Optional<String> run(JsonNode handler, Duration timeout) {
        try {
            if (handler.has("exec")) {
                var result = running.exec(ObjectJson.texts(handler.at("/exec/command")), timeout);
                return result.exitCode() == 0
                        ? Optional.empty()
                        : Optional.of(result.output().isEmpty() ? "exit code " + result.exitCode() : result.output());
            }
            if (handler.has("sleep")) {
                Duration time = Duration.ofSeconds(handler.at("/sleep/seconds").asLong());
                setup.wakeups().await(running.exit()::isDone, time.compareTo(timeout) < 0 ? time : timeout);
                return Optional.empty();
            }
            return handler.has("httpGet") || handler.has("tcpSocket")
                    ? connect(
                            handler.has("httpGet"),
                            handler.path(handler.has("httpGet") ? "httpGet" : "tcpSocket"),
                            timeout)
                    : Optional.of("this node supports only exec, httpGet and tcpSocket");
        } catch (IOException | IllegalArgumentException | InterruptedException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private Optional<String> connect(boolean isHttp, JsonNode action, Duration timeout)
            throws IOException, InterruptedException {
        int declared = declaredPort(action.path("port"));
        String host = action.path("host").asText(setup.host().address().getHostAddress());
        int port = action.has("host") ? declared : setup.actualPort(declared);
        try {
            int status = exchange(isHttp, action, host, port, timeout);
            return status >= 200 && status < 400
                    ? Optional.empty()
                    : Optional.of("HTTP probe failed with statuscode: " + status);
        } catch (ConnectException _) {
            return Optional.of("dial tcp " + host + ":" + port + ": connect: connection refused"
                    + (port == declared
                            ? ""
                            : " (the program must listen on $PORT_" + declared + ", not on " + declared + ")"));
        } catch (IOException e) {
            return Optional.of(host + ":" + port + ": " + e.getMessage());
        }
    }

    /// Returns the status code, which is 200 for a `tcpSocket` action that could connect.
    private static int exchange(boolean isHttp, JsonNode action, String host, int port, Duration timeout)
            throws IOException, InterruptedException {
        var status = new CompletableFuture<Integer>();
        long startNanos = System.nanoTime();
        var address = new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            throw new UnknownHostException(host);
        }
        // The wait below limits the total time, so connecting needs no timeout of its own.
        var connecting = OutboundConnections.connect(THREADS.eventLoop(), address, Duration.ZERO, channel -> {
            if (isHttp) {
                channel.pipeline().addLast(new HttpGet(action, host + ":" + port, status));
            }
        });
        connecting.addListener(_ -> {
            if (!connecting.isSuccess()) {
                status.completeExceptionally(connecting.cause());
            } else if (!isHttp) {
                status.complete(200);
                OutboundConnections.close(connecting.channel());
            }
        });
        try {
            long leftNanos = timeout.toNanos() - (System.nanoTime() - startNanos);
            if (!connecting.channel().closeFuture().await(leftNanos, TimeUnit.NANOSECONDS)) {
                status.completeExceptionally(new IOException("no response within " + timeout.toSeconds() + "s"));
            }
            return status.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } finally {
            OutboundConnections.close(connecting.channel());
        }
    }

    private int declaredPort(JsonNode port) throws IOException {
        for (JsonNode each : container.path("ports")) {
            if (each.path("name").equals(port)) {
                return each.path("containerPort").asInt();
            }
        }
        if (port.asInt() == 0) {
            throw new IOException("the container has no port " + port);
        }
        return port.asInt();
    }
}
