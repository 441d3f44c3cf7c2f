package io.althing.server.listener;

/// The response to the current request of an HTTP/1.1 connection. The next request waits for its
/// end.
interface PendingResponse {
    /// Whether the response has been written.
    boolean isOver();

    /// The connection can take more bytes.
    void resume();

    /// The client has disconnected.
    void cancel();
}
