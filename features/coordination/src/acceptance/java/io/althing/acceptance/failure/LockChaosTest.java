package io.althing.acceptance.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.chaos.Chaos;
import io.althing.chaos.ChaosOptions;
import io.althing.chaos.fault.FaultKind;
import io.althing.chaos.fault.FaultPlan;
import io.althing.chaos.load.LoadKind;
import io.althing.chaos.load.Statistic;
import io.althing.chaos.report.ChaosResult;
import io.althing.testkit.process.ServerProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A short run of `./althing chaos --load locks`: processes that hold locks of the SDK are killed,
/// or paused between their last check and their write for longer than their TTL, while members fail
/// too. The simulator's `SimulationSeedsTest` and `./althing chaos --load unfenced-locks` show that
/// a lock without fencing tokens loses updates.
class LockChaosTest {
    private static final long SECOND = 1_000_000_000L;

    @TempDir
    Path folder;

    private final List<String> progress = new ArrayList<>();

    private ChaosResult run(LoadKind load, Predicate<ChaosResult> isEnough, FaultKind... kinds) throws Exception {
        ChaosOptions chaosOptions = ChaosOptions.parse(List.of(
                "--load",
                load.label(),
                "--seed",
                "1",
                "--faults",
                String.join(",", List.of(kinds).stream().map(FaultKind::label).toList()),
                "--report",
                folder.resolve("chaos.html").toString()));
        Path root = Files.createDirectory(folder.resolve("run"));
        try (Chaos chaos =
                new Chaos(chaosOptions, root, ServerProgram.ofProperty().forShortRuns(), progress::add)) {
            return chaos.run(oneAfterTheOther(kinds), isEnough);
        }
    }

    private static FaultPlan oneAfterTheOther(FaultKind... kinds) {
        Iterator<FaultKind> left = List.of(kinds).iterator();
        return () -> left.hasNext()
                ? Optional.of(new FaultPlan.Step(
                        List.of(new FaultPlan.PlannedFault(left.next(), 0, 3 * SECOND, 1)), 6 * SECOND))
                : Optional.empty();
    }

    private static long figure(ChaosResult chaosResult, String what) {
        return chaosResult.statistics().stream()
                .filter(each -> each.what().equals(what))
                .map(Statistic::number)
                .mapToLong(number -> Long.parseLong(number.replace(",", "")))
                .findFirst()
                .orElseThrow();
    }

    /// Without all of this, a run without findings would prove little.
    private static boolean hasMetStaleHolders(ChaosResult chaosResult) {
        return figure(chaosResult, "of these to waiting requests") > 20
                && figure(chaosResult, "holders paused for longer than their TTL") > 0
                && figure(chaosResult, "stale reads and writes that fencing refused, at the register and at keys") > 0;
    }

    @Test
    @Tag("thorough")
    void locksAreExclusiveAndFencingPreventsLostUpdates() throws Exception {
        ChaosResult chaosResult =
                run(LoadKind.LOCKS, LockChaosTest::hasMetStaleHolders, FaultKind.KILL_LEADER, FaultKind.PAUSE);
        assertThat(chaosResult.timeline().findings())
                .as(String.join("\n", progress))
                .isEmpty();
        assertThat(hasMetStaleHolders(chaosResult))
                .as(String.join("\n", progress))
                .isTrue();
    }

    /// Shows that the test above can fail. It runs until an update is lost.
    @Test
    @Tag("thorough")
    void theSameWithoutFencingLosesUpdates() throws Exception {
        ChaosResult chaosResult = run(LoadKind.UNFENCED_LOCKS, _ -> false, FaultKind.HANDOVER);

        assertThat(chaosResult.timeline().findings())
                .as(String.join("\n", progress))
                .singleElement()
                .asString()
                .contains("updates of resources under locks were lost");
    }
}
