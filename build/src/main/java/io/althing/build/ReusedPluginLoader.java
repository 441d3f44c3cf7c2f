package io.althing.build;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// Lets the compiler load Error Prone once for each thread of Maven, instead of once for each
/// module. Loading and warming up Error Prone takes about five seconds of CPU time.
///
/// The profile `analysis` names this class in the compiler's option `-XDprocloader`, and [TestRun]
/// puts it on the boot class path of Maven. If the compiler does not find the class, it uses a new
/// class loader for each module, which is only slower.
public final class ReusedPluginLoader extends ClassLoader {
    /// The loaders by their class path. Threads share none, so Error Prone need not be thread-safe.
    private static final ThreadLocal<Map<String, ClassLoader>> LOADERS = ThreadLocal.withInitial(HashMap::new);

    /// Creates a loader that delegates to the reused one. It is not `Closeable`, because the
    /// compiler would close it after the first module.
    public ReusedPluginLoader(URL[] classPath, ClassLoader parent) {
        super(LOADERS.get().computeIfAbsent(Arrays.toString(classPath), _ -> new URLClassLoader(classPath, parent)));
    }
}
