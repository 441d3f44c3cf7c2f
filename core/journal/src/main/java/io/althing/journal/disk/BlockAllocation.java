package io.althing.journal.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Calls Linux's `fallocate`, which has no Java API.
final class BlockAllocation {
    /// Other file systems, such as ZFS, can report success without reserving any space.
    private static final List<String> FILE_SYSTEMS = List.of("ext4", "xfs", "tmpfs");

    /// The flags `O_WRONLY` and `O_CLOEXEC`.
    private static final int OPEN_FLAGS = 0x1 | 0x80000;

    private BlockAllocation() {}

    /// Implements [Disk#allocate].
    static boolean allocate(Path file, long position, long bytes) {
        try (Arena arena = Arena.ofConfined()) {
            if (!System.getProperty("os.name").equals("Linux")
                    || !FILE_SYSTEMS.contains(Files.getFileStore(file).type())) {
                return false;
            }
            int descriptor = (int)
                    function("open", ADDRESS, JAVA_INT).invokeExact(arena.allocateFrom(file.toString()), OPEN_FLAGS);
            if (descriptor < 0) {
                return false;
            }
            try {
                MethodHandle fallocate = function("fallocate", JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG);
                return (int) fallocate.invokeExact(descriptor, 0, position, bytes) == 0;
            } finally {
                int _ = (int) function("close", JAVA_INT).invokeExact(descriptor);
            }
        } catch (IOException _) {
            // The type of the file system is unknown.
            return false;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call fallocate", e);
        }
    }

    @SuppressWarnings("restricted") // The launcher enables native access.
    private static MethodHandle function(String name, MemoryLayout... parameters) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
    }
}
