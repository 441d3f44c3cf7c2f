package io.althing.cli;

import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.migrate.apollo.ApolloMigration;
import io.althing.cli.migrate.apollo.ApolloSystem;
import io.althing.cli.migrate.compose.ComposeCommand;
import io.althing.cli.migrate.consul.ConsulMigration;
import io.althing.cli.migrate.consul.ConsulSystem;
import io.althing.cli.migrate.etcd.EtcdConnector;
import io.althing.cli.migrate.etcd.EtcdMigration;
import io.althing.cli.migrate.live.LiveCommands;
import io.althing.cli.migrate.live.SourceKind;
import io.althing.cli.migrate.nacos.NacosMigration;
import io.althing.cli.migrate.nacos.NacosSystem;
import io.althing.cli.migrate.redis.RedisMigration;
import io.althing.cli.migrate.rocketmq.RocketMqMigration;
import io.althing.cli.migrate.services.ConsulServices;
import io.althing.cli.migrate.services.NacosServices;
import io.althing.cli.migrate.zookeeper.EnsembleOptions;
import io.althing.cli.migrate.zookeeper.ZooKeeperMigration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;

/// Builds the command `migrate`: live migrations, the one-time copies of `migrate from`, and the
/// conversion of Compose files.
final class MigrateCommands {
    private MigrateCommands() {}

    static CommandLine of() {
        CommandLine from = CommandGroup.of(
                new EtcdMigration(),
                new ZooKeeperMigration(),
                new ConsulMigration(),
                new NacosMigration(),
                new ApolloMigration(),
                new RocketMqMigration(),
                new RedisMigration());
        from.getCommandSpec()
                .name("from")
                .usageMessage()
                .description("Copy the data of another system, from its files or while it runs.");
        List<Object> commands = new ArrayList<>(LiveCommands.of(MigrateCommands::systems));
        commands.add(from);
        commands.add(Subcommand.of(
                "compose",
                ComposeCommand::new,
                "Write a Compose file in which one Althing replaces Nacos, Seata, RocketMQ and others.",
                "It needs no cluster, and never changes the original file."));
        return CommandGroup.of(commands.toArray());
    }

    private static List<SourceKind> systems() {
        return List.of(
                new EtcdConnector(),
                new EnsembleOptions(),
                new ConsulSystem(),
                new NacosSystem(),
                new ApolloSystem(),
                new ConsulServices(),
                new NacosServices());
    }
}
