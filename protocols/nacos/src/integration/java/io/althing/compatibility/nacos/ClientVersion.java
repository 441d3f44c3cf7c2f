package io.althing.compatibility.nacos;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/// A version of Nacos' client. Each has class loaders of its own: the versions have classes of the
/// same names, and so has the server.
enum ClientVersion {
    NACOS_1("1"),
    NACOS_2_1("2.1"),
    NACOS_2("2"),
    NACOS_3("3");

    static {
        try {
            // Otherwise clients would write to the home directory, and read what earlier ones left there.
            String folder = Files.createTempDirectory("nacos-client").toString();
            System.setProperty("JM.SNAPSHOT.PATH", folder);
            System.setProperty("JM.LOG.PATH", folder);
            System.setProperty("nacos.logging.default.config.enabled", "false");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final String folder;
    private ClassLoader loader;

    ClientVersion(String folder) {
        this.folder = folder;
    }

    /// Runs a program that uses the client.
    ///
    /// @param addresses of the members, as the client expects them
    /// @param event what the program may make happen to the cluster
    void run(Class<? extends ClientProgram> program, String addresses, Runnable event) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader());
        try {
            @SuppressWarnings("unchecked") // the same class, from another loader
            var loaded = (BiConsumer<String, Runnable>) loader().loadClass(program.getName())
                    .getDeclaredConstructor()
                    .newInstance();
            loaded.accept(addresses, event);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /// Stays open: the clients need classes until the process ends.
    private synchronized ClassLoader loader() throws IOException {
        if (loader == null) {
            loader = new URLClassLoader(classPath(), ClassLoader.getPlatformClassLoader());
        }
        return loader;
    }

    /// The libraries first: most classes are in them, and a search through folders takes longer.
    private URL[] classPath() throws IOException {
        List<URL> all = new ArrayList<>();
        List<URL> folders = new ArrayList<>();
        try (Stream<Path> jars = Files.list(Path.of("target", "nacos-clients", folder))) {
            for (Path jar : jars.toList()) {
                all.add(jar.toUri().toURL());
            }
        }
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (!entry.contains("nacos-api")) {
                (entry.endsWith(".jar") ? all : folders).add(url(entry));
            }
        }
        all.addAll(folders);
        return all.toArray(URL[]::new);
    }

    private static URL url(String entry) throws MalformedURLException {
        return Path.of(entry).toUri().toURL();
    }
}
