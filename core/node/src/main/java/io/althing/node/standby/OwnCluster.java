package io.althing.node.standby;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.StandbyControl;
import io.althing.node.environment.MonotonicClock;
import io.althing.node.environment.SerialScheduler;
import io.althing.store.StoreView;
import io.althing.store.cluster.FullCopy;
import io.althing.store.cluster.Sites;
import io.althing.store.cluster.StandbyReport;
import io.althing.store.cluster.StandbyState;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.SiteChange;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;

/// Wraps the callbacks of the local [Member] in futures, so that the classes of this package can
/// chain its writes, reads and waits. Thread-safe.
///
/// @param scheduler runs the timers and the steps of following and promoting
record OwnCluster(Member member, SerialScheduler scheduler, MonotonicClock clock) {

    static final String NO_SPACE = "the standby cannot take a full copy: ";

    private static final System.Logger LOG = System.getLogger(OwnCluster.class.getName());

    Sites sites() {
        return member.store().sites();
    }

    long id() {
        return member.status().clusterId();
    }

    long millis() {
        return member.clusterClock().millis();
    }

    List<String> clientUrls() {
        return member.store().membership().clientUrls();
    }

    /// Returns what this standby tells its source about itself.
    StandbyReport report(StandbyState standby) {
        return new StandbyReport(id(), clientUrls(), standby.index(), standby.lagMillis(millis()), 0);
    }

    void checkSpaceFor(FullCopy copy) {
        // The copy waits in rows of the old store, and is then extracted beside them.
        String lack = member.condition().disk().whyNoSpaceForCopy.apply(2 * copy.sizeBytes());
        if (!lack.isEmpty()) {
            throw new StandbyControl.Refused(NO_SPACE + lack);
        }
    }

    CompletableFuture<Boolean> beginCopy(FullCopy copy) {
        checkSpaceFor(copy);
        LOG.log(
                System.Logger.Level.INFO,
                "event=standby_copy_begun cluster={0} index={1} bytes={2}",
                hex(copy.clusterId()),
                Long.toString(copy.index()),
                Long.toString(copy.sizeBytes()));
        return write(new SiteChange.BeginCopy(copy));
    }

    /// Returns whether this member leads, and has applied the entries of all earlier leaders.
    boolean leads() {
        Member.MemberStatus status = member.status();
        return status.leaderId() == status.memberId()
                && member.store().applied().term() == status.term();
    }

    /// Writes a command. The result says whether it took effect.
    CompletableFuture<Boolean> write(Command command) {
        var outcome = new CompletableFuture<Outcome<CommandResult>>();
        member.write(command, outcome::complete);
        return outcome.thenApplyAsync(answer -> !(valueOf(answer) instanceof CommandResult.Failed), scheduler);
    }

    /// Completes on a thread for reads, once this member has applied all committed entries.
    CompletableFuture<StoreView> current() {
        var outcome = new CompletableFuture<Outcome<StoreView>>();
        CompletableFuture<StoreView> store = outcome.thenApply(OwnCluster::valueOf);
        member.awaitLinearizable(outcome::complete);
        return store;
    }

    private static <T> T valueOf(Outcome<T> outcome) {
        return switch (outcome) {
            case Outcome.Answered<T>(var value) -> value;
            case Outcome.Unavailable<T> failure ->
                throw new StandbyControl.Refused(
                        "the cluster has not answered (" + failure.reason()
                                + "): check that a majority of its members is running",
                        true);
        };
    }

    /// Completes with true as soon as the condition holds, and with false after `timeout`.
    CompletableFuture<Boolean> await(BooleanSupplier condition, Duration interval, Duration timeout) {
        var result = new CompletableFuture<Boolean>();
        poll(condition, interval.toNanos(), clock.nanoTime() + timeout.toNanos(), result);
        return result;
    }

    private void poll(BooleanSupplier condition, long intervalNanos, long endNanos, CompletableFuture<Boolean> result) {
        boolean holds = condition.getAsBoolean();
        if (holds || endNanos - clock.nanoTime() <= 0) {
            result.complete(holds);
        } else {
            scheduler.schedule(intervalNanos, () -> poll(condition, intervalNanos, endNanos, result));
        }
    }

    /// Returns the message of the exception with which a future has failed.
    static String messageOf(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return Objects.requireNonNullElse(cause.getMessage(), cause.toString());
    }

    static String hex(long clusterId) {
        return Long.toHexString(clusterId);
    }
}
