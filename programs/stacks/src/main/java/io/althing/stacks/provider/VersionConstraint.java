package io.althing.stacks.provider;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A constraint on versions, such as `>= 3.2, != 3.4.0` or `~> 3.2`. An empty constraint allows
/// every release. A pre-release is allowed only if the constraint names it exactly.
public record VersionConstraint(String text) {
    private static final String VERSION = "(\\d{1,9}(?:\\.\\d{1,9}){0,2})(-[\\w.-]+)?(?:\\+[\\w.-]+)?";
    private static final Pattern CLAUSE = Pattern.compile("\\s*(=|!=|>=|<=|>|<|~>|)\\s*v?" + VERSION + "\\s*");

    /// Orders versions by their numbers.
    static final Comparator<String> ORDER = (left, right) -> Arrays.compare(numbers(left), numbers(right));

    /// Checks the syntax.
    ///
    /// @throws ProviderException if `text` is not a constraint
    public VersionConstraint {
        if (!clauses(text).allMatch(Matcher::matches)) {
            throw new ProviderException(
                    '"' + text + "\" is not a version constraint, such as \"~> 3.2\" or \">= 1.0, < 2.0\"");
        }
    }

    /// Returns whether `version` is a valid version that satisfies this constraint.
    public boolean allows(String version) {
        if (!version.matches(VERSION)) {
            return false;
        }
        List<Matcher> clauses = clauses(text).filter(Matcher::matches).toList();
        if (version.contains("-")) {
            return clauses.stream()
                    .anyMatch(clause ->
                            clause.group(1).matches("=?") && version.equals(clause.group(2) + clause.group(3)));
        }
        return clauses.stream().allMatch(clause -> meets(version, clause));
    }

    private static boolean meets(String version, Matcher clause) {
        int byNumbers = ORDER.compare(version, clause.group(2));
        int order = byNumbers == 0 && clause.group(3) != null ? 1 : byNumbers;
        int fixed = Math.max(1, clause.group(2).split("\\.").length - 1);
        return switch (clause.group(1)) {
            case "!=" -> order != 0;
            case ">=" -> order >= 0;
            case "<=" -> order <= 0;
            case ">" -> order > 0;
            case "<" -> order < 0;
            case "~>" -> order >= 0 && Arrays.equals(numbers(version), 0, fixed, numbers(clause.group(2)), 0, fixed);
            default -> order == 0;
        };
    }

    private static Stream<Matcher> clauses(String text) {
        return Stream.of(text.split(",")).filter(clause -> !clause.isBlank()).map(CLAUSE::matcher);
    }

    private static int[] numbers(String version) {
        return Arrays.copyOf(
                Stream.of(version.split("[-+]")[0].split("\\."))
                        .mapToInt(Integer::parseInt)
                        .toArray(),
                3);
    }
}
