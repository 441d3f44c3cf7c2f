package io.althing.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Remembers which compiled classes have passed static analysis.
///
/// Error Prone runs inside the compiler, and Maven does not compile a module whose classes are
/// current. `./althing up` and `./althing test` compile without Error Prone. Without this record, a
/// later run with analysis would therefore report success for code that was never analysed.
final class AnalysedClasses {
    private static final String STAMP = "target/analysed";

    private AnalysedClasses() {}

    /// Returns a regular expression for Error Prone's excluded paths. It matches generated sources, and
    /// all sources whose name is not that of a changed file. Names keep the expression short enough for
    /// a command line.
    static String allExcept(List<String> changedFiles) {
        String names = changedFiles.stream()
                .filter(file -> file.endsWith(".java"))
                .map(file -> file.substring(file.lastIndexOf('/') + 1, file.length() - ".java".length()))
                .map(name -> name.replaceAll("\\W", "."))
                .distinct()
                .collect(Collectors.joining("|"));
        return ".*/generated-sources/.*|(?!.*/(" + names + ")[.]java).*";
    }

    /// Forgets all earlier analyses, which may have left out unchanged files.
    static void forget(MavenModules modules, Path checkout) throws IOException {
        for (MavenModule module : modules.all()) {
            Files.deleteIfExists(checkout.resolve(module.folder()).resolve(STAMP));
        }
    }

    /// Deletes the main classes that were compiled without analysis, so that Maven compiles their
    /// modules again.
    static void deleteOthers(MavenModules modules, Path checkout) throws IOException {
        for (MavenModule module : modules.all()) {
            Path stamp = checkout.resolve(module.folder()).resolve(STAMP);
            FileTime analysed = Files.exists(stamp) ? Files.getLastModifiedTime(stamp) : FileTime.fromMillis(0);
            for (Path file : classFiles(module, checkout)) {
                if (Files.getLastModifiedTime(file).compareTo(analysed) > 0) {
                    Files.delete(file);
                }
            }
        }
    }

    /// Records that all existing classes have passed the analysis. Call this only after
    /// [#deleteOthers] and a successful build with analysis.
    static void record(MavenModules modules, Path checkout) throws IOException {
        for (MavenModule module : modules.all()) {
            Path stamp = checkout.resolve(module.folder()).resolve(STAMP);
            if (Files.isDirectory(checkout.resolve(module.folder()).resolve("target"))) {
                Files.deleteIfExists(stamp);
                Files.createFile(stamp);
            }
        }
    }

    private static List<Path> classFiles(MavenModule module, Path checkout) throws IOException {
        Path classes = checkout.resolve(module.folder()).resolve("target/classes");
        // The module api has only generated code, which is not analysed.
        if (!Files.isDirectory(classes) || module.folder().equals("api")) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(classes)) {
            return files.filter(file -> file.toString().endsWith(".class")).toList();
        }
    }
}
