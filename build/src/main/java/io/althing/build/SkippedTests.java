package io.althing.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// Finds tests that were skipped unexpectedly. Maven reports success for a skipped test, so a
/// program that is missing would otherwise switch off its tests without anyone noticing.
final class SkippedTests {
    /// The file that lists the expected skips, as regular expressions that match `Class.method:
    /// reason`.
    static final String EXPECTED = "build/expected-skips.txt";

    private SkippedTests() {}

    /// Returns each skipped test as `Class.method: reason`, unless [#EXPECTED] lists it.
    static List<String> unexpected(TestReports reports, Path checkout) throws IOException {
        List<Pattern> expected = Files.readAllLines(checkout.resolve(EXPECTED)).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(Pattern::compile)
                .toList();
        return reports.skipped().stream()
                .filter(test ->
                        expected.stream().noneMatch(each -> each.matcher(test).find()))
                .sorted()
                .toList();
    }
}
