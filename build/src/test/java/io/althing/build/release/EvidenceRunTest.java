package io.althing.build.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the command as a process, in a small repository whose parts are commands of the shell.
@Tag("extended")
class EvidenceRunTest {
    @TempDir
    Path root;

    private String shell(String script) throws IOException {
        return new Programs(root.resolve("target/test.log")).output("sh", "-ec", "cd \"$0\"; " + script, root);
    }

    private void commit(String change) throws IOException {
        shell(change + "; git add .; git -c user.name=a -c user.email=a@b -c commit.gpgsign=false commit -qm change");
    }

    private void createRepository(String parts) throws IOException {
        Files.createDirectory(root.resolve("target"));
        shell("git init -q; echo target >.gitignore; mkdir -p docs/understand verification/evidence");
        Files.writeString(
                root.resolve(EvidencePlan.FILE), parts + "\ncount seeds = (\\d+) seeds\ncount skipped = skip");
        Files.writeString(
                root.resolve(EvidenceResults.PAGE), "Kept.\n" + EvidenceResults.MARKER + "Old.\n\n## Faults\n");
        commit("touch " + EvidenceResults.FILE);
    }

    private String command() {
        return "'%s/bin/java' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '%s' %s '%s' "
                .formatted(
                        System.getProperty("java.home"),
                        Path.of("target/classes").toAbsolutePath(),
                        EvidenceRun.class.getName(),
                        root);
    }

    private String evidence(String arguments) throws IOException {
        return shell("set +e; " + command() + arguments + " 2>&1; echo exit $?");
    }

    private List<String> attempts() throws IOException {
        return EvidenceResults.read(root).records().stream()
                .map(each -> each.part() + " " + each.outcome().label())
                .toList();
    }

    @Test
    void aResultIsCurrentUntilTheCodeOrItsCommandChanges() throws IOException {
        createRepository("required a/1 = echo 700 seeds\nrequired a/2 = echo 800 seeds");
        assertThat(evidence("")).endsWith("exit 0");
        assertThat(root.resolve(EvidenceResults.PAGE))
                .content()
                .contains("Kept.", shell("git rev-parse --short=12 HEAD"), "| a | 2 passed | 1,500 seeds |")
                .doesNotContain("Old.")
                .endsWith("\n\n## Faults\n");

        replace(EvidencePlan.FILE, "800", "900");
        commit("mkdir -p a/src/test; touch README.md docs/picture.svg a/src/test/ATest.java verification/Judge.java");
        assertThat(evidence("")).contains("1,600 seeds").doesNotContain("Running a/1");

        commit("touch Code.java");
        assertThat(evidence("--status")).contains("| a | 2 not run |").endsWith("exit 1");
    }

    @Test
    void aChangeOutdatesOnlyThePartsThatDependOnItsModule() throws IOException {
        createRepository("required a a/ = echo 1 seeds\nrequired b a/ b/ = echo 1 seeds\nrequired c a/ = true");
        String origin = "`a`, carried over from `" + shell("git rev-parse --short=12 HEAD") + "`: none of its";
        evidence("");

        commit("mkdir b; touch b/Code.java");
        assertThat(evidence(""))
                .contains("| a | 1 passed |", origin, "Running b", "Running c")
                .doesNotContain("Running a");

        commit("touch b/More.java");
        assertThat(evidence("--status")).contains("| a | 1 passed |", origin, "| b | 1 not run |");
        assertThat(attempts()).filteredOn("a passed"::equals).hasSize(2);

        commit("mkdir a; touch a/Code.java");
        assertThat(evidence("")).contains("Running a").doesNotContain(origin);
    }

    @Test
    void theSlicesCarryAPassOverSmallFixesUntilTheirSumIsLarge() throws IOException {
        createRepository("""
                modules shared = shared/
                required slices = echo 1 seeds
                required a @shared = echo 2 seeds""");
        evidence("");

        String sixtyLines = "'" + "code\n".repeat(59) + "code'";
        commit("mkdir shared; echo " + sixtyLines + " >shared/Code.java");
        assertThat(evidence("--status")).contains("| a | 1 not run |");
        assertThat(evidence(""))
                .contains("Running slices", "only the short slices have run on a fix of 60 lines")
                .doesNotContain("Running a")
                .endsWith("exit 0");

        commit("echo " + sixtyLines + " >shared/More.java");
        assertThat(evidence("")).contains("Running a");
    }

    @Test
    void aReleaseWaitsForNoNightlyPartButForTheCauseOfItsFailure() throws IOException {
        createRepository("required a/1 = echo 1 seeds\nnightly a/2 = echo 2 seeds; test ! -f Fault.java");
        String first = shell("git rev-parse --short=12 HEAD");
        assertThat(evidence("a")).doesNotContain("Running a/2").endsWith("exit 0");
        assertThat(evidence("--nightly")).contains("Running a/2").endsWith("exit 0");

        commit("touch Fault.java");
        assertThat(evidence(""))
                .contains("| a | 1 passed | 2 seeds | 0 | `" + first + "` |")
                .endsWith("exit 0");

        assertThat(evidence("a/2")).endsWith("exit 1");
        assertThat(evidence("--status")).contains("`a/2`, failed on").endsWith("exit 1");
    }

    private void replace(String file, String old, String text) throws IOException {
        Files.writeString(
                root.resolve(file), Files.readString(root.resolve(file)).replace(old, text));
    }

    @Test
    void uncommittedChangesAndUnknownPartsAreRefused() throws IOException {
        createRepository("required a = echo 1 seeds");
        assertThat(evidence("b")).contains("'b' is no part").endsWith("exit 2");
        shell("touch Code.java");
        assertThat(evidence("")).contains("Commit these changes", "Code.java").endsWith("exit 2");
        assertThat(attempts()).isEmpty();
    }

    @Test
    void aFailureOnEarlierCodeIsListedUntilItIsExplained() throws IOException {
        createRepository("required a = echo 1 seeds; test -f Fix.java");
        evidence("");
        assertThat(evidence("")).doesNotContain("Running");

        commit("touch Fix.java");
        assertThat(evidence("")).contains("| a | 1 failed |", "`a`, failed on").endsWith("exit 1");
        assertThat(attempts()).containsExactly("a failed", "a passed");

        replace(EvidenceResults.FILE, "not explained", "a race");
        assertThat(evidence(""))
                .contains("| a | 1 passed |", "earlier code: 1 of 2.")
                .doesNotContain("`a`, failed on")
                .endsWith("exit 0");
    }

    @Test
    void whatWasSkippedOrAbsentHasNotPassed() throws IOException {
        createRepository("""
                required a sh no-such-program $NO_SUCH_VARIABLE = echo 1 seeds
                required b = echo 1 seeds; echo skip
                required c = echo 0 seeds; echo skip
                required d = true""");

        assertThat(evidence(""))
                .contains("it needs no-such-program, $NO_SUCH_VARIABLE")
                .endsWith("exit 1");
        assertThat(attempts()).containsExactly("a not run", "b incomplete", "c not run", "d not run");
    }

    @Test
    void anInterruptedRunContinuesWithItsUnfinishedPart() throws IOException {
        createRepository("""
                required a = echo 1 seeds
                required b = if mkdir once; then kill $PPID; exec tail -f /dev/null; fi; echo 1 seeds
                required c = echo 1 seeds""");
        evidence("");

        assertThat(evidence("")).contains("`b`, unfinished on").endsWith("exit 0");
        assertThat(attempts()).containsExactly("a passed", "b unfinished", "b passed", "c passed");
    }

    /// The first part starts the second process, so that the two certainly overlap.
    @Test
    void aSecondProcessTakesTheOtherPartsIntoItsOwnClone() throws IOException {
        createRepository(
                "required a = mkdir used && " + command() + "; echo 1 seeds\nrequired b = mkdir used && echo 1 seeds");

        assertThat(evidence("")).endsWith("exit 0");
        assertThat(attempts()).containsExactly("b passed", "a passed");
    }
}
