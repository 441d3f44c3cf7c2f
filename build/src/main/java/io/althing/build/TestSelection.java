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

    /// Matches the file names that Surefire treats as test classes.
    private static final String TEST_FILE = "(Test.*|.*Tests?|.*TestCase)\\.(java|kt)";

    /// The source file of a test class.
    ///
    /// @param source the source folder that contains the class's package
    /// @param file the path of the file, relative to `source`
    private record TestClass(MavenModule module, Path source, Path file) {
        String name() {
            return file.getFileName().toString().replaceFirst("\\..*", "");
        }
    }

    /// Selects the tests of some modules. The dependencies of these modules are built but not
    /// tested.
    ///
    /// @param list the file to which the selected classes are written for Surefire
    static TestSelection ofModules(List<MavenModule> selected, MavenModules modules, Path checkout, Path list)
            throws IOException {
        if (selected.equals(modules.all())) {
            return ALL;
        }
        String others = modules.all().stream()
                .filter(module -> !selected.contains(module))
                .map(MavenModule::folder)
                .collect(Collectors.joining(", "));
        return of(testClasses(selected, checkout), selected, list, "the tests of " + others);
    }

    /// Selects the tests whose sources are below some folders, whichever module compiles them.
    ///
    /// @param list the file to which the selected classes are written for Surefire
    /// @throws IllegalArgumentException if a folder has no tests
    static TestSelection ofFolders(List<String> folders, MavenModules modules, Path checkout, Path list)
            throws IOException {
        List<TestClass> all = testClasses(modules.all(), checkout);
        List<TestClass> classes = folders.stream()
                .flatMap(folder -> below(folder, all, checkout).stream())
                .toList();
        List<MavenModule> owners =
                classes.stream().map(TestClass::module).distinct().toList();
        return of(classes, owners, list, "the tests outside " + String.join(", ", folders));
    }

    private static List<TestClass> below(String folder, List<TestClass> all, Path checkout) {
        Path wanted = checkout.resolve(folder).normalize();
        if (!Files.isDirectory(wanted)) {
            throw new IllegalArgumentException("there is no folder " + folder + "; name one such as features/keys");
        }
        List<TestClass> classes = all.stream()
                .filter(each -> each.source().resolve(each.file()).startsWith(wanted))
                .toList();
        if (classes.isEmpty()) {
            throw new IllegalArgumentException(folder + " has no tests at this level; try --all");
        }
        return classes;
    }

    private static TestSelection of(List<TestClass> classes, List<MavenModule> modules, Path list, String leftOut)
            throws IOException {
        // Add a pattern that matches nothing, because Surefire runs all tests if the list is empty.
        List<String> patterns = Stream.concat(
                        classes.stream().map(each -> each.file().toString()), Stream.of("none"))
                .toList();
        Files.createDirectories(list.getParent());
        Files.write(list, patterns);
        return new TestSelection(List.of("-Dsurefire.includesFile=" + list, "-am", "-pl", folders(modules)), leftOut);
    }

    /// Selects test classes or methods by their names.
    ///
    /// @param names `CLASS` or `CLASS#METHOD`, with or without its package; commas separate several
    /// @throws IllegalArgumentException if there is no such class
    static TestSelection ofClass(String names, MavenModules modules, Path checkout) throws IOException {
        List<TestClass> classes = testClasses(modules.all(), checkout);
        List<MavenModule> owners = Stream.of(names.split(","))
                .flatMap(name -> ownersOf(name, classes).stream())
                .distinct()
                .toList();
        return new TestSelection(
                List.of("-Dtest=" + names, "-Dsurefire.failIfNoSpecifiedTests=false", "-am", "-pl", folders(owners)),
                "all other tests");
    }

    private static List<MavenModule> ownersOf(String name, List<TestClass> classes) {
        String wanted = name.replaceFirst("#.*", "").replaceFirst(".*\\.", "");
        List<MavenModule> owners = classes.stream()
                .filter(each -> each.name().equals(wanted))
                .map(TestClass::module)
                .distinct()
                .toList();
        if (owners.isEmpty()) {
            String similar = classes.stream()
                    .map(TestClass::name)
                    .filter(each -> each.toLowerCase(Locale.ROOT).contains(wanted.toLowerCase(Locale.ROOT)))
                    .collect(Collectors.joining(", "));
            throw new IllegalArgumentException(
                    "unknown test class " + wanted + (similar.isEmpty() ? "" : "; did you mean " + similar + "?"));
        }
        return owners;
    }

    /// Selects all tests of these modules, and builds no other module.
    static TestSelection ofLevel(MavenModules modules) {
        return new TestSelection(List.of("-pl", ".," + folders(modules.all())), "");
    }

    private static String folders(List<MavenModule> modules) {
        return modules.stream().map(MavenModule::folder).collect(Collectors.joining(","));
    }

    private static List<TestClass> testClasses(List<MavenModule> modules, Path checkout) throws IOException {
        List<TestClass> found = new ArrayList<>();
        for (MavenModule module : modules) {
            for (String folder : module.testSources()) {
                Path source = checkout.resolve(folder);
                if (Files.isDirectory(source)) {
                    try (Stream<Path> files = Files.walk(source)) {
                        files.filter(file -> file.getFileName().toString().matches(TEST_FILE))
                                .sorted()
                                .forEach(file -> found.add(new TestClass(module, source, source.relativize(file))));
                    }
                }
            }
        }
        return found;
    }
}
