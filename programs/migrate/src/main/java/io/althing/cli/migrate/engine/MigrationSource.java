package io.althing.cli.migrate.engine;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A running system that a migration copies from, and copies back to after the switch. All of its
/// failures are [IOException]s, after which the follower tries again with the same object.
public interface MigrationSource extends MigrationSide, AutoCloseable {
    /// The beginning of the names that the follower creates in the source for its own use. They are
    /// never copied.
    String OWN_NAME = "althing-migration";

    /// A source raises its number by one with each write. It does not try to close a larger gap.
    long GAP_MAX = 10_000_000;

    /// The maximum number of writes in one call of [#advancePast].
    int ADVANCE_MAX = 256;

    /// Saves the stray writes among the items that [#write] is about to replace.
    interface Guard {
        void beforeReplacing(List<MigrationItem> current) throws IOException;
    }

    /// Reports the source's version, its clients, and the features in use that the cluster lacks.
    void check(Findings findings) throws IOException;

    /// Reports why an item would not work in the cluster, if there is a reason.
    void inspect(MigrationItem item, Findings findings);

    /// Returns what differs between an item and its copy, or an empty string. Both exist.
    default String difference(MigrationItem active, MigrationItem passive) {
        if (!active.getValue().equals(passive.getValue())) {
            return "the value differs";
        }
        return active.getVersion() == passive.getVersion() || active.getHold() == MigrationItem.Hold.STAND_IN
                ? ""
                : "the version differs";
    }

    /// Returns whether some kinds of change do not appear in the feed. The follower then compares
    /// all items periodically.
    default boolean missesChanges() {
        return false;
    }

    /// Returns whether the source's numbers must stay above the cluster's after a rollback too,
    /// because clients that only read may still be in the cluster and return later.
    default boolean staysAhead() {
        return false;
    }

    /// Returns the marks that [#replaceMark] has last stored in the source; empty if it has none.
    String mark() throws IOException;

    /// Replaces the marks atomically, and fails if the source has other ones than `expected`. All
    /// later writes of this object must fail if the marks have changed again.
    void replaceMark(String expected, String next) throws IOException;

    /// Writes and deletes items.
    ///
    /// @param items the cluster's items, sorted by [Items#WRITE_ORDER]
    /// @param numberMax no write may get a greater revision or index than this
    /// @param guard receives the source's current items before they are replaced. An item that
    ///     changes after that must stay as it is, and is copied again later
    /// @return the names that must be copied again later
    List<ByteString> write(List<MigrationItem> items, long numberMax, Guard guard) throws IOException;

    /// Does a bounded amount of work so that later writes get numbers above `number`.
    ///
    /// @return how far the source is still behind; 0 if it is not
    long advancePast(long number) throws IOException;

    /// Returns how many revisions the cluster skips at a time for the copies on the way back; 0 if
    /// the source's clients do not compare revisions. See [SourceNumbers].
    default int reservationSize() {
        return 0;
    }

    /// Returns whether a few hundred changes can take seconds to copy. A switch or a rollback then
    /// begins only after a short round of copying, because its pause lasts about as long.
    default boolean isSlow() {
        return false;
    }

    /// Finds out how to make the copied names read-only for the source's clients, and changes
    /// nothing. The plan is stored in the cluster, so that any follower can undo it.
    ///
    /// @return the plan for [#lock] and [#unlock]; empty if the source cannot be made read-only
    default ByteString planLock() throws IOException {
        return ByteString.EMPTY;
    }

    /// Does the slow part of [#lock] in advance, and leaves the source writable.
    default void prepareLock() throws IOException {}

    /// Makes the copied names read-only.
    ///
    /// @param isRepeated whether the switch is over. The source is then probably closed already
    default void lock(ByteString plan, boolean isRepeated) throws IOException {}

    /// Undoes [#lock], also if that has failed halfway or has not run.
    default void unlock(ByteString plan) throws IOException {}

    /// Says what [#unlock] could not undo, and what the operator must do about it.
    default Optional<String> unlockWarning(ByteString plan) throws IOException {
        return Optional.empty();
    }

    /// Prepares the source for clients that return from the cluster. It is called in a rollback,
    /// after the last change is copied.
    default void prepareRollback() throws IOException {}

    /// Returns how long a source must be without writes before a switch, even if it is read-only.
    default Duration settleTime() {
        return Duration.ofMillis(100);
    }

    /// Deletes what the follower has created in the source for its own use.
    void leave() throws IOException;

    @Override
    void close();
}
