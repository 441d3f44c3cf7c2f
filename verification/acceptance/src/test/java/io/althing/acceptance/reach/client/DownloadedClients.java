package io.althing.acceptance.reach.client;

import io.althing.testkit.peer.MavenClassPath;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/// Loads the clients that Maven downloads. It hides the server's libraries, because these contain
/// other versions of the same classes.
public final class DownloadedClients extends URLClassLoader {
    static {
        registerAsParallelCapable();
    }

    private final List<Class<?>> shared;

    private DownloadedClients(List<URL> urls, List<Class<?>> shared) {
        super(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        this.shared = shared;
    }

    /// Downloads the libraries of the clients, and compiles the code that uses them.
    ///
    /// @param folder receives the classes and the class paths, for [#load]
    /// @param source returns the source file that uses a client
    public static void prepare(Path folder, Collection<ClientKind> clients, Function<ClientKind, Path> source)
            throws IOException {
        Set<String> sources = new TreeSet<>();
        for (ClientKind client : clients) {
            client.program().ifPresent(ForeignPrograms::find);
            if (client.project() instanceof String project) {
                Files.writeString(
                        folder.resolve(project), MavenClassPath.of(project).entries());
                sources.add(source.apply(client).toString());
            }
        }
        if (!sources.isEmpty()) {
            String libraries = MavenClassPath.of("clients").entries();
            ChildProgram.jdk("javac", "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-proc:none", "-nowarn")
                    .arguments("-cp", libraries + File.pathSeparator + System.getProperty("java.class.path"))
                    .arguments("-d", folder.resolve("classes").toString())
                    .arguments(List.copyOf(sources))
                    .limit(Duration.ofMinutes(5))
                    .run()
                    .orThrow();
        }
    }

    /// Creates a loader for the libraries of one project, after [#prepare].
    ///
    /// @param shared the classes of the calling program that the compiled code uses
    public static DownloadedClients load(Path folder, String project, Class<?>... shared) throws IOException {
        List<URL> urls = new ArrayList<>();
        urls.add(folder.resolve("classes").toUri().toURL());
        for (String jar : Files.readString(folder.resolve(project)).split(File.pathSeparator, -1)) {
            urls.add(Path.of(jar).toUri().toURL());
        }
        return new DownloadedClients(urls, List.of(shared));
    }

    /// Adds a folder in which a client looks for its configuration files.
    public void addResources(Path folder) throws IOException {
        addURL(folder.toUri().toURL());
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        for (Class<?> each : shared) {
            if (each.getName().equals(name)) {
                return each;
            }
        }
        return super.findClass(name);
    }
}
