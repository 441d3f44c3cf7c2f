package io.althing.platform.endpoint;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The body of a response that is sent in parts, such as a watch. Any thread.
public interface HttpStream {
    /// Sends parts of the body; over a WebSocket, each is a text message. Wait for the result
    /// before the next call, so that a slow client holds no more than one call's memory.
    ///
    /// @param parts must not be changed afterwards
    /// @return completes when the system has taken the bytes and the user's limits allow more;
    ///     fails if the client has disconnected
    CompletableFuture<Void> send(List<byte[]> parts);

    /// Ends the response in the regular way.
    void end();

    /// Closes the connection, so that the client sees that the response is not complete.
    void abort();

    /// Completes when the response has ended or the client has disconnected.
    CompletableFuture<Void> closed();
}
