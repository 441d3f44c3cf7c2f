package io.althing.client.watch;

import io.althing.client.error.AlthingException;
import java.util.List;

/// Receives events. Its methods are called one at a time, in order, and may block; meanwhile the
/// client requests no more events from the server.
@FunctionalInterface
public interface WatchListener {
    /// Events in the order of their revisions. All events of one revision come together.
    void onEvents(List<WatchEvent> events);

    /// The watch has started: all events from `revision` on will be delivered. Called once.
    default void onStarted(long revision) {}

    /// All events up to `revision` have been delivered. Called now and then while there are none,
    /// and after [Watcher#askProgress].
    default void onProgress(long revision) {}

    /// The watch ended without having been closed, and delivers no more events. With a
    /// [io.althing.client.error.CompactedException] events were missed: read the keys again and
    /// watch from there.
    default void onEnd(AlthingException failure) {}
}
