package io.althing.cli;

import io.althing.cli.command.Subcommand;
import io.althing.cli.config.ConfigCommands;
import io.althing.cli.messaging.GroupCommands;
import io.althing.cli.messaging.TopicCommands;
import io.althing.cli.object.ObjectCommands;
import io.althing.cli.services.AgentsCommand;
import io.althing.cli.services.DatacentersCommand;
import io.althing.cli.services.ServiceCommands;
import io.althing.cli.shard.KeyTransactionsCommand;
import io.althing.cli.shard.ShardCommands;
import io.althing.cli.stack.StackCommands;
import io.althing.cli.state.StateCommands;
import io.althing.cli.tasks.ActorCommands;
import io.althing.cli.tasks.TaskCommands;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.transaction.TransactionCommands;
import io.althing.cli.zookeeper.ZooKeeperCommands;
import java.util.List;

/// Lists the commands for application features other than keys and locks, such as services,
/// configuration and messages.
final class ApplicationCommands {
    private ApplicationCommands() {}

    static List<Subcommand> all(Terminal terminal) {
        return List.of(
                Subcommand.of(
                        "services",
                        () -> ServiceCommands.of(),
                        "The service registry: list, show, register, set-state, drain, deregister,"
                                + " watch, subscribers."),
                Subcommand.of(
                        "config",
                        () -> ConfigCommands.of(),
                        "Configuration of applications: publish, get, list, show, history, diff, rollback, remove,"
                                + " end-canary, edit, review, release, render, export, import."),
                Subcommand.of(
                        "tasks",
                        () -> TaskCommands.of(),
                        "Recent calls of tasks and actors; objects, nodes, jobs, groups."),
                Subcommand.of("actors", () -> ActorCommands.of(), "Actors with their nodes and incarnations; kill."),
                Subcommand.of(
                        "stack",
                        () -> StackCommands.of(terminal),
                        "Terraform configurations: plan, apply, destroy, drift, import, output, graph, recover."),
                Subcommand.of("object", () -> ObjectCommands.of(), "Objects of Kubernetes: history, restore."),
                Subcommand.of(
                        "state",
                        () -> StateCommands.of(),
                        "States of Terraform: list, show, history, diff, restore, unlock, drift, approve, and more."),
                Subcommand.of(
                        "shards",
                        () -> ShardCommands.of(),
                        "Keys across clusters: list, add, move, get, put, del, clean-up."),
                Subcommand.of(
                        "key-transactions",
                        () -> new KeyTransactionsCommand(),
                        "Show which transactions over keys wait for which, and the keys with most conflicts."),
                Subcommand.of(
                        "tx",
                        () -> TransactionCommands.of(),
                        "Transactions across services: list, show, retry, resolve, commit, rollback."),
                Subcommand.of(
                        "topic",
                        () -> TopicCommands.of(),
                        "Topics of messages: create, quota, retention, queues, list, delete, publish, read, delayed,"
                                + " find."),
                Subcommand.of(
                        "group",
                        () -> GroupCommands.of(),
                        "Consumer groups of topics: create, list, delete, seek, replay."),
                Subcommand.of(
                        "datacenters",
                        () -> new DatacentersCommand(),
                        "Show the data centres whose services are known here, and how current that is."),
                Subcommand.of(
                        "agents",
                        () -> new AgentsCommand(),
                        "Show the agents, which run beside applications: their health, as their peers see it, and"
                                + " their number of instances."),
                Subcommand.of(
                        "zk",
                        () -> ZooKeeperCommands.of(),
                        "The tree of ZooKeeper's clients: ls, get, stat, create, set, rm, rmr, sessions; and import,"
                                + " mirror, verify to move in from ZooKeeper."));
    }
}
