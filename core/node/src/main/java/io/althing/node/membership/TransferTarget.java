package io.althing.node.membership;

import io.althing.raft.Raft.PeerProgress;
import io.althing.raft.membership.MemberId;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;

/// Chooses the next leader for a leadership transfer. Pure.
public final class TransferTarget {
    private TransferTarget() {}

    /// Returns the active and suitable member with the longest log, because it can take over
    /// soonest. Returns empty if there is none.
    ///
    /// @param progress the replication progress of the other members
    /// @param isSuitable returns whether a member may lead: it must be a voter that is not being
    ///     removed
    public static Optional<MemberId> select(
            SortedMap<MemberId, PeerProgress> progress, Predicate<MemberId> isSuitable) {
        return progress.entrySet().stream()
                .filter(each -> each.getValue().isActive() && isSuitable.test(each.getKey()))
                .max(Comparator.comparingLong(each -> each.getValue().matchIndex()))
                .map(Map.Entry::getKey);
    }
}
