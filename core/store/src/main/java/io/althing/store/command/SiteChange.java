package io.althing.store.command;

import io.althing.store.cluster.FullCopy;
import io.althing.store.cluster.StandbyReport;
import io.althing.store.cluster.StandbyState;
import io.althing.store.cluster.Successor;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/// A command that changes the role of the cluster, or that brings a standby the data of its
/// primary. A command that does not fit the cluster's role fails with `NOT_PRIMARY`.
public sealed interface SiteChange extends Command {

    /// Makes a cluster without any data a standby.
    record Begin() implements SiteChange {}

    /// Makes a retired primary a standby, or lets a standby follow another cluster. The next full
    /// copy replaces the data.
    record Rejoin() implements SiteChange {}

    /// Carries committed entries of the primary. They are applied after all commands of the
    /// standby's own entry, and only if the standby then has the primary's log up to `afterIndex`.
    ///
    /// @param stateHash the primary's state hash after the last of the entries, if it is known
    /// @param progress what is true once all entries are applied; its `checkedIndex` is not used
    record Follow(long afterIndex, List<Entry> entries, OptionalLong stateHash, StandbyState.Progress progress)
            implements SiteChange {

        public Follow {
            entries = List.copyOf(entries);
        }
    }

    /// An entry of the primary's log. The store does not interpret `kind` and `payload`.
    record Entry(long term, int kind, Bytes payload) {

        /// Returns a checksum that tells this entry from other entries at its index. It is never 0.
        public long check() {
            var crc = new CRC32C();
            crc.update(payload.array());
            return (long) (payload.length() + 1) << Integer.SIZE | crc.getValue();
        }
    }

    /// Starts to receive a full copy, in place of any unfinished one.
    record BeginCopy(FullCopy copy) implements SiteChange {}

    /// Stores the next bytes of a full copy. After the last part, each member replaces its data.
    record CopyPart(long copyId, long offset, Bytes bytes) implements SiteChange {}

    /// Records why the standby makes no progress, so that every member can report it.
    record Problem(String text) implements SiteChange {}

    /// Records at a primary how far one of its standbys is.
    record Report(StandbyReport report) implements SiteChange {}

    /// Makes a primary refuse all later writes.
    record Retire(Successor successor) implements SiteChange {}

    /// Makes a standby or a retired cluster the primary. Nothing is lost if the standby has applied
    /// the entry in which its primary retired for this `clusterId` and `generation`.
    ///
    /// @param clusterId the id of the cluster that is promoted
    /// @param mayLoseWrites if false, the command fails unless nothing is lost
    record Promote(long clusterId, long generation, boolean mayLoseWrites) implements SiteChange {}

    /// Records that the cluster from which this one took over accepts no more writes.
    record PredecessorRetired() implements SiteChange {}
}
