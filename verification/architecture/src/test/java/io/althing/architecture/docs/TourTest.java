package io.althing.architecture.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Keeps the pages that a new contributor reads first in step with the code.
class TourTest {
    private static final String TOUR = "docs/contribute/tour.md";
    private static final String MECHANISMS = "platform/README.md";
    private static final int WORDS_MAX = 1_500;
    private static final Pattern DIFF = Pattern.compile("(?ms)^```diff\\n--- (\\S+)\\n(.*?)^```$");
    private static final Pattern CLASS = Pattern.compile("`([A-Z][a-z]\\w+)(\\.\\w+)?`");

    private static String text(String file) throws IOException {
        return Files.readString(Page.CHECKOUT.resolve(file));
    }

    /// Returns one side of a diff: its lines without those that begin with `omitted`.
    private static String side(String diff, String omitted) {
        return diff.lines()
                .filter(line -> !line.startsWith(omitted))
                .map(line -> line.substring(1) + "\n")
                .collect(Collectors.joining());
    }

    @Test
    void theTourIsShort() throws IOException {
        assertThat(text(TOUR).split("\\s+")).hasSizeLessThanOrEqualTo(WORDS_MAX);
    }

    /// A file may also have the changed lines, so that this test passes for a reader who follows the
    /// tour.
    @Test
    void eachStepOfTheTourFitsItsFile() throws IOException {
        var diffs = DIFF.matcher(text(TOUR)).results().toList();
        assertThat(diffs).isNotEmpty();
        for (var diff : diffs) {
            String file = text(diff.group(1));
            assertThat(List.of(side(diff.group(2), "+"), side(diff.group(2), "-")))
                    .as("%s quotes lines of %s; copy the current lines into the tour", TOUR, diff.group(1))
                    .anyMatch(file::contains);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {TOUR, MECHANISMS})
    void theNamedClassesExist(String page) throws IOException {
        Set<String> classes = Page.files(".java").stream()
                .map(file -> file.getFileName().toString().replace(".java", ""))
                .collect(Collectors.toSet());
        assertThat(CLASS.matcher(text(page)).results().map(name -> name.group(1)))
                .isNotEmpty()
                .filteredOn(name -> !classes.contains(name))
                .isEmpty();
    }

    @Test
    void eachWayOfSharingIsInTheTableOfMechanisms() throws IOException {
        var names = Page.files(".java").stream()
                .filter(file ->
                        file.toString().matches(".*/src/main/.*/(share/[A-Z]\\w*|(Fair|RoundRobin)\\w*)\\.java"))
                .map(file -> "`" + file.getFileName().toString().replace(".java", "`"))
                .toList();
        assertThat(text(MECHANISMS))
                .as("use a mechanism of the table, or say there why the new one differs")
                .contains(names);
    }
}
