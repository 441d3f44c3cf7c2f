package io.althing.store;

import io.althing.store.auth.AuthState;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.FullCopy;
import io.althing.store.cluster.LogState;
import io.althing.store.cluster.LostWrites;
import io.althing.store.cluster.SiteRole;
import io.althing.store.cluster.SiteState;
import io.althing.store.cluster.StandbyState;
import io.althing.store.cluster.Successor;
import io.althing.store.command.Command;
import io.althing.store.command.MembershipChange;
import io.althing.store.command.SiteChange;
import io.althing.store.encoding.SiteRows;
import io.althing.store.engine.Column;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.site.FollowedEntry;
import io.althing.store.site.PendingLog;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Applies the commands that change the cluster's role, and applies a primary's entries to a
/// standby. Used on the apply thread only.
public final class SiteApplier {
    /// Applies the commands of one entry, and returns the memory that their changes hold, in bytes.
    interface EntryApplier {
        long apply(List<Command> commands, ApplySupervisor supervisor);
    }

    /// A [SiteChange.Follow] ends early once its changes occupy this much memory, because they
    /// cannot be published before it ends. The standby then asks for the other entries again.
    private static final long HELD_BYTES_MAX = 16 << 20;

    private final PendingState pendingState;
    private final EntryApplier applier;

    /// The last entry with a time that [#applyAll] has applied; null outside of [#follow].
    private SiteChange.@Nullable Entry lastTimed;

    SiteApplier(PendingState pendingState, EntryApplier applier) {
        this.pendingState = pendingState;
        this.applier = applier;
    }

    /// Returns whether a command leaves the data alone, so that a cluster accepts it in any role.
    public static boolean isForAnyRole(Command command) {
        return switch (command.unwrap()) {
            case SiteChange _,
                    MembershipChange _,
                    Command.CheckState _,
                    Command.RaiseFeatureLevel _,
                    Command.RaiseAlarm _,
                    Command.ClearAlarm _,
                    Command.MoveLeader _,
                    Command.AcceptClockJump _,
                    Command.RecordAudit _ -> true;
            default -> false;
        };
    }

    /// Returns whether a cluster has never held any data, and so may become a standby unasked.
    public static boolean isUnused(StoreView store) {
        return isUnused(store.sites().own(), store.revision(), store.leaseCount(), store.auth());
    }

    private static boolean isUnused(SiteState site, long revision, int leases, AuthState auth) {
        return revision == PublishedState.FIRST_REVISION
                && leases == 0
                && site.equals(SiteState.INITIAL)
                && auth.users().isEmpty()
                && auth.roles().isEmpty();
    }

    /// Returns false if the change does not fit the state, and has changed nothing.
    boolean apply(SiteChange change) {
        PendingLog log = pendingState.log();
        SiteState site = log.site();
        boolean isStandby = site.role() == SiteRole.STANDBY;
        StandbyState standby = pendingState.standby();
        return switch (change) {
            case SiteChange.Begin() ->
                when(
                        isUnused(
                                site,
                                pendingState.revision(),
                                pendingState.leases().count(),
                                pendingState.auth()),
                        () -> log.site(site.asStandby()));
            case SiteChange.Rejoin() -> when(site.role() != SiteRole.PRIMARY, this::rejoin);
            case SiteChange.Follow _ -> isStandby;
            case SiteChange.BeginCopy(var copy) -> when(isStandby, () -> replace(standby.withCopy(copy, 0)));
            case SiteChange.CopyPart part -> isStandby && store(part);
            case SiteChange.Problem(var text) -> when(isStandby, () -> pendingState.standby(standby.withProblem(text)));
            case SiteChange.Report(var report) ->
                when(!isStandby, () -> log.site(site.with(report.at(log.time().millis()), pendingState.time())));
            case SiteChange.Retire(var next) -> when(site.yieldsTo(next), () -> log.site(site.retiredFor(next)));
            case SiteChange.Promote promote -> isStandby ? promoteStandby(promote) : promoteRetired(promote);
            case SiteChange.PredecessorRetired() -> when(!isStandby, () -> log.site(site.withRetiredPredecessor()));
        };
    }

    private static boolean when(boolean fits, Runnable change) {
        if (fits) {
            change.run();
        }
        return fits;
    }

    /// Replaces the standby's state, and deletes the parts of the copy that it was receiving.
    private void replace(StandbyState next) {
        if (pendingState.standby().copy() != null) {
            SiteRows.deleteParts(pendingState.batch());
        }
        pendingState.standby(next);
    }

    private void rejoin() {
        PendingLog log = pendingState.log();
        StandbyState standby = pendingState.standby();
        if (log.site().successor() instanceof Successor next && log.site().role() == SiteRole.RETIRED) {
            // The old data counts as an outdated state of the successor until the first copy has arrived.
            var progress = new StandbyState.Progress(next.revision(), 0, 0, 0);
            replace(standby.following(next.clusterId(), log.state(), progress, StandbyState.Need.ANY_COPY));
            log.site(log.site().asStandby());
        } else if (standby.primary() instanceof LogState primary) {
            replace(standby.following(standby.primaryId(), primary, standby.progress(), StandbyState.Need.ANY_COPY));
        }
    }

    private boolean store(SiteChange.CopyPart part) {
        StandbyState standby = pendingState.standby();
        long end = part.offset() + part.bytes().length();
        if (!(standby.copy() instanceof FullCopy copy)
                || copy.id() != part.copyId()
                || part.offset() != standby.receivedBytes()
                || part.bytes().isEmpty()
                || end > copy.sizeBytes()) {
            return false;
        }
        pendingState
                .batch()
                .put(Column.META, SiteRows.partKey(part.offset()), part.bytes().array());
        pendingState.standby(standby.withCopy(copy, end));
        return true;
    }

    /// Gives up a complete copy that cannot be used.
    public void dropCopy(String problem) {
        replace(pendingState.standby().withCopy(null, 0).withProblem(problem));
    }

    private boolean promoteStandby(SiteChange.Promote promote) {
        StandbyState standby = pendingState.standby();
        if (!(standby.primary() instanceof LogState primary)) {
            return false;
        }
        boolean losesNothing = standby.need() == StandbyState.Need.ENTRIES
                && primary.site().hasRetiredFor(promote.clusterId(), promote.generation());
        if (!losesNothing && !promote.mayLoseWrites()) {
            return false;
        }
        PendingLog log = pendingState.log();
        log.advanceTime(log.time().atLeast(primary.timeMillis()));
        log.membership(log.membership().raisedTo(primary.membership().featureLevel()));
        LostWrites lost = losesNothing
                ? primary.site().lostWrites()
                : jump(primary.site(), standby.progress().endRevision());
        long generation = losesNothing
                ? promote.generation()
                : Math.max(promote.generation(), primary.site().generation() + 1);
        pendingState.leases().restart(log.index(), losesNothing);
        log.site(new SiteState(
                SiteRole.PRIMARY,
                log.site().history(),
                generation,
                standby.primaryId(),
                losesNothing,
                log.index(),
                lost,
                null,
                List.of()));
        replace(StandbyState.NONE);
        return true;
    }

    /// A retired cluster cannot know what its successor has done, so writes may always be lost.
    private boolean promoteRetired(SiteChange.Promote promote) {
        PendingLog log = pendingState.log();
        SiteState site = log.site();
        if (!(site.successor() instanceof Successor successor) || !promote.mayLoseWrites()) {
            return false;
        }
        LostWrites lost = jump(site, 0);
        long generation = Math.max(promote.generation(), site.nextGeneration());
        pendingState.leases().restart(log.index(), false);
        log.site(new SiteState(
                SiteRole.PRIMARY,
                site.history(),
                generation,
                successor.clusterId(),
                false,
                site.standbyUntilIndex(),
                lost,
                null,
                site.standbys()));
        return true;
    }

    private LostWrites jump(SiteState old, long sourceRevision) {
        long known = Math.max(pendingState.revision(), sourceRevision);
        long ofSuccessor = old.successor() instanceof Successor successor ? successor.revision() : 0;
        LostWrites lost = old.lostWrites()
                .next(Math.max(known, ofSuccessor), pendingState.log().time().calendarMillis());
        pendingState.jumpTo(lost.revision());
        return lost;
    }

    /// Applies the primary's entries in a [SiteChange.Follow], and compares the state hashes. Call
    /// it after [Store#apply] has applied the standby's entry with that command.
    public void follow(SiteChange.Follow follow, Function<SiteChange.Entry, FollowedEntry> decoder) {
        StandbyState standby = pendingState.standby();
        if (!(standby.primary() instanceof LogState before)
                || before.index() != follow.afterIndex()
                || standby.need() != StandbyState.Need.ENTRIES) {
            return;
        }
        // The primary's membership, alarms and site are stored within the standby's own row.
        var primary = new PendingLog(before, (_, _) -> {});
        PendingLog own = pendingState.log();
        pendingState.log(primary);
        boolean isOrdered = applyAll(follow.entries(), decoder);
        pendingState.log(own);

        LogState after = primary.state();
        own.hash().add(after.stateHash());
        boolean isWhole =
                after.index() == follow.afterIndex() + follow.entries().size();
        boolean isCompared = isWhole && follow.stateHash().isPresent();
        boolean differs = !isOrdered || (isCompared && follow.stateHash().getAsLong() != after.stateHash());
        StandbyState.Progress old = standby.progress();
        StandbyState.Progress reached = isWhole ? follow.progress() : old;
        var progress = new StandbyState.Progress(
                Math.max(old.endRevision(), follow.progress().endRevision()),
                Math.max(Math.max(old.completeMillis(), reached.completeMillis()), after.timeMillis()),
                Math.max(old.caughtUpMillis(), reached.caughtUpMillis()),
                isCompared && !differs ? after.index() : old.checkedIndex());
        boolean isChecked = own.membership().featureLevel() >= FeatureLevel.SECOND;
        long check = isChecked && lastTimed != null ? lastTimed.check() : standby.entryCheck();
        lastTimed = null;
        StandbyState.Need need = differs ? StandbyState.Need.REPAIR : StandbyState.Need.ENTRIES;
        replace(standby.following(standby.primaryId(), after, progress, need).withEntryCheck(check));
    }

    /// Returns false if the entries cannot continue the log that was applied so far.
    private boolean applyAll(List<SiteChange.Entry> entries, Function<SiteChange.Entry, FollowedEntry> decoder) {
        PendingLog primary = pendingState.log();
        long heldBytes = 0;
        for (int i = 0; i < entries.size() && heldBytes < HELD_BYTES_MAX; i++) {
            if (entries.get(i).term() < primary.term()) {
                return false;
            }
            FollowedEntry entry = decoder.apply(entries.get(i));
            primary.beginEntry(entries.get(i).term(), primary.index() + 1);
            pendingState.advanceTime(entry.time());
            heldBytes += applier.apply(entry.commands(), entry.supervisor());
            lastTimed = entry.time().millis() == 0 ? lastTimed : entries.get(i);
            if (entry.configuration() instanceof Set<Long> members) {
                MembershipApplier.configured(pendingState, members);
            }
        }
        return true;
    }
}
