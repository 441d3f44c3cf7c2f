package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A tag takes a test out of `./althing test`. These checks make sure that another run has it.
class TaggedTestsTest {
    private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();
    private static final Path NIGHTLY = CHECKOUT.resolve(".github/workflows/nightly.yml");

    /// Returns the source files of a module that use one of these tags.
    private static List<Path> tagged(MavenModule module, String tags) throws IOException {
        Pattern tag = Pattern.compile("(?m)^\\s*@Tag\\(\"(" + tags + ")\"\\)");
        List<Path> found = new ArrayList<>();
        for (Path file : MavenModulesTest.testFiles(CHECKOUT, module)) {
            if (tag.matcher(Files.readString(file)).find()) {
                found.add(CHECKOUT.relativize(file));
            }
        }
        return found;
    }

    @Test
    void eachModuleWithTaggedTestsRunsThem() throws IOException {
        for (MavenModule module : MavenModules.of(CHECKOUT).all()) {
            if (module.isExtended() || !tagged(module, "extended|thorough").isEmpty()) {
                assertThat(CHECKOUT.resolve(module.folder()).resolve("pom.xml"))
                        .content()
                        .withFailMessage("set tests.extended.skip to false in %s/pom.xml", module.folder())
                        .contains("<tests.extended.skip>false<");
            }
        }
    }

    @Test
    void theNightlyWorkflowRunsThoroughTests() {
        assertThat(NIGHTLY).content().contains("run: .ci/run --thorough ${{ matrix.folders }}");
    }

    /// No level of the tests sets an effort, so only a campaign can run what needs one.
    @Test
    void eachTestThatNeedsAnEffortIsInACampaign() throws IOException {
        Pattern needsEffort = Pattern.compile("althing\\.effort\", 1\\) > 1|DownloadedClient\\.assumeAllowed");
        String parts = Files.readString(CHECKOUT.resolve("verification/evidence/parts.txt"));
        List<String> names = new ArrayList<>();
        for (MavenModule module : MavenModules.of(CHECKOUT).all()) {
            for (Path file : MavenModulesTest.testFiles(CHECKOUT, module)) {
                String name = file.getFileName().toString();
                if (name.endsWith("Test.java")
                        && needsEffort.matcher(Files.readString(file)).find()) {
                    names.add(name.replace(".java", ""));
                }
            }
        }
        assertThat(names)
                .isNotEmpty()
                .allSatisfy(name -> assertThat(parts)
                        .withFailMessage("add %s to a part in verification/evidence/parts.txt", name)
                        .containsPattern("\\b" + name + "\\b"));
    }

    @Test
    void eachTestIsInExactlyOnePartOfTheNightlyWorkflow() throws IOException {
        List<String> folders = Files.readAllLines(NIGHTLY).stream()
                .dropWhile(line -> !line.strip().equals("folders:"))
                .skip(1)
                .takeWhile(line -> line.strip().startsWith("- "))
                .flatMap(line -> Stream.of(line.strip().substring(2).split(" ")))
                .toList();
        List<Path> tests = new ArrayList<>();
        for (MavenModule module : MavenModules.of(CHECKOUT).all()) {
            MavenModulesTest.testFiles(CHECKOUT, module).forEach(file -> tests.add(CHECKOUT.relativize(file)));
        }

        assertThat(tests)
                .isNotEmpty()
                .allSatisfy(file -> assertThat(folders.stream().filter(file::startsWith))
                        .as("the folders of nightly.yml that contain %s", file)
                        .hasSize(1));
    }
}
