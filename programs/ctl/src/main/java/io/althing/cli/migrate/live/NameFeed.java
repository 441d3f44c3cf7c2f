package io.althing.cli.migrate.live;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.Set;

/// Collects the names of the items that change on one side.
public interface NameFeed extends AutoCloseable {
    /// A feed that has collected more names than this throws [Lost].
    int NAMES_MAX = 1_000_000;

    /// Thrown if changes may be missing, for example after a compaction. The follower then opens a
    /// new feed, and compares all items.
    final class Lost extends IOException {
        private static final long serialVersionUID = 1L;

        public Lost(String cause) {
            super(cause);
        }
    }

    /// Returns whether the feed continues from the requested position. Otherwise it began when it
    /// was opened.
    boolean isResumed();

    /// Removes and returns the collected names.
    ///
    /// @param isComplete whether the result must have all changes that were acknowledged before
    ///     this call. That must not take longer if the side has more data. Only the feed of a
    ///     [LateConfirmedSource] may take longer, and may leave a change to a later call
    Set<ByteString> take(boolean isComplete) throws IOException;

    /// Removes and returns the names of all changes that were acknowledged before this call,
    /// however long that takes.
    default Set<ByteString> takeExactly() throws IOException {
        return take(true);
    }

    /// Asks the feed to put as little load on its side as it can, or to work normally again. While
    /// it is sparing, only a complete take finds all changes, but the end of a lock is not delayed.
    default void spare(boolean isSparing) {}

    /// Returns the position up to which [#take] has returned all changes.
    long position();

    @Override
    void close();
}
