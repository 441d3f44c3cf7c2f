package io.althing.server.history;

import io.althing.store.data.ChangeAuthor;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// What two histories have in common, and what each has that the other lacks.
///
/// @param commonRevision the last revision that both sides provably share; 0 if there is none
public record Comparison(long commonRevision, Side first, Side second) {
    /// The changes that only one side has.
    ///
    /// @param revision the revision at which the side ends
    /// @param counts the number of changed items of each kind
    /// @param newest the newest of these changes, the newest first
    /// @param isCertain false if the other side has compacted its history of some of the changes.
    ///     It may then have had these changes, and have overwritten or deleted them since
    public record Side(long revision, SortedMap<String, Long> counts, List<Change> newest, boolean isCertain) {
        public long total() {
            return counts.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    /// The last change of an item. It has no value, because values may be secret.
    ///
    /// @param kind `key`, `user`, `role`, or a feature and its table, such as `redis/keys`
    /// @param revision 0 for a deletion, a user and a role
    /// @param author null if it is not recorded
    public record Change(
            String kind,
            String name,
            Action action,
            long revision,
            @Nullable ChangeAuthor author) {}

    public enum Action {
        WRITTEN,
        DELETED,
        /// A user or role that the other side lacks, or has in another form. They have no
        /// revisions, so it is not known which side has changed.
        DIFFERS
    }
}
