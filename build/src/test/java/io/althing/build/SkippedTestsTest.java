package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SkippedTestsTest {
    private static final String REPORT = """
            <testsuite>
              <testcase name="passes" classname="io.althing.QuorumTest"/>
              <testcase name="onLinux" classname="io.althing.QuorumTest"><skipped message="only on Linux"/></testcase>
              <testcase name="withEtcd" classname="io.althing.QuorumTest"><skipped>etcd is missing
                at io.althing.QuorumTest</skipped></testcase>
            </testsuite>
            """;

    @Test
    void onlyUnlistedSkipsOfThisRunAreReported(@TempDir Path root) throws IOException {
        MavenModules modules = MavenModules.of(Checkout.in(root));
        Checkout.write(root, SkippedTests.EXPECTED, "# etcd\n\nonly on Linux\n");
        Checkout.write(root, "raft/target/surefire-reports/TEST-new.xml", REPORT);
        Path old = Checkout.write(root, "raft/target/surefire-reports/TEST-old.xml", REPORT);
        Files.setLastModifiedTime(old, FileTime.fromMillis(1_000));

        assertThat(SkippedTests.unexpectedSince(FileTime.fromMillis(2_000), modules, root))
                .containsExactly("QuorumTest.withEtcd: etcd is missing");
    }
}
