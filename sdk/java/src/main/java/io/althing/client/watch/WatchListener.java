package io.althing.client.watch;

import io.althing.client.error.AlthingException;
import io.althing.client.error.ClientClosedException;
import java.util.List;

/// Receives events. Its methods are called one at a time, in order, and may block; meanwhile the
/// client requests no more events from the server.
@FunctionalInterface
public interface WatchListener {
    /// Receives events in revision order. All events of one revision arrive in the same call.
    void onEvents(List<WatchEvent> events);

    /// Called once, when the watch has started. All events from `revision` on will be delivered.
    default void onStarted(long revision) {}

    /// Reports that all events up to `revision` have been delivered. It is called every few
    /// seconds while there are no events, and after [Watcher#requestProgress].
    default void onProgress(long revision) {}

    /// Called when the watch has failed and will deliver no more events. It is not called when the
    /// watcher itself is closed. After a [io.althing.client.error.CompactedException], events were
    /// missed: read the keys again and start a new watch at the revision after the one that
    /// this read returns.
    ///
    /// The default method logs the failure as an error, unless the application has closed the
    /// client.
    default void onEnd(AlthingException failure) {
        if (!(failure instanceof ClientClosedException)) {
            System.getLogger(WatchListener.class.getName())
                    .log(
                            System.Logger.Level.ERROR,
                            "a watch has ended and delivers no more events; implement WatchListener.onEnd to"
                                    + " start a new one, or use an Informer",
                            failure);
        }
    }
}
