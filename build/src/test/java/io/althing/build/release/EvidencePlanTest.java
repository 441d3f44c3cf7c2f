package io.althing.build.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.build.MavenModule;
import io.althing.build.MavenModules;
import io.althing.build.release.EvidencePlan.Part;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
    void theRequiredPartsFitIntoFourHours() throws IOException {
        assertThat(EvidenceResults.read(CHECKOUT).requiredTime(EvidencePlan.read(CHECKOUT)))
                .as("the recorded time of the required parts; make one of them nightly")
                .isLessThanOrEqualTo(Duration.ofHours(4));
    }

    @Test
    void eachPartCanBeRecorded() throws IOException {
        var parts = EvidencePlan.read(CHECKOUT).parts();
        assertThat(parts).map(Part::name).doesNotHaveDuplicates();
        assertThat(parts).map(Part::command).doesNotHaveDuplicates().noneMatch(command -> command.contains("|"));
    }

    @Test
    void eachDeclaredModuleExists() throws IOException {
        var plan = EvidencePlan.read(CHECKOUT);
        assertThat(Stream.concat(plan.parts().stream().map(Part::modules), Stream.of(plan.shared(), plan.critical()))
                        .flatMap(modules -> modules.prefixes().stream()))
                .allSatisfy(path -> assertThat(CHECKOUT.resolve(path)).exists());
    }

    /// The part `slices` depends on all code, so it would hide a new program that `parts.txt` does not name.
    @Test
    void eachProgramIsDeclaredByARequiredPart() throws IOException {
        List<Part> parts = EvidencePlan.read(CHECKOUT).parts(true).stream()
                .filter(part -> !part.name().equals(EvidencePlan.SLICES))
                .toList();
        try (Stream<Path> programs = Files.list(CHECKOUT.resolve("programs"))) {
            assertThat(programs.filter(Files::isDirectory).map(each -> "programs/" + each.getFileName() + "/"))
                    .allMatch(folder ->
                            parts.stream().anyMatch(part -> part.modules().contains(folder)));
        }
    }

    /// The programs are left out, because the server is built from all features, of which a part uses few.
    @Test
    void aPartDeclaresTheModulesThatItsFeaturesAndProtocolsUse() throws IOException {
        List<MavenModule> modules = MavenModules.of(CHECKOUT).all();
        for (Part part : EvidencePlan.read(CHECKOUT).parts()) {
            Predicate<MavenModule> isDeclared = module -> part.modules().contains(module.folder() + "/");
            List<String> used = modules.stream()
                    .filter(isDeclared)
                    .filter(module -> module.folder().matches("(features|protocols)/.*|platform"))
                    .flatMap(module -> module.mainDependencies().stream())
                    .toList();
            assertThat(modules)
                    .as("the modules that the code of %s uses", part.name())
                    .filteredOn(module -> used.contains(module.artifact()))
                    .isNotEmpty()
                    .allMatch(isDeclared);
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
        protocols/consul/src/main/java/A.java,                           900, none of its modules
        core/raft/src/test/java/ATest.java,                              900, none of its modules
        platform/src/main/java/io/althing/platform/metrics/A.java,       100, short slices
        platform/src/main/java/io/althing/platform/metrics/A.java,       101, outdated
        platform/src/main/resources/picture.png,                           -, outdated
        protocols/redis/src/main/java/A.java,                              1, outdated
        core/raft/src/main/java/A.java,                                    1, outdated
        core/journal/src/main/java/A.java,                                 1, outdated
        core/store/src/main/java/A.java,                                   1, outdated
        platform/src/main/java/io/althing/platform/permission/A.java,      1, outdated
        pom.xml,                                                           1, outdated
        """)
    void aChangeCarriesTheComparisonWithRedisOverOrOutdatesIt(String path, String lines, String verdict)
            throws IOException {
        var plan = EvidencePlan.read(CHECKOUT);
        Part part = plan.select(List.of("originals/redis"), true).getFirst();
        var changes = CodeChanges.parse(lines + "\t0\t" + path);

        assertThat(changes.reasonToCarryOver(part, plan, true).orElse("outdated"))
                .contains(verdict);
    }

    @Test
    void theNightlyWorkflowRunsEachNightlyCampaign() throws IOException {
        String campaigns = EvidencePlan.read(CHECKOUT).parts(false).stream()
                .map(Part::campaign)
                .distinct()
                .collect(Collectors.joining(", ", "campaign: [", "]"));
        assertThat(CHECKOUT.resolve(".github/workflows/nightly.yml"))
                .content(UTF_8)
                .containsIgnoringWhitespaces(campaigns);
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
