package io.althing.store;

import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Applies a batch of commands atomically: either all commands take effect in one revision, or none
/// does.
final class BatchApplier {
    private final PendingState pendingState;
    private final Function<Command, CommandResult> applyOne;

    BatchApplier(PendingState pendingState, Function<Command, CommandResult> applyOne) {
        this.pendingState = pendingState;
        this.applyOne = applyOne;
    }

    CommandResult apply(Command.Batch batch) {
        var savepoint = pendingState.savepoint();
        var commandResults = new ArrayList<CommandResult>(batch.commands().size());
        for (Command command : batch.commands()) {
            var commandResult = applyOne.apply(command);
            if (isRefusal(commandResult)) {
                savepoint.run();
                return new CommandResult.Batch(pendingState.revision(), commandResults.size(), List.of(commandResult));
            }
            commandResults.add(commandResult);
        }
        return new CommandResult.Batch(pendingState.readRevision(), CommandResult.Batch.NONE_REFUSED, commandResults);
    }

    private static boolean isRefusal(CommandResult commandResult) {
        return commandResult instanceof CommandResult.Failed
                || commandResult instanceof CommandResult.Transaction transaction && !transaction.isSucceeded()
                || commandResult instanceof CommandResult.ModuleResult moduleResult
                        && moduleResult.response().isRefusal();
    }
}
