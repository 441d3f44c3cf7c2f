package io.althing.bench.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Uses a repository whose launcher builds a program by writing one file.
class BuiltRevisionsTest {
    @TempDir
    Path checkout;

    private final List<String> builds = new ArrayList<>();
    private BuiltRevisions revisions;

    @BeforeEach
    void createRepository() throws IOException {
        git("init", "--quiet");
        revisions = new BuiltRevisions(checkout, builds::add);
    }

    private void git(String... arguments) throws IOException {
        ChildProgram.of(
                        "git",
                        "-c",
                        "user.name=test",
                        "-c",
                        "user.email=test@example.org",
                        "-c",
                        "commit.gpgsign=false")
                .arguments(arguments)
                .in(checkout)
                .run()
                .orThrow();
    }

    private void commit(String script) throws IOException {
        Files.writeString(checkout.resolve("althing"), script + "\n");
        git("add", "althing");
        git("commit", "--quiet", "--message=a launcher");
    }

    private void commitProgram(String content) throws IOException {
        commit("p=programs/server/target/althing; mkdir -p $p; printf %s " + content + " >$p/althing.jar");
    }

    @Test
    void aRevisionIsBuiltOnceFromItsOwnFiles() throws IOException {
        commitProgram("old");
        commitProgram("new");
        Path program = revisions.program("HEAD~1");
        assertThat(program.resolve("althing.jar")).hasContent("old");
        assertThat(revisions.program("HEAD^")).isEqualTo(program);
        assertThat(revisions.program(program.toString())).isEqualTo(program);
        assertThat(builds).hasSize(1);
    }

    @Test
    void onlySomeBuildsAreKept() throws IOException {
        for (int i = 0; i <= BuiltRevisions.KEPT_BUILDS; i++) {
            commitProgram("number-" + i);
            assertThat(revisions.program("HEAD").resolve("althing.jar")).hasContent("number-" + i);
        }
        assertThat(checkout.resolve("target/bench/builds").toFile().list()).hasSize(BuiltRevisions.KEPT_BUILDS);
    }

    @Test
    void aFailedBuildIsNotReusedAndAnUnknownRevisionIsRejected() throws IOException {
        commit("exit 1");
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> revisions.program("HEAD")).hasMessageContainingAll("failed", "build.log");
        }
        assertThatThrownBy(() -> revisions.program("absent")).hasMessageContaining("absent is neither");
    }
}
