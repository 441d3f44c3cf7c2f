package io.althing.feature.config.service.nativeapi;

import io.althing.feature.config.service.Documents;
import io.althing.feature.config.state.PropertiesText;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.platform.program.Steps;
import java.util.SortedMap;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/// Flattens a file into values with Spring's property names, such as `servers[0].port`. Values are
/// kept as the strings that were written. If they were parsed as numbers, the version `1.10` would
/// become `1.1`.
final class FlatValues {
    private static final int STEPS_PER_CHARACTER = 5;

    private final SortedMap<String, String> values = new TreeMap<>();

    private FlatValues() {}

    /// Returns the values of a file, keyed by their property names.
    ///
    /// @throws IllegalArgumentException if the file is malformed, has too many values, or is not a
    ///     properties, YAML or JSON file
    static SortedMap<String, String> of(NamespaceFile file, Steps steps) {
        steps.charge(STEPS_PER_CHARACTER * (long) file.text().length());
        return switch (file.format()) {
            case PROPERTIES -> PropertiesText.parse(file.text());
            // JSON is YAML, too.
            case YAML, JSON -> {
                var flat = new FlatValues();
                try {
                    Documents.yaml(
                                    file.text(),
                                    LoadSettings.builder()
                                            .setSchema(new CoreSchema())
                                            .build(),
                                    steps)
                            .ifPresent(root -> flat.add("", root));
                } catch (YamlEngineException e) {
                    throw new IllegalArgumentException("the file is malformed: " + e.getMessage(), e);
                }
                yield flat.values;
            }
            case TOML, XML, HTML, TEXT ->
                throw new IllegalArgumentException(
                        "Spring Cloud Config needs properties, YAML or JSON, not " + file.format());
        };
    }

    private void add(String path, Node node) {
        switch (node) {
            case MappingNode map -> map.getValue().forEach(each -> add(path(path, each), each.getValueNode()));
            case SequenceNode list
            when !list.getValue().isEmpty() -> {
                for (int i = 0; i < list.getValue().size(); i++) {
                    add(path + "[" + i + "]", list.getValue().get(i));
                }
            }
            case ScalarNode scalar when !scalar.getTag().equals(Tag.NULL) -> values.put(path, scalar.getValue());
            // Keep an empty list or a null as "", because it overrides the value of a source with a lower priority.
            default -> values.put(path, "");
        }
    }

    private static String path(String parent, NodeTuple member) {
        var key = (ScalarNode) member.getKeyNode();
        return parent + (parent.isEmpty() || key.getValue().startsWith("[") ? "" : ".") + key.getValue();
    }
}
