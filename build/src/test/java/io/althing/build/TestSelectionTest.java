package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestSelectionTest {
    @TempDir
    Path root;

    private MavenModules mavenModules;

    @BeforeEach
    void read() throws IOException {
        mavenModules = MavenModules.of(Checkout.in(root));
    }

    @Test
    void selectedModulesRunAllTestsAndOthersAreNamed() throws IOException {
        Path list = root.resolve("target/classes");
        List<MavenModule> selected = mavenModules.affectedBy(List.of("server/pom.xml"));

        TestSelection testSelection = TestSelection.ofModules(selected, mavenModules, root, list);

        assertThat(testSelection.maven()).containsSequence("-pl", "server,shop").contains("-am");
        assertThat(list).content().contains("io/althing/server/ConfigTest.java", "shop/SaleTest.kt");
        assertThat(list).content().doesNotContain("Quorum");
        assertThat(testSelection.leftOut()).isEqualTo("the tests of raft");
    }

    @Test
    void aFolderSelectsItsTestsInEveryModuleThatCompilesSome() throws IOException {
        Path list = root.resolve("target/classes");

        TestSelection selection = TestSelection.ofFolders(List.of("raft/"), mavenModules, root, list);

        assertThat(selection.maven()).containsSequence("-pl", "raft,shop");
        assertThat(list)
                .content()
                .contains("io/althing/raft/QuorumTest.java", "io/althing/raft/FailoverTest.java")
                .doesNotContain("SaleTest");
        assertThat(TestSelection.ofFolders(List.of("raft"), mavenModules.withoutExtended(), root, list)
                        .maven())
                .containsSequence("-pl", "raft");
        assertThatThrownBy(() -> TestSelection.ofFolders(List.of("paxos"), mavenModules, root, list))
                .hasMessageStartingWith("there is no folder paxos");
    }

    @Test
    void severalFoldersSelectTheTestsOfEach() throws IOException {
        Path list = root.resolve("target/classes");

        TestSelection.ofFolders(List.of("server", "shop"), mavenModules, root, list);

        assertThat(list).content().contains("ConfigTest", "SaleTest").doesNotContain("QuorumTest");
    }

    @Test
    void nothingIsOmittedWhenAllModulesAreSelected() throws IOException {
        assertThat(TestSelection.ofModules(mavenModules.all(), mavenModules, root, root))
                .isEqualTo(TestSelection.ALL);
    }

    @Test
    void oneClassIsFoundWithOrWithoutItsPackageAndMethod() throws IOException {
        for (String name : List.of("QuorumTest", "io.althing.raft.QuorumTest", "QuorumTest#twoOfThree")) {
            assertThat(TestSelection.ofClass(name, mavenModules, root).maven())
                    .contains("-Dtest=" + name)
                    .containsSequence("-pl", "raft");
        }
    }

    @Test
    void severalClassesRunInOneBuildAndEachMustExist() throws IOException {
        assertThat(TestSelection.ofClass("QuorumTest,ConfigTest", mavenModules, root)
                        .maven())
                .contains("-Dtest=QuorumTest,ConfigTest")
                .containsSequence("-pl", "raft,server");
        assertThatThrownBy(() -> TestSelection.ofClass("QuorumTest,Paxos", mavenModules, root))
                .hasMessage("unknown test class Paxos");
    }

    @Test
    void anUnknownClassIsRefusedWithSimilarNames() {
        assertThatThrownBy(() -> TestSelection.ofClass("quorum", mavenModules, root))
                .hasMessage("unknown test class quorum; did you mean QuorumTest?");
        assertThatThrownBy(() -> TestSelection.ofClass("Paxos", mavenModules, root))
                .hasMessage("unknown test class Paxos");
    }
}
