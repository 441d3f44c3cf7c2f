package io.althing.node.request;

import io.althing.node.Outcome;
import io.althing.store.command.CommandResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// Collects the results of commands that share a log entry, and passes them on as one list. It
/// needs no lock, because the commands are answered one after the other.
public final class CollectedResults {
    private final List<CommandResult> commandResults;
    private final int count;
    private final Consumer<Outcome<List<CommandResult>>> reply;
    private int answered;

    private CollectedResults(int count, Consumer<Outcome<List<CommandResult>>> reply) {
        this.commandResults = new ArrayList<>(count);
        this.count = count;
        this.reply = reply;
    }

    /// Returns one callback for each of `count` commands.
    ///
    /// @param reply called once all these callbacks have been called
    public static List<Consumer<Outcome<CommandResult>>> replies(
            int count, Consumer<Outcome<List<CommandResult>>> reply) {
        return Collections.nCopies(count, new CollectedResults(count, reply)::add);
    }

    private void add(Outcome<CommandResult> outcome) {
        answered++;
        if (outcome instanceof Outcome.Answered<CommandResult>(var commandResult)) {
            commandResults.add(commandResult);
        }
        if (answered == count) {
            reply.accept(
                    switch (outcome) {
                        case Outcome.Answered<CommandResult> _ -> new Outcome.Answered<>(commandResults);
                        case Outcome.Unavailable<CommandResult>(var reason, var isDefinite) ->
                            new Outcome.Unavailable<>(reason, isDefinite);
                    });
        }
    }
}
