package io.althing.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerArtifactTest {
    private static final FileTime BUILT = FileTime.from(Instant.parse("2026-01-01T00:00:00Z"));

    private @TempDir Path folder;

    private ServerArtifact artifact() throws IOException {
        URL resources =
                Files.createDirectories(folder.resolve("resources")).toUri().toURL();
        return new ServerArtifact(new URLClassLoader(new URL[] {resources}, null), folder.resolve("cache"));
    }

    /// Adds an archive whose launcher is a text with the classifier.
    private Path add(String classifier, String checksum) throws Exception {
        Path launcher = Files.createDirectories(folder.resolve("althing/bin")).resolve("althing");
        Files.setLastModifiedTime(Files.writeString(launcher, classifier), BUILT);
        Path resources = Files.createDirectories(folder.resolve("resources/io/althing/embedded/server"));
        Files.writeString(resources.resolve(classifier + ".sha256"), checksum.repeat(64));
        Path archive = resources.resolve(classifier + ".tar.gz");
        var tar = new ProcessBuilder("tar", "-C", folder.toString(), "-czf", archive.toString(), "althing");
        assertThat(tar.start().waitFor()).isZero();
        return archive;
    }

    @Test
    void aServerIsUnpackedOnceWithTheTimesOfItsFiles() throws Exception {
        Path archive = add("linux-x86_64", "a");
        Callable<Path> find = () -> artifact().launcher("Linux", "amd64", false);
        try (var threads = Executors.newCachedThreadPool()) {
            for (Future<Path> launcher : threads.invokeAll(Collections.nCopies(4, find))) {
                assertThat(launcher.get()).hasContent("linux-x86_64");
                assertThat(Files.getLastModifiedTime(launcher.get())).isEqualTo(BUILT);
            }
        }
        Files.delete(archive);

        assertThat(find.call()).hasContent("linux-x86_64");
    }

    @Test
    void aDamagedArchiveLeavesNoServerBehind() throws Exception {
        Files.writeString(add("any", "a"), "not an archive");
        assertThatThrownBy(() -> artifact().launcher("Linux", "amd64", false)).hasMessageContaining("was not unpacked");

        add("any", "a");
        assertThat(artifact().launcher("Linux", "amd64", false)).hasContent("any");
    }

    @Test
    void aNewServerReplacesOnlyThoseThatAreUnusedForAMonth() throws Exception {
        add("any", "a");
        Path unused = artifact().launcher("Mac OS X", "aarch64", false);
        add("any", "b");
        Path used = artifact().launcher("Mac OS X", "aarch64", false);
        Files.setLastModifiedTime(
                unused.getParent().getParent(), FileTime.from(Instant.now().minus(Duration.ofDays(31))));
        add("any", "c");
        artifact().launcher("Mac OS X", "aarch64", false);

        assertThat(unused).doesNotExist();
        assertThat(used).exists();
    }

    @Test
    void aRuntimeIsUsedOnlyOnItsOwnPlatform() throws Exception {
        add("linux-x86_64", "a");
        add("any", "b");

        assertThat(artifact().launcher("Linux", "amd64", false)).hasContent("linux-x86_64");
        assertThat(artifact().launcher("Linux", "amd64", true)).hasContent("any");
        assertThat(artifact().launcher("Linux", "aarch64", false)).hasContent("any");
        assertThat(artifact().launcher("Mac OS X", "x86_64", false)).hasContent("any");
    }

    @Test
    void aMissingServerIsExplainedForEachPlatform() {
        assertThatThrownBy(() -> artifact().launcher("Linux", "aarch64", false))
                .hasMessageContaining("with the classifier linux-aarch64");
        assertThatThrownBy(() -> artifact().launcher("Mac OS X", "aarch64", false))
                .hasMessageContaining("with the classifier any, and install Java 25");
        assertThatThrownBy(() -> artifact().launcher("Windows 11", "amd64", false))
                .hasMessageContainingAll("no server for Windows 11", "image", "WSL 2", "neither has been tested");
    }
}
