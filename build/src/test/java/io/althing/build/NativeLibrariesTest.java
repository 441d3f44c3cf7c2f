package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeLibrariesTest {
    private static final String LINUX = "librocksdbjni-linux64.so";
    private static final String MACOS = "librocksdbjni-osx-arm64.jnilib";
    private static final String EPOLL = "META-INF/native/libnetty_transport_native_epoll_aarch_64.so";

    @TempDir
    Path program;

    private static Path write(Path jar, String... entries) throws IOException {
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), new Manifest())) {
            for (String entry : entries) {
                out.putNextEntry(new JarEntry(entry));
            }
        }
        return Files.setLastModifiedTime(jar, FileTime.fromMillis(1_000));
    }

    private static List<String> entries(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            return file.stream().map(JarEntry::getName).toList();
        }
    }

    @Test
    void onlyTheLibrariesOfThePlatformStay(@TempDir Path build) throws IOException {
        Path built = write(build.resolve("store.jar"), "Store.class", LINUX, MACOS);
        Path store = Files.createLink(program.resolve("store.jar"), built);
        Path network = write(program.resolve("network.jar"), EPOLL);

        NativeLibraries.keepOnly("macos-aarch64", program);

        assertThat(entries(store)).containsExactly(JarFile.MANIFEST_NAME, "Store.class", MACOS);
        assertThat(entries(network)).containsExactly(JarFile.MANIFEST_NAME);
        assertThat(entries(built)).contains(LINUX);
        assertThat(Files.getLastModifiedTime(store)).isEqualTo(Files.getLastModifiedTime(built));
        assertThat(program.resolve("PLATFORM")).hasContent("macos-aarch64");
    }

    @Test
    void unknownPlatformsAndLibrariesAreRefused() throws IOException {
        write(program.resolve("store.jar"), LINUX);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NativeLibraries.keepOnly("linux-arm64", program))
                .withMessageContaining("choose one of linux-aarch64, ");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NativeLibraries.keepOnly("linux-s390x", program))
                .withMessageContaining("RocksDB's library for linux-s390x");
        write(program.resolve("other.jar"), "linux/amd64/libzstd.so");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NativeLibraries.keepOnly("linux-x86_64", program))
                .withMessageContaining("other.jar has the native library linux/amd64/libzstd.so");
    }
}
