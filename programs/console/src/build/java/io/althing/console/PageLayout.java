package io.althing.console;

import static io.althing.console.Article.escape;
import static io.althing.console.Checkout.INDEX;
import static io.althing.console.Checkout.address;
import static io.althing.console.Checkout.isChinese;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Puts an article into the frame of the site: the header, the navigation, and the table of contents.
final class PageLayout {
    private static final Pattern TITLE = Pattern.compile("(?m)^# (.*)");
    private static final Pattern INDEX_ENTRY = Pattern.compile("(?m)^- \\[(.*?)]\\((.*?)\\)");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{(\\w+)}}");

    private static final Map<String, String> ENGLISH = Map.of(
            "language",
            "en",
            "menu",
            "Menu",
            "search",
            "Search the docs",
            "console",
            "Console",
            "onThisPage",
            "On this page",
            "otherLanguage",
            "中文");
    private static final Map<String, String> CHINESE = Map.of(
            "language",
            "zh",
            "menu",
            "目录",
            "search",
            "搜索文档",
            "console",
            "控制台",
            "onThisPage",
            "本页内容",
            "otherLanguage",
            "English");

    private record Entry(String title, String file) {}

    private record Group(String title, List<Entry> entries) {}

    private final Checkout checkout;
    private final String template;
    private final List<Group> groups = new ArrayList<>();
    private final Map<String, String> titles = new HashMap<>();

    /// Reads the navigation from the index, which has a heading for each group, and for each page a list item that
    /// begins with a link.
    PageLayout(Checkout checkout) {
        this.checkout = checkout;
        template = checkout.read("programs/console/src/main/site/page.html");
        String[] parts = checkout.read(INDEX).split("(?m)^## ");
        for (String part : List.of(parts).subList(1, parts.length)) {
            List<Entry> entries = INDEX_ENTRY
                    .matcher(part)
                    .results()
                    .flatMap(link -> checkout.linkedFile(INDEX, link.group(2)).stream()
                            .map(file -> new Entry(link.group(1).replace("`", ""), file)))
                    .toList();
            groups.add(new Group(part.split("\n", 2)[0], entries));
        }
    }

    String titleOf(String file) {
        return titles.computeIfAbsent(file, _ -> {
            Matcher title = TITLE.matcher(file.endsWith(".md") ? checkout.read(file) : "");
            return title.find() ? title.group(1).replace("`", "") : file;
        });
    }

    String render(String file, Article article) {
        Map<String, String> values = new HashMap<>(isChinese(file) ? CHINESE : ENGLISH);
        values.put("title", escape(titleOf(file)));
        values.put("root", address(file, INDEX).replace("index.html", ""));
        values.put(
                "translation",
                checkout.translation(file)
                        .map(other -> link(address(file, other), values.get("otherLanguage"), false))
                        .orElse(""));
        values.put("navigation", navigation(file));
        values.put("article", article.html());
        values.put("contents", contents(article, values.get("onThisPage")));
        return PLACEHOLDER.matcher(template).replaceAll(name -> Matcher.quoteReplacement(values.get(name.group(1))));
    }

    /// The navigation of a Chinese page leads to the Chinese translations where they exist.
    private String navigation(String from) {
        StringBuilder html = new StringBuilder();
        for (Group group : groups) {
            html.append("<h2>" + escape(group.title()) + "</h2>\n");
            for (Entry entry : group.entries()) {
                String file =
                        isChinese(from) ? checkout.translation(entry.file()).orElse(entry.file()) : entry.file();
                String title = file.equals(entry.file()) ? entry.title() : titleOf(file);
                html.append(link(address(from, file), title, file.equals(from)));
            }
        }
        return html.toString();
    }

    private static String contents(Article article, String title) {
        List<String> links = article.sections().stream()
                .filter(section -> section.level() == 2)
                .map(section -> link("#" + section.anchor(), section.heading(), false))
                .toList();
        String html = "<nav id=\"contents\" aria-label=\"%1$s\">\n<h2>%1$s</h2>\n%2$s</nav>";
        return links.size() > 1 ? html.formatted(title, String.join("", links)) : "";
    }

    private static String link(String address, String text, boolean isCurrent) {
        return "<a href=\"" + escape(address) + (isCurrent ? "\" aria-current=\"page\">" : "\">") + escape(text)
                + "</a>\n";
    }
}
