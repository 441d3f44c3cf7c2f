package io.althing.architecture.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The index makes the navigation of the site, so readers cannot find a page that it lacks.
class DocsIndexTest {
    private static final String INDEX = "docs/README.md";

    @Test
    void everyPageIsInTheIndex() throws IOException {
        List<String> listed = Pattern.compile("]\\(([^)#]+\\.md)\\)")
                .matcher(Files.readString(Page.CHECKOUT.resolve(INDEX)))
                .results()
                .map(link -> "docs/" + link.group(1))
                .toList();
        List<String> pages = Page.all().stream()
                .map(Page::name)
                .filter(name -> name.startsWith("docs/") && !name.equals(INDEX))
                .toList();
        assertThat(pages).hasSizeGreaterThan(40);
        assertThat(pages.stream().filter(name -> !listed.contains(name)))
                .as("pages without a link in " + INDEX)
                .isEmpty();
    }
}
