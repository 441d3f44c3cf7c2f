package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.agent.node.proxy.ProxiedConnections;
import io.althing.agent.node.runtime.RunningContainer;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/// Executes the actions of probes and lifecycle hooks (`exec`, `httpGet`, `tcpSocket`, `grpc` and
/// `sleep`) for one run of a container.
record ContainerActions(PodSetup setup, JsonNode container, RunningContainer running) {
    private static final int RESPONSE_BYTES_MAX = 10 << 10;
    private static final int STATUS_LINE_LENGTH = "HTTP/1.1 200".length();

    /// Executes an action. Returns the reason if it fails, and an empty result if it succeeds.
    Optional<String> run(JsonNode handler, Duration timeout) {
        try {
            if (handler.has("exec")) {
                var result = running.exec(ObjectJson.texts(handler.at("/exec/command")), timeout);
                return result.exitCode() == 0
                        ? Optional.empty()
                        : Optional.of(result.output().isEmpty() ? "exit code " + result.exitCode() : result.output());
            }
            if (handler.has("grpc")) {
                var address = new InetSocketAddress(
                        setup.address(),
                        setup.actualPort(handler.at("/grpc/port").asInt()));
                return GrpcHealthCall.run(
                        setup.sandbox().newSocket(),
                        address,
                        handler.at("/grpc/service").asText(""),
                        timeout);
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
                    : Optional.of("this node supports only exec, grpc, httpGet and tcpSocket");
        } catch (IOException | GeneralSecurityException | IllegalArgumentException | InterruptedException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private Optional<String> connect(boolean isHttp, JsonNode action, Duration timeout)
            throws IOException, GeneralSecurityException {
        int declared = declaredPort(action.path("port"));
        String host = action.path("host").asText(setup.address().getHostAddress());
        int port = action.has("host") ? declared : setup.actualPort(declared);
        Socket socket = setup.sandbox().newSocket();
        // Close the socket at the deadline. A timeout for each read would not limit the total time of a slow
        // response.
        CompletableFuture<Boolean> done =
                new CompletableFuture<Boolean>().completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS);
        var _ = done.thenRun(() -> ProxiedConnections.close(socket));
        try {
            socket.connect(new InetSocketAddress(host, port));
            int status = isHttp ? get(action, socket, host + ":" + port) : 200;
            return status >= 200 && status < 400
                    ? Optional.empty()
                    : Optional.of("HTTP probe failed with statuscode: " + status);
        } catch (ConnectException _) {
            return Optional.of("dial tcp " + host + ":" + port + ": connect: connection refused"
                    + (port == declared
                            ? ""
                            : " (the program must listen on $PORT_" + declared + ", not on " + declared + ")"));
        } catch (IOException e) {
            return Optional.of(host + ":" + port + ": "
                    + (done.isDone() ? "no response within " + timeout.toSeconds() + "s" : e.getMessage()));
        } finally {
            done.complete(true);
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

    /// Sends an HTTP GET request and returns the status code. The request is written by hand,
    /// because the JDK's clients reject the header `Host` and keep connections open.
    private static int get(JsonNode action, Socket plain, String authority)
            throws IOException, GeneralSecurityException {
        Socket socket = plain;
        if (action.path("scheme").asText().equals("HTTPS")) {
            // As in Kubernetes, the certificate is not verified, because it rarely names the address of a pod.
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
            socket = tls.getSocketFactory().createSocket(plain, null, plain.getPort(), true);
        }
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(
                Map.of("Host", authority, "User-Agent", "kube-probe/1.34", "Accept", "*/*", "Connection", "close"));
        action.path("httpHeaders")
                .forEach(each -> headers.put(
                        each.path("name").asText(), each.path("value").asText()));
        var request =
                new StringBuilder("GET /" + action.path("path").asText("").replaceFirst("^/", "") + " HTTP/1.1\r\n");
        headers.forEach(
                (name, value) -> request.append(name).append(": ").append(value).append("\r\n"));
        socket.getOutputStream().write((request + "\r\n").getBytes(StandardCharsets.UTF_8));
        String start = new String(socket.getInputStream().readNBytes(STATUS_LINE_LENGTH), StandardCharsets.ISO_8859_1);
        if (!start.matches("HTTP/1\\.[01] \\d{3}")) {
            throw new IOException("the response is not HTTP");
        }
        try {
            var _ = socket.getInputStream().readNBytes(RESPONSE_BYTES_MAX);
        } catch (IOException _) {
            // Ignore it: the rest of the response is read only so that the program sees no connection reset.
        }
        return Integer.parseInt(start.substring(STATUS_LINE_LENGTH - 3));
    }
}
