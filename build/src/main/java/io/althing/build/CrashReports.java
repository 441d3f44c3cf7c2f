package io.althing.build;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the crash reports that test JVMs have written to the modules' folders. Maven itself prints
/// only the exit code of a crashed JVM.
final class CrashReports {
    private static final String FILES = "hs_err_pid*.log";
    private static final String FRAMES = "Native frames:";
    private static final int FRAMES_MAX = 25;

    private CrashReports() {}

    /// Returns the stack of the failed thread from each report that was written since `start`;
    /// empty if there is none.
    static String since(FileTime start, Path checkout) throws IOException {
        StringBuilder text = new StringBuilder();
        for (MavenModule module : MavenModules.of(checkout).all()) {
            try (DirectoryStream<Path> reports = Files.newDirectoryStream(checkout.resolve(module.folder()), FILES)) {
                for (Path report : reports) {
                    if (Files.getLastModifiedTime(report).compareTo(start) >= 0) {
                        text.append("A JVM crashed: see %s%n".formatted(checkout.relativize(report)))
                                .append(stack(report));
                    }
                }
            }
        }
        return text.toString();
    }

    private static String stack(Path report) throws IOException {
        try (Stream<String> lines = Files.lines(report, StandardCharsets.ISO_8859_1)) {
            return lines.dropWhile(line -> !line.startsWith(FRAMES))
                    .takeWhile(line -> !line.isBlank())
                    .limit(FRAMES_MAX)
                    .map(line -> "  %.160s%n".formatted(line))
                    .collect(Collectors.joining());
        }
    }
}
