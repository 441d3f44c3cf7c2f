package io.althing.client.suite;

import io.althing.client.suite.Scenario.Stop;
import io.althing.testkit.peer.GoBuild;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The SDKs that the suite tests.
enum Sdk {
    JAVA,
    PYTHON,
    ASYNCIO,
    GO;

    private static final Path PYTHON_FOLDER =
            Path.of("../../sdk/python").toAbsolutePath().normalize();

    /// The interpreter; null until it has generated the code of the API.
    private static Path python;

    /// Returns all SDKs, or those that a property such as `-Dsuite.sdks=java,go` names.
    static List<Sdk> selected() {
        String names = System.getProperty("suite.sdks");
        return names == null
                ? List.of(values())
                : Stream.of(names.toUpperCase(Locale.ROOT).split(",", -1))
                        .map(Sdk::valueOf)
                        .toList();
    }

    /// Returns whether this stop ends the driver without stopping its consumers. The cluster sees a
    /// crash then, which may cost a message an attempt.
    boolean crashesAt(Stop stop) {
        return switch (stop) {
            case Stop.Orderly _ -> false;
            case Stop.Exit(String how) -> this == GO || how.equals("halt");
            case Stop.Signal(String name) -> this != JAVA && name.equals("TERM");
            case Stop.Kill() -> true;
        };
    }

    /// Builds the driver, and returns its program. Skips the test if the language is not installed.
    ChildProgram driver() throws IOException {
        return switch (this) {
            case JAVA -> ChildProgram.smallJvm(JavaDriver.class.getName()).shortLived();
            case PYTHON -> python("blocking");
            case ASYNCIO -> python("asyncio");
            case GO -> go();
        };
    }

    /// Creates a file for the standard error of one driver. It stays in `target` after the test.
    /// Test classes run at the same time in several JVMs, so each call creates a file of its own.
    Path createLog() throws IOException {
        return Files.createTempFile(Path.of("target"), "driver-" + this + "-", ".log");
    }

    private static ChildProgram go() throws IOException {
        ForeignPrograms.find("go");
        Path program = Path.of("../../target/foreign/go/althing-go-driver")
                .toAbsolutePath()
                .normalize();
        GoBuild.build(Path.of("../../sdk/go/internal/driver"), program);
        return ChildProgram.of(program);
    }

    private static ChildProgram python(String form) throws IOException {
        if (python == null) {
            Path found = ForeignPrograms.pythonWith("grpc_tools");
            ChildProgram.of(found, "generate.py").in(PYTHON_FOLDER).run().orThrow();
            python = found;
        }
        String libraries = System.getenv().getOrDefault("PYTHONPATH", "");
        return ChildProgram.of(python, PYTHON_FOLDER.resolve("tests/driver.py").toString(), form)
                .environment("PYTHONPATH", PYTHON_FOLDER.resolve("src") + File.pathSeparator + libraries);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
