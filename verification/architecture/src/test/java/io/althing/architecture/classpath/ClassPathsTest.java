package io.althing.architecture.classpath;

import static io.althing.architecture.classpath.Gap.MICROMETER;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.architecture.classpath.ClassPath.Reference;
import io.althing.tasks.node.ProcessLauncher;
import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Checks that each class path that users get contains all classes that our code on it refers to.
/// Other tests cannot notice a missing jar, because they run with a longer class path.
class ClassPathsTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path PROGRAM = ROOT.resolve("programs/server/target/althing");

    /// Patterns for the classes at which a check starts.
    private static final String ALL = ".*";

    private static final String CTL = "io.althing.(server.(Ctl|Launcher)Main|cli.*|stacks.*)";
    private static final String DEMO = "io.althing.example.demo.(?!job).*";
    private static final String DEMO_JOB = "io.althing.example.demo.job.*";
    private static final String PLUGIN = "io.althing.example.todo.*";
    private static final String WORKER = "io.althing.tasks.(?!cluster).*|io.ray.runtime.*";

    /// The jar in a line of Maven's `dependency:list`, unless the library is optional.
    private static final Pattern LISTED_JAR = Pattern.compile(":(?:compile|runtime):(.*?\\.jar)(?!.*\\(optional\\))");

    @TestFactory
    Stream<DynamicTest> theProgramHasItsClasses() throws IOException {
        // A run of one folder or class assembles the program only with --all.
        if (Boolean.getBoolean("program.skip")) {
            return Stream.empty();
        }
        Path server = PROGRAM.resolve("althing.jar");
        Path ctl = PROGRAM.resolve("ctl.jar");
        Path demo = ROOT.resolve("examples/demo/target/demo/demo.jar");
        List<Path> tasks = listed(PROGRAM.resolve("tasks.classpath"));
        return Stream.of(
                check("althing.jar", List.of(server), ALL, MICROMETER),
                check("a plugin", List.of(server, jarOf("examples/todo")), PLUGIN, List.of()),
                check("ctl.jar", List.of(ctl), CTL, Gap.join(Gap.CTL, MICROMETER)),
                check("tasks.classpath", tasks, ALL, MICROMETER),
                check("the demo's job", join(demo, tasks), DEMO_JOB, List.of()),
                check("the demo in an archive", List.of(demo, ctl), DEMO, Gap.FOREIGN_CLIENTS));
    }

    /// Without a cluster, a worker gets the job's code and only a few jars of the driver.
    @Test
    void aWorkerHasItsClasses() throws IOException {
        List<Path> jars = ProcessLauncher.libraries().stream().map(Path::of).toList();
        assertComplete("a worker", jars, WORKER, List.of());
    }

    @TestFactory
    Stream<DynamicTest> theToolsOfACheckoutHaveTheirClasses() throws IOException {
        Path demo = ROOT.resolve("examples/demo/target/demo");
        return Stream.of(
                check("demo", join(demo.resolve("demo.jar"), listed(demo.resolve("class-path"))), ALL, Gap.DEMO_JOB),
                tool("examples/target/examples/examples.jar", MICROMETER),
                tool("examples/spring/target/example/example.jar", Gap.SPRING_APPLICATION),
                tool("examples/transfer/target/transfer/transfer.jar", Gap.TEST_KIT),
                tool("verification/bench/target/bench/bench.jar", Gap.TEST_KIT),
                tool("verification/chaos/target/chaos/chaos.jar", Gap.TEST_KIT),
                tool("verification/simulation/target/simulation/simulation.jar", Gap.join(Gap.S3, MICROMETER)));
    }

    @TestFactory
    Stream<DynamicTest> publishedLibrariesBringTheirClasses() throws IOException {
        return Stream.of(
                library("sdk/java", MICROMETER),
                library("sdk/kafka", MICROMETER),
                library("sdk/kotlin", MICROMETER),
                library("sdk/tasks", MICROMETER),
                library("sdk/spring/starter", Gap.SPRING),
                library("verification/embedded", Gap.EMBEDDED),
                library("verification/testkit", Gap.TEST_KIT));
    }

    private static DynamicTest tool(String jar, List<Gap> gaps) {
        return check(jar, List.of(ROOT.resolve(jar)), ALL, gaps);
    }

    private static DynamicTest library(String module, List<Gap> gaps) throws IOException {
        List<Path> libraries = LISTED_JAR
                .matcher(Files.readString(ROOT.resolve(module).resolve("target/published-libraries")))
                .results()
                .map(jar -> Path.of(jar.group(1)))
                .toList();
        return check(module, join(jarOf(module), libraries), ALL, gaps);
    }

    private static DynamicTest check(String name, List<Path> jars, String start, List<Gap> gaps) {
        return DynamicTest.dynamicTest(name, () -> assertComplete(name, jars, start, gaps));
    }

    /// Checks the classes whose names match `start`, and all classes of ours that they lead to.
    private static void assertComplete(String name, List<Path> jars, String start, List<Gap> gaps) throws IOException {
        List<Reference> missing;
        try (var path = new ClassPath()) {
            for (Path jar : jars) {
                path.add(jar);
            }
            missing = path.missing(Pattern.compile(start).asMatchPredicate());
        }
        Set<String> findings = new TreeSet<>();
        missing.stream()
                .filter(reference -> gaps.stream().noneMatch(gap -> gap.covers(reference)))
                .forEach(reference -> findings.add(reference + " is missing; add its jar, or declare a Gap"));
        gaps.stream()
                .filter(gap -> missing.stream().noneMatch(gap::covers))
                .forEach(gap -> findings.add(gap + " matches no missing class; remove it"));
        assertThat(findings)
                .withFailMessage(() -> "The class path of " + name + ":\n  " + String.join("\n  ", findings))
                .isEmpty();
    }

    /// Reads a file with a class path. Relative entries start at the file's folder.
    private static List<Path> listed(Path file) throws IOException {
        return Stream.of(Files.readString(file).split(File.pathSeparator))
                .map(entry -> file.resolveSibling(entry.strip()))
                .toList();
    }

    private static Path jarOf(String module) throws IOException {
        Path target = ROOT.resolve(module).resolve("target");
        var artifact = new Properties();
        try (Reader in = Files.newBufferedReader(target.resolve("maven-archiver/pom.properties"))) {
            artifact.load(in);
        }
        return target.resolve(artifact.get("artifactId") + "-" + artifact.get("version") + ".jar");
    }

    private static List<Path> join(Path jar, List<Path> libraries) {
        return Stream.concat(Stream.of(jar), libraries.stream()).toList();
    }
}
