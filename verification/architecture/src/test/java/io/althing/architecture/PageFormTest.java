package io.althing.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The form of the pages that a new user reads first, and of their translations.
class PageFormTest {
    private static final Path ROOT = Path.of("../..");
    private static final int README_LINES_MAX = 115;
    private static final int README_WORDS_MAX = 750;
    private static final String CHINESE = ".zh.md";
    private static final String CODE = "(?ms)^```.*?^```$";

    private static List<Path> englishPages(String folder) throws IOException {
        try (Stream<Path> all = Files.list(ROOT.resolve(folder))) {
            return all.filter(page -> !page.toString().endsWith(CHINESE))
                    .sorted()
                    .toList();
        }
    }

    static List<Path> replacedSystems() throws IOException {
        return englishPages("docs/move-from");
    }

    static List<Path> translatedPages() throws IOException {
        List<Path> pages = new ArrayList<>(List.of(ROOT.resolve("README.md")));
        pages.addAll(englishPages("docs/start"));
        pages.addAll(replacedSystems());
        pages.addAll(originalsOfTranslations("docs/operate"));
        pages.addAll(originalsOfTranslations("docs/use"));
        return pages;
    }

    /// Returns the English original of each Chinese page, for a folder in which not every page is translated.
    private static List<Path> originalsOfTranslations(String folder) throws IOException {
        try (Stream<Path> all = Files.list(ROOT.resolve(folder))) {
            return all.map(Path::toString)
                    .filter(page -> page.endsWith(CHINESE))
                    .map(page -> Path.of(page.replace(CHINESE, ".md")))
                    .sorted()
                    .toList();
        }
    }

    private static Path translation(Path page) {
        return Path.of(page.toString().replace(".md", CHINESE));
    }

    private static List<String> matches(String text, String pattern) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group())
                .toList();
    }

    private static String prose(Path page) throws IOException {
        return Files.readString(page).replaceAll(CODE, "");
    }

    /// Returns the level of each heading, and a mark for each row of a table and each item of a list.
    private static List<String> outline(Path page) throws IOException {
        return matches(prose(page), "(?m)^(#+ |\\||- |\\d+\\. )");
    }

    /// A link to a translated page counts as a link to its English original.
    private static List<String> linkedFiles(Path page) throws IOException {
        return matches(prose(page).replace(CHINESE, ".md"), "(?<=]\\()[^)#]+");
    }

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "README.zh.md"})
    void theReadmeIsShort(String readme) throws IOException {
        assertThat(Files.readAllLines(ROOT.resolve(readme))).hasSizeLessThanOrEqualTo(README_LINES_MAX);
        // This also counts code, and the marks of tables and lists.
        assertThat(matches(Files.readString(ROOT.resolve(readme)), "\\S+").size())
                .isLessThanOrEqualTo(README_WORDS_MAX);
    }

    @ParameterizedTest
    @MethodSource("replacedSystems")
    void eachReplacedSystemHasTheSameSectionsAndARowInTheReadme(Path page) throws IOException {
        assertThat(matches(prose(page), "(?m)(?<=^## ).*"))
                .containsExactly("Connect", "Move the data", "What differs", "What is absent", "How it is proven");
        assertThat(linkedFiles(ROOT.resolve("README.md"))).contains("docs/move-from/" + page.getFileName());
    }

    @Test
    void eachProtocolOfAnotherSystemHasAPage() throws IOException {
        try (Stream<Path> modules = Files.list(ROOT.resolve("protocols"))) {
            List<String> expected = modules.filter(module -> Files.exists(module.resolve("pom.xml")))
                    .map(module -> module.getFileName() + ".md")
                    .filter(page -> !page.equals("dns.md") && !page.endsWith("-api.md"))
                    .toList();
            assertThat(replacedSystems())
                    .map(page -> String.valueOf(page.getFileName()))
                    // Ray's API is a library, and no protocol.
                    .filteredOn(page -> !page.equals("ray.md"))
                    .containsExactlyInAnyOrderElementsOf(expected);
        }
    }

    @ParameterizedTest
    @MethodSource("translatedPages")
    void bothLanguagesLinkToEachOther(Path page) throws IOException {
        assertThat(page)
                .content()
                .contains("English | [中文](" + translation(page).getFileName() + ")");
        assertThat(translation(page)).content().contains("[English](" + page.getFileName() + ") | 中文");
    }

    @ParameterizedTest
    @MethodSource("translatedPages")
    void aTranslationHasTheCodeOutlineAndLinksOfItsOriginal(Path page) throws IOException {
        Path chinese = translation(page);
        assertThat(matches(Files.readString(chinese), CODE))
                .as("code of %s", chinese)
                .isNotEmpty()
                .isEqualTo(matches(Files.readString(page), CODE));
        assertThat(outline(chinese))
                .as("headings, rows and items of %s", chinese)
                .isEqualTo(outline(page));
        assertThat(linkedFiles(chinese))
                .as("links of %s", chinese)
                .containsExactlyInAnyOrderElementsOf(linkedFiles(page));
    }
}
