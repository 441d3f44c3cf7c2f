package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LicenseNoticesTest {
    private static final String COORDINATES =
            "<groupId>org.example</groupId><artifactId>%s</artifactId><version>1</version>";

    @TempDir
    Path repository;

    /// A library with a licence text in its jar and this POM.
    private Path library(String artifact, String text, String pom) throws IOException {
        Path folder = Files.createDirectories(repository.resolve("org/example/" + artifact + "/1"));
        Files.writeString(folder.resolve(artifact + "-1.pom"), "<project>" + pom + "</project>");
        Path jar = folder.resolve(artifact + "-1.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            for (String entry : List.of("META-INF/LICENSE.txt", "org/example/LicenseCheck.class")) {
                out.putNextEntry(new ZipEntry(entry));
                out.write(text.getBytes(StandardCharsets.UTF_8));
            }
        }
        return jar;
    }

    private static String printed(List<Path> jars) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        LicenseNotices.print(jars, new PrintStream(bytes, true, StandardCharsets.UTF_8));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void librariesAreListedWithTheLicenceOfTheirParent() throws IOException {
        library(
                "parent",
                "",
                COORDINATES.formatted("parent")
                        + "<licenses><license><name>MIT</name><url>https://mit</url></license></licenses>");
        String child = "<parent>" + COORDINATES.formatted("parent") + "</parent><artifactId>%s</artifactId>";
        String notices = printed(List.of(
                library("one", "the text", child.formatted("one")),
                library("two", "the text", child.formatted("two"))));
        assertThat(notices).contains("\none-1: MIT https://mit\ntwo-1: MIT https://mit\n");
        assertThat(notices).containsOnlyOnce("the text");
        assertThat(notices).contains("\none-1: META-INF/LICENSE.txt\ntwo-1: META-INF/LICENSE.txt\n\nthe text");
    }

    @Test
    void aLibraryWithoutALicenceIsRefused() throws IOException {
        Path jar = library("odd", "", COORDINATES.formatted("odd"));
        assertThatThrownBy(() -> printed(List.of(jar))).hasMessageContaining("odd-1.pom names no licence");
    }
}
