package io.althing.feature.config.service.nativeapi;

import io.althing.feature.config.state.PropertiesText;
import io.althing.feature.config.state.model.NamespaceFile;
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

/// The values of a file by their paths, such as `servers[0].port`, as Spring names them. Values
/// stay as they are written: read as a number, the version `1.10` would become `1.1`.
final class FlatValues {
    /// Aliases of YAML can stand for any number of values, which would fill the memory.
    private static final int LENGTH_MAX = 16 << 20;

    private final SortedMap<String, String> values = new TreeMap<>();
    private long length;

    private FlatValues() {}

    /// @throws IllegalArgumentException if the file is malformed, has too many values, or is
    ///     neither properties nor YAML nor JSON
    static SortedMap<String, String> of(NamespaceFile file) {
        return switch (file.format()) {
            case PROPERTIES -> PropertiesText.parse(file.text());
            // JSON is YAML, too.
            case YAML, JSON -> {
                var flat = new FlatValues();
                try {
                    new Compose(LoadSettings.builder()
                                    .setSchema(new CoreSchema())
                                    .build())
                            .composeString(file.text())
                            .ifPresent(root -> flat.add("", root));
                } catch (YamlEngineException e) {
                    throw new IllegalArgumentException("the file is malformed: " + e.getMessage(), e);
                } catch (StackOverflowError e) {
                    throw new IllegalArgumentException("the file is nested too deeply", e);
                }
                yield flat.values;
            }
            case TOML, XML, HTML, TEXT ->
                throw new IllegalArgumentException(
                        "Spring Cloud Config needs properties, YAML or JSON, not " + file.format());
        };
    }

    private void add(String path, Node node) {
        length += path.length() + 1;
        if (length > LENGTH_MAX) {
            throw new IllegalArgumentException("the file has too many values, or is nested too deeply");
        }
        switch (node) {
            case MappingNode map -> map.getValue().forEach(each -> add(path(path, each), each.getValueNode()));
            case SequenceNode list
            when !list.getValue().isEmpty() -> {
                for (int i = 0; i < list.getValue().size(); i++) {
                    add(path + "[" + i + "]", list.getValue().get(i));
                }
            }
            case ScalarNode scalar when !scalar.getTag().equals(Tag.NULL) -> values.put(path, scalar.getValue());
            // An empty list or value replaces that of a source with a lower priority.
            default -> values.put(path, "");
        }
    }

    private static String path(String parent, NodeTuple member) {
        if (!(member.getKeyNode() instanceof ScalarNode key)) {
            throw new IllegalArgumentException("the file has a key that is a list or a map: put it in quotes");
        }
        return parent + (parent.isEmpty() || key.getValue().startsWith("[") ? "" : ".") + key.getValue();
    }
}
