package io.althing.cli.migrate.compose;

import io.althing.cli.command.CommandFailure;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.api.lowlevel.Serialize;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;

/// A Compose file as a tree of YAML nodes, which can be edited and written again.
final class ComposeFile {
    private static final int ALIASES_MAX = 10_000;

    private final Path folder;
    private final Variables variables;
    private final MappingNode root;
    private final Map<String, Node> definitions;

    ComposeFile(Path file, Map<String, String> environment) throws IOException {
        folder = file.toAbsolutePath().resolveSibling("").normalize();
        variables = new Variables(folder, environment);
        if (!(read(file) instanceof MappingNode mapping)
                || !(Nodes.entries(mapping).get("services") instanceof MappingNode services)) {
            throw CommandFailure.failed(file + " has no section `services`; name a Compose file that has one");
        }
        root = mapping;
        definitions = Nodes.entries(services);
    }

    private static @Nullable Node read(Path file) throws IOException {
        try {
            String text = Files.readString(file);
            Node bare = parse(text, false);
            try {
                Node commented = parse(text, true);
                return bare != null && commented != null && isSame(bare, commented) ? commented : bare;
            } catch (RuntimeException _) {
                // The library fails in several ways on comments in unusual places. They are then left out.
                return bare;
            }
        } catch (CharacterCodingException _) {
            throw CommandFailure.failed(file + " is not in UTF-8; save it in that encoding");
        } catch (MarkedYamlEngineException e) {
            // The library's own message quotes the line, which may hold a password.
            int line = e.getProblemMark().map(mark -> mark.getLine() + 1).orElse(1);
            throw CommandFailure.failed(file + ":" + line + " is not valid YAML: " + e.getProblem());
        } catch (YamlEngineException e) {
            throw CommandFailure.failed(file + " is not valid YAML: " + e.getMessage());
        }
    }

    /// The failsafe schema gives no scalar a type, so that each is written again as it was spelled.
    private static @Nullable Node parse(String text, boolean withComments) {
        LoadSettings settings = LoadSettings.builder()
                .setSchema(new FailsafeSchema())
                .setParseComments(withComments)
                .setMaxAliasesForCollections(ALIASES_MAX)
                .build();
        return new Compose(settings).composeString(text).orElse(null);
    }

    private static boolean isSame(Node one, Node other) {
        return format(one, false).equals(format(other, false));
    }

    private static String format(Node node, boolean withComments) {
        Set<String> used = new HashSet<>();
        DumpSettings settings = DumpSettings.builder()
                .setSchema(new FailsafeSchema())
                .setDumpComments(withComments)
                .setIndicatorIndent(2)
                .setIndentWithIndicator(true)
                .setSplitLines(false)
                .setWidth(10_000)
                .setAnchorGenerator(each -> {
                    String name = each.getAnchor().map(Anchor::getValue).orElse("shared");
                    while (!used.add(name)) {
                        name += "_";
                    }
                    return new Anchor(name);
                })
                .build();
        return new Present(settings)
                .emitToString(new Serialize(settings).serializeOne(node).iterator());
    }

    Path folder() {
        return folder;
    }

    Variables variables() {
        return variables;
    }

    /// Returns the entries of a top-level section, such as `volumes`.
    Map<String, Node> section(String name) {
        return Nodes.entries(Nodes.entries(root).get(name));
    }

    boolean includesOtherFiles() {
        return Nodes.entries(root).containsKey("include");
    }

    List<ComposeService> services() {
        return definitions.keySet().stream()
                .map(name -> new ComposeService(name, this))
                .toList();
    }

    /// Returns the mapping that defines a service in the original file.
    Optional<MappingNode> definition(String name) {
        return definitions.get(name) instanceof MappingNode mapping ? Optional.of(mapping) : Optional.empty();
    }

    /// Removes services, and puts a new service in the place of the first of them.
    void replace(Set<String> removed, String name, MappingNode service) {
        Map<String, Node> keys = new LinkedHashMap<>();
        if (Nodes.entries(root).get("services") instanceof MappingNode services) {
            services.getValue().forEach(each -> keys.put(Nodes.text(each.getKeyNode()), each.getKeyNode()));
        }
        List<NodeTuple> entries = new ArrayList<>();
        boolean isAdded = false;
        for (Map.Entry<String, Node> each : definitions.entrySet()) {
            if (!removed.contains(each.getKey())) {
                // The node of a key has the comment above the service.
                entries.add(
                        new NodeTuple(keys.getOrDefault(each.getKey(), Nodes.string(each.getKey())), each.getValue()));
            } else if (!isAdded) {
                entries.add(new NodeTuple(Nodes.string(name), service));
                isAdded = true;
            }
        }
        MappingNode services = Nodes.mapping(Map.of());
        services.setValue(entries);
        Nodes.put(root, "services", services);
    }

    void addVolume(String name) {
        MappingNode volumes =
                Nodes.entries(root).get("volumes") instanceof MappingNode found ? found : Nodes.mapping(Map.of());
        Nodes.put(volumes, name, Nodes.mapping(Map.of()));
        Nodes.put(root, "volumes", volumes);
    }

    /// Returns the file as text. It has the comments, unless they would change its meaning.
    String text() {
        spellOutNulls(root, false, Collections.newSetFromMap(new IdentityHashMap<>()));
        try {
            String text = format(root, true).replaceAll("(?m)^ +$", "");
            Node again = parse(text, false);
            Node expected = parse(format(root, false), false);
            if (again != null && expected != null && isSame(again, expected)) {
                return text;
            }
        } catch (RuntimeException _) {
            // As when reading, the comments are left out.
        }
        return format(root, false);
    }

    /// Between braces, the library would write a missing value as an empty string.
    private static void spellOutNulls(Node node, boolean isInBraces, Set<Node> visited) {
        if (node instanceof SequenceNode sequence && visited.add(node)) {
            boolean isFlow = isInBraces || sequence.getFlowStyle() == FlowStyle.FLOW;
            sequence.getValue().forEach(each -> spellOutNulls(each, isFlow, visited));
        } else if (node instanceof MappingNode mapping && visited.add(node)) {
            boolean isFlow = isInBraces || mapping.getFlowStyle() == FlowStyle.FLOW;
            for (NodeTuple each : mapping.getValue()) {
                if (isFlow && each.getValueNode().getTag().equals(Tag.NULL)) {
                    Nodes.put(mapping, Nodes.text(each.getKeyNode()), Nodes.plain("null"));
                }
                spellOutNulls(each.getValueNode(), isFlow, visited);
            }
        }
    }
}
