package io.althing.cli.migrate.compose;

import io.althing.cli.command.CommandFailure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/// Reads and builds YAML nodes. The conversion edits nodes and not values, so that the new file
/// keeps the comments, anchors, quotes and variables of the original.
final class Nodes {
    private static final String MERGE_KEY = "<<";
    private static final Pattern NEEDS_NO_QUOTES =
            Pattern.compile("(?!(?i:true|false|null|yes|no|on|off|y|n)$)(--|\\.*/)?[A-Za-z_][\\w./=,:@-]*(?<!:)");

    private Nodes() {}

    /// Returns the entries of a mapping, including those that `<<` merges in. Any other node has
    /// no entries.
    static Map<String, Node> entries(@Nullable Node node) {
        Map<String, Node> entries = new LinkedHashMap<>();
        collect(node, entries, Collections.newSetFromMap(new IdentityHashMap<>()));
        return entries;
    }

    private static void collect(@Nullable Node node, Map<String, Node> entries, Set<Node> visited) {
        if (!(node instanceof MappingNode mapping) || !visited.add(mapping)) {
            return;
        }
        List<Node> merged = new ArrayList<>();
        Set<String> own = new HashSet<>();
        for (NodeTuple entry : mapping.getValue()) {
            String key = text(entry.getKeyNode());
            if (key.equals(MERGE_KEY)) {
                merged.addAll(items(entry.getValueNode()));
            } else if (own.add(key)) {
                entries.putIfAbsent(key, entry.getValueNode());
            } else {
                int line = entry.getKeyNode()
                        .getStartMark()
                        .map(mark -> mark.getLine() + 1)
                        .orElse(0);
                throw CommandFailure.failed("line " + line + " repeats the key " + key + "; remove one of them");
            }
        }
        merged.forEach(each -> collect(each, entries, visited));
    }

    /// Returns the items of a sequence. Any other node that is not empty counts as one item.
    static List<Node> items(@Nullable Node node) {
        if (node instanceof SequenceNode sequence) {
            return sequence.getValue();
        }
        return node == null || (node instanceof ScalarNode && text(node).isEmpty()) ? List.of() : List.of(node);
    }

    /// Returns the text of a scalar, or an empty string for null and for a collection.
    static String text(@Nullable Node node) {
        if (!(node instanceof ScalarNode scalar)) {
            return "";
        }
        return scalar.isPlain() && List.of("null", "~").contains(scalar.getValue()) ? "" : scalar.getValue();
    }

    /// Returns a string in which Compose substitutes no variable.
    static ScalarNode string(String value) {
        boolean isPlain = NEEDS_NO_QUOTES.matcher(value).matches();
        return new ScalarNode(
                Tag.STR, value.replace("$", "$$"), isPlain ? ScalarStyle.PLAIN : ScalarStyle.DOUBLE_QUOTED);
    }

    /// Returns a scalar without quotes, such as `true` or `5s`.
    static ScalarNode plain(String value) {
        return new ScalarNode(Tag.STR, value, ScalarStyle.PLAIN);
    }

    static SequenceNode sequence(Collection<? extends Node> items) {
        return new SequenceNode(Tag.SEQ, new ArrayList<>(items), FlowStyle.BLOCK);
    }

    static SequenceNode strings(Collection<String> values) {
        return sequence(values.stream().map(Nodes::string).toList());
    }

    static MappingNode mapping(Map<String, ? extends Node> entries) {
        MappingNode mapping = new MappingNode(Tag.MAP, new ArrayList<>(), FlowStyle.BLOCK);
        entries.forEach((key, value) -> put(mapping, key, value));
        return mapping;
    }

    /// Sets a key of the mapping itself, which hides a merged key of that name.
    static void put(MappingNode mapping, String key, Node value) {
        List<NodeTuple> entries = new ArrayList<>(mapping.getValue());
        int index =
                entries.stream().map(each -> text(each.getKeyNode())).toList().indexOf(key);
        if (index < 0) {
            entries.add(new NodeTuple(string(key), value));
        } else {
            entries.set(index, new NodeTuple(entries.get(index).getKeyNode(), value));
        }
        mapping.setValue(entries);
    }
}
