package io.althing.testkit.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Downloads one version of a client library into its own folder, and runs a test program that uses
/// the library.
public final class DownloadedClient {
    private static final Duration LIMIT = Duration.ofMinutes(10);

    @SuppressWarnings("InlineFormatString") // The script is too long to be inline.
    private static final String POM = """
            <project><modelVersion>4.0.0</modelVersion>
            <groupId>g</groupId><artifactId>a</artifactId><version>1</version>
            <dependencies><dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>
            </dependencies></project>
            """;

    private final Path folder;
    private final List<String> command;

    /// Downloads the client. Skips the calling test if the tools for its language are not
    /// installed.
    ///
    /// @param file the file name of the program; its extension determines the language
    /// @param source the source code of the program. In Go, `"CLIENT` is replaced by the path of
    ///     the client's module
    /// @param client the library and its version, in the syntax of pip, npm, `go.mod` or Maven
    public DownloadedClient(Path folder, String file, String source, String client) throws IOException {
        assumeAllowed();
        this.folder = folder;
        Files.writeString(folder.resolve(file), source.replace("\"CLIENT", "\"" + client.split(" ", 2)[0]));
        this.command = install(file, client);
    }

    /// Skips the calling test unless it runs with `-Dalthing.effort=2` or more.
    public static void assumeAllowed() {
        assumeTrue(Integer.getInteger("althing.effort", 1) > 1, "downloads clients: give -Dalthing.effort=2");
    }

    private List<String> install(String file, String client) throws IOException {
        if (file.endsWith(".py")) {
            String python = ForeignPrograms.pythonWith("pip").toString();
            tool("python3", "-m pip install -q --no-compile --target packages " + client);
            return List.of(python, file);
        } else if (file.endsWith(".js")) {
            String node = ForeignPrograms.find("node").toString();
            tool("npm", "install --silent --ignore-scripts --no-audit --prefix . " + client);
            return List.of(node, file);
        } else if (file.endsWith(".go")) {
            Files.writeString(folder.resolve("go.mod"), "module program\n\ngo 1.22\n\nrequire " + client);
            tool("go", "build -mod=mod -o program " + file);
            return List.of(folder.resolve("program").toString());
        }
        Files.writeString(folder.resolve("pom.xml"), POM.formatted((Object[]) client.split(":", 3)));
        tool("mvn", "-q dependency:build-classpath -Dmdep.outputFile=class-path");
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = Files.readString(folder.resolve("class-path")).strip();
        return List.of(java, "-ea", "-XX:TieredStopAtLevel=1", "--source", "25", "-cp", classPath, file);
    }

    private void tool(String name, String arguments) throws IOException {
        var words = Stream.concat(Stream.of(ForeignPrograms.find(name).toString()), Stream.of(arguments.split(" ")));
        inFolder(words.toList()).limit(LIMIT).run().orThrow();
    }

    private ChildProgram inFolder(List<String> words) {
        return ChildProgram.of(words)
                .in(folder)
                .environment(Map.of("PYTHONPATH", "packages", "NODE_PATH", "", "GONOSUMDB", "*"));
    }

    /// Returns the program, ready to run. `HOME` is set to the client's folder, so that the client
    /// writes its files there.
    public ChildProgram program(String... arguments) {
        return inFolder(command).arguments(arguments).environment("HOME", folder.toString());
    }

    /// Runs the program, which must succeed within two minutes, and returns its output.
    public String run(String... arguments) throws IOException {
        return program(arguments).limit(Duration.ofMinutes(2)).run().orThrow();
    }
}
