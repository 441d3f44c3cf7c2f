package io.althing.golden;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.testkit.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Writes the commands of scenarios to a member. Each command must be accepted.
final class Recording {
    static final Duration LONG = Duration.ofDays(1);
    static final SortedMap<String, String> LABELS = new TreeMap<>(Map.of("zone", "north"));

    final Member member;
    private long lastLease = 1_000;

    private Recording(Member member) {
        this.member = member;
    }

    /// Runs all scenarios on a new member, and stops it.
    static void run(Path dataDirectory) {
        try (var cluster = TestCluster.start(
                1, "--data-dir=" + dataDirectory, "--kubernetes-controllers=none", "--feature-level-max=1")) {
            new RedisScenario(new Recording(cluster.member(0))).atFirstLevel();
            cluster.stop(0);
            cluster.withFlags("--feature-level-max=" + FeatureLevel.NEWEST).startAll();
            var recording = new Recording(cluster.member(0));
            var core = new CoreScenario(recording);
            core.keysAndLeases();
            new ConfigScenario(recording).run();
            new ConsulScenario(recording).run();
            new CoordinationScenario(recording).run();
            new KeysScenario(recording).run();
            new KubernetesScenario(recording).run();
            new MessagingScenario(recording).run();
            new RedisScenario(recording).run();
            new RegistryScenario(recording).run();
            new StacksScenario(recording).run();
            new TasksScenario(recording).run();
            new TransactionsScenario(recording).run();
            new ZooKeeperScenario(recording).run();
            new MigrationScenario(recording).run();
            core.cluster();
            core.authentication();
            new TransactionsScenario(recording).ofATeam();
            new RedisScenario(recording).ofATeam();
            new UsersScenario(recording).run();
            cluster.stop(0);
        }
    }

    static boolean isAccepted(CommandResult result) {
        return switch (result) {
            case CommandResult.Failed _ -> false;
            case CommandResult.ModuleResult module -> !module.response().isRefusal();
            case CommandResult.Batch batch -> !batch.isRefusal();
            default -> true;
        };
    }

    static CommandResult await(Consumer<Consumer<Outcome<CommandResult>>> request) {
        var reply = new CompletableFuture<Outcome<CommandResult>>();
        request.accept(reply::complete);
        return switch (reply.orTimeout(30, TimeUnit.SECONDS).join()) {
            case Outcome.Answered<CommandResult>(var result) -> result;
            case Outcome.Unavailable<CommandResult> unavailable -> throw new AssertionError(unavailable);
        };
    }

    CommandResult write(Command command) {
        CommandResult result = await(reply -> member.write(command, reply));
        assertThat(isAccepted(result)).as("%s is accepted: %s", command, result).isTrue();
        return result;
    }

    <O> CommandResult.ModuleResult write(TypedStateMachine<O> machine, O operation) {
        return (CommandResult.ModuleResult) write(machine.command(operation));
    }

    /// Writes a command that must be refused: a later build must refuse it, too.
    void writeRefused(Command command) {
        assertThat(isAccepted(await(reply -> member.write(command, reply))))
                .as("%s is accepted", command)
                .isFalse();
    }

    long grantLease() {
        write(new Command.GrantLease(++lastLease, LONG));
        return lastLease;
    }

    void expire(long lease) {
        write(new Command.ExpireLeases(member.status().term(), List.of(lease)));
    }

    /// Returns a time that does not come while the scenarios run.
    long laterMillis() {
        return member.clusterClock().millis() + LONG.toMillis();
    }
}
