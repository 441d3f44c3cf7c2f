package io.althing.node;

import io.althing.raft.log.LogEntry;
import io.althing.store.cluster.FullCopy;
import io.althing.store.cluster.StandbyReport;
import io.althing.store.cluster.Successor;
import io.althing.store.command.SiteChange;
import io.althing.store.data.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Where a standby gets the data of its primary: a running cluster, or its backup.
///
/// No method blocks. Each future completes within a bounded time, on any thread. It fails with an
/// exception whose message tells an operator what is wrong. Thread-safe.
public interface PrimarySource {

    /// The usual maximum size of a page and of a part of a copy. A single entry may be larger.
    int PAGE_BYTES = 1 << 20;

    /// Identifies the cluster behind a source. A backup knows only `clusterId`, `successor`, and
    /// the `revision` of a full copy; the rest is 0 or empty.
    /// [io.althing.store.cluster.SiteState] explains the fields.
    record Identity(
            long clusterId,
            long history,
            long predecessor,
            boolean isPrimary,
            long generation,
            long revision,
            List<String> clientUrls,
            @Nullable Successor successor) {

        public Identity {
            clientUrls = List.copyOf(clientUrls);
        }

        public static Identity ofBackup(long clusterId, long revision, @Nullable Successor successor) {
            return new Identity(clusterId, 0, 0, false, 0, revision, List.of(), successor);
        }

        /// Returns the cluster other than `ownId` that has taken over from the source after
        /// `sinceGeneration`; null if none is known.
        public @Nullable Successor rivalOf(long ownId, long sinceGeneration) {
            boolean isRival = successor != null
                    && successor.isPromoted()
                    && successor.clusterId() != ownId
                    && successor.generation() > sinceGeneration;
            return isRival ? successor : null;
        }
    }

    /// What a source has at the position of the standby's last entry. Indexes alone prove nothing,
    /// because a source that has gone back in time writes other entries at the same indexes.
    ///
    /// @param term the term of the source's entry at that position
    /// @param timeMillis the time of the source's last entry with a time, up to that position. The
    ///     entries without a time look alike in every history. It is 0 if there is no such entry
    /// @param entryCheck the [SiteChange.Entry#check] of that entry, or 0
    /// @param stateHash the source's state hash at that position; 0 if it is not known
    record Mark(long term, long timeMillis, long entryCheck, long stateHash) {}

    /// The answer to [#read].
    ///
    /// @param follow the next entries, of which there may be none; null if the source no longer has
    ///     them. Its `completeMillis` is 0 if it is not known, and its `caughtUpMillis` is not set
    /// @param isAtEnd whether the source had no further entries
    /// @param waitedMillis how long the source has waited for new entries before it looked last
    /// @param mark null if there is no `follow`, or if the source runs version 1.0
    record Page(
            Identity source,
            SiteChange.@Nullable Follow follow,
            boolean isAtEnd,
            long waitedMillis,
            @Nullable Mark mark) {

        /// Returns the answer of a source that does not have the standby's last entry.
        public static Page withoutEntries(Identity source) {
            return new Page(source, null, false, 0, null);
        }
    }

    record Copy(Identity source, FullCopy copy) {}

    /// Reads the entries after `standby.index()`.
    ///
    /// @param primaryId the cluster that the standby follows, for a source that has several; 0 if
    ///     it follows none yet
    CompletableFuture<Page> read(long primaryId, StandbyReport standby);

    /// Prepares the newest possible full copy.
    CompletableFuture<Copy> openCopy(long primaryId, StandbyReport standby);

    /// Reads the next bytes of a copy, at least one.
    CompletableFuture<Bytes> readCopy(FullCopy copy, long offset);

    /// Asks the cluster `primaryId` to retire for a successor. Any other cluster ignores the
    /// request. A backup only keeps the request, until its cluster reads it.
    ///
    /// @return the source as it is afterwards
    CompletableFuture<Identity> retire(long primaryId, Successor successor);

    /// Returns how long a standby waits before it asks again, after a page without entries.
    default Duration idlePause() {
        return Duration.ZERO;
    }

    /// Returns whether the standby hears from the source as long as the primary runs. A backup is
    /// also silent while its primary is idle.
    default boolean showsLife() {
        return true;
    }

    /// Converts a log entry to the form in which a standby receives it.
    static SiteChange.Entry entryOf(LogEntry entry) {
        return new SiteChange.Entry(entry.term(), entry.kind().code(), Bytes.wrap(entry.payload()));
    }
}
