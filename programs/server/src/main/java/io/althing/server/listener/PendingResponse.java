package io.althing.server.listener;

/// The response to the current request of an HTTP/1.1 connection. The next request is not processed
/// until this response has ended.
interface PendingResponse {
    /// Notifies the response that the connection is writable again.
    void resume();

    /// Notifies the response that the client has disconnected.
    void cancel();
}
