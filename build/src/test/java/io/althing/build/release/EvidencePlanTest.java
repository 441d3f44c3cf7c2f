package io.althing.build.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.build.release.EvidencePlan.Part;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks the parts and the results of this repository. `DocumentedCommandsTest` parses the commands.
class EvidencePlanTest {
    private static final Path CHECKOUT = Path.of("..");

    @Test
    void thePageHasTheRecordedResults() throws IOException {
        assertThat(CHECKOUT.resolve(EvidenceResults.PAGE))
                .content(UTF_8)
                .as("write the page again: ./althing evidence --status")
                .isEqualTo(EvidenceResults.read(CHECKOUT).page(CHECKOUT, EvidencePlan.read(CHECKOUT)));
    }

    @Test
    void thePageHasEachFaultOfTheProductThatTheRecordsName() throws IOException {
        var faults = EvidenceResults.read(CHECKOUT).records().stream()
                .filter(each -> each.note().contains("fault of the product"))
                .map(each -> "| `%s` on `%s` |".formatted(each.part(), each.commit()))
                .toList();
        assertThat(CHECKOUT.resolve(EvidenceResults.PAGE))
                .content(UTF_8)
                .as("describe the fault in the table of faults")
                .contains(faults);
    }

    @Test
    void eachPartCanBeRecorded() throws IOException {
        var parts = EvidencePlan.read(CHECKOUT).parts();
        assertThat(parts).map(Part::name).doesNotHaveDuplicates();
        assertThat(parts).map(Part::command).doesNotHaveDuplicates().noneMatch(command -> command.contains("|"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        PASSED after 1:02: 3 tests ran, 0 failed, 12 were skipped. The output | 12 skipped; 3 tests
        250 seeds, 2 failed; 0.5 seeds/s; 2.9 simulated hours, 1,500 operations | 2 failed; 250 seeds; 1,500 operations
        0:15, 7 of 250 seeds done, 0 failed | ''
        vote-forgotten     seed 1: two votes | 1 mutants found
        vote-forgotten     NOT FOUND: the script of seed 3 also FAILS without the mutant | 1 failed
        consul-two-holders not run: left to ModuleMutantsTest | ''
        disk-full is skipped: it needs root | 1 skipped
        terraform was skipped: tofu is not on the PATH | 1 skipped
        redis: 3600 rounds succeeded, 1 failed | 3,600 rounds
        """)
    void theOutputOfTheToolsIsCounted(String line, String counts) throws IOException {
        assertThat(EvidenceRecord.text(EvidencePlan.read(CHECKOUT).count(line.lines())))
                .isEqualTo(counts);
    }
}
