package io.althing.node.standby;

import io.althing.node.PrimarySource;
import io.althing.node.StandbyControl;
import io.althing.node.recovery.LogReplay;
import io.althing.raft.log.LogEntry;
import io.althing.store.cluster.FullCopy;
import io.althing.store.cluster.LogState;
import io.althing.store.cluster.StandbyState;
import io.althing.store.cluster.Successor;
import io.althing.store.command.SiteChange;
import java.util.List;

/// Checks that a standby's *source*, which is the primary or its backup, has the same log as the
/// standby up to the standby's last entry. A source that was restored or created again fails this
/// check. The standby may hold the only copy of its data, so it changes nothing without that proof.
///
/// The checks need only the standby's replicated state. So they give the same result after a
/// restart or at another leader, however far the source's log has grown meanwhile.
public final class SourceHistory {

    /// The end of the refusal of a primary whose log is shorter than the standby's. Version 1.0
    /// sends the same words.
    static final String SHORTER = "so the primary has lost data";

    static final String GAP = "the source does not have the standby's last entry";

    private static final String CHOICES =
            ". Choose one: (1) keep this data, and make it the primary's with `ctl standby"
                    + " promote`; (2) bring back the true source, or correct --standby-of, and the standby continues by"
                    + " itself; (3) give up this data for a copy of the source with `ctl standby rejoin`, after which"
                    + " it stays on the disks for " + MemberStandby.REPLACED_KEPT.toDays()
                    + " days. See \"The standby has stopped\" in"
                    + " docs/operate/standby.md";

    private SourceHistory() {}

    /// Returns the mark of a source at the last of some consecutive entries of its log.
    public static PrimarySource.Mark markOf(List<LogEntry> entries) {
        long term = entries.getLast().term();
        for (LogEntry each : entries.reversed()) {
            SiteChange.Entry entry = PrimarySource.entryOf(each);
            long timeMillis = LogReplay.decode(entry).time().millis();
            if (timeMillis != 0) {
                return new PrimarySource.Mark(term, timeMillis, entry.check(), 0);
            }
        }
        return new PrimarySource.Mark(term, 0, 0, 0);
    }

    /// Returns the id for a copy of a running cluster. Its upper half identifies the copy's last
    /// entry, so that [#checkContinues] needs nothing but the copy that the standby has stored.
    static long copyId(PrimarySource.Mark mark, long random) {
        long entry = Long.hashCode(31 * mark.entryCheck() + mark.term());
        return (entry << Integer.SIZE) | (random & 0xFFFF_FFFFL);
    }

    /// Checks that a source which offers a new copy still has the history of the interrupted one.
    ///
    /// @param page the source's response for the entries after the interrupted copy
    /// @throws StandbyControl.Refused with the text of a stop
    static void checkContinues(FullCopy begun, PrimarySource.Page page) {
        boolean isProven = page.mark() instanceof PrimarySource.Mark mark
                && (mark.stateHash() == 0
                        ? copyId(mark, begun.id()) == begun.id()
                        : mark.stateHash() == begun.stateHash());
        if (!isProven) {
            throw stop("the source is not what `ctl standby rejoin` had expected: it lacks entry " + begun.index()
                    + " of the full copy that was begun");
        }
    }

    /// Returns the entries of a page that continue the standby's data.
    ///
    /// @throws StandbyControl.Refused with the text of a stop, if that is not proven
    static SiteChange.Follow checkEntries(StandbyState standby, LogState known, PrimarySource.Page page) {
        PrimarySource.Identity found = page.source();
        long history = known.site().history();
        if (found.clusterId() != standby.primaryId()) {
            throw stop("the source is cluster " + OwnCluster.hex(found.clusterId()) + ", and this data is from cluster "
                    + OwnCluster.hex(standby.primaryId()));
        }
        if (found.history() != history && history != 0 && found.revision() != 0) {
            throw stop("the source has the id of the primary, but was created again, or is back at an earlier state");
        }
        if (!(page.follow() instanceof SiteChange.Follow follow)) {
            throw stop(gap(standby));
        }
        if (page.mark() instanceof PrimarySource.Mark mark ? !matches(mark, standby, known) : standby.isStopped()) {
            throw stop(wentBack(standby));
        }
        return follow;
    }

    private static boolean matches(PrimarySource.Mark mark, StandbyState standby, LogState known) {
        // Without a checksum, the time tells: an entry that was written after going back is later.
        boolean isSameEntry = mark.entryCheck() != 0 && standby.entryCheck() != 0
                ? mark.entryCheck() == standby.entryCheck()
                : mark.timeMillis() <= known.timeMillis();
        return mark.term() == known.term()
                && isSameEntry
                && (mark.stateHash() == 0 || mark.stateHash() == known.stateHash());
    }

    /// Checks that an operator has given up the standby's data for this copy: either for an earlier
    /// copy of the same cluster, or by letting a retired primary follow its successor.
    ///
    /// @param revision the revision of the standby's data
    /// @throws StandbyControl.Refused with the text of a stop
    static void checkCopy(StandbyState standby, long revision, PrimarySource.Copy offered) {
        if (!(standby.primary() instanceof LogState known)) {
            return;
        }
        PrimarySource.Identity found = offered.source();
        boolean isAgreed;
        if (standby.copy() instanceof FullCopy begun) {
            isAgreed = found.clusterId() == begun.clusterId() && offered.copy().index() >= begun.index();
        } else {
            // A backup does not tell its generation, and has no client URLs.
            isAgreed = known.site().successor() instanceof Successor next
                    && next.clusterId() == standby.primaryId()
                    && (found.clusterId() == next.clusterId() || found.predecessor() == next.clusterId())
                    && (found.generation() >= next.generation()
                            || found.clientUrls().isEmpty())
                    && found.revision() >= Math.max(revision, next.revision());
        }
        if (!isAgreed) {
            throw stop("the source is cluster " + OwnCluster.hex(found.clusterId()) + " at revision " + found.revision()
                    + ", which is not what `ctl standby rejoin` had expected; this data is at revision " + revision);
        }
    }

    /// Returns the problem that a standby records for a failure of its source.
    static String problemOf(StandbyState standby, String failure) {
        if (failure.startsWith(StandbyState.STOPPED)) {
            return failure;
        }
        if (failure.contains(SHORTER)) {
            return stopped(wentBack(standby));
        }
        return failure.contains(GAP) ? stopped(gap(standby)) : failure;
    }

    private static String wentBack(StandbyState standby) {
        return "the source has gone back in time, and lacks writes up to entry " + standby.index()
                + " that may exist only here";
    }

    private static String gap(StandbyState standby) {
        return GAP + ", " + standby.index() + ". Either it has deleted that part of its log while the standby was"
                + " away, or it has lost writes that exist only here";
    }

    static StandbyControl.Refused stop(String why) {
        return new StandbyControl.Refused(stopped(why));
    }

    private static String stopped(String why) {
        return StandbyState.STOPPED + why + CHOICES;
    }
}
