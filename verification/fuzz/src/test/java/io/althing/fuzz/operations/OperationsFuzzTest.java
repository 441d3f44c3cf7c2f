package io.althing.fuzz.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.fuzz.Campaign;
import io.althing.store.command.Command;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends generated operations to the state machines of all features, and generated commands to the
/// store. A new feature or operation is covered without a change here.
@Tag("extended")
class OperationsFuzzTest {
    private static final int SEEDS_PER_TARGET = 3;

    /// Of so many further seeds, those run that aim at an operation that has never succeeded.
    private static final int MORE_SEEDS = 12_000;

    /// What is not expected among the accepted requests.
    private static final Set<Class<?>> NOT_GENERATED = Set.of(
            // It carries the operations of features, which are generated from their own types.
            Command.ModuleRequest.class);

    private final List<Target> targets = Target.all();
    private final Set<Class<?>> neverAccepted = new LinkedHashSet<>();
    private final Map<String, String> failuresByPlace = new LinkedHashMap<>();

    @Test
    void noRequestFailsOverrunsItsBudgetOrBreaksAnInvariant(@TempDir Path directory) throws Exception {
        GoldenLog log = GoldenLog.read(directory, targets);
        targets.forEach(target -> neverAccepted.addAll(target.kinds()));
        neverAccepted.removeAll(NOT_GENERATED);

        Campaign.seeds(SEEDS_PER_TARGET * targets.size())
                .forEach(seed -> run(FuzzRun.Start.of(seed, targets, log), log));
        // With 0 minutes, one seed is repeated.
        if (Long.getLong("althing.fuzz.minutes", 1) == 0) {
            neverAccepted.clear();
        }
        LongStream.range(1_000, 1_000 + MORE_SEEDS)
                .mapToObj(seed -> FuzzRun.Start.of(seed, targets, log))
                // Runs from an example need few commands, so they come first.
                .sorted(Comparator.comparing(start -> start.example() == null))
                .forEachOrdered(start -> {
                    if (!Collections.disjoint(start.aims(), neverAccepted)) {
                        run(start, log);
                    }
                });

        assertThat(String.join("", failuresByPlace.values()))
                .as("the first failure at each place")
                .isEmpty();
        assertThat(neverAccepted)
                .as("operations that were never applied with success")
                .isEmpty();
    }

    private void run(FuzzRun.Start start, GoldenLog log) {
        var run = new FuzzRun(start, targets, log);
        try {
            run.run();
        } catch (RuntimeException | Error e) {
            failuresByPlace.computeIfAbsent(
                    placeOf(e),
                    place -> "%nseed %d, %s%n  %.300s%n%s%n".formatted(start.seed(), run.lastRequest(), e, place));
        }
        neverAccepted.removeAll(run.accepted());
    }

    private static String placeOf(Throwable failure) {
        return Arrays.stream(failure.getStackTrace())
                .filter(frame -> frame.getClassName().startsWith("io.althing"))
                .limit(4)
                .map(frame -> "  at " + frame)
                .collect(Collectors.joining("\n"));
    }
}
