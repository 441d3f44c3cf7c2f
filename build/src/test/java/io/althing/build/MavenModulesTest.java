package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MavenModulesTest {
    @TempDir
    Path root;

    private MavenModules mavenModules;

    @BeforeEach
    void read() throws IOException {
        mavenModules = MavenModules.of(Checkout.in(root));
    }

    private List<String> affectedBy(String... files) {
        return mavenModules.affectedBy(List.of(files)).stream()
                .map(MavenModule::folder)
                .toList();
    }

    @Test
    void aChangeOfCodeAffectsAllThatDependOnIt() {
        assertThat(affectedBy("raft/src/main/java/Quorum.java")).containsExactly("raft", "server", "shop");
        assertThat(affectedBy("server/pom.xml")).containsExactly("server", "shop");
        assertThat(affectedBy("shop/src/main/java/Shop.java")).containsExactly("shop");
    }

    @Test
    void aChangeOfTestsAffectsThoseThatUseTheseTests() {
        assertThat(affectedBy("raft/src/test/java/QuorumTest.java")).containsExactly("raft");
        assertThat(affectedBy("raft/src/integration/resources/script.txt")).containsExactly("shop");
        assertThat(affectedBy("server/src/test/java/ServerTest.java")).containsExactly("server", "shop");
    }

    @Test
    void aFileOutsideOfAllModulesAffectsModulesThatReadIt() {
        assertThat(affectedBy("docs/shop.md")).containsExactly("shop");
        assertThat(affectedBy("ops/image/ctl")).containsExactly("shop");
        assertThat(affectedBy("docs/other.md", "raft.md")).isEmpty();
    }

    @Test
    void sharedFilesAffectAllModules() {
        assertThat(affectedBy("pom.xml")).hasSize(3);
        assertThat(affectedBy(".mvn/jvm.config")).hasSize(3);
    }

    @Test
    void theModulesOfThisCheckoutFollowTheirDependencies() throws IOException {
        MavenModules own = MavenModules.of(Path.of("..").toAbsolutePath().normalize());
        List<String> artifacts = own.all().stream().map(MavenModule::artifact).toList();
        assertThat(own.all())
                .hasSizeGreaterThan(20)
                .allSatisfy(mavenModule -> assertThat(artifacts.subList(0, artifacts.indexOf(mavenModule.artifact())))
                        .as(mavenModule.folder())
                        .containsAll(mavenModule.dependencies().stream()
                                .map(each -> each.replaceFirst(":.*", ""))
                                .toList()));
    }

    @Test
    void theModulesOfThisCheckoutDeclareThePagesThatTheirTestsRead() throws IOException {
        Path checkout = Path.of("..").toAbsolutePath().normalize();
        Pattern page = Pattern.compile("(?:resolve|Path[.]of)[(]\"(?:[.][.]/)*(docs/[^\"]+)\"");
        for (MavenModule mavenModule : MavenModules.of(checkout).all()) {
            for (Path file : testFiles(checkout, mavenModule)) {
                assertThat(page.matcher(Files.readString(file)).results().map(found -> found.group(1)))
                        .as("pages that %s reads must be in the property tests.read of its pom.xml", file)
                        .allMatch(mavenModule::reads);
            }
        }
    }

    /// A folder that no POM names would never be compiled, and its tests would never run.
    @Test
    void eachSourceFolderOfThisCheckoutBelongsToExactlyOneModule() throws IOException {
        Path checkout = Path.of("..").toAbsolutePath().normalize();
        List<String> compiled = MavenModules.of(checkout).all().stream()
                .flatMap(module -> Stream.concat(module.mainSources().stream(), module.testSources().stream()))
                .toList();
        try (Stream<Path> folders = Files.find(checkout, 6, (_, attributes) -> attributes.isDirectory())) {
            List<String> existing = folders.map(
                            folder -> checkout.relativize(folder).toString())
                    .filter(folder -> folder.matches(".*/src/[a-z]+/java") && !folder.contains("target/"))
                    // The steps of a build compile their own tools.
                    .filter(folder -> !folder.endsWith("/src/build/java"))
                    .toList();
            assertThat(existing).hasSizeGreaterThan(100);
            assertThat(compiled).containsAll(existing).doesNotHaveDuplicates();
        }
    }

    static List<Path> testFiles(Path checkout, MavenModule module) throws IOException {
        List<Path> found = new ArrayList<>();
        for (String folder : module.testSources()) {
            if (Files.isDirectory(checkout.resolve(folder))) {
                try (Stream<Path> files = Files.walk(checkout.resolve(folder))) {
                    files.filter(Files::isRegularFile).forEach(found::add);
                }
            }
        }
        return found;
    }
}
