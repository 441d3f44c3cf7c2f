package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestReportsTest {
    private static final String SKIPS = """
            <testsuite>
              <testcase name="passes" classname="io.althing.QuorumTest"/>
              <testcase name="onLinux" classname="io.althing.QuorumTest"><skipped message="only on Linux"/></testcase>
              <testcase name="withEtcd" classname="io.althing.QuorumTest"><skipped>etcd is missing
                at io.althing.QuorumTest</skipped></testcase>
            </testsuite>
            """;

    @TempDir
    Path root;

    private TestReports read() throws IOException {
        return TestReports.since(FileTime.fromMillis(2_000), MavenModules.of(Checkout.in(root)), root);
    }

    @Test
    void onlyUnlistedSkipsOfThisRunAreReported() throws IOException {
        Checkout.write(root, TestReports.EXPECTED_SKIPS, "# etcd\n\nonly on Linux\n");
        Checkout.write(root, "raft/target/surefire-reports/extended/TEST-new.xml", SKIPS);
        Path old = Checkout.write(root, "raft/target/surefire-reports/TEST-old.xml", SKIPS);
        Files.setLastModifiedTime(old, FileTime.fromMillis(1_000));

        assertThat(read().unexpectedSkips(root)).containsExactly("QuorumTest.withEtcd: etcd is missing");
        assertThat(read().executed()).isEqualTo(1);
    }

    @Test
    void theLastOutputOfAFailedTestIsShownAndThatOfOthersIsNot() throws IOException {
        Checkout.write(root, "raft/target/surefire-reports/TEST-a.xml", """
                <testsuite>
                  <testcase name="fails" classname="io.althing.QuorumTest"><failure/>
                    <system-out>first\n%s</system-out><system-err>no leader</system-err></testcase>
                  <testcase name="passes" classname="io.althing.QuorumTest"><system-out>elected</system-out></testcase>
                </testsuite>
                """.formatted("voting\n".repeat(100)));

        assertThat(read().failed()).hasSize(1);
        assertThat(read().outputOfFailed())
                .startsWith("The last output of QuorumTest.fails; all of it is in raft/target/surefire-reports/")
                .contains("voting", "no leader")
                .doesNotContain("first", "elected");
    }
}
