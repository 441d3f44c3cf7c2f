package io.althing.node.membership;

import io.althing.node.Outcome;
import io.althing.node.Outcome.Reason;
import io.althing.node.metrics.LogThrottle;
import io.althing.raft.membership.Configuration;
import io.althing.raft.membership.MemberId;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MembershipChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Executes the membership changes that clients request. A change is first written to the log as
/// the intended membership. The client is answered once the applied Raft configuration reflects the
/// change. All methods except [#request] are used on the core thread only.
public final class MembershipChanges {
    private static final System.Logger LOG = System.getLogger(MembershipChanges.class.getName());

    private record Waiting(
            @Nullable Caller caller,
            MembershipChange command,
            Outcome<CommandResult> answer,
            long deadlineNanos,
            Consumer<Outcome<CommandResult>> reply) {}

    private final Supplier<StoreView> store;
    private final ClusterMembership clusterMembership;
    private final PeerAddressCheck peerAddressCheck;
    private final BiConsumer<Command, Consumer<Outcome<CommandResult>>> write;
    private final Consumer<Runnable> core;
    private final long timeoutNanos;
    private final long promotionNanos;
    private final List<Waiting> waiting = new ArrayList<>();
    private final LogThrottle refusals = new LogThrottle();

    /// Creates the handler.
    ///
    /// @param timeoutNanos how long a change may take to come into force
    /// @param promotionNanos a promotion is cancelled if the learner has not caught up within this
    ///     time
    public MembershipChanges(
            Supplier<StoreView> store,
            ClusterMembership clusterMembership,
            PeerAddressCheck peerAddressCheck,
            BiConsumer<Command, Consumer<Outcome<CommandResult>>> write,
            Consumer<Runnable> core,
            long timeoutNanos,
            long promotionNanos) {
        this.store = store;
        this.clusterMembership = clusterMembership;
        this.peerAddressCheck = peerAddressCheck;
        this.write = write;
        this.core = core;
        this.timeoutNanos = timeoutNanos;
        this.promotionNanos = promotionNanos;
    }

    /// Checks a change and writes it to the log. Thread-safe.
    ///
    /// @param caller null if a member itself requests the change
    public void request(
            @Nullable Caller caller, MembershipChange command, long nowNanos, Consumer<Outcome<CommandResult>> reply) {
        StoreView now = store.get();
        CommandResult.Failure forbidden =
                caller == null ? null : now.authorizer().checkRoot(caller);
        Reason refusal = clusterMembership.rules(nowNanos).refusal(command);
        if (forbidden != null) {
            reply.accept(new Outcome.Answered<>(new CommandResult.Failed(now.revision(), forbidden)));
        } else if (refusal != null) {
            core.accept(() -> logRefusal(refusal, nowNanos));
            reply.accept(new Outcome.Unavailable<>(refusal, true));
        } else {
            if (caller != null) {
                peerAddressCheck.check(command);
            }
            execute(caller, command, nowNanos, reply);
        }
    }

    /// Logs advice for a refused change, because the client gets only etcd's error text, which does
    /// not say what to do.
    private void logRefusal(Reason refusal, long nowNanos) {
        if (refusal == Reason.UNHEALTHY && refusals.admit(refusal.name(), nowNanos) >= 0) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=member_change_refused reason=\"too few members have been connected to this one for some"
                            + " seconds\" note=\"start the members that are down, or wait a few seconds and try"
                            + " again\"");
        }
    }

    private void execute(
            @Nullable Caller caller, MembershipChange command, long nowNanos, Consumer<Outcome<CommandResult>> reply) {
        boolean isPromotion = command instanceof MembershipChange.Promote;
        long deadlineNanos = nowNanos + (isPromotion ? promotionNanos : timeoutNanos);
        write.accept(onBehalfOf(caller, command), outcome -> {
            if (outcome instanceof Outcome.Answered<CommandResult>(var commandResult)
                    && !(commandResult instanceof CommandResult.Failed)) {
                core.accept(() -> await(new Waiting(caller, command, outcome, deadlineNanos, reply)));
            } else {
                reply.accept(outcome);
            }
        });
    }

    private static Command onBehalfOf(@Nullable Caller caller, MembershipChange command) {
        return caller == null ? command : command.onBehalfOf(caller);
    }

    private void await(Waiting each) {
        if (isInForce(each.command)) {
            each.reply.accept(each.answer);
        } else {
            waiting.add(each);
        }
    }

    /// Answers requests whose change is in force, and those whose time has run out.
    public void tick(long nowNanos) {
        for (Waiting each : List.copyOf(waiting)) {
            if (isInForce(each.command)) {
                waiting.remove(each);
                each.reply.accept(each.answer);
            } else if (each.deadlineNanos - nowNanos <= 0) {
                waiting.remove(each);
                expire(each);
            }
        }
    }

    private void expire(Waiting each) {
        if (each.command instanceof MembershipChange.Promote(var id)) {
            write.accept(onBehalfOf(each.caller, new MembershipChange.CancelPromotion(id)), outcome -> {});
            each.reply.accept(new Outcome.Unavailable<>(Reason.LEARNER_NOT_READY, true));
        } else {
            each.reply.accept(new Outcome.Unavailable<>(Reason.TIMED_OUT, false));
        }
    }

    private boolean isInForce(MembershipChange command) {
        Configuration applied = clusterMembership.applied();
        MemberId id = new MemberId(command.id());
        return switch (command) {
            case MembershipChange.Replace(var _, var successor, var _) ->
                applied.members().contains(new MemberId(successor));
            case MembershipChange.Add _ -> applied.members().contains(id);
            case MembershipChange.Remove _ -> clusterMembership.hasLeft(id);
            case MembershipChange.Promote _ -> applied.voters().contains(id);
            case MembershipChange.Update(var _, var peerUrls) -> clusterMembership.hasPeerUrls(id, peerUrls);
            case MembershipChange.Publish _, MembershipChange.CancelPromotion _ -> true;
        };
    }

    /// Answers all waiting requests.
    public void stop() {
        waiting.forEach(each -> each.reply.accept(new Outcome.Unavailable<>(Reason.STOPPED, false)));
        waiting.clear();
    }
}
