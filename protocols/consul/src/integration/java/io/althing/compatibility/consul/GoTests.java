package io.althing.compatibility.consul;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The tests of a package of Go, compiled from a published module.
final class GoTests {
    private static final Pattern RESULT =
            Pattern.compile("^--- (PASS|FAIL|SKIP): (\\w+) \\((.*)\\)$", Pattern.MULTILINE);
    private static final Duration BUILD_LIMIT = Duration.ofMinutes(5);

    private final Path folder;
    private final Path program;

    private GoTests(Path folder) {
        this.folder = folder;
        this.program = folder.resolve("package.test");
    }

    /// Compiles the tests.
    ///
    /// @param folder an empty folder
    /// @param name of the package, which is in the module
    /// @param isOffline whether modules come only from the module cache
    static Compiled compile(Path folder, String module, String version, String name, boolean isOffline)
            throws IOException {
        Files.writeString(folder.resolve("go.mod"), "module tests\n\ngo 1.25\n\nrequire " + module + " " + version);
        Files.writeString(folder.resolve("tests.go"), "package tests\n\nimport _ \"" + name + "\"\n");
        Map<String, String> environment = new TreeMap<>(Map.of("GOFLAGS", "-mod=mod", "GONOSUMDB", "*"));
        if (isOffline) {
            environment.put("GOPROXY", "off");
        }
        GoTests tests = new GoTests(folder);
        RunningProgram build;
        try {
            build = ChildProgram.of(ForeignPrograms.find("go"), "test", "-c", "-o", tests.program.toString(), name)
                    .in(folder)
                    .environment(environment)
                    .start();
        } catch (IOException e) {
            return new Compiled(tests, e.getMessage());
        }
        return new Compiled(tests, build.killAfter(BUILD_LIMIT).exitCode() == 0 ? "" : build.output());
    }

    /// @param problem why the tests cannot run, or empty
    record Compiled(GoTests tests, String problem) {}

    /// The names of all tests of the package.
    List<String> names() throws IOException {
        return output(List.of("-test.list=."), Map.of(), BUILD_LIMIT)
                .lines()
                .filter(line -> line.startsWith("Test"))
                .toList();
    }

    /// Runs tests side by side.
    ///
    /// @param path is searched first for the programs that the tests start
    Results run(List<String> names, Path path, int parallel, Duration limit) throws IOException {
        String output = output(
                List.of(
                        "-test.v",
                        "-test.parallel=" + parallel,
                        "-test.timeout=" + limit.toSeconds() + "s",
                        "-test.run=^(" + String.join("|", names) + ")$"),
                Map.of("PATH", path + ":" + System.getenv("PATH")),
                limit.plusSeconds(30));
        Map<String, String> byTest = new TreeMap<>();
        Matcher matcher = RESULT.matcher(output);
        while (matcher.find()) {
            byTest.put(matcher.group(2), matcher.group(1));
        }
        return new Results(byTest, output);
    }

    /// @param byTest `PASS`, `FAIL` or `SKIP`; a test that did not end is missing
    /// @param output of all tests
    record Results(Map<String, String> byTest, String output) {}

    private String output(List<String> flags, Map<String, String> environment, Duration limit) throws IOException {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(flags);
        return ChildProgram.of(command)
                .in(folder)
                .environment(environment)
                .start()
                .killAfter(limit)
                .output();
    }
}
