package io.althing.cli;

import io.althing.cli.command.CommandGroup;
import io.althing.cli.importer.EtcdMigration;
import io.althing.cli.migrate.apollo.ApolloMigration;
import io.althing.cli.migrate.consul.ConsulMigration;
import io.althing.cli.migrate.nacos.NacosMigration;
import io.althing.cli.migrate.redis.RedisMigration;
import io.althing.cli.migrate.rocketmq.RocketMqMigration;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.zookeeper.ZooKeeperMigration;
import picocli.CommandLine;

/// Builds the command `migrate from`, which has one subcommand for each source system.
final class MigrateCommands {
    private MigrateCommands() {}

    static CommandLine of(Terminal terminal) {
        CommandLine from = CommandGroup.of(
                new EtcdMigration(terminal),
                new ZooKeeperMigration(terminal),
                new ConsulMigration(terminal),
                new NacosMigration(terminal),
                new ApolloMigration(terminal),
                new RocketMqMigration(terminal),
                new RedisMigration(terminal));
        from.getCommandSpec()
                .name("from")
                .usageMessage()
                .description("Copy the data of another system, from its files or while it runs.");
        return CommandGroup.of(from);
    }
}
