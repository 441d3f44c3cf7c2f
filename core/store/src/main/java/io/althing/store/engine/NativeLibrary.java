package io.althing.store.engine;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/// Loads RocksDB's native library, which is 17 MB and must be extracted from the jar into a file
/// first. An installation [unpacks][#unpack] it once, next to RocksDB's jar. Otherwise each start
/// writes it to a temporary file and deletes that file after loading.
///
/// RocksDB's own loader is avoided for two reasons. It unpacks the library at every start, which
/// takes a quarter of a second. It also deletes the file only at a normal exit, so each crash would
/// leave another copy in the temporary directory.
public final class NativeLibrary {
    private static final Pattern IN_JAR = Pattern.compile("jar:(file:[^!]+)!/[^!]+");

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

    /// Returns the path of the unpacked library, or empty if RocksDB's jar is inside another jar.
    /// The directory is named after the jar, so each version has its own. The file has the name
    /// that [RocksDB#loadLibrary(List)] expects.
    private static Optional<Path> place() {
        // A class from the ahead-of-time cache has no code source if the program has moved since the training.
        Matcher location = IN_JAR.matcher(String.valueOf(RocksDB.class.getResource("RocksDB.class")));
        if (!location.matches()) {
            return Optional.empty();
        }
        try {
            Path jar = Path.of(new URI(location.group(1)));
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
            // The file was built for another platform, or its directory does not allow execution.
            return false;
        }
    }

    /// Fails with a clear message if the jar lacks the library for this platform. A release archive
    /// contains the library of only one platform, and systemd starts the program without the
    /// launcher script.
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
