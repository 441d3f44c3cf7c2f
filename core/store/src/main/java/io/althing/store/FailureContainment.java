package io.althing.store;

import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.UnreadableDataException;
import io.althing.store.data.WorkBudget;
import io.althing.store.engine.EngineClosedException;
import io.althing.store.index.MissingPageException;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/// Catches an exception while a command is applied, and refuses the command instead of stopping the
/// member. Apply is deterministic, so all members get the same exception. If they stopped, they
/// would stop again after every restart.
///
/// Failures that can differ between members are not caught, and stop the member: unreadable data,
/// failed I/O, and every `Error`. That includes a stack overflow, because the possible depth
/// depends on the JIT compiler.
final class FailureContainment {
    private final PendingState pendingState;
    private final StateMachineModules modules;
    private ApplySupervisor supervisor = ApplySupervisor.STRICT;

    FailureContainment(PendingState pendingState, StateMachineModules modules) {
        this.pendingState = pendingState;
        this.modules = modules;
    }

    /// Applies the commands of an entry, except for those that must wait for a later entry.
    ///
    /// @param sharedSteps receives the steps that each command has taken from the entry's budget
    List<CommandResult> applyAll(
            List<Command> commands,
            ApplySupervisor ofEntry,
            BiFunction<Command, Runnable, CommandResult> applier,
            long[] sharedSteps) {
        supervisor = ofEntry;
        pendingState.author.beginEntry(modules, ofEntry, pendingState.time());
        var results = new ArrayList<CommandResult>(commands.size());
        long pipelineSteps = 0;
        for (int i = 0; i < commands.size(); i++) {
            supervisor.commandBegins(i);
            pendingState.author.beginCommand(
                    commands.get(i), i, pendingState.membership().featureLevel());
            if (i == 0 || !supervisor.followsPrevious(i)) {
                pipelineSteps = 0;
            } else if (pipelineSteps >= WorkBudget.PIPELINE_STEPS_MAX
                    || results.getLast().isPostponed()) {
                results.add(new CommandResult.Failed(pendingState.revision(), CommandResult.Failure.ENTRY_FULL));
                continue;
            }
            long before = pendingState.budget().sharedSteps();
            results.add(apply(commands.get(i), applier));
            sharedSteps[i] = pendingState.budget().sharedSteps() - before;
            pipelineSteps += sharedSteps[i];
        }
        return results;
    }

    private CommandResult apply(Command command, BiFunction<Command, Runnable, CommandResult> applier) {
        // A put needs no savepoint, because it changes only one key, as its last step.
        Runnable undo = command.unwrap() instanceof Command.Put ? () -> {} : pendingState.savepoint();
        long writes = pendingState.engineWrites();
        try {
            return applier.apply(command, undo);
        } catch (RuntimeException e) {
            undo.run();
            if (!isDeterministic(e) || pendingState.engineWrites() != writes || pendingState.hasChanges()) {
                throw e;
            }
            supervisor.failed(describe(command.unwrap()), e);
            return new CommandResult.Failed(pendingState.revision(), CommandResult.Failure.INTERNAL_ERROR);
        }
    }

    /// Runs a module's handler for the end of a lease. The lease must end in any case, so if the
    /// handler fails, only the handler's own changes are rolled back.
    void leaseEnds(StateMachineModule module, long lease, Runnable handler) {
        supervisor.leaseEnds(module, lease, () -> {
            Runnable undo = pendingState.savepoint();
            try {
                handler.run();
            } catch (RuntimeException e) {
                if (!isDeterministic(e) || e instanceof WorkBudget.Exceeded) {
                    throw e;
                }
                undo.run();
                supervisor.failed("end of a lease in " + module.name(), e);
            }
        });
    }

    private static boolean isDeterministic(RuntimeException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnreadableDataException
                    || cause instanceof MissingPageException
                    || cause instanceof EngineClosedException
                    || cause instanceof IOException
                    || cause instanceof Error) {
                return false;
            }
        }
        return true;
    }

    private String describe(Command command) {
        for (StateMachineModule module : modules.all()) {
            if (command instanceof Command.ModuleRequest request && request.module() == module.number()) {
                return "request to " + module.name();
            }
        }
        return command.getClass().getSimpleName();
    }
}
