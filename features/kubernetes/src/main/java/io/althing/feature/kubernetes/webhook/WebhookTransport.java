package io.althing.feature.kubernetes.webhook;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Sends requests to webhooks. Any thread.
public interface WebhookTransport {
    /// Fails all calls.
    WebhookTransport NONE = (_, _, _) -> CompletableFuture.failedFuture(new IOException("there is no network"));

    /// @param host what is connected to
    /// @param serverName what the certificate must name
    /// @param caBundle the trusted certificates, as PEM in Base64; empty for those of the JDK
    record Target(String host, int port, String serverName, String caBundle) {}

    /// @param path with its query
    record Post(String path, byte[] json) {}

    /// Returns the body of a successful response, on a thread that may compute. The message of a
    /// failure names its cause.
    CompletableFuture<byte[]> send(Target target, Post request, Duration timeout);
}
