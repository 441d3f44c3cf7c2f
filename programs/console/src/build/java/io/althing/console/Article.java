package io.althing.console;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.strikethrough.StrikethroughExtension;
import org.commonmark.ext.gfm.tables.TableCell;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.node.Block;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.HardLineBreak;
import org.commonmark.node.Heading;
import org.commonmark.node.IndentedCodeBlock;
import org.commonmark.node.Node;
import org.commonmark.node.SoftLineBreak;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.NodeRenderer;
import org.commonmark.renderer.html.HtmlRenderer;
import org.commonmark.renderer.html.HtmlWriter;

/// A Markdown text that is rendered as a repository browser renders it, with the same anchors.
///
/// @param html the rendered text; its links still lead to files of the checkout
/// @param sections one for each heading
record Article(String html, List<Section> sections) {
    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), StrikethroughExtension.create());
    private static final Parser PARSER = Parser.builder().extensions(EXTENSIONS).build();
    private static final Pattern SPACES = Pattern.compile("\\s+");
    private static final Pattern NOT_IN_ANCHORS = Pattern.compile("[^\\p{L}\\p{M}\\p{Nd}_ -]");

    /// @param text the plain text up to the next heading
    record Section(int level, String anchor, String heading, String text) {}

    static Article render(String markdown) {
        Node document = PARSER.parse(markdown);
        Map<Node, String> anchors = new HashMap<>();
        Set<String> usedAnchors = new HashSet<>();
        List<Section> sections = new ArrayList<>();
        for (Node node = document.getFirstChild(); node != null; node = node.getNext()) {
            if (node instanceof Heading heading) {
                String title = plainText(heading, heading.getNext());
                String anchor = newAnchor(title, usedAnchors);
                anchors.put(heading, anchor);
                Node end = heading.getNext();
                while (end != null && !(end instanceof Heading)) {
                    end = end.getNext();
                }
                sections.add(new Section(heading.getLevel(), anchor, title, plainText(heading.getNext(), end)));
            }
        }
        HtmlRenderer renderer = HtmlRenderer.builder()
                .extensions(EXTENSIONS)
                .nodeRendererFactory(context -> new CodeRenderer(context.getWriter()))
                .attributeProviderFactory(_ -> (node, _, attributes) -> {
                    if (anchors.containsKey(node)) {
                        attributes.put("id", anchors.get(node));
                    }
                })
                .build();
        return new Article(renderer.render(document), List.copyOf(sections));
    }

    /// Repeated headings get the suffixes `-1`, `-2` and so on.
    private static String newAnchor(String heading, Set<String> used) {
        String base = NOT_IN_ANCHORS
                .matcher(heading.toLowerCase(Locale.ROOT))
                .replaceAll("")
                .replace(' ', '-');
        String anchor = base;
        for (int repetition = 1; !used.add(anchor); repetition++) {
            anchor = base + "-" + repetition;
        }
        return anchor;
    }

    /// Returns the text of the siblings from `first` up to `end`, which is excluded. Either may be null.
    private static String plainText(Node first, Node end) {
        StringBuilder text = new StringBuilder();
        for (Node node = first; node != end; node = node.getNext()) {
            appendText(node, text);
        }
        return SPACES.matcher(text).replaceAll(" ").strip();
    }

    private static void appendText(Node node, StringBuilder text) {
        text.append(
                switch (node) {
                    case Text plain -> plain.getLiteral();
                    case Code code -> code.getLiteral();
                    case FencedCodeBlock block -> " " + block.getLiteral();
                    case IndentedCodeBlock block -> " " + block.getLiteral();
                    case Block _, TableCell _, SoftLineBreak _, HardLineBreak _ -> " ";
                    default -> "";
                });
        for (Node child = node.getFirstChild(); child != null; child = child.getNext()) {
            appendText(child, text);
        }
    }

    static String escape(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    private record CodeRenderer(HtmlWriter writer) implements NodeRenderer {
        @Override
        public Set<Class<? extends Node>> getNodeTypes() {
            return Set.of(FencedCodeBlock.class);
        }

        @Override
        public void render(Node node) {
            FencedCodeBlock block = (FencedCodeBlock) node;
            String language = block.getInfo().split(" ", 2)[0];
            writer.raw("<pre><code>" + Highlighter.toHtml(block.getLiteral(), language) + "</code></pre>\n");
        }
    }
}
