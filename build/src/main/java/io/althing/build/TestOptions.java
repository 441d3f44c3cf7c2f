package io.althing.build;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The arguments of `./althing test`.
///
/// @param isStrict whether an unexpected skip fails a run with `--all`; without `--all` it always
///     does
/// @param hasAnalysis whether static analysis and the check of the formatting run too
/// @param hasCoverage whether to measure which lines the tests execute
/// @param isVerbose whether to print all output of Maven and of the tests, instead of writing it to
///     files
/// @param maven the arguments that are passed on to Maven
record TestOptions(
        Scope scope,
        Level level,
        boolean isStrict,
        boolean hasAnalysis,
        boolean hasCoverage,
        boolean isVerbose,
        List<String> maven) {
    /// The kinds of tests that run.
    enum Level {
        /// The tests without a tag, which need no other program.
        PLAIN,
        /// Also the tests with real clients, other systems and processes.
        ALL,
        /// Only the tests with the tag `thorough`.
        THOROUGH
    }

    /// The part of the checkout to test.
    sealed interface Scope {}

    record Everything() implements Scope {}

    record ChangedSince(String revision) implements Scope {}

    record OneClass(String name) implements Scope {}

    record Folders(List<String> paths) implements Scope {}

    /// Maven's options that take their value from the next argument.
    private static final Set<String> WITH_VALUE = Set.of("-pl", "-rf", "-P", "-s", "-T", "-D");

    /// Parses the arguments of `./althing test`.
    ///
    /// @throws IllegalArgumentException if a value is missing, or if more than one of `--changed`,
    ///     `--only` and folders is given
    static TestOptions parse(List<String> arguments) {
        List<Scope> scopes = new ArrayList<>();
        List<String> folders = new ArrayList<>();
        List<String> maven = new ArrayList<>();
        List<String> rest = new ArrayList<>(arguments);
        boolean isAll = rest.removeIf("--all"::equals);
        boolean isThorough = rest.removeIf("--thorough"::equals);
        boolean isVerbose = rest.removeIf("--verbose"::equals);
        boolean isStrict = rest.removeIf("--strict"::equals);
        boolean hasAnalysis = rest.removeIf("--analysis"::equals);
        boolean hasCoverage = rest.removeIf("--coverage"::equals);
        while (!rest.isEmpty()) {
            String argument = rest.removeFirst();
            boolean hasValue = !rest.isEmpty() && !rest.getFirst().startsWith("-");
            if (argument.equals("--changed")) {
                scopes.add(new ChangedSince(hasValue ? rest.removeFirst() : "HEAD"));
            } else if (argument.equals("--only")) {
                if (!hasValue) {
                    throw new IllegalArgumentException("--only needs the name of a test class, such as QuorumTest");
                }
                scopes.add(new OneClass(rest.removeFirst()));
            } else if (!argument.startsWith("-")) {
                folders.add(argument);
            } else {
                maven.add(argument);
                if (hasValue && WITH_VALUE.contains(argument)) {
                    maven.add(rest.removeFirst());
                }
            }
        }
        if (!folders.isEmpty()) {
            scopes.add(new Folders(List.copyOf(folders)));
        }
        if (scopes.size() > 1) {
            throw new IllegalArgumentException("give only one of --changed, --only and folders");
        }
        Scope scope = scopes.isEmpty() ? new Everything() : scopes.getFirst();
        Level level = isThorough ? Level.THOROUGH : isAll || scope instanceof OneClass ? Level.ALL : Level.PLAIN;
        hasAnalysis |= scope instanceof ChangedSince || (level == Level.ALL && scope instanceof Everything);
        return new TestOptions(scope, level, isStrict, hasAnalysis, hasCoverage, isVerbose, List.copyOf(maven));
    }

    /// Returns whether the run has only tests that need no other program.
    boolean isPlain() {
        return level == Level.PLAIN;
    }

    /// Returns whether the run is for some folders or one class.
    boolean isNarrow() {
        return scope instanceof Folders || scope instanceof OneClass;
    }

    /// Returns the properties for Maven that select the tests of this level. The root POM explains
    /// them.
    List<String> levelProperties() {
        String withThorough = "-Dtests.excluded=jazzer";
        boolean hasEffort = maven.stream().anyMatch(argument -> argument.startsWith("-Dalthing.effort="));
        return switch (level) {
            case PLAIN -> List.of("-Dtests.extended.skip=true");
            case ALL -> hasEffort || scope instanceof OneClass ? List.of(withThorough) : List.of();
            case THOROUGH -> List.of("-Dtests.plain.skip=true", "-Dtests.extended.tags=thorough", withThorough);
        };
    }
}
