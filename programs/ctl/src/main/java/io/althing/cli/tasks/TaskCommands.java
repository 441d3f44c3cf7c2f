package io.althing.cli.tasks;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.ByteSize;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.tasks.TaskActivity;
import io.althing.client.tasks.TaskState;
import java.util.Collections;
import java.util.Locale;
import picocli.CommandLine;

/// `ctl tasks`: recent calls, and the objects, nodes, jobs and placement groups behind them.
public final class TaskCommands {
    private static final int LIMIT_MAX = 1_000;

    private TaskCommands() {}

    public static CommandLine of() {
        return CommandGroup.below(
                new Calls(),
                Subcommand.of("objects", StoredObjects::new, "List objects, and the processes that keep them alive."),
                Subcommand.of("nodes", Nodes::new, "List the machines that offer workers."),
                Subcommand.of("jobs", Jobs::new, "List the jobs that run or still have actors."),
                Subcommand.of("groups", Groups::new, "List placement groups, and the node of each bundle."));
    }

    private abstract static class Reported extends PoolCommand {
        private final Argument<Integer> job = option("--job", "ID", "only those of this job", 0);
        private final Argument<Integer> limit = option("--limit", "N", "the most to show (default: 100)", 100);

        TaskActivity activity(Althing althing) {
            if (limit.get() < 1 || limit.get() > LIMIT_MAX) {
                throw CommandFailure.misused("--limit must be from 1 to " + LIMIT_MAX + ", not " + limit);
            }
            return tasks(althing).activity(job.get(), limit.get()).await();
        }
    }

    private static final class Calls extends Reported {
        @Override
        protected void execute(Althing althing) {
            listing(activity(althing).calls())
                    .fields("job", "name", "state", "start")
                    .column(
                            "MILLIS",
                            call -> call.duration().isZero()
                                    ? ""
                                    : String.format(
                                            Locale.ROOT, "%.1f", call.duration().toNanos() / 1e6))
                    .fields("worker", "called_at", "error")
                    .printOr("no driver has reported a call to this member");
        }
    }

    private static final class StoredObjects extends Reported {
        @Override
        protected void execute(Althing althing) {
            listing(activity(althing).objects())
                    .fields("job", "id")
                    .column("SIZE", object -> ByteSize.of(object.sizeBytes()))
                    .fields("created_at", "owner", "holders")
                    .printOr("no driver has reported an object to this member");
        }
    }

    private static final class Nodes extends PoolCommand {
        @Override
        protected void execute(Althing althing) {
            TaskState state = tasks(althing).state().await();
            var usedNodes = state.actors().stream().map(TaskState.Actor::node).toList();
            listing(state.nodes())
                    .json(node -> Json.from(node).with("actors", Collections.frequency(usedNodes, node.id())))
                    .fields("name", "address", "actors", "resources", "labels")
                    .printOr("no machine offers workers: run `althing agent --workers`");
        }
    }

    private static final class Jobs extends PoolCommand {
        @Override
        protected void execute(Althing althing) {
            listing(tasks(althing).state().await().jobs())
                    .fields("id", "namespace", "state", "code_path")
                    .printOr("no job runs");
        }
    }

    private static final class Groups extends PoolCommand {
        @Override
        protected void execute(Althing althing) {
            TaskState state = tasks(althing).state().await();
            listing(state.groups())
                    .json(group -> Json.from(group)
                            .with(
                                    "nodes",
                                    group.nodes().stream()
                                            .map(state::nameOfNode)
                                            .toList()))
                    .fields("id", "job", "name", "strategy", "bundles", "state", "nodes")
                    .printOr("there is no placement group");
        }
    }
}
