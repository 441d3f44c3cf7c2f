package io.althing.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Shifts the wall clocks of member processes with libfaketime. Their monotonic clocks are not
/// affected, just as when a system's clock is set.
///
/// @param library the file of libfaketime, or null if the clocks cannot be shifted
public record WallClocks(@Nullable Path library, Path folder) {
    private static final List<String> PLACES = List.of(
            "/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1",
            "/usr/lib/aarch64-linux-gnu/faketime/libfaketimeMT.so.1",
            "/usr/lib64/faketime/libfaketimeMT.so.1");

    /// Returns clocks that show the machine's time and cannot be shifted.
    public static WallClocks ofMachine(Path folder) {
        return new WallClocks(null, folder);
    }

    /// Returns clocks that can be shifted.
    ///
    /// @throws IOException if libfaketime is not installed; see [#unavailableReason]
    public static WallClocks shiftable(Path folder) throws IOException {
        Path library = findLibrary().orElseThrow(() -> new IOException(unavailableReason()));
        return new WallClocks(library, Files.createDirectories(folder));
    }

    private static Optional<Path> findLibrary() {
        return PLACES.stream().map(Path::of).filter(Files::exists).findFirst();
    }

    /// Returns the reason why clocks cannot be shifted on this machine, or an empty string if they
    /// can.
    public static String unavailableReason() {
        return findLibrary().isPresent() ? "" : "needs libfaketime (Debian: apt-get install libfaketime)";
    }

    private Path file(int member) {
        return folder.resolve("clock-m" + member);
    }

    Map<String, String> environment(int member) throws IOException {
        if (library == null) {
            return Map.of();
        }
        shift(member, 0);
        return Map.of(
                "LD_PRELOAD", library.toString(),
                "FAKETIME_TIMESTAMP_FILE", file(member).toString(),
                "FAKETIME_CACHE_DURATION", "1",
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                // Turn off libfaketime's workaround for old C libraries, because with it a JVM's timed waits never
                // end.
                "FAKETIME_FORCE_MONOTONIC_FIX", "0");
    }

    /// Sets the offset of a member's clock from now on.
    public void shift(int member, long seconds) throws IOException {
        Path fresh = folder.resolve("clock.new");
        Files.writeString(fresh, String.format(Locale.ROOT, "%+d%n", seconds));
        Files.move(fresh, file(member), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
