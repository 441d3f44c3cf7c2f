package io.althing.feature.kubernetes.api;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// An open watch. It reads events only when [#next] is called, so no events are buffered for a slow
/// client. Thread-safe.
public interface ObjectWatch extends AutoCloseable {
    enum EventType {
        ADDED,
        MODIFIED,
        DELETED,
        BOOKMARK
    }

    record Event(EventType type, EncodedObject object) {}

    /// Returns the next events, at least one. Call it again only after the previous future has
    /// completed. The future fails with status 410 if the next changes have been compacted, and may
    /// never complete after [#close].
    CompletableFuture<List<Event>> next();

    /// Requests a bookmark event, which is sent as soon as all pending changes have been delivered.
    void requestBookmark();

    @Override
    void close();
}
