package io.althing.simulation.check;

import io.althing.node.CommittedLog;
import io.althing.raft.Raft;
import io.althing.raft.log.LogEntry;
import io.althing.simulation.cluster.SimMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/// Checks that a backup or a standby can read the entry that a member has just applied, although
/// the member's own disk is behind.
public final class CommittedLogCheck {
    private CommittedLogCheck() {}

    public static void observe(SimMember member, Raft.RaftStatus consensus) {
        var applied = member.member().store().applied();
        // The store is ahead of the commit index while a snapshot is being installed.
        if (applied.index() <= consensus.durableIndex() || applied.index() > consensus.commitIndex()) {
            return;
        }
        CommittedLog log = member.member().committedLog();
        try {
            List<Long> terms = log.read(applied.index(), applied.index(), 1).stream()
                    .map(LogEntry::term)
                    .toList();
            if (!terms.equals(List.of(applied.term()))) {
                throw new AssertionError("member " + member.id + " has applied the entry " + applied.index()
                        + " of term " + applied.term() + ", but its committed log has the terms " + terms + " there");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
