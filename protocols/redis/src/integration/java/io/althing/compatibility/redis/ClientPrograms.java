package io.althing.compatibility.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

/// The parts of [KilledLeaderTest] for programs in other languages. Each gets the Sentinels as
/// arguments, prints `held`, goes on after a line of input, and prints `done`.
record ClientPrograms(Path folder, List<String> sentinels) {
    private static final String GO_MODULE = """
            module locks

            go 1.27

            require (
                github.com/go-redsync/redsync/v4 v4.18.1
                github.com/redis/go-redis/v9 v9.23.0
            )
            """;

    Callable<?> python() throws IOException {
        return start(ForeignPrograms.pythonWith("redis").toString(), copy("redis_py_locks.py"));
    }

    Callable<?> redlock() throws IOException {
        return start(ForeignPrograms.nodeWith("redlock").toString(), copy("redlock_locks.js"));
    }

    Callable<?> redsync() throws IOException {
        assumeTrue(Integer.getInteger("althing.effort", 1) > 1, "Go builds slowly: give -Dalthing.effort=2");
        Files.writeString(folder.resolve("go.mod"), GO_MODULE);
        ChildProgram.of(ForeignPrograms.find("go"), "build", "-o", "locks", copy("redsync_locks.go"))
                .in(folder)
                .environment(Map.of("GOFLAGS", "-mod=mod", "GONOSUMDB", "*"))
                .limit(Duration.ofMinutes(5))
                .run()
                .orThrow();
        return start(folder.resolve("locks").toString());
    }

    private String copy(String name) throws IOException {
        try (InputStream source = Objects.requireNonNull(ClientPrograms.class.getResourceAsStream(name))) {
            Files.copy(source, folder.resolve(name));
        }
        return folder.resolve(name).toString();
    }

    private Callable<?> start(String... command) throws IOException {
        Path errors = Files.createTempFile(folder, "errors", ".txt");
        Process program =
                ChildProgram.of(command).arguments(sentinels).errorsTo(errors).startPiped();
        KilledLeaderTest.closedLater(program::destroyForcibly);
        assertThat(program.inputReader().readLine())
                .as(Files.readString(errors))
                .isEqualTo("held");
        return () -> {
            program.outputWriter().append('\n').flush();
            return assertThat(program.inputReader().readLine())
                    .as(Files.readString(errors))
                    .isEqualTo("done");
        };
    }
}
