package io.althing.cli.tasks;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.tasks.TaskState;
import java.util.List;
import picocli.CommandLine;

/// The command `actors`, which lists actors, and its subcommand `kill`.
public final class ActorCommands {
    private ActorCommands() {}

    public static CommandLine of() {
        return CommandGroup.below(
                new ListActors(),
                Subcommand.of("kill", Kill::new, "End an actor for good. Its calls fail, and its name is free again."));
    }

    private static boolean isDead(TaskState.Actor actor) {
        return actor.phase().equals("DEAD");
    }

    private static final class ListActors extends PoolCommand {
        private final Argument<Boolean> withDead = flag("--all", "also the actors that have died last");

        @Override
        protected void execute(Althing althing) {
            TaskState state = tasks(althing).state().await();
            listing(state.actors().stream().filter(actor -> withDead.get() || !isDead(actor)))
                    .json(actor -> Json.from(actor).with("node", state.nameOfNode(actor.node())))
                    .fields(
                            "id",
                            "job",
                            "name",
                            "class",
                            "state",
                            "node",
                            "incarnation",
                            "restarts",
                            "resources",
                            "last_end")
                    .printOr("there is no actor");
        }
    }

    private static final class Kill extends PoolCommand {
        private final Argument<String> wanted = parameter("ACTOR", "its id or its name");

        @Override
        protected void execute(Althing althing) {
            List<String> ids = tasks(althing).state().await().actors().stream()
                    .filter(actor -> !isDead(actor) && !wanted.get().isEmpty())
                    .filter(actor ->
                            actor.id().equals(wanted.get()) || actor.name().equals(wanted.get()))
                    .map(TaskState.Actor::id)
                    .toList();
            if (ids.size() != 1) {
                throw CommandFailure.failed(
                        ids.isEmpty()
                                ? "no living actor has the id or the name '" + wanted + "': see `ctl actors`"
                                : "actors in several namespaces have that name: give one of the ids " + ids);
            }
            tasks(althing).kill(ids.getFirst(), "an operator has killed it").await();
            commonOptions.print("actor " + ids.getFirst() + " is dead", "id", ids.getFirst());
        }
    }
}
