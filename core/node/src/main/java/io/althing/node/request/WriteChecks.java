package io.althing.node.request;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.WriteAdmission;
import io.althing.node.condition.DiskReserveUse;
import io.althing.node.membership.FeatureGate;
import io.althing.store.SiteApplier;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleRejection;
import io.althing.store.data.Bytes;
import io.althing.store.memory.HeapShare;
import io.althing.store.module.StateMachineModules;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Checks writes before they are queued: their permissions, their feature level, the role of the
/// cluster, and the quotas. Thread-safe.
public final class WriteChecks {
    /// Passes accepted commands to the [WriteQueue].
    public interface Submitter {
        void submit(
                List<Command> commands,
                Bytes protocolMark,
                boolean isDeferred,
                List<Consumer<Outcome<CommandResult>>> replies);
    }

    private final Member member;
    private final long memberId;
    private final StateMachineModules modules;
    private final Submitter submitter;
    private final WriteAuthorization authorization;
    private final DiskReserveUse diskReserve = new DiskReserveUse();
    private volatile boolean isStopped;

    public WriteChecks(Member member, long memberId, StateMachineModules modules, Submitter submitter) {
        this.member = member;
        this.memberId = memberId;
        this.modules = modules;
        this.submitter = submitter;
        this.authorization =
                new WriteAuthorization(member::store, member::awaitLinearizable, member.memory(HeapShare.WORK));
    }

    /// Refuses all later writes.
    public void stop() {
        isStopped = true;
    }

    public boolean isStopped() {
        return isStopped;
    }

    public void write(List<Command> commands, Bytes protocolMark, Consumer<Outcome<List<CommandResult>>> reply) {
        authorization.check(
                commands,
                () -> enqueue(commands, protocolMark, false, CollectedResults.replies(commands.size(), reply)),
                reply);
    }

    public void write(Command command, Bytes protocolMark, boolean isDeferred, Consumer<Outcome<CommandResult>> reply) {
        authorization.check(
                List.of(command),
                () -> enqueue(List.of(command), protocolMark, isDeferred, List.of(reply)),
                refusal -> reply.accept(
                        switch (refusal) {
                            case Outcome.Answered<List<CommandResult>>(var results) ->
                                new Outcome.Answered<>(results.getFirst());
                            case Outcome.Unavailable<List<CommandResult>> failure -> failure.retyped();
                        }));
    }

    /// Submits commands to the write queue. Commands that raise or clear the quota alarm go first
    /// in the same request, so that they are applied before the write.
    private void enqueue(
            List<Command> commands,
            Bytes protocolMark,
            boolean isDeferred,
            List<Consumer<Outcome<CommandResult>>> replies) {
        for (Command command : commands) {
            ModuleRejection rejection =
                    FeatureGate.refusal(command, member.store().membership(), modules);
            if (rejection != null) {
                var refused = new CommandResult.ModuleResult(member.store().revision(), rejection);
                replies.forEach(reply -> reply.accept(new Outcome.Answered<>(refused)));
                return;
            }
        }
        var admission = new WriteAdmission(
                member.quota(), member.memory(HeapShare.LEASES), member.store(), memberId, diskReserve);
        if (isStopped) {
            replies.forEach(reply -> reply.accept(new Outcome.Unavailable<>(Outcome.Reason.STOPPED, true)));
            return;
        }
        if (!member.isPrimary() && !commands.stream().allMatch(SiteApplier::isForAnyRole)) {
            replies.forEach(reply -> reply.accept(member.notPrimary()));
            return;
        }
        List<Command> all = new ArrayList<>(commands.size());
        for (Command command : commands) {
            var failure = admission.refusal(
                    command, user -> member.metrics().refusedPutsByUser.merge(user, 1L, Long::sum));
            if (failure != null) {
                var refused = new CommandResult.Failed(member.store().revision(), failure);
                replies.forEach(reply -> reply.accept(new Outcome.Answered<>(refused)));
                return;
            }
            all.addAll(admission.alarmCommands(command));
        }
        List<Consumer<Outcome<CommandResult>>> allReplies = new ArrayList<>(all.size() + replies.size());
        all.forEach(_ -> allReplies.add(_ -> {}));
        commands.forEach(command -> all.add(admission.limited(command)));
        allReplies.addAll(replies);
        Bytes mark = member.store().membership().featureLevel() < FeatureLevel.SECOND ? Bytes.EMPTY : protocolMark;
        submitter.submit(all, mark, isDeferred, allReplies);
    }
}
