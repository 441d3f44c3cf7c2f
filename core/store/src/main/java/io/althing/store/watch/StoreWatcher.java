package io.althing.store.watch;

import java.util.List;

/// A watcher of one range of keys. Used by one thread at a time.
public interface StoreWatcher extends AutoCloseable {
    /// Returns the next events without waiting for new ones. A result contains whole revisions: at
    /// least one if any is available, at most 1,000, and up to about `maxBytes`.
    PollResult poll(int maxBytes);

    /// Returns the store's revision at the time when this watcher was opened. A watcher without a
    /// start revision receives all changes after this one.
    long openedAt();

    /// Whether everything up to [WatchHub#revision] was polled and the start revision is not in the
    /// future.
    boolean isSynced();

    /// Returns how many events are queued in memory for [#poll], or -1 if the watcher is behind and
    /// must first catch up.
    long bufferedEvents();

    /// Returns true if this watcher was cancelled because too many different watched ranges contain
    /// one changed key. [#poll] then reports a compaction, although none has happened.
    boolean isDisplaced();

    /// Closes the watcher. Unlike the other methods, this may be called from any thread.
    @Override
    void close();

    sealed interface PollResult {
        /// A batch of events.
        ///
        /// @param keyEvents the events, ordered by revision and then by operation. The list is
        ///     never empty, and never splits a revision
        /// @param revision the store's revision at the time of the poll. It can be higher than that
        ///     of the last event while the watcher catches up
        /// @param isAll true if no further event is available now; `onReady` is then called when
        ///     there is one
        record Events(List<KeyEvent> keyEvents, long revision, boolean isAll) implements PollResult {}

        /// No event is available now, and `onReady` will be called when there may be one. All
        /// events up to `revision` have been delivered.
        record NoEvents(long revision) implements PollResult {}

        /// The next events were compacted; the watcher cannot continue.
        record Compacted(long compactedRevision) implements PollResult {}
    }
}
