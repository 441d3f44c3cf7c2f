package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AnalysedClassesTest {
    @Test
    void classesThatWereCompiledAfterTheLastAnalysisAreDeleted(@TempDir Path root) throws IOException {
        MavenModules modules = MavenModules.of(Checkout.in(root));
        Path analysed = Checkout.write(root, "raft/target/classes/Quorum.class", "");
        Path recompiled = Checkout.write(root, "raft/target/classes/Log.class", "");
        AnalysedClasses.record(modules, root);
        Files.setLastModifiedTime(recompiled, FileTime.fromMillis(System.currentTimeMillis() + 60_000));
        Path neverAnalysed = Checkout.write(root, "server/target/classes/Main.class", "");

        AnalysedClasses.deleteOthers(modules, root);

        assertThat(analysed).exists();
        assertThat(recompiled).doesNotExist();
        assertThat(neverAnalysed).doesNotExist();
    }

    @Test
    void theAnalysisLeavesOutUnchangedAndGeneratedSources() {
        String excluded = AnalysedClasses.allExcept(List.of("raft/Log.java", "raft/package-info.java", "README.md"));

        assertThat(List.of("/checkout/raft/Log.java", "/checkout/raft/package-info.java"))
                .noneMatch(path -> path.matches(excluded));
        assertThat(List.of("/checkout/raft/RaftLog.java", "/checkout/api/target/generated-sources/Log.java"))
                .allMatch(path -> path.matches(excluded));
    }

    @Test
    void aNameThatBeginsLikeAChangedOneIsLeftOut() {
        String excluded = AnalysedClasses.allExcept(List.of("raft/Log.java", "raft/LogEntry.java"));

        assertThat(List.of("/raft/Log.java", "/raft/LogEntry.java")).noneMatch(path -> path.matches(excluded));
        assertThat(List.of("/raft/Lo.java", "/raft/LogEnd.java", "/raft/LogEntryCodec.java", "/Log.java/Vote.java"))
                .allMatch(path -> path.matches(excluded));
    }

    @Test
    void allSourcesAreAnalysedIfTooManyHaveChanged() {
        List<String> changed = IntStream.range(0, 2_000)
                .mapToObj(i -> "raft/Log" + i + "WithALongName.java")
                .toList();

        assertThat("/raft/Vote.java").doesNotMatch(AnalysedClasses.allExcept(changed));
    }
}
