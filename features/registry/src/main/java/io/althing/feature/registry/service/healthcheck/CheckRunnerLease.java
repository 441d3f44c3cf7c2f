package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryView;
import io.althing.node.Member;
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/// Registers this member as one that runs health checks, and renews the lease of that registration.
/// The member has the lease only while there are checks to run.
public final class CheckRunnerLease implements Controller {
    public static final ControllerSpec SPEC = ControllerSpec.atEveryMember("health-check-lease", CheckRunnerLease::new);

    private static final Duration TTL = Duration.ofSeconds(5);
    private static final long RENEWAL_MILLIS = 1_500;

    private final ControllerContext context;
    private final Member member;
    private final MemberCheckRegistry registry;

    /// The id of this member's lease; 0 while there are no checks to run.
    private long lease;

    private long renewedNanos;

    private CheckRunnerLease(ControllerContext context) {
        this.context = context;
        this.member = context.member();
        this.registry = new MemberCheckRegistry(context);
        context.watch(RegistryModule.MACHINE, RegistryView.changesOfChecksToRun());
    }

    @Override
    public long waitMillis(long nowMillis) {
        if (!registry.read(RegistryView::hasChecksToRun)) {
            return lease == 0 ? IDLE : 0;
        }
        return lease == 0 ? 0 : RENEWAL_MILLIS - TimeUnit.NANOSECONDS.toMillis(context.nanoTime() - renewedNanos);
    }

    /// Starts a renewal of the lease, or revokes the lease if there are no checks. It does not wait
    /// for the renewal, so that a lost renewal does not delay the next one.
    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        if (registry.read(RegistryView::hasChecksToRun)) {
            lease = lease == 0 ? member.randomId() : lease;
            renewedNanos = context.nanoTime();
            renew(lease);
        } else {
            close();
        }
        return Controller.next(0);
    }

    /// Renews the lease. If the lease does not exist yet, or has expired during a pause of this
    /// process, grants it and registers this member again.
    private void renew(long id) {
        long self = member.status().memberId();
        var runChecks = new RegistryOperation.RunChecks(self, id);
        Background.logFailure(context.<Long>call(reply -> member.keepAlive(id, reply))
                .thenAccept(ttlSeconds -> {
                    if (ttlSeconds == 0) {
                        Command grant = new Command.GrantLease(id, TTL).onBehalfOf(ControllerContext.MEMBER);
                        Background.logFailure(context.<CommandResult>call(reply -> member.write(grant, reply))
                                .thenRun(() -> Background.logFailure(registry.write(runChecks))));
                    } else if (!registry.read(RegistryView::checkRunners).contains(self)) {
                        // The lease exists, but this member's registration was lost, for example because the leader
                        // changed. Register again.
                        Background.logFailure(registry.write(runChecks));
                    }
                }));
    }

    /// Revokes the lease, so that the other members take over at once.
    @Override
    public void close() {
        if (lease != 0) {
            member.write(new Command.RevokeLease(lease).onBehalfOf(ControllerContext.MEMBER), _ -> {});
            lease = 0;
        }
    }
}
