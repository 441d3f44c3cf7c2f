package io.althing.console;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Generates the site of the docs: a page for each Markdown file in `docs/`, and for each file and folder that those
/// pages link to, directly or not. A broken link does not stop the build; `WebConsoleTest` reports it.
public final class SiteGenerator {
    /// Also matches HTML that is written in a page. It never matches code, whose quotation marks are escaped.
    private static final Pattern LINK = Pattern.compile(" (href|src|srcset)=\"([^\"#]*)");

    private static final String FENCE = "`".repeat(8);

    private final Checkout checkout;
    private final Path output;
    private final PageLayout layout;
    private final Set<String> files = new TreeSet<>();
    private final Queue<String> pending = new ArrayDeque<>();
    private final List<String> searchEntries = new ArrayList<>();

    private SiteGenerator(Checkout checkout, Path output) {
        this.checkout = checkout;
        this.output = output;
        layout = new PageLayout(checkout);
    }

    /// @param arguments the root of the checkout; the output folder; and a file for the list of the site's sources,
    ///     from which the next build learns whether the site is outdated
    public static void main(String[] arguments) throws IOException {
        SiteGenerator generator = new SiteGenerator(new Checkout(Path.of(arguments[0])), Path.of(arguments[1]));
        generator.generate();
        Files.write(Path.of(arguments[2]), generator.files);
    }

    private void generate() throws IOException {
        Checkout.filesIn(checkout.root().resolve("docs")).stream()
                .filter(file -> file.endsWith(".md"))
                .forEach(file -> include("docs/" + file));
        while (!pending.isEmpty()) {
            String file = pending.remove();
            Path target = output.resolve(Checkout.sitePath(file));
            Files.createDirectories(target.getParent());
            if (Checkout.isImage(file)) {
                Files.copy(checkout.root().resolve(file), target);
            } else {
                Files.writeString(target, page(file));
            }
        }
        Files.writeString(output.resolve("search.json"), "[" + String.join(",", searchEntries) + "]");
        // The member serves the files in this list and no others.
        Files.write(output.resolve("files.txt"), Checkout.filesIn(output));
    }

    private void include(String file) {
        if (checkout.exists(file) && files.add(file)) {
            pending.add(file);
        }
    }

    private String page(String file) {
        Article article = Article.render(file.endsWith(".md") ? checkout.read(file) : sourceAsMarkdown(file));
        checkout.translation(file).ifPresent(this::include);
        if (file.endsWith(".md")) {
            article.sections().forEach(section -> searchEntries.add(searchEntry(file, section)));
        }
        String html = LINK.matcher(article.html()).replaceAll(link -> Matcher.quoteReplacement(follow(file, link)));
        return layout.render(file, new Article(html, article.sections()));
    }

    /// Adds the linked file to the site, and returns the link with that file's address on the site.
    private String follow(String from, MatchResult link) {
        String target = checkout.linkedFile(from, link.group(2)).orElse(null);
        if (target == null) {
            return link.group();
        }
        include(target);
        return " " + link.group(1) + "=\"" + Checkout.address(from, target);
    }

    private String sourceAsMarkdown(String file) {
        boolean isFolder = checkout.isFolder(file);
        String note =
                isFolder ? "This folder of the source code has these files." : "This is a file of the source code.";
        String text = isFolder
                ? String.join("\n", Checkout.filesIn(checkout.root().resolve(file)))
                : checkout.read(file).stripTrailing();
        String language = file.substring(file.lastIndexOf('.') + 1);
        return "# `%s`\n\n%s\n\n%s%s\n%s\n%s\n".formatted(file, note, FENCE, language, text, FENCE);
    }

    private String searchEntry(String file, Article.Section section) {
        return "{\"address\":%s,\"page\":%s,\"heading\":%s,\"text\":%s}"
                .formatted(
                        quote(Checkout.sitePath(file) + "#" + section.anchor()),
                        quote(layout.titleOf(file)),
                        quote(section.heading()),
                        quote(section.text()));
    }

    /// Returns a JSON string. Control characters, which JSON forbids, become spaces.
    private static String quote(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replaceAll("\\p{Cntrl}", " ") + '"';
    }
}
