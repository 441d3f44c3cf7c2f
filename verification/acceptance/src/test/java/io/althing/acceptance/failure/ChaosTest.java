package io.althing.acceptance.failure;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.chaos.Chaos;
import io.althing.chaos.ChaosOptions;
import io.althing.chaos.fault.FaultKind;
import io.althing.chaos.fault.FaultPlan;
import io.althing.chaos.report.ChaosResult;
import io.althing.chaos.report.RunTimeline;
import io.althing.testkit.process.ServerProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A short run of `./althing chaos` with each of these faults once and all checks.
class ChaosTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long CHECKS_MIN = 1_000;
    private static final List<FaultKind> KINDS = List.of(FaultKind.KILL_LEADER, FaultKind.PAUSE, FaultKind.ONE_WAY);

    @TempDir
    Path folder;

    @Test
    void killsPausesAndOneWayPartitionsViolateNoGuarantee() throws Exception {
        Path report = folder.resolve("chaos.html");
        Path root = Files.createDirectory(folder.resolve("run"));
        List<String> progress = new ArrayList<>();
        ChaosOptions chaosOptions = ChaosOptions.parse(List.of(
                "--seed",
                "1",
                "--faults",
                String.join(",", KINDS.stream().map(FaultKind::label).toList()),
                "--report",
                report.toString()));
        try (Chaos chaos =
                new Chaos(chaosOptions, root, ServerProgram.ofProperty().forShortRuns(), progress::add)) {
            ChaosResult chaosResult = chaos.run(oneAfterTheOther(), each -> each.checks() > CHECKS_MIN);
            assertThat(chaosResult.timeline().findings())
                    .as(String.join("\n", progress))
                    .isEmpty();
            assertThat(chaosResult.timeline().faults())
                    .extracting(RunTimeline.FaultRecord::kind)
                    .containsExactlyElementsOf(KINDS);
            assertThat(chaosResult.checks()).isGreaterThan(CHECKS_MIN);
            assertThat(chaosResult.failed()).isZero();
        }
        assertThat(Files.readString(report)).contains("Passed");
        assertThat(root).doesNotExist();
    }

    private static FaultPlan oneAfterTheOther() {
        Iterator<FaultKind> kinds = KINDS.iterator();
        return () -> kinds.hasNext()
                ? Optional.of(
                        new FaultPlan.Step(List.of(new FaultPlan.PlannedFault(kinds.next(), 0, 3 * SECOND, 1)), SECOND))
                : Optional.empty();
    }
}
