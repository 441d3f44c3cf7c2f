package io.althing.node.request;

import io.althing.node.Outcome;
import io.althing.store.command.CommandResult;
import io.althing.store.module.WorkClass;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What the apply thread reports to the core thread after it has applied an expensive batch of this
/// member. The commands of a log entry share a budget of work, which is counted in *steps*. A
/// command that no longer fits into that budget is *postponed*: it is undone, and must be proposed
/// again.
///
/// @param sharedSteps for each command, the steps that it has taken from the shared budget
record BatchLeftovers(PendingBatch batch, CommandBatch applied, List<CommandResult> results, long[] sharedSteps) {
    /// Returns the steps of the commands from `start` up to `end`, exclusive.
    long sharedSteps(int start, int end) {
        return Arrays.stream(sharedSteps, start, end).sum();
    }

    /// Returns a request for the postponed commands of the request that has the positions from
    /// `start` up to `end`, or null if there are none. They are always its last commands.
    @Nullable
    WriteRequest postponed(int start, int end, WorkClass workClass, WriteRequest.Sender sender, long deadlineNanos) {
        List<byte[]> commands = new ArrayList<>(0);
        List<Consumer<Outcome<CommandResult>>> replies = new ArrayList<>(0);
        int sizeBytes = 0;
        for (int i = start; i < end; i++) {
            if (results.get(i).isPostponed()) {
                commands.add(CommandBatch.bytesOf(applied.commands().get(i)));
                sizeBytes += commands.getLast().length;
                replies.add(batch.reply(i) instanceof Retry retry ? retry : new Retry(batch.reply(i), results.get(i)));
            }
        }
        return commands.isEmpty()
                ? null
                : new WriteRequest(commands, sizeBytes, workClass, sender, false, deadlineNanos, replies, null);
    }

    /// The callback of a postponed command. If the command is given up, it passes on the result of
    /// the first attempt. A definite [Outcome.Unavailable] would claim that no command of the
    /// pipeline was applied.
    private record Retry(Consumer<Outcome<CommandResult>> reply, CommandResult first)
            implements Consumer<Outcome<CommandResult>> {
        @Override
        public void accept(Outcome<CommandResult> outcome) {
            boolean isGivenUp = outcome instanceof Outcome.Unavailable<?> unavailable && unavailable.isDefinite();
            reply.accept(isGivenUp ? new Outcome.Answered<>(first) : outcome);
        }
    }
}
