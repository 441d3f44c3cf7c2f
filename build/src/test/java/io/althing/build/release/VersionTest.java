package io.althing.build.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.build.MavenModules;
import io.althing.build.ProgramFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// All places that name the version of Althing agree with the root POM. `build/set-version` sets them.
class VersionTest {
    private static final Path CHECKOUT = Path.of("..");

    /// Finds the version in the name of an image, a file or a Maven artifact.
    private static final Pattern USE =
            Pattern.compile("althing[a-z-]*(?:[:-]|</artifactId>\\s*<version>)(\\d+\\.\\d+\\.\\d+)");

    /// The pages about upgrades and about older versions name those versions on purpose.
    private static final String ABOUT_OLDER_VERSIONS = ".*(upgrade.*\\.md|docs/releases/.*)";

    @Test
    void theClientsAndTheChartHaveTheVersionOfTheRelease() throws IOException {
        String version = ProgramFolder.version(CHECKOUT);

        assertThat(CHECKOUT.resolve("sdk/python/pyproject.toml")).content().contains("\nversion = \"" + version + '"');
        assertThat(CHECKOUT.resolve("sdk/go/client.go")).content().contains("\nconst Version = \"" + version + '"');
        assertThat(Files.readAllLines(CHECKOUT.resolve("ops/helm/althing/Chart.yaml")))
                .contains("version: " + version, "appVersion: " + version);
    }

    @Test
    void imagesFilesAndArtifactsHaveTheVersionOfTheRelease() throws IOException {
        String version = ProgramFolder.version(CHECKOUT);
        List<String> uses = new ArrayList<>();
        for (Path file : filesWithVersions()) {
            USE.matcher(Files.readString(file)).results().forEach(use -> uses.add(file + " has " + use.group(1)));
        }

        assertThat(uses).isNotEmpty();
        assertThat(uses).filteredOn(use -> !use.endsWith(" has " + version)).isEmpty();
    }

    private static List<Path> filesWithVersions() throws IOException {
        List<Path> files = new ArrayList<>(List.of(CHECKOUT.resolve("README.md"), CHECKOUT.resolve("README.zh.md")));
        for (String folder : List.of("docs", "ops", "programs/migrate/src/main/java")) {
            files.addAll(Packer.filesIn(CHECKOUT.resolve(folder)));
        }
        MavenModules.of(CHECKOUT).all().forEach(module -> files.add(CHECKOUT.resolve(module.folder(), "pom.xml")));
        return files.stream()
                .filter(file -> file.toString().matches(".*\\.(md|xml|yaml|env|java)"))
                .filter(file -> !file.toString().matches(ABOUT_OLDER_VERSIONS))
                .toList();
    }
}
