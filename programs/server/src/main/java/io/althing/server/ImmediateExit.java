package io.althing.server;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;

/// Ends the process of a member whose store is still open.
///
/// [Runtime#halt] is not enough for that. It runs the destructors of native libraries, and RocksDB
/// then waits for its flushes and compactions. That wait never ends if one of them hangs on a
/// failed disk. The process would keep its ports open without responding, and no supervisor would
/// restart it.
final class ImmediateExit {
    private ImmediateExit() {}

    /// Calls `_exit` of POSIX, which runs no destructors. It does not return.
    @SuppressWarnings("restricted")
    static void with(int exitCode) {
        try {
            Linker linker = Linker.nativeLinker();
            linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("_exit"),
                            FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT))
                    .invokeExact(exitCode);
        } catch (Throwable _) {
            // The call could not be prepared, for example because the heap is full.
            Runtime.getRuntime().halt(exitCode);
        }
    }
}
