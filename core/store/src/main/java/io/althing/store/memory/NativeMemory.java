package io.althing.store.memory;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.util.Collections;

/// Frees memory outside the heap with C functions that have no Java API. On a platform that lacks
/// the function, a method does nothing.
public final class NativeMemory {
    private NativeMemory() {}

    /// Returns the free pages of glibc's allocator to the operating system. The JVM's option
    /// `TrimNativeHeapInterval` does the same, but prints a warning on other platforms.
    public static void trim() {
        call(Linker.nativeLinker().defaultLookup(), "malloc_trim", 0L);
    }

    /// Sets the capacity of an open cache of RocksDB, which evicts the entries that no longer fit.
    ///
    /// @param handle the cache's handle. In both the Java and the C API, it points to a `shared_ptr`
    public static void setCacheCapacity(long handle, long bytes) {
        call(SymbolLookup.loaderLookup(), "rocksdb_cache_set_capacity", handle, bytes);
    }

    @SuppressWarnings("restricted") // The launcher enables native access.
    private static void call(SymbolLookup library, String name, Long... arguments) {
        if (library.find(name).orElse(null) instanceof MemorySegment function) {
            var types = Collections.nCopies(arguments.length, JAVA_LONG).toArray(MemoryLayout[]::new);
            try {
                Linker.nativeLinker()
                        .downcallHandle(function, FunctionDescriptor.ofVoid(types))
                        .invokeWithArguments((Object[]) arguments);
            } catch (Throwable e) {
                throw new IllegalStateException("cannot call " + name, e);
            }
        }
    }
}
