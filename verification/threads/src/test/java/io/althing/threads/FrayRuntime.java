package io.althing.threads;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A Java runtime whose threads Fray controls. Fray must instrument the classes of the JDK too, so
/// this class links a runtime of its own, and keeps it for later runs.
final class FrayRuntime {
    private static final Duration TIME_MAX = Duration.ofMinutes(30);
    private static final String JDK_MODULES =
            "java.base,java.instrument,java.logging,java.rmi,jdk.jfr,jdk.management,jdk.unsupported";
    private static final String PLUGIN_JARS =
            "(fray-(instrumentation-(jdk|base)|runtime)|asm(-[a-z]+)?|kotlin-(stdlib|reflect))-[0-9.]+jar";

    private final Path home;

    private FrayRuntime(Path home) {
        this.home = home;
    }

    /// Returns the runtime below this folder, and links it first if it does not exist.
    static FrayRuntime in(Path folder) throws IOException {
        Path plugin = Path.of(jars("fray-instrumentation-jdk-.*"));
        Path home = folder.resolve(
                Runtime.version() + "-" + plugin.getParent().getFileName() + "-" + JDK_MODULES.hashCode());
        if (!Files.exists(home)) {
            Path linked = folder.resolve("linking");
            FileTrees.delete(linked);
            ChildProgram.jdk(
                            "jlink",
                            "-J-XX:TieredStopAtLevel=1",
                            "-J-javaagent:" + plugin,
                            "-J--module-path=" + jars(PLUGIN_JARS),
                            "-J--add-modules=org.pastalab.fray.instrumentation.jdk",
                            "--add-modules=" + JDK_MODULES,
                            "--output=" + linked,
                            "--fray-instrumentation")
                    .limit(TIME_MAX)
                    .run()
                    .orThrow();
            try (InputStream agent = FrayRuntime.class.getResourceAsStream("/libjvmti.so")) {
                Files.copy(Objects.requireNonNull(agent), linked.resolve("libjvmti.so"));
            }
            Files.move(linked, home);
        }
        return new FrayRuntime(home.toAbsolutePath());
    }

    /// Explores a scenario in a new JVM. The exit code is 1 if an interleaving has failed.
    ///
    /// @param patched a folder with classes that replace those of the product; may be empty
    ChildProgram.Result explore(Scenario scenario, int runs, Path patched) throws IOException {
        // Logging is left out, because its locks would add points at which Fray switches threads.
        String classPath = patched + File.pathSeparator + jars("(?!.*(slf4j|logback)).*");
        return ChildProgram.of(home.resolve("bin/java"))
                .arguments("-ea", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
                .arguments("-agentpath:" + home.resolve("libjvmti.so"))
                .arguments("-javaagent:" + jars("fray-instrumentation-agent-.*"))
                .arguments("-cp", classPath, Exploration.class.getName())
                .arguments(List.of(
                        scenario.name(),
                        Integer.toString(runs),
                        home.resolveSibling("report").toString()))
                .limit(TIME_MAX)
                .run();
    }

    /// Returns the entries of this JVM's class path whose file names match, as a class path.
    private static String jars(String names) {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> Path.of(entry).getFileName().toString().matches(names))
                .collect(Collectors.joining(File.pathSeparator));
    }
}
