package io.althing.store.watch;

import java.util.List;

/// A watcher of one range of keys. Used by one thread at a time.
public interface StoreWatcher extends AutoCloseable {
    /// Takes the next events: whole revisions, at least one if there is one, up to about `maxBytes`
    /// and 1,000 revisions.
    PollResult poll(int maxBytes);

    /// The store's revision when this watcher was opened: without a start revision it receives all
    /// later changes.
    long openedAt();

    /// Whether everything up to [WatchHub#revision] was polled and the start revision is not in the
    /// future.
    boolean isSynced();

    /// How many events [#poll] can return from memory; -1 if it must read from the store.
    long bufferedEvents();

    /// Whether [#poll] reports a compaction only because too many different ranges contain a changed key.
    boolean isDisplaced();

    /// Any thread.
    @Override
    void close();

    sealed interface PollResult {
        /// @param keyEvents never empty; ordered by revision, then by operation; a revision is never
        ///     split
        /// @param revision the store's revision at that time; beyond the last event's while
        ///     catching up
        /// @param isAll whether these are all events for now: `onReady` will be called for the next
        record Events(List<KeyEvent> keyEvents, long revision, boolean isAll) implements PollResult {}

        /// No events now: `onReady` will be called. All events up to `revision` are delivered.
        record NoEvents(long revision) implements PollResult {}

        /// The next events were compacted; the watcher cannot continue.
        record Compacted(long compactedRevision) implements PollResult {}
    }
}
