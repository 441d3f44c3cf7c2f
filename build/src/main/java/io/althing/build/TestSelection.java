package io.althing.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The tests to run.
///
/// @param maven the arguments for Maven that select them
/// @param leftOut describes the tests that do not run; empty if all run
record TestSelection(List<String> maven, String leftOut) {
    static final TestSelection ALL = new TestSelection(List.of(), "");

    /// The names by which Surefire identifies a test class.
    private static final String TEST_FILE = "(Test.*|.*Tests?|.*TestCase)\\.(java|kt)";

    /// Selects the tests of modules. Modules that these need are built, but not tested.
    ///
    /// @param list a file to write, which Surefire reads
    static TestSelection of(List<MavenModule> selected, MavenModules mavenModules, Path checkout, Path list)
            throws IOException {
        if (selected.equals(mavenModules.all())) {
            return ALL;
        }
        List<String> classes = new ArrayList<>();
        for (MavenModule mavenModule : selected) {
            testFiles(checkout, mavenModule).forEach((file -> classes.add(file.toString())));
        }
        // Without any pattern Surefire would run all tests.
        classes.add("none");
        Files.createDirectories(list.getParent());
        Files.write(list, classes);
        String others = mavenModules.all().stream()
                .filter(mavenModule -> !selected.contains(mavenModule))
                .map(MavenModule::folder)
                .collect(Collectors.joining(", "));
        return new TestSelection(
                List.of("-Dsurefire.includesFile=" + list, "-am", "-pl", folders(selected)), "the tests of " + others);
    }

    private static String folders(List<MavenModule> mavenModules) {
        return mavenModules.stream().map(MavenModule::folder).collect(Collectors.joining(","));
    }

    /// Returns the files of test classes below their source folder.
    private static List<Path> testFiles(Path checkout, MavenModule mavenModule) throws IOException {
        List<Path> found = new ArrayList<>();
        for (String language : List.of("java", "kotlin")) {
            Path sources =
                    checkout.resolve(mavenModule.folder()).resolve("src/test").resolve(language);
            if (Files.isDirectory(sources)) {
                try (Stream<Path> files = Files.walk(sources)) {
                    files.filter(file -> file.getFileName().toString().matches(TEST_FILE))
                            .map(sources::relativize)
                            .sorted()
                            .forEach(found::add);
                }
            }
        }
        return found;
    }

    /// Selects one test class, or one method of it.
    ///
    /// @param name `CLASS` or `CLASS#METHOD`, with or without its package
    /// @throws IllegalArgumentException if there is no such class
    static TestSelection of(String name, MavenModules mavenModules, Path checkout) throws IOException {
        String wanted = name.replaceFirst("#.*", "").replaceFirst(".*\\.", "");
        List<MavenModule> having = new ArrayList<>();
        List<String> similar = new ArrayList<>();
        for (MavenModule mavenModule : mavenModules.all()) {
            for (Path file : testFiles(checkout, mavenModule)) {
                String found = file.getFileName().toString().replaceFirst("\\..*", "");
                if (found.equals(wanted)) {
                    having.add(mavenModule);
                } else if (found.toLowerCase(Locale.ROOT).contains(wanted.toLowerCase(Locale.ROOT))) {
                    similar.add(found);
                }
            }
        }
        if (having.isEmpty()) {
            throw new IllegalArgumentException("unknown test class " + wanted
                    + (similar.isEmpty() ? "" : "; did you mean " + String.join(", ", similar) + "?"));
        }
        return new TestSelection(
                List.of(
                        "-Dtest=" + name,
                        "-Dsurefire.failIfNoSpecifiedTests=false",
                        "-Dspotless.check.skip",
                        "-am",
                        "-pl",
                        folders(having)),
                "all other tests, and the formatting of the code");
    }
}
