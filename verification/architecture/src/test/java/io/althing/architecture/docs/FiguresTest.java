package io.althing.architecture.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Keeps the counts of tests and of compared cases in the pages from going stale.
/// docs/contribute/writing-docs.md describes the rules.
class FiguresTest {
    private static final String RECORDS = "verification/evidence/results.txt";
    private static final Pattern MARKED = Pattern.compile("\\d[\\d,]*(<!-- figure: ([^,]+), (.+?) -->)");

    /// A number of at least two digits that is no part of a version, shortly before what it counts.
    private static final Pattern COUNT = Pattern.compile("(?<![\\w.,-])\\d[\\d,]*\\d(?=(\\s[\\w'\\[-]+){0,5}?"
            + "\\s\\[?(tests\\b|(requests|operations|cases|plans)\\scompared))");

    /// The changelog describes the past, and the page on reliability is generated from the records.
    private static final Pattern EXEMPT = Pattern.compile("CHANGELOG\\.md|.*/reliability\\.md|.*\\.zh\\.md");

    /// Returns a count of the last passed attempt of a part.
    private static String recorded(List<String> records, String part, String name) {
        String counts = records.reversed().stream()
                .map(line -> line.split(" \\| ", -1))
                .filter(fields -> fields[0].equals(part) && fields[4].equals("PASSED"))
                .map(fields -> fields[6])
                .findFirst()
                .orElseThrow(() -> new AssertionError(RECORDS + " has no passed attempt of " + part));
        return Pattern.compile("(?:^|; )([\\d,]+) " + Pattern.quote(name) + "(?:;|$)")
                .matcher(counts)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(part + " has not counted " + name + ", but " + counts))
                .group(1);
    }

    @Test
    void markedFiguresAreThoseOfTheRecords() throws IOException {
        List<String> records = Files.readAllLines(Page.CHECKOUT.resolve(RECORDS));
        List<String> outdated = new ArrayList<>();
        for (Page page : Page.all()) {
            String current = MARKED.matcher(page.text())
                    .replaceAll(marked -> recorded(records, marked.group(2), marked.group(3)) + "$1");
            if (current.equals(page.text())) {
                continue;
            }
            if (Boolean.getBoolean("docs.rewrite")) {
                Files.writeString(page.file(), current);
            } else {
                outdated.add(page.name());
            }
        }
        assertThat(outdated)
                .as("write these pages again: ./althing test --only FiguresTest -Ddocs.rewrite=true")
                .isEmpty();
    }

    @Test
    void otherCountsAreOnOnePageOnly() throws IOException {
        Map<String, Set<String>> pagesByCount = new TreeMap<>();
        for (Page page : Page.all()) {
            if (!EXEMPT.matcher(page.name()).matches()) {
                COUNT.matcher(page.text())
                        .results()
                        .forEach(count -> pagesByCount
                                .computeIfAbsent(count.group(), _ -> new TreeSet<>())
                                .add(page.name()));
            }
        }
        assertThat(pagesByCount).isNotEmpty();
        pagesByCount.values().removeIf(pages -> pages.size() == 1);
        assertThat(pagesByCount)
                .as("state each count on one page and link to it, or take it from the records")
                .isEmpty();
    }
}
