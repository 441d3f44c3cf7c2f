package io.althing.simulation.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.simulation.command.MutationAnalysis.MutantResult;
import io.althing.simulation.patch.Patch;
import io.althing.simulation.patch.PatchFile;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReliabilityReportTest {
    private static final String INTRODUCTION = "# Reliability\n\nWhat is promised.\n\n";
    private static final List<Patch> MUTANTS = PatchFile.of(Patch.Kind.MUTANT);

    @Test
    void newSeedsReplaceTheLastOnesAndKeepTheRestOfThePage() {
        var found = List.of(new MutantResult(MUTANTS.getFirst(), 7, null, "a failure"));
        String page = ReliabilityReport.withMutants(withSeeds(INTRODUCTION, 1), found);

        assertThat(withSeeds(page, 5_000))
                .startsWith(INTRODUCTION)
                .isEqualTo(ReliabilityReport.withMutants(withSeeds(INTRODUCTION, 5_000), found));
    }

    @Test
    void mutantsThatDoNotRunAgainKeepTheirResults() {
        String page = ReliabilityReport.withMutants(
                INTRODUCTION,
                List.of(
                        new MutantResult(MUTANTS.get(0), 7, null, "a failure"),
                        new MutantResult(MUTANTS.get(1), 2_000, null, null)));
        assertThat(page).contains("| seed 7 |", "| **not found** |", "| **not run** |", "fails: 1 of");

        assertThat(ReliabilityReport.withMutants(
                        page, List.of(new MutantResult(MUTANTS.get(1), 1, "a-script", "a failure"))))
                .contains("| seed 7 |", "| a-script |", "fails: 2 of")
                .doesNotContain("**not found**");
    }

    private static String withSeeds(String page, long firstSeed) {
        return ReliabilityReport.withSeeds(page, firstSeed, new RunStatistics().sum(), 0);
    }
}
