package io.althing.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Compares the READMEs and the changelog with the tables of maturity in `compatibility.md`. A
/// preview is recognized by the link to its page, so a preview without a page is not checked.
class PreviewMarksTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern PREVIEW_ROW = Pattern.compile("(?m)^\\|([^|\\n]*)\\| preview \\|");
    private static final Pattern LINKED_PAGE = Pattern.compile("]\\(\\.\\./([^)#]+)\\.md");

    /// Returns the pages of all previews, such as `docs/operate/standby`.
    private static List<String> previewPages() throws IOException {
        List<String> pages = PREVIEW_ROW
                .matcher(Files.readString(ROOT.resolve("docs/understand/compatibility.md")))
                .results()
                .flatMap(row -> LINKED_PAGE.matcher(row.group(1)).results())
                .map(link -> "docs/" + link.group(1))
                .toList();
        assertThat(pages).as("the previews in compatibility.md").isNotEmpty();
        return pages;
    }

    @ParameterizedTest
    @CsvSource({"README.md, (preview)", "README.zh.md, （预览）", "CHANGELOG.md, (preview)"})
    void eachLinkToAPreviewIsMarked(String file, String mark) throws IOException {
        var unmarked = Pattern.compile(
                "\\((" + String.join("|", previewPages()) + ")[.][^)]*\\)(?!\\s*" + Pattern.quote(mark) + ")");

        assertThat(unmarked.matcher(Files.readString(ROOT.resolve(file))).results())
                .map(MatchResult::group)
                .as("links in %s that %s must follow", file, mark)
                .isEmpty();
    }

    @Test
    void theChangelogNamesEachPreview() throws IOException {
        String changelog = Files.readString(ROOT.resolve("CHANGELOG.md"));

        assertThat(previewPages())
                .filteredOn(page -> !changelog.contains("(" + page + ".md"))
                .as("previews to which CHANGELOG.md has no link")
                .isEmpty();
    }
}
