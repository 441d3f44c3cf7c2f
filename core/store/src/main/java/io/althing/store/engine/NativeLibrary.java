package io.althing.store.engine;

import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/// RocksDB's native library: 17 MB that must be a file to be loaded. An installation
/// [unpacks][#unpack] it once, beside RocksDB's jar; otherwise it is a temporary file while it is
/// loaded.
///
/// RocksDB itself unpacks it at every start, which takes a quarter of a second, and deletes the
/// file when the process exits normally: each crash would leave another file in the temporary
/// directory.
public final class NativeLibrary {
    private NativeLibrary() {}

    private static boolean isLoaded;

    static synchronized void load() {
        if (isLoaded) {
            return;
        }
        if (!place().map(NativeLibrary::isLoadedFrom).orElse(false)) {
            loadFromTemporaryFile();
        }
        isLoaded = true;
    }

    /// Unpacks the library, so that later starts are quick.
    ///
    /// @throws IOException if the directory of RocksDB's jar cannot be written to
    public static void unpack() throws IOException {
        unpackTo(place().orElseThrow(() -> new IOException("RocksDB's jar is inside another jar")));
    }

    static void unpackTo(Path place) throws IOException {
        if (Files.exists(place)) {
            return;
        }
        Files.createDirectories(Objects.requireNonNull(place.getParent()));
        Path begun = place.resolveSibling("begun-" + ProcessHandle.current().pid());
        String packed = Environment.getJniLibraryFileName("rocksdb");
        try (InputStream library = RocksDB.class.getResourceAsStream("/" + packed)) {
            if (library == null) {
                throw new IOException("RocksDB has no " + packed);
            }
            Files.copy(library, begun);
            Files.move(begun, place, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(begun);
        }
    }

    /// A directory with the name of the jar, so that each version has its own; in it the file name
    /// that [RocksDB#loadLibrary(List)] expects. Empty if the jar is inside another one.
    private static Optional<Path> place() {
        URL location = RocksDB.class.getProtectionDomain().getCodeSource().getLocation();
        if (!location.getProtocol().equals("file")) {
            return Optional.empty();
        }
        try {
            Path jar = Path.of(location.toURI());
            return Optional.of(jar.resolveSibling(jar.getFileName().toString().replaceFirst("\\.jar$", ".native"))
                    .resolve(Environment.getJniLibraryFileName("rocksdbjni")));
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean isLoadedFrom(Path place) {
        if (!Files.exists(place)) {
            return false;
        }
        try {
            RocksDB.loadLibrary(List.of(String.valueOf(place.getParent())));
            return true;
        } catch (UnsatisfiedLinkError e) {
            // For another platform, or in a directory where execution is not allowed.
            return false;
        }
    }

    /// An archive has the library of one platform only, and systemd starts it without the launcher.
    private static void checkPlatform() {
        String packed = Environment.getJniLibraryFileName("rocksdb");
        if (RocksDB.class.getResource("/" + packed) == null) {
            throw new EngineFailure(
                    "this program was not made for " + System.getProperty("os.name") + " on "
                            + System.getProperty("os.arch") + " (see its file PLATFORM); use an archive for this"
                            + " machine, which `./althing dist --platform` makes",
                    new IOException("there is no " + packed));
        }
    }

    private static void loadFromTemporaryFile() {
        checkPlatform();
        try {
            Path directory = Files.createTempDirectory("althing-native-");
            try {
                NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
            } finally {
                DurableFiles.delete(directory);
            }
        } catch (IOException | UnsatisfiedLinkError e) {
            throw new EngineFailure(
                    "the store's native library cannot be loaded through " + System.getProperty("java.io.tmpdir")
                            + ", which needs 20 MB of free space and must allow execution"
                            + " (JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=DIR names another directory)",
                    e);
        }
        RocksDB.loadLibrary();
    }
}
