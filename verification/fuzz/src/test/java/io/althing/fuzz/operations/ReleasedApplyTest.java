package io.althing.fuzz.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.tasks.state.TaskModule;
import io.althing.feature.tasks.state.TaskOperation;
import io.althing.feature.tasks.state.TaskTables;
import io.althing.feature.tasks.state.TaskTables.ActorSpec;
import io.althing.feature.tasks.state.TaskTables.Bundle;
import io.althing.feature.tasks.state.TaskTables.GroupSpec;
import io.althing.feature.tasks.state.TaskTables.Strategy;
import io.althing.fuzz.Campaign;
import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import io.althing.store.data.Bytes;
import io.althing.testkit.process.ReleasedVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// At the feature level of each release, this build applies generated commands exactly as that
/// release does. Otherwise the members of a mixed cluster would reach different states. The charged
/// work must be equal too, because it decides whether a large command is refused.
@Tag("thorough")
@ParameterizedClass(name = "{0}")
@MethodSource("io.althing.testkit.process.ReleasedVersion#selected")
public class ReleasedApplyTest {
    private static final int SEEDS = Integer.getInteger("althing.fuzz.seeds", 1_000);

    /// The store of one version.
    public interface Replay {
        /// Starts again with an empty store.
        void begin();

        /// Applies an entry, and describes its effect.
        ///
        /// @param stepMillis a pending correction of the cluster's clock
        String apply(long term, long index, long timeMillis, long stepMillis, List<byte[]> commands);
    }

    private final Replay current = new CommandReplay();
    private final List<Target> targets = Target.all();

    /// The first example of each kind of difference.
    private final Map<String, String> differences = new TreeMap<>();

    @Parameter
    ReleasedVersion release;

    private Replay released;

    @BeforeEach
    void loadTheRelease() throws Exception {
        released = release.create(Replay.class, CommandReplay.class);
    }

    @Test
    void theOperationsOfAllFeaturesHaveTheSameEffect(@TempDir Path directory) throws Exception {
        GoldenLog log = GoldenLog.read(directory, targets, release.featureLevel());
        compare(1, log.entries());
        for (long seed : Campaign.seeds(SEEDS)) {
            var run = new FuzzRun(FuzzRun.Start.of(seed, targets, log), targets, log);
            try {
                run.run();
            } catch (RuntimeException e) {
                differences.putIfAbsent(
                        e.toString().replaceAll("\\d", ""), "seed %d, %s: %s".formatted(seed, run.lastRequest(), e));
            }
            compare(seed, run.entries());
        }
        assertThat(String.join("\n", differences.values())).isEmpty();
    }

    /// Requests that are generated from their types seldom compete for the same nodes.
    @Test
    void actorsAndGroupsArePlacedOnTheSameNodes() {
        for (long seed : Campaign.seeds(SEEDS / 10)) {
            var random = new SplittableRandom(seed);
            var entries = new ArrayList<GoldenLog.Entry>();
            for (int step = 1; step <= 100; step++) {
                var commands = new ArrayList<Command>(List.of(new Command.GrantLease(step, Duration.ofHours(1))));
                taskOperations(step, random).forEach(each -> commands.add(TaskModule.MACHINE.command(each)));
                commands.add(TaskModule.MACHINE.command(new TaskOperation.Place()));
                entries.add(new GoldenLog.Entry(1, step, 1_000L * step, commands));
            }
            compare(seed, entries);
        }
        assertThat(String.join("\n", differences.values())).isEmpty();
    }

    /// Each kind of object is created at every fifth step, and has the number of its step as its id.
    private static List<TaskOperation> taskOperations(int step, SplittableRandom random) {
        var open = new TaskOperation.Open(step, 1_000, "secret", "");
        if (step == 1) {
            return List.of(
                    open, new TaskOperation.StartJob(1, new TaskTables.Program("", List.of(), new TreeMap<>()), ""));
        }
        String id = Integer.toString(step);
        int earlier = random.nextInt(step) / 5 * 5;
        String group = random.nextBoolean() ? "" : Integer.toString(earlier + 3);
        List<Bundle> bundles = Stream.generate(() -> new Bundle(resources(random, 3)))
                .limit(random.nextInt(1, 5))
                .toList();
        Strategy strategy = Strategy.values()[random.nextInt(Strategy.values().length)];
        var offer = new TaskTables.Offer(id, "", "", resources(random, 12), new TreeMap<>());
        var actor = new ActorSpec(
                1, "", "", "A", true, "", "", resources(random, 2), group, random.nextInt(-1, 1), 9, 0, 0, "");
        return switch (step % 5) {
            case 2 -> List.of(open, new TaskOperation.RegisterNode(step, id, offer, ""));
            case 3 -> List.of(new TaskOperation.CreateGroup(id, new GroupSpec(1, "", "", strategy, bundles, "")));
            case 1 ->
                List.of(
                        group.isEmpty()
                                ? new TaskOperation.Close(earlier + 2L, "")
                                : new TaskOperation.RemoveGroup(group, ""));
            default -> List.of(new TaskOperation.CreateActor(id, actor, Bytes.EMPTY));
        };
    }

    private static SortedMap<String, Long> resources(SplittableRandom random, int max) {
        var resources = new TreeMap<>(Map.of("CPU", random.nextLong(1, max + 1)));
        if (random.nextBoolean()) {
            resources.put("GPU", random.nextLong(max));
        }
        return resources;
    }

    /// Records the entries whose effects differ, until the states differ.
    private void compare(long seed, List<GoldenLog.Entry> entries) {
        released.begin();
        current.begin();
        long stepMillis = seed % 3 == 0 ? 60_000 : 0;
        long index = 0;
        for (GoldenLog.Entry entry : entries) {
            while (++index < entry.index()) {
                released.apply(entry.term(), index, 0, 0, List.of());
                current.apply(entry.term(), index, 0, 0, List.of());
            }
            List<byte[]> commands =
                    entry.commands().stream().map(CommandCodec::encode).toList();
            String expected = released.apply(entry.term(), index, entry.timeMillis(), stepMillis, commands);
            String found = current.apply(entry.term(), index, entry.timeMillis(), stepMillis, commands);
            if (!found.equals(expected)) {
                List<Object> requests = entry.commands().stream()
                        .flatMap(command -> targets.stream().map(target -> target.requestOf(command.unwrap())))
                        .filter(Objects::nonNull)
                        .toList();
                String kind = targets.stream()
                        .flatMap(target -> target.kindsIn(new Facts().with("", requests)).stream())
                        .limit(1)
                        .toList()
                        .toString();
                differences.putIfAbsent(
                        kind,
                        "seed %d, entry %d: %.400s%n  the release: %s%n  this build:  %s"
                                .formatted(seed, index, requests, expected, found));
                if (!found.startsWith(expected.split(",", 2)[0])) {
                    return;
                }
            }
        }
    }
}
