package io.althing.client.config;

import java.util.SortedMap;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/// Flattens YAML or JSON into values keyed by their paths, such as `servers[0].port`. Values keep
/// their original spelling, because the version `1.10` would become `1.1` if it were parsed as a
/// number. Exception messages never quote the file, which can contain secrets.
final class DocumentItems {
    private static final int DEPTH_MAX = 100;

    /// Limits the flattened size to this multiple of the text's length plus [#TEXT_LENGTH_MIN], as
    /// the server does. Without a limit, aliases or long paths could expand a short text to any
    /// size.
    private static final int GROWTH_MAX = 32;

    private static final int TEXT_LENGTH_MIN = 16 << 10;

    /// The approximate memory overhead of one value, counted in characters.
    private static final int VALUE_SIZE = 50;

    private final SortedMap<String, String> items = new TreeMap<>();
    private long left;

    private DocumentItems(String text) {
        left = (long) GROWTH_MAX * (text.length() + TEXT_LENGTH_MIN);
    }

    /// Flattens YAML, or JSON as a subset of YAML. If the file has several documents, later values
    /// override earlier ones.
    ///
    /// @throws IllegalArgumentException if the text is malformed, too deep, or too large
    static SortedMap<String, String> of(String text) {
        DocumentItems document = new DocumentItems(text);
        LoadSettings settings =
                LoadSettings.builder().setSchema(new CoreSchema()).build();
        try {
            new Compose(settings).composeAllFromString(text).forEach(root -> document.add("", root, 0));
        } catch (MarkedYamlEngineException e) {
            throw new IllegalArgumentException("the file is malformed"
                    + e.getProblemMark()
                            .map(mark -> " in line " + (mark.getLine() + 1) + ", column " + (mark.getColumn() + 1))
                            .orElse(""));
        } catch (YamlEngineException e) {
            throw new IllegalArgumentException("the file is malformed: " + e.getMessage(), e);
        } catch (StackOverflowError e) {
            throw tooDeep();
        }
        return document.items;
    }

    private void add(String path, Node node, int depth) {
        String value = node instanceof ScalarNode scalar && !node.getTag().equals(Tag.NULL) ? scalar.getValue() : "";
        count(path.length() + value.length(), depth);
        if (node instanceof MappingNode map) {
            for (NodeTuple member : map.getValue()) {
                add(below(path, member.getKeyNode()), member.getValueNode(), depth + 1);
            }
        } else if (node instanceof SequenceNode list && !list.getValue().isEmpty()) {
            for (int i = 0; i < list.getValue().size(); i++) {
                add(path + "[" + i + "]", list.getValue().get(i), depth + 1);
            }
        } else if (!path.isEmpty() || !value.isEmpty()) {
            items.put(path, value);
        }
    }

    private static String below(String path, Node key) {
        if (!(key instanceof ScalarNode name)) {
            throw new IllegalArgumentException("the file has a key that is a list or a map: put it in quotes");
        }
        return path + (path.isEmpty() || name.getValue().startsWith("[") ? "" : ".") + name.getValue();
    }

    private void count(int size, int depth) {
        if (depth > DEPTH_MAX) {
            throw tooDeep();
        }
        left -= VALUE_SIZE + size;
        if (left < 0) {
            throw new IllegalArgumentException("the file has too many values with its aliases and paths written out");
        }
    }

    private static IllegalArgumentException tooDeep() {
        return new IllegalArgumentException("the file is nested too deeply");
    }
}
