package io.althing.cli.migrate.engine;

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
            super(cause + ": comparing all items again");
        }
    }

    /// Returns whether the feed continues from the requested position. Otherwise it began when it
    /// was opened.
    default boolean isResumed() {
        return false;
    }

    /// Removes and returns the collected names.
    ///
    /// @param isComplete whether the result must have all changes that were acknowledged before
    ///     this call
    Set<ByteString> take(boolean isComplete) throws IOException;

    /// Returns changed names for a [MigrationSource.Guard]. The result must be complete only for
    /// the items that the guard has received.
    default Set<ByteString> takeBeforeWrite() throws IOException {
        return take(true);
    }

    /// Returns the position up to which [#take] has returned all changes; 0 if no later feed can
    /// continue from there.
    default long position() {
        return 0;
    }

    @Override
    default void close() {}
}
