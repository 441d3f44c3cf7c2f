package io.althing.feature.config.service;

import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigRefusal;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.store.auth.Team;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Writes the [SentReleases] of this member to the cluster as client reports.
///
/// These clients do not announce when they stop, so their reports must expire. All reports that are
/// written within a few minutes share a lease that is never renewed, and later reports get a new
/// lease. A client that is still reading is reported again with the new lease, which also repairs a
/// lost report. The report of a client that has stopped ends with the old lease.
public final class SentReleaseReporter implements Controller {
    /// The pause between two requests, so that reports add little to the log.
    private static final long PAUSE_MILLIS = 1_000;

    private final ControllerContext context;
    private final SentReleases sent;
    private long lease;
    private boolean isPaused;

    public SentReleaseReporter(ControllerContext context) {
        this.context = context;
        this.sent = context.provided(SentReleases.class);
        sent.onAdded(context::wake);
    }

    @Override
    public long waitMillis(long nowMillis) {
        return isPaused || sent.isEmpty() ? IDLE : 0;
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        if (lease == 0) {
            return grantLease();
        }
        List<ConfigOperation> reports = sent.take(lease);
        Team team = !reports.isEmpty() && reports.getFirst() instanceof ConfigOperation.Report first
                ? context.member()
                        .store()
                        .auth()
                        .teams()
                        .ofName(first.namespace().environment())
                : null;
        if (team != null && isNearlyFull(team)) {
            return CompletableFuture.completedFuture(0L);
        }
        Command request = ConfigModule.MACHINE.command(ControllerContext.MEMBER, ConfigRequest.ofMember(reports));
        Command charged = team == null
                ? request
                : Command.Authenticated.forTeam(ControllerContext.MEMBER, team, request.unwrap());
        isPaused = true;
        context.schedule(PAUSE_MILLIS, () -> {
            isPaused = false;
            context.wake();
        });
        return context.await(ModuleRequests.send(context.member(), charged))
                .whenComplete((_, failure) -> {
                    if (failure != null && RequestErrors.hasReason(failure, ConfigRefusal.NO_SUCH_LEASE)) {
                        forgetLease();
                    }
                })
                .thenApply(_ -> IDLE);
    }

    /// Returns whether a team's clients are no longer listed. They get none of the last eighth of its
    /// `stored-bytes`, because mere readers must not be able to stop the team's writes.
    private boolean isNearlyFull(Team team) {
        var store = context.member().store();
        long limit = store.auth().limitsOfPayer(team.ownRole()).get(UserLimit.STORED_BYTES);
        return limit != UserLimits.UNLIMITED
                && store.account(User.account(team.ownRole())).storedBytes >= limit - limit / 8;
    }

    /// Stops using the current lease. Its reports will end with it, so the next read of each client
    /// is reported again.
    private void forgetLease() {
        lease = 0;
        sent.forget();
    }

    private CompletionStage<Long> grantLease() {
        var periods = context.provided(ConfigPeriods.class);
        long id = context.member().randomId();
        var grant = new Command.GrantLease(id, periods.reportLeaseTtl()).onBehalfOf(ControllerContext.MEMBER);
        return context.<CommandResult>call(reply -> context.member().write(grant, reply))
                .thenApply(result -> {
                    if (result instanceof CommandResult.Failed failed) {
                        throw RequestErrors.of(failed.failure());
                    }
                    lease = id;
                    context.schedule(periods.reportLeaseUsed().toMillis(), this::forgetLease);
                    return 0L;
                });
    }
}
