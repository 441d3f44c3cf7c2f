package io.althing.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Remembers which compiled classes have passed static analysis.
///
/// Error Prone runs inside the compiler, and Maven does not compile a module whose classes are
/// current. `./althing up` and `./althing test` compile without Error Prone. Without this record, a
/// later run with analysis would therefore report success for code that was never analysed.
final class AnalysedClasses {
    private static final String STAMP = "target/analysed";
    private static final String GENERATED = ".*/generated-sources/.*";
    /// Linux limits one argument of a program to 128 KiB.
    private static final int MAX_EXPRESSION_LENGTH = 100_000;

    private AnalysedClasses() {}

    /// Returns a regular expression for Error Prone's excluded paths. It matches generated sources, and
    /// all sources whose name is not that of a changed file. If so many files have changed that the
    /// expression would not fit on a command line, it matches only the generated sources.
    static String allExcept(List<String> changedFiles) {
        List<String> names = changedFiles.stream()
                .filter(file -> file.endsWith(".java") && !file.contains("/src/test/"))
                .map(file -> file.substring(file.lastIndexOf('/') + 1, file.length() - "java".length()))
                .toList();
        String excluded = GENERATED + "|.*/" + otherBeginning(names) + "[^/]*";
        return excluded.length() <= MAX_EXPRESSION_LENGTH ? excluded : GENERATED;
    }

    /// Returns an expression that matches a file name up to the first character in which it differs from
    /// all of `names`. Error Prone's regular expressions have no negative lookahead, which would be simpler.
    private static String otherBeginning(List<String> names) {
        Map<Character, List<String>> restsByFirst = new TreeMap<>();
        names.forEach(name -> restsByFirst
                .computeIfAbsent(name.charAt(0), _ -> new ArrayList<>())
                .add(name.substring(1)));
        StringBuilder firsts = new StringBuilder();
        StringBuilder laterDifferences = new StringBuilder();
        restsByFirst.forEach((first, rests) -> {
            String literal = Character.isLetterOrDigit(first) ? first.toString() : "\\x%02x".formatted((int) first);
            firsts.append(literal);
            if (!rests.contains("")) {
                laterDifferences.append('|').append(literal).append(otherBeginning(rests));
            }
        });
        return "(?:[^/" + firsts + "]" + laterDifferences + ")";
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
