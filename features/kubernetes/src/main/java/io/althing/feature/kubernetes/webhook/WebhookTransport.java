package io.althing.feature.kubernetes.webhook;

import io.althing.feature.kubernetes.logs.AgentAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Sends HTTP requests to webhooks. Implementations must be thread-safe.
public interface WebhookTransport {
    /// A transport that fails every call.
    WebhookTransport NONE = (_, _, _) -> CompletableFuture.failedFuture(new IOException("there is no network"));

    /// The server of a webhook.
    ///
    /// @param host the host name or IP address to connect to
    /// @param serverName the name that the server's certificate must have
    /// @param caBundle the trusted certificates, as PEM in Base64; empty to trust the JDK's
    ///     defaults
    /// @param container null unless the server is a container that only its node can reach
    record Target(
            String host,
            int port,
            String serverName,
            String caBundle,
            @Nullable Container container) {
        public Target(String host, int port, String serverName, String caBundle) {
            this(host, port, serverName, caBundle, null);
        }
    }

    /// A pod with an address of its own, and the agent that runs it.
    record Container(AgentAddress agent, String podUid) {}

    /// A POST request with a JSON body.
    ///
    /// @param path the path, including the query string
    /// @param namespace the namespace of the reviewed object, whose team pays for the call
    record Post(String path, byte[] json, String namespace) {}

    /// Sends a request, and returns the body of a successful response. The future completes on a
    /// thread on which callbacks may compute. The message of a failure names its cause.
    CompletableFuture<byte[]> send(Target target, Post request, Duration timeout);
}
