package io.althing.stacks.config;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.syntax.Attribute;
import io.althing.format.hcl.syntax.Block;
import io.althing.format.hcl.syntax.Body;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.syntax.JsonSyntax;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.provider.BlockSchema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Converts a `.tf.json` file to the blocks that the same configuration has in a `.tf` file.
///
/// The language's own blocks are recognized by name. Only a provider's schema shows which
/// properties of a resource are blocks, so these stay arguments until [#withBlocks] is called.
public final class JsonBlocks {
    private static final String FILE = "";

    /// For each type of block, the types of its nested blocks with their numbers of labels.
    private static final Map<String, Map<String, Integer>> NESTED = Map.ofEntries(
            Map.entry(
                    FILE,
                    Map.ofEntries(
                            Map.entry("terraform", 0),
                            Map.entry("provider", 1),
                            Map.entry("variable", 1),
                            Map.entry("locals", 0),
                            Map.entry("output", 1),
                            Map.entry("resource", 2),
                            Map.entry("data", 2),
                            Map.entry("module", 1),
                            Map.entry("moved", 0),
                            Map.entry("import", 0),
                            Map.entry("removed", 0),
                            Map.entry("check", 1),
                            Map.entry("ephemeral", 2),
                            Map.entry("action", 2))),
            Map.entry(
                    "terraform",
                    Map.of("required_providers", 0, "backend", 1, "provider_meta", 1, "cloud", 0, "encryption", 0)),
            Map.entry("variable", Map.of("validation", 0)),
            Map.entry("output", Map.of("precondition", 0)),
            Map.entry("resource", Map.of("lifecycle", 0, "provisioner", 1, "connection", 0)),
            Map.entry("data", Map.of("lifecycle", 0)),
            Map.entry("lifecycle", Map.of("precondition", 0, "postcondition", 0)),
            Map.entry("removed", Map.of("lifecycle", 0, "provisioner", 1, "connection", 0)),
            Map.entry("check", Map.of("data", 2, "assert", 0)),
            Map.entry("dynamic", Map.of("content", 0)));

    /// The types of block whose other properties belong to a provider.
    private static final Set<String> OF_PROVIDER = Set.of("resource", "data", "provider", "content");

    /// The arguments whose strings are expressions without `${ }`, as `type of block.argument`.
    private static final Pattern EXPRESSIONS = Pattern.compile("(resource|data)\\.(depends_on|provider)"
            + "|module\\.(depends_on|providers)|output\\.depends_on|variable\\.type|dynamic\\.iterator"
            + "|lifecycle\\.(ignore_changes|replace_triggered_by)|(moved|removed|import)\\.(from|to|provider)");

    /// The arguments whose strings are not templates.
    private static final Pattern CONSTANTS = Pattern.compile("variable\\.default|(variable|output)\\.description");

    private final Diagnostics diagnostics;

    private JsonBlocks(Diagnostics diagnostics) {
        this.diagnostics = diagnostics;
    }

    static Body parse(String file, String text, Diagnostics diagnostics) {
        return new JsonBlocks(diagnostics).body(FILE, JsonSyntax.parse(file, text, diagnostics));
    }

    /// Turns the arguments that the schema declares as blocks into blocks. A body from a `.tf` file
    /// is returned unchanged.
    public static Body withBlocks(Body body, BlockSchema schema, Diagnostics diagnostics) {
        if (!body.at().file().endsWith(".json")) {
            return body;
        }
        var reader = new JsonBlocks(diagnostics);
        List<Attribute> attributes = new ArrayList<>();
        List<Block> blocks = new ArrayList<>(body.blocks());
        for (Attribute each : body.attributes()) {
            BlockSchema.Nested nested = schema.blocks().get(each.name());
            if (nested == null) {
                attributes.add(each);
            } else {
                int labels = nested.nesting() == BlockSchema.Nesting.MAP ? 1 : 0;
                blocks.addAll(reader.blocks(
                        each.name(),
                        labels,
                        each.expression(),
                        json -> new Body(reader.properties(json), List.of(), json.at())));
            }
        }
        // Static and dynamic blocks of one type form one list, in the order of the file.
        blocks.sort(Comparator.<Block>comparingInt(each -> each.at().line())
                .thenComparingInt(each -> each.at().column()));
        return new Body(attributes, blocks, body.at());
    }

    private Body body(String type, Expr json) {
        List<Attribute> attributes = new ArrayList<>();
        List<Block> blocks = new ArrayList<>();
        boolean isOfProvider = OF_PROVIDER.contains(type);
        for (Attribute each : properties(json)) {
            String name = each.name();
            Integer labels = NESTED.getOrDefault(type, Map.of()).get(name);
            if (labels != null || (isOfProvider && name.equals("dynamic"))) {
                blocks.addAll(blocks(name, labels == null ? 1 : labels, each.expression(), inner -> body(name, inner)));
            } else if (isOfProvider && hasDynamicBlock(each.expression())) {
                // The graph is built without schemas, but it must not mistake an iterator for a reference.
                blocks.addAll(blocks(name, 0, each.expression(), inner -> body("content", inner)));
            } else if (attributes.stream().anyMatch(other -> other.name().equals(name))) {
                diagnostics.error(each.at(), "\"" + name + "\" is set twice; write several blocks as one array");
            } else {
                attributes.add(new Attribute(name, argument(type + "." + name, each.expression()), each.at()));
            }
        }
        return new Body(attributes, blocks, json.at());
    }

    private Expr argument(String path, Expr json) {
        if (path.startsWith("required_providers.") && json instanceof Expr.ObjectOf object) {
            return new Expr.ObjectOf(
                    object.items().stream()
                            .map(item -> isNamed(item, "configuration_aliases")
                                    ? new Expr.Item(item.key(), JsonSyntax.withExpressions(item.value(), diagnostics))
                                    : item)
                            .toList(),
                    json.at());
        }
        if (EXPRESSIONS.matcher(path).matches()) {
            return JsonSyntax.withExpressions(json, diagnostics);
        }
        return CONSTANTS.matcher(path).matches() ? json : JsonSyntax.withTemplates(json, diagnostics);
    }

    private static boolean hasDynamicBlock(Expr json) {
        return contains(
                json,
                item -> isNamed(item, "dynamic")
                        && contains(item.value(), inner -> isNamed(inner, "for_each"))
                        && contains(item.value(), inner -> isNamed(inner, "content")));
    }

    private static boolean contains(Expr json, Predicate<Expr.Item> wanted) {
        return (json instanceof Expr.ObjectOf object && object.items().stream().anyMatch(wanted))
                || json.children().stream().anyMatch(child -> contains(child, wanted));
    }

    private static boolean isNamed(Expr.Item item, String name) {
        return item.key() instanceof Expr.Literal key && key.value().equals(Value.of(name));
    }

    /// Returns the blocks that a JSON value stands for. Each label is one level of objects, and an
    /// array at any level holds several blocks.
    private List<Block> blocks(String type, int labels, Expr json, Function<Expr, Body> body) {
        List<Block> blocks = new ArrayList<>();
        if (json instanceof Expr.TupleOf array) {
            array.elements().forEach(each -> blocks.addAll(blocks(type, labels, each, body)));
        } else if (json instanceof Expr.Literal literal && literal.value().isNull()) {
            return blocks;
        } else if (labels == 0) {
            blocks.add(new Block(type, List.of(), body.apply(json), json.at()));
        } else {
            for (Attribute label : properties(json)) {
                for (Block inner : blocks(type, labels - 1, label.expression(), body)) {
                    List<String> all = Stream.concat(Stream.of(label.name()), inner.labels().stream())
                            .toList();
                    blocks.add(new Block(type, all, inner.body(), inner.at()));
                }
            }
        }
        return blocks;
    }

    /// Returns the properties of a JSON object, without the comments, which have the key `//`.
    private List<Attribute> properties(Expr json) {
        List<Attribute> properties = new ArrayList<>();
        if (!(json instanceof Expr.ObjectOf object)) {
            diagnostics.error(json.at(), "a block must be written as a JSON object");
            return properties;
        }
        for (Expr.Item item : object.items()) {
            if (!(item.key() instanceof Expr.Literal key) || !key.value().isPresent()) {
                diagnostics.error(item.key().at(), "the name of an argument or block cannot be a template");
            } else if (!isNamed(item, "//")) {
                properties.add(new Attribute(key.value().asString(), item.value(), key.at()));
            }
        }
        return properties;
    }
}
