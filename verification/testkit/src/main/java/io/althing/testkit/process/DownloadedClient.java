package io.althing.testkit.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// One version of a client library in a folder of its own, with a program that uses it.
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

    /// Downloads the client. Skips the calling test if the language is not installed.
    ///
    /// @param file the name of the program, whose ending tells the language
    /// @param source the program. In Go, `"CLIENT` stands for the path of the client's module
    /// @param client as pip, npm, `go.mod` or Maven name a version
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

    /// Returns the command of the program. What the client writes to its home goes to the folder.
    public ChildProgram program(String... arguments) {
        return inFolder(command).arguments(arguments).environment("HOME", folder.toString());
    }

    /// Runs the program, which must succeed within two minutes, and returns its output.
    public String run(String... arguments) throws IOException {
        return program(arguments).limit(Duration.ofMinutes(2)).run().orThrow();
    }
}
