package io.althing.compatibility.consul;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// The tests of Consul's own client for Go, unchanged. They are in its published module.
class GoClientTest {
    private static final String MODULE = "github.com/hashicorp/consul/api";
    private static final String VERSION = "v1.34.5";

    /// With `all`, every test runs, and Go downloads the module if it is not in the module cache.
    static final boolean IS_SHORT = !System.getProperty("consul.tests", "short").equals("all");

    /// One test of each part of the API.
    private static final String SHORT = "TestAPI_(AgentServices|CatalogService|ClientCAS|ClientWatchGet|EventFireList"
            + "|HealthService|KVClientTxn|LockLockUnlock|PreparedQuery|SessionInfo)|TestKeyWatch";

    private static final Duration LIMIT = Duration.ofMinutes(8);

    /// Each test gives its member only 2 s to start, so the starts must not compete for the cores.
    private static final int PARALLEL = Runtime.getRuntime().availableProcessors();

    @TempDir
    private static Path programs;

    private static ConsulProgram consul;

    @TempDir
    Path folder;

    @BeforeAll
    static void createProgram() throws IOException {
        assumeTrue(
                !IS_SHORT || Integer.getInteger("althing.effort", 1) > 1, "Go builds slowly: give -Dalthing.effort=2");
        consul = new ConsulProgram(programs);
    }

    @AfterAll
    static void closeProgram() throws IOException {
        if (consul != null) {
            consul.close();
        }
    }

    @TestFactory
    List<DynamicTest> requests() throws IOException {
        return run(MODULE);
    }

    @TestFactory
    List<DynamicTest> watches() throws IOException {
        return run(MODULE + "/watch");
    }

    private List<DynamicTest> run(String name) throws IOException {
        GoTests.Compiled compiled = GoTests.compile(folder, MODULE, VERSION, name, IS_SHORT);
        assumeTrue(
                compiled.problem().isEmpty(),
                () -> "Go and its module " + MODULE + "@" + VERSION + " are needed: " + compiled.problem());
        Map<String, String> skipped = skipped();
        List<String> names = compiled.tests().names().stream()
                .filter(test -> !skipped.containsKey(test))
                .filter(test -> test.matches(System.getProperty("consul.only", IS_SHORT ? SHORT : ".*")))
                .toList();
        GoTests.Results results = compiled.tests().run(names, programs, PARALLEL, LIMIT);
        Path output = Path.of("target", "go-tests-of-" + Path.of(name).getFileName() + ".txt");
        Files.createDirectories(output.getParent());
        Files.writeString(output, results.output());
        List<DynamicTest> tests = new ArrayList<>();
        for (String test : names) {
            String result = results.byTest().getOrDefault(test, "no result");
            tests.add(DynamicTest.dynamicTest(
                    test, () -> assertEquals("PASS", result, "the output is in " + output.toAbsolutePath())));
        }
        return tests;
    }

    /// Tests that do not apply, with the reason. Each line of the file has both.
    private static Map<String, String> skipped() throws IOException {
        Map<String, String> reasons = new TreeMap<>();
        String text = new String(
                Objects.requireNonNull(GoClientTest.class.getResourceAsStream("skipped-go-tests.txt"))
                        .readAllBytes(),
                StandardCharsets.UTF_8);
        text.lines().filter(line -> line.startsWith("Test")).forEach(line -> {
            String[] parts = line.split(" +", 2);
            reasons.put(parts[0], parts[1]);
        });
        return reasons;
    }
}
