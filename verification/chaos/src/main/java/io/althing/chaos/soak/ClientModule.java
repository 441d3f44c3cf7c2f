package io.althing.chaos.soak;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.soak.SoakProgram;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A module of integration tests that contains [io.althing.testkit.soak.SoakClient]s. The client
/// libraries cannot share one class path, so the clients of each module run in their own process.
///
/// @param classPath the compiled tests of the module, and their libraries
/// @param classNames the classes of the clients
record ClientModule(Path folder, String classPath, List<String> classNames) {
    /// The file in which the launcher has listed the libraries of a module's tests.
    private static final String LIBRARIES = "target/test-class-path";

    /// Returns the modules `verification/integration*` of a checkout.
    ///
    /// @throws IllegalStateException if the tests of a module have not been compiled
    static List<ClientModule> findAll(Path checkout) throws IOException {
        List<ClientModule> modules = new ArrayList<>();
        try (Stream<Path> folders = Files.list(checkout.toAbsolutePath().resolve("verification"))) {
            for (Path folder : folders.sorted().toList()) {
                if (folder.getFileName().toString().startsWith("integration")) {
                    modules.add(in(folder));
                }
            }
        }
        return modules;
    }

    private static ClientModule in(Path folder) throws IOException {
        Path classes = folder.resolve("target/test-classes");
        if (!Files.exists(folder.resolve(LIBRARIES)) || !Files.exists(classes)) {
            throw new IllegalStateException("the clients in " + folder
                    + " are not built: start the test with ./althing chaos --soak, which builds them");
        }
        try (Stream<Path> files = Files.walk(classes)) {
            List<String> classNames = files.map(file -> classes.relativize(file).toString())
                    .filter(file -> file.endsWith("SoakClient.class"))
                    .map(file -> file.replace(".class", "").replace(File.separatorChar, '.'))
                    .sorted()
                    .toList();
            String libraries = Files.readString(folder.resolve(LIBRARIES)).strip();
            return new ClientModule(folder, classes + File.pathSeparator + libraries, classNames);
        }
    }

    /// Returns the program that runs the clients. It runs in the module's folder, as the tests do.
    ChildProgram program() {
        return ChildProgram.jdk("java", "-cp", classPath, SoakProgram.class.getName())
                .arguments(classNames)
                .jvmOptions(
                        "-Xmx384m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow")
                .in(folder);
    }
}
