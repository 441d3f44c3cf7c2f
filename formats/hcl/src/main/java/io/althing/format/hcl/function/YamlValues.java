package io.althing.format.hcl.function;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.Decimals;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.util.HashMap;
import java.util.Map;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/// Implements `yamlencode` and `yamldecode` with the same results as Terraform.
final class YamlValues {
    private static final int WIDTH = 80;
    private static final int MAX_DEPTH = 200;

    private YamlValues() {}

    static String encode(Value value) {
        var out = new StringBuilder();
        write(out, value, 0);
        String text = out.toString().endsWith("\n") ? out.toString() : out + "\n";
        boolean plain = value.isNull()
                || value.type().equals(Type.NUMBER)
                || value.type().equals(Type.BOOL);
        return plain ? text + "...\n" : text;
    }

    private static void write(StringBuilder out, Value value, int indent) {
        if (value.parts().isEmpty()) {
            if (value.isPresent() && value.type().equals(Type.STRING)) {
                string(out, value.asString(), Math.max(indent, 2));
            } else {
                out.append(EncodingFunctions.json(value));
            }
        } else if (value.type().isSequence()) {
            int start = out.length();
            for (Value element : value.elements()) {
                lineUnless(out.length() == start, out, indent).append("- ");
                write(out, element, indent + 2);
            }
        } else {
            int start = out.length();
            value.entries().forEach((key, entry) -> {
                CallArguments.require(
                        key.getBytes(UTF_8).length <= 128 && !key.contains("\n"),
                        "keys above 128 bytes or one line are not supported");
                lineUnless(out.length() == start, out, indent)
                        .append(quote(key))
                        .append(':');
                int inner = entry.type().isSequence() ? indent : indent + 2;
                lineUnless(entry.parts().isEmpty(), out, inner)
                        .append(entry.parts().isEmpty() ? " " : "");
                write(out, entry, inner);
            });
        }
    }

    private static StringBuilder lineUnless(boolean sameLine, StringBuilder out, int indent) {
        return sameLine
                ? out
                : out.append(out.charAt(out.length() - 1) == '\n' ? "" : "\n").append(" ".repeat(indent));
    }

    private static String quote(String text) {
        CallArguments.require(
                text.chars()
                        .allMatch(c -> c == '\n'
                                || c == '\t'
                                || c == '\r'
                                || (c >= ' ' && c < 127)
                                || (c > 160 && c < 0xD800 && c != 0x2028 && c != 0x2029)),
                "control characters and characters above U+D7FF are not supported");
        return HclJson.quote(text);
    }

    private static void string(StringBuilder out, String text, int indent) {
        String quoted = quote(text);
        if (text.contains("\n")
                && !text.contains(" \n")
                && !text.endsWith(" ")
                && !text.contains("\t")
                && !text.contains("\r")) {
            out.append('|').append(text.startsWith(" ") || text.startsWith("\n") ? "2" : "");
            out.append(!text.endsWith("\n") ? "-" : text.endsWith("\n\n") || text.length() == 1 ? "+" : "")
                    .append('\n');
            text.lines()
                    .forEach(line -> out.append(line.isEmpty() ? "" : " ".repeat(indent))
                            .append(line)
                            .append('\n'));
            return;
        }
        int lineStart = out.lastIndexOf("\n") + 1;
        for (int i = 0; i < quoted.length(); i++) {
            boolean folds = quoted.charAt(i) == ' ' && i > 1 && i < quoted.length() - 2 && quoted.charAt(i - 1) != ' ';
            if (folds && out.length() - lineStart > WIDTH) {
                lineStart = out.length() + 1;
                lineUnless(false, out, indent).append(quoted.charAt(i + 1) == ' ' ? "\\" : "");
            } else {
                out.append(quoted.charAt(i));
            }
        }
    }

    static Value decode(String text) {
        try {
            for (Event event : new Parse(LoadSettings.builder().build()).parseString(text)) {
                boolean tagged =
                        (event instanceof ScalarEvent scalar && scalar.getTag().isPresent())
                                || (event instanceof CollectionStartEvent start
                                        && start.getTag().isPresent());
                CallArguments.require(!tagged, "tags are not supported");
            }
            return new Compose(LoadSettings.builder().build())
                    .composeString(text)
                    .map(node -> read(node, 0))
                    .orElseThrow(() ->
                            new ValueException("the text has no YAML document: it is empty or has only comments"));
        } catch (YamlEngineException e) {
            throw new ValueException("the text is not one valid YAML document: "
                    + String.valueOf(e.getMessage()).replaceAll("\\s+", " "));
        }
    }

    private static Value read(Node node, int depth) {
        CallArguments.require(depth < MAX_DEPTH, "the document is nested too deeply, or refers to itself");
        if (node instanceof SequenceNode sequence) {
            return Value.tuple(sequence.getValue().stream()
                    .map(element -> read(element, depth + 1))
                    .toList());
        } else if (node instanceof MappingNode mapping) {
            Map<String, Value> entries = new HashMap<>();
            for (NodeTuple entry : mapping.getValue()) {
                Value value = read(entry.getValueNode(), depth + 1);
                if (entry.getKeyNode() instanceof ScalarNode key
                        && key.isPlain()
                        && key.getValue().equals("<<")) {
                    entries.putAll(value.entries());
                } else {
                    entries.put(
                            Coercion.convert(read(entry.getKeyNode(), depth + 1), Type.STRING)
                                    .asString(),
                            value);
                }
            }
            return Value.object(entries);
        }
        ScalarNode scalar = (ScalarNode) node;
        return scalar.isPlain() ? plain(scalar.getValue()) : Value.of(scalar.getValue());
    }

    private static Value plain(String text) {
        CallArguments.require(
                !text.matches(
                        "\\d{4}-\\d\\d?-\\d\\d?([Tt ]\\d.*)?|[-+]?(0[xob]\\w+|0\\d+|\\d+_[\\d_.]*|\\.(?i:inf|nan))"),
                "dates and numbers that are not decimal are not supported; put them in quotes");
        return switch (text) {
            case "", "~", "null", "Null", "NULL" -> Value.NULL;
            case "y", "Y", "yes", "Yes", "YES", "on", "On", "ON", "true", "True", "TRUE" -> Value.TRUE;
            case "n", "N", "no", "No", "NO", "off", "Off", "OFF", "false", "False", "FALSE" -> Value.FALSE;
            default ->
                text.matches("[-+]?(\\.\\d+|\\d+(\\.\\d*)?)([eE][-+]?\\d+)?")
                        ? Value.of(Decimals.parse(text))
                        : Value.of(text);
        };
    }
}
