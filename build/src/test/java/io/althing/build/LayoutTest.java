package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The layout that ARCHITECTURE.md shows. `ArchitectureRulesTest` has the finer rules for packages.
class LayoutTest {
    private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();
    private static final int MODULES_MAX = 57;
    private static final int ARCHITECTURE_LINES_MAX = 200;

    /// From the top down.
    private static final List<String> TOP_FOLDERS = List.of(
            "build",
            "examples",
            "verification",
            "programs",
            "protocols",
            "features",
            "platform",
            "sdk",
            "core",
            "api",
            "formats");

    private static int level(MavenModule module) {
        return TOP_FOLDERS.indexOf(module.folder().replaceFirst("/.*", ""));
    }

    @Test
    void mainCodeDependsOnlyOnItsOwnTopFolderAndThoseBelowIt() throws IOException {
        List<MavenModule> modules = MavenModules.of(CHECKOUT).all();
        List<String> upwards = new ArrayList<>();
        for (MavenModule module : modules) {
            assertThat(level(module)).as("top folder of %s", module.folder()).isNotNegative();
            modules.stream()
                    .filter(used -> module.mainDependencies().contains(used.artifact()) && level(used) < level(module))
                    .forEach(used -> upwards.add(module.folder() + " uses " + used.folder()));
        }
        assertThat(upwards).isEmpty();
        assertThat(modules).anyMatch(module -> module.mainDependencies().contains("althing-core"));
    }

    @Test
    void thereAreFewModules() throws IOException {
        assertThat(MavenModules.of(CHECKOUT).all())
                .as("prefer a package with a rule in ArchitectureRulesTest to a new module")
                .hasSizeLessThanOrEqualTo(MODULES_MAX);
    }

    @Test
    void theArchitecturePageIsShortAndLinksTheReadmeOfEachTopFolderInOrder() throws IOException {
        String page = Files.readString(CHECKOUT.resolve("ARCHITECTURE.md"));
        List<String> linked = Pattern.compile("\\[`(\\w+)/`]\\(\\1/README.md\\)")
                .matcher(page)
                .results()
                .map(link -> link.group(1))
                .toList();

        assertThat(linked).isEqualTo(TOP_FOLDERS);
        assertThat(page.lines()).hasSizeLessThanOrEqualTo(ARCHITECTURE_LINES_MAX);
    }
}
