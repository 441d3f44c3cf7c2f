package io.althing.feature.kubernetes.api;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/// An open watch. It reads the next events only when it is asked for them, so a slow client holds no memory.
/// Any thread.
public interface ObjectWatch extends AutoCloseable {
    enum EventType {
        ADDED,
        MODIFIED,
        DELETED,
        BOOKMARK
    }

    record Event(EventType type, EncodedObject object) {}

    /// Returns at least one event. Call it again only after its result. It fails with the code 410 if the next
    /// changes are compacted, and may never complete after [#close].
    CompletableFuture<List<Event>> next();

    /// Causes a bookmark as soon as all changes are delivered.
    void requestBookmark();

    @Override
    void close();
}
