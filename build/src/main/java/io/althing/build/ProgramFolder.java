package io.althing.build;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/// Creates the folder that an archive contains: the program, the launcher and documentation. The
/// ahead-of-time cache is left out, because it fits only one build of the JDK. A release adds
/// it together with the runtime.
public final class ProgramFolder {
    /// The platform of a folder that has the native libraries of all platforms.
    public static final String ANY_PLATFORM = "any";

    private static final int MISUSED = 2;
    private static final String PROGRAM = "programs/server/target/althing/";

    /// The files of the checkout that go into the top of the folder.
    private static final List<String> TOP_FILES = List.of(
            "LICENSE",
            "ops/archive/README.md",
            "examples/demo/target/demo/demo.jar",
            PROGRAM + "althing.jar",
            PROGRAM + "ctl.jar",
            PROGRAM + "ctl-libraries.jar",
            PROGRAM + "tasks.classpath",
            PROGRAM + "default-heap.sh",
            PROGRAM + "jvm.options");

    private ProgramFolder() {}

    /// Creates the folder for `./althing dist`.
    ///
    /// @param arguments the checkout, a platform such as `linux-x86_64`, and the new folder
    public static void main(String[] arguments) throws IOException {
        try {
            create(Path.of(arguments[0]), arguments[1], Path.of(arguments[2]));
        } catch (IllegalArgumentException e) {
            System.err.println("althing: " + e.getMessage());
            System.exit(MISUSED);
        }
    }

    /// Creates the folder from a checkout in which Maven has built the program and the demo.
    ///
    /// @throws IllegalArgumentException if the platform is unknown
    public static void create(Path checkout, String platform, Path folder) throws IOException {
        for (String file : TOP_FILES) {
            copy(checkout.resolve(file), folder);
        }
        copy(checkout.resolve("althing"), folder.resolve("bin"));
        for (String file : List.of("althing.service", "althing.env")) {
            copy(checkout.resolve("ops/systemd").resolve(file), folder.resolve("systemd"));
        }
        Path lib = Files.createDirectory(folder.resolve("lib"));
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(checkout.resolve(PROGRAM + "lib"), "*.jar")) {
            for (Path jar : jars) {
                Files.createLink(lib.resolve(jar.getFileName()), jar);
            }
        }
        NativeLibraries.keepOnly(platform, folder);
        Files.writeString(folder.resolve("VERSION"), version(checkout) + "\n");
        try (PrintStream notices = new PrintStream(folder.resolve("NOTICES").toFile(), StandardCharsets.UTF_8)) {
            LicenseNotices.print(libraries(checkout), notices);
        }
        writeCompletion(folder);
    }

    /// Returns the version in the root POM.
    public static String version(Path checkout) throws IOException {
        return Pom.read(checkout.resolve("pom.xml")).text("/project/version");
    }

    /// Returns the jars of the program's `lib`, at the places from which Maven has copied them.
    public static List<Path> libraries(Path checkout) throws IOException {
        return Pom.jarsIn(checkout.resolve("programs/server/target/libraries"));
    }

    /// Keeps the time of the file, which the launcher compares with that of the ahead-of-time cache.
    private static void copy(Path file, Path folder) throws IOException {
        Files.copy(
                file, Files.createDirectories(folder).resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
    }

    private static void writeCompletion(Path folder) throws IOException {
        Path script = Files.createDirectory(folder.resolve("completion")).resolve("althing.sh");
        Process ctl = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "@" + folder.resolve("jvm.options"),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-jar",
                        folder.resolve("althing.jar").toString(),
                        "ctl",
                        "completion",
                        "bash")
                .redirectOutput(script.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            if (ctl.waitFor() != 0) {
                throw new IOException("ctl has not written the script for the shell's completion");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for ctl");
        }
    }
}
