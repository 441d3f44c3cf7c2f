package io.althing.compatibility.seata;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// Seata's client for Java. It has a class loader of its own, as the server has some of its classes
/// in another version.
final class SeataClient {
    private static final String SERVER_LIBRARIES = ".*/seata-(core|common|serializer-seata)-[^/]*|.*/nacos-api-[^/]*";

    /// Its threads need classes until the process ends, so it stays open. To load all classes again
    /// takes seconds.
    private static URLClassLoader loader;

    private SeataClient() {}

    /// Runs a program that uses the client.
    ///
    /// @param addresses of the members
    /// @param arguments of the program
    /// @param event what the program may make happen to the cluster
    static void run(
            Class<? extends BiConsumer<List<String>, Runnable>> program,
            List<String> addresses,
            List<String> arguments,
            Runnable event)
            throws Exception {
        System.setProperty("service.althing.grouplist", String.join(";", addresses));
        if (loader == null) {
            loader = new URLClassLoader(classPath(), ClassLoader.getPlatformClassLoader());
        }
        run(loader, program, arguments, event);
    }

    /// Runs a program with other settings. The client reads them only once, so it is loaded again.
    static void runWith(
            Map<String, String> settings, Class<? extends BiConsumer<List<String>, Runnable>> program, Runnable event)
            throws Exception {
        settings.forEach(System::setProperty);
        try {
            run(new URLClassLoader(classPath(), ClassLoader.getPlatformClassLoader()), program, List.of(), event);
        } finally {
            settings.keySet().forEach(System::clearProperty);
        }
    }

    private static void run(ClassLoader loader, Class<?> program, List<String> arguments, Runnable event)
            throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            @SuppressWarnings("unchecked") // the same class, from another loader
            var loaded = (BiConsumer<List<String>, Runnable>)
                    loader.loadClass(program.getName()).getDeclaredConstructor().newInstance();
            loaded.accept(arguments, event);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /// The libraries first: most classes are in them, and a search through folders takes longer.
    private static URL[] classPath() throws IOException {
        List<URL> libraries = new ArrayList<>();
        List<URL> folders = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (!entry.matches(SERVER_LIBRARIES)) {
                (entry.endsWith(".jar") ? libraries : folders)
                        .add(Path.of(entry).toUri().toURL());
            }
        }
        try (Stream<Path> jars = Files.list(Path.of("target", "nacos-client"))) {
            for (Path jar : jars.toList()) {
                libraries.add(jar.toUri().toURL());
            }
        }
        libraries.addAll(folders);
        return libraries.toArray(URL[]::new);
    }
}
