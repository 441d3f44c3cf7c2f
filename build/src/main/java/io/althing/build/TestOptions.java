package io.althing.build;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The arguments of `./althing test`.
///
/// @param isAll whether the tests with real clients, other systems and processes run too
/// @param isStrict whether an unexpected skip fails a run with `--all`; without `--all` it always
///     does
/// @param hasAnalysis whether static analysis and the check of the formatting run too
/// @param hasCoverage whether to measure which lines the tests execute
/// @param maven the arguments that are passed on to Maven
record TestOptions(
        Scope scope, boolean isAll, boolean isStrict, boolean hasAnalysis, boolean hasCoverage, List<String> maven) {
    /// The part of the checkout to test.
    sealed interface Scope {}

    record Everything() implements Scope {}

    record ChangedSince(String revision) implements Scope {}

    record OneClass(String name) implements Scope {}

    record Folder(String path) implements Scope {}

    /// Maven's options that take their value from the next argument.
    private static final Set<String> WITH_VALUE = Set.of("-pl", "-rf", "-P", "-s", "-T", "-D");

    /// Parses the arguments of `./althing test`.
    ///
    /// @throws IllegalArgumentException if a value is missing, or if more than one of `--changed`,
    ///     `--only` and a folder is given
    static TestOptions parse(List<String> arguments) {
        List<Scope> scopes = new ArrayList<>();
        List<String> maven = new ArrayList<>();
        List<String> rest = new ArrayList<>(arguments);
        boolean isAll = rest.removeIf("--all"::equals);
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
                scopes.add(new Folder(argument));
            } else {
                maven.add(argument);
                if (hasValue && WITH_VALUE.contains(argument)) {
                    maven.add(rest.removeFirst());
                }
            }
        }
        if (scopes.size() > 1) {
            throw new IllegalArgumentException("give only one of --changed, --only and a folder");
        }
        Scope scope = scopes.isEmpty() ? new Everything() : scopes.getFirst();
        hasAnalysis |= scope instanceof ChangedSince || (isAll && scope instanceof Everything);
        return new TestOptions(
                scope, isAll || scope instanceof OneClass, isStrict, hasAnalysis, hasCoverage, List.copyOf(maven));
    }

    /// Returns whether the run is for one folder or class.
    boolean isNarrow() {
        return scope instanceof Folder || scope instanceof OneClass;
    }

    /// Returns the JUnit tags whose tests do not run, separated by commas.
    String excludedTags() {
        boolean hasEffort = maven.stream().anyMatch(argument -> argument.startsWith("-Dalthing.effort="));
        return "jazzer" + (isAll ? "" : ",extended") + (hasEffort || scope instanceof OneClass ? "" : ",thorough");
    }
}
