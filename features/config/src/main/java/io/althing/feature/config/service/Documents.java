package io.althing.feature.config.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NumericNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.platform.program.ProgramException;
import io.althing.platform.program.Steps;
import io.althing.store.data.Limit;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/// Limits the size and depth of a client's YAML or JSON document before it is processed. The size
/// counts every value together with its full path, and with aliases expanded. The length of the
/// text is no sufficient limit: aliases, or a long key above many values, let a short text expand
/// to any size.
public final class Documents {
    @Limit(of = "nesting of a YAML or JSON file that is checked or flattened", per = Limit.Per.REQUEST)
    static final int DEPTH_MAX = 100;

    @Limit(
            of = "size of such a file with aliases and paths written out, in multiples of its text and 16 KiB",
            per = Limit.Per.REQUEST)
    private static final int GROWTH_MAX = 32;

    private static final int TEXT_LENGTH_MIN = 16 << 10;

    /// The approximate memory overhead of one value, in characters.
    private static final int VALUE_SIZE = 50;

    private static final int STEPS_PER_CHARACTER = 3;

    /// The maximum number of digits, and the maximum exponent, of a number. Arithmetic with larger
    /// numbers takes too long.
    private static final int NUMBER_LENGTH_MAX = 400;

    private final Steps steps;
    private long left;

    /// @param text the text of the file, whose length determines the allowed size
    public Documents(String text, Steps steps) {
        this.steps = steps;
        this.left = (long) GROWTH_MAX * (text.length() + TEXT_LENGTH_MIN);
    }

    /// Parses a YAML document and returns its root, or empty if the text has no document. The size
    /// has been checked with aliases expanded, so the caller can follow them safely.
    ///
    /// @throws ProgramException if the document is too large or too deeply nested
    /// @throws org.snakeyaml.engine.v2.exceptions.YamlEngineException if the document is malformed
    public static Optional<Node> yaml(String text, LoadSettings settings, Steps steps) {
        try {
            Optional<Node> root = LimitedParser.composer(text, settings).getSingleNode();
            root.ifPresent(node -> new Documents(text, steps).measure(node, 0, 0));
            return root;
        } catch (StackOverflowError _) {
            throw tooDeep();
        }
    }

    private void measure(Node node, long pathLength, int depth) {
        count(
                pathLength
                        + (node instanceof ScalarNode scalar ? scalar.getValue().length() : 0),
                depth);
        if (node instanceof MappingNode map) {
            for (NodeTuple each : map.getValue()) {
                if (!(each.getKeyNode() instanceof ScalarNode key)) {
                    throw new ProgramException("the file has a key that is a list or a map: put it in quotes");
                }
                measure(each.getValueNode(), pathLength + key.getValue().length() + 1, depth + 1);
            }
        } else if (node instanceof SequenceNode list) {
            list.getValue().forEach(each -> measure(each, pathLength + 4, depth + 1));
        } else if (node.getTag().equals(Tag.INT) && node instanceof ScalarNode number) {
            checkLength(number.getValue().length());
        }
    }

    /// Checks the size and depth of a JSON tree, and returns the same tree.
    ///
    /// @throws ProgramException if the tree is too large or too deeply nested
    JsonNode measured(JsonNode root) {
        measure(root, 0, 0);
        return root;
    }

    private void measure(JsonNode element, long pathLength, int depth) {
        count(pathLength + (element.isNull() ? 0 : element.asText().length()), depth);
        if (element instanceof ObjectNode object) {
            object.forEachEntry((name, each) -> measure(each, pathLength + name.length() + 1, depth + 1));
        } else if (element instanceof ArrayNode array) {
            array.forEach(each -> measure(each, pathLength + 4, depth + 1));
        } else if (element instanceof NumericNode number) {
            checkLength(number.asText().length());
            checkLength(Math.abs((long) number.decimalValue().scale()));
        }
    }

    static void checkLength(long digits) {
        if (digits > NUMBER_LENGTH_MAX) {
            throw new ProgramException(
                    "the file has a number with more than " + NUMBER_LENGTH_MAX + " digits: put it in quotes");
        }
    }

    private void count(long size, int depth) {
        if (depth > DEPTH_MAX) {
            throw tooDeep();
        }
        left -= VALUE_SIZE + size;
        if (left < 0) {
            throw new ProgramException("the file has too many values, counted with their full paths and with"
                    + " aliases expanded: divide it into several namespaces");
        }
        steps.charge(STEPS_PER_CHARACTER * (VALUE_SIZE + size));
    }

    static ProgramException tooDeep() {
        return new ProgramException("the file is nested too deeply");
    }
}
