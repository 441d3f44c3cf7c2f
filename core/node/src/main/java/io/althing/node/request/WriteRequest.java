package io.althing.node.request;

import io.althing.node.Outcome;
import io.althing.node.WriteSource;
import io.althing.node.metrics.WriteLatencyMetrics;
import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MembershipChange;
import io.althing.store.command.SiteChange;
import io.althing.store.data.Bytes;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.WorkClass;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// One or more encoded commands that must go into the same batch, with their priority class and
/// their sender.
///
/// @param isDeferred whether the request may wait briefly for other commands
/// @param replies one callback for each command
record WriteRequest(
        List<byte[]> commands,
        int sizeBytes,
        WorkClass workClass,
        Sender sender,
        boolean isDeferred,
        long deadlineNanos,
        List<Consumer<Outcome<CommandResult>>> replies,
        WriteLatencyMetrics.@Nullable Listener latencyListener) {
    /// The fixed cost of a command in bytes: handling one command takes about as long as handling
    /// this many more bytes.
    private static final int COMMAND_COST = 2 << 10;

    /// The estimated memory of a waiting command and its client's call, in addition to the
    /// command's bytes.
    private static final int COMMAND_MEMORY_BYTES = 1 << 10;

    /// Identifies a source of requests that must keep their order: see [WriteSource].
    ///
    /// @param user empty for an anonymous caller and for the member itself
    /// @param group separates the requests that have no connection by module and class; 0 for a
    ///     connection
    record Sender(String user, int connection, int group) {
        private static final int MEMBER_GROUP = -1;

        /// Returns the key by which capacity is shared fairly: the user or, if there is no user,
        /// this sender.
        Object owner() {
            return user.isEmpty() ? this : user;
        }

        static Sender of(Command command, WorkClass workClass) {
            Command unaudited = command instanceof Command.Audited audited ? audited.command() : command;
            String user = unaudited instanceof Command.Authenticated known ? known.user() : "";
            int connection = WriteSource.current();
            if (connection != WriteSource.NONE) {
                return new Sender(user, connection, 0);
            }
            if (unaudited instanceof Command.ExpireLeases || unaudited instanceof MembershipChange) {
                return new Sender(user, connection, MEMBER_GROUP);
            }
            int module = command.unwrap() instanceof Command.ModuleRequest request ? request.module() : 0;
            return new Sender(user, connection, 2 * module + (workClass == WorkClass.LIVENESS ? 1 : 0));
        }
    }

    /// Encodes commands and determines their priority class, on the caller's thread. The last
    /// command determines the sender.
    static WriteRequest of(
            List<Command> commands,
            Bytes protocolMark,
            StateMachineModules modules,
            boolean isDeferred,
            long deadlineNanos,
            List<Consumer<Outcome<CommandResult>>> replies,
            WriteLatencyMetrics.@Nullable Listener latencyListener) {
        List<byte[]> encoded = new ArrayList<>(commands.size());
        int sizeBytes = 0;
        WorkClass workClass = WorkClass.LIVENESS;
        for (Command command : commands) {
            byte[] bytes = CommandCodec.encode(command, protocolMark);
            encoded.add(bytes);
            sizeBytes += bytes.length;
            // Never lower the priority of a lease expiry because of its size. Only the leader sends it, and it is
            // large when many leases end together.
            if (!(command instanceof Command.ExpireLeases)) {
                WorkClass highest = WritePolicy.highestClass(bytes.length, sizeBytes);
                workClass = workClass.atMost(
                        highest == WorkClass.BULK ? highest : highest.atMost(declaredClass(command, modules)));
            }
        }
        Sender sender = Sender.of(commands.getLast(), workClass);
        return new WriteRequest(
                encoded, sizeBytes, workClass, sender, isDeferred, deadlineNanos, replies, latencyListener);
    }

    /// Returns this request as one of the team or user that pays for its sender.
    WriteRequest paidBy(UnaryOperator<String> payerOfUser) {
        String payer = payerOfUser.apply(sender.user);
        return payer.equals(sender.user)
                ? this
                : new WriteRequest(
                        commands,
                        sizeBytes,
                        workClass,
                        new Sender(payer, sender.connection, sender.group),
                        isDeferred,
                        deadlineNanos,
                        replies,
                        latencyListener);
    }

    private static WorkClass declaredClass(Command command, StateMachineModules modules) {
        return switch (command) {
            case Command.ModuleRequest request -> {
                StateMachineModule module = modules.find(request.module());
                yield module == null ? WorkClass.ORDINARY : module.workClass(request);
            }
            case Command.Batch(var commands) ->
                commands.stream()
                        .map(each -> declaredClass(each, modules))
                        .reduce(WorkClass.LIVENESS, WorkClass::atMost);
            case Command.Authenticated _, Command.Audited _ -> declaredClass(command.unwrap(), modules);
            case Command.GrantLease _,
                    Command.RevokeLease _,
                    Command.ExpireLeases _,
                    Command.CheckState _,
                    Command.RaiseFeatureLevel _,
                    Command.RaiseAlarm _,
                    Command.ClearAlarm _,
                    Command.MoveLeader _,
                    MembershipChange _ -> WorkClass.LIVENESS;
            default -> WorkClass.ORDINARY;
        };
    }

    /// Returns the size up to which a command is accepted regardless of the member's limit; see
    /// [StateMachineModule#guaranteedRequestBytes].
    static int guaranteedBytes(Command command, StateMachineModules modules) {
        if (command instanceof SiteChange) {
            // It may carry an entry that the primary has already accepted.
            return Integer.MAX_VALUE;
        }
        return command.unwrap() instanceof Command.ModuleRequest request
                        && modules.find(request.module()) instanceof StateMachineModule module
                ? module.guaranteedRequestBytes()
                : 0;
    }

    /// Returns the cost of commands for fair sharing, in bytes: their size plus a fixed amount for
    /// each command.
    static long costOf(int commands, long sizeBytes) {
        return sizeBytes + (long) commands * COMMAND_COST;
    }

    long cost() {
        return costOf(commands.size(), sizeBytes);
    }

    long memoryBytes() {
        return sizeBytes + (long) commands.size() * COMMAND_MEMORY_BYTES;
    }

    void refuse(Outcome.Reason reason) {
        replies.forEach(reply -> reply.accept(new Outcome.Unavailable<>(reason, true)));
    }
}
