package io.althing.cli.config;

import io.althing.client.config.ConfigFile;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/// The values of a file by their paths, such as `servers[0].port`. Values stay as they are
/// written: read as a number, the version `1.10` would become `1.1`.
final class FlatItems {
    private FlatItems() {}

    /// @throws IllegalArgumentException if the file is malformed, or is neither properties nor YAML
    ///     nor JSON
    static SortedMap<String, String> of(ConfigFile file) {
        return switch (file.format()) {
            case PROPERTIES -> file.items();
            // JSON is YAML, too.
            case YAML, JSON -> {
                SortedMap<String, String> items = new TreeMap<>();
                try {
                    new Compose(LoadSettings.builder()
                                    .setSchema(new CoreSchema())
                                    .build())
                            .composeString(file.text())
                            .ifPresent(root -> add(items, "", root));
                } catch (YamlEngineException e) {
                    throw new IllegalArgumentException("the file is malformed: " + e.getMessage(), e);
                }
                yield items;
            }
            case TOML, XML, HTML, TEXT ->
                throw new IllegalArgumentException(
                        "a file of the format " + file.format() + " has no items: use --as file");
        };
    }

    private static void add(Map<String, String> items, String path, Node node) {
        switch (node) {
            case MappingNode map -> {
                for (NodeTuple member : map.getValue()) {
                    if (!(member.getKeyNode() instanceof ScalarNode key)) {
                        throw new IllegalArgumentException(
                                "the file has a key that is a list or a map: put it in quotes");
                    }
                    add(items, path.isEmpty() ? key.getValue() : path + "." + key.getValue(), member.getValueNode());
                }
            }
            case SequenceNode list -> {
                for (int i = 0; i < list.getValue().size(); i++) {
                    add(items, path + "[" + i + "]", list.getValue().get(i));
                }
            }
            case ScalarNode scalar when !scalar.getTag().equals(Tag.NULL) -> items.put(path, scalar.getValue());
            default -> items.put(path, "");
        }
    }
}
