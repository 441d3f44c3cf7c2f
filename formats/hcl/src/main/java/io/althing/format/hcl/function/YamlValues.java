package io.althing.format.hcl.function;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.Decimals;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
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

    private static final int MAX_SIMPLE_KEY_BYTES = 128;
    private static final String ESCAPED = "\0\7\b\t\n\13\f\r\33\"\\\u0085\u2028\u2029";
    private static final String ESCAPE_LETTERS = "0abtnvfre\"\\NLP";
    private static final Pattern LINE_BREAK = Pattern.compile("[\n\r\u0085\u2028\u2029]");
    private static final Pattern TIMESTAMP = Pattern.compile("(\\d{4})-(\\d\\d?)-(\\d\\d?)"
            + "(?:([Tt]| +)(\\d\\d?):(\\d\\d?):(\\d\\d?)(?:[.,]\\d+)?(Z|[-+]\\d\\d:\\d\\d)?)?");
    private static final DateTimeFormatter RFC_3339 =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ssXXX", Locale.ROOT);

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
                lineUnless(out.length() == start, out, indent);
                if (key.getBytes(UTF_8).length > MAX_SIMPLE_KEY_BYTES
                        || LINE_BREAK.matcher(key).find()) {
                    string(out.append("? "), key, indent + 2);
                    write(lineUnless(false, out, indent).append(": "), entry, indent + 2);
                    return;
                }
                out.append(quote(key)).append(':');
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

    /// Returns whether Terraform writes a character unescaped. It escapes all characters above
    /// U+FFFF, such as emoji.
    private static boolean isPrintable(int c) {
        return c == '\n'
                || (c >= ' ' && c <= '~')
                || (c >= 0xA0 && c <= 0xD7FF)
                || (c >= 0xE000 && c <= 0xFFFD && c != 0xFEFF);
    }

    private static String quote(String text) {
        var quoted = new StringBuilder("\"");
        text.codePoints().forEach(c -> {
            int escape = ESCAPED.indexOf(c);
            if (escape >= 0) {
                quoted.append('\\').append(ESCAPE_LETTERS.charAt(escape));
            } else if (isPrintable(c)) {
                quoted.appendCodePoint(c);
            } else {
                quoted.append('\\')
                        .append(
                                c <= 0xFF
                                        ? "x%02X".formatted(c)
                                        : c <= 0xFFFF ? "u%04X".formatted(c) : "U%08X".formatted(c));
            }
        });
        return quoted.append('"').toString();
    }

    private static void string(StringBuilder out, String text, int indent) {
        String quoted = quote(text);
        if (text.contains("\n")
                && !text.contains(" \n")
                && !text.endsWith(" ")
                && text.codePoints().allMatch(YamlValues::isPrintable)) {
            CallArguments.require(
                    !text.contains("\u2028") && !text.contains("\u2029"),
                    "U+2028 and U+2029 are not supported in a string with several lines");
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
            Set<Integer> strings = new HashSet<>();
            for (Event event : new Parse(LoadSettings.builder().build()).parseString(text)) {
                if (event instanceof ScalarEvent scalar && scalar.getTag().isPresent()) {
                    requireTag(scalar.getTag().get(), "str");
                    strings.add(event.getStartMark().orElseThrow().getIndex());
                } else if (event instanceof CollectionStartEvent start
                        && start.getTag().isPresent()) {
                    requireTag(start.getTag().get(), event.getEventId() == Event.ID.MappingStart ? "map" : "seq");
                }
            }
            return new Compose(LoadSettings.builder().build())
                    .composeString(text)
                    .map(node -> read(node, 0, strings))
                    .orElseThrow(() ->
                            new ValueException("the text has no YAML document: it is empty or has only comments"));
        } catch (YamlEngineException e) {
            throw new ValueException("the text is not one valid YAML document: "
                    + String.valueOf(e.getMessage()).replaceAll("\\s+", " "));
        }
    }

    private static void requireTag(String tag, String expected) {
        CallArguments.require(
                tag.equals("tag:yaml.org,2002:" + expected),
                "tags other than !!str, !!map and !!seq are not supported");
    }

    /// Converts a node to a value.
    ///
    /// @param strings the offsets of the scalars that have the tag `!!str`
    private static Value read(Node node, int depth, Set<Integer> strings) {
        CallArguments.require(depth < MAX_DEPTH, "the document is nested too deeply, or refers to itself");
        if (node instanceof SequenceNode sequence) {
            return Value.tuple(sequence.getValue().stream()
                    .map(element -> read(element, depth + 1, strings))
                    .toList());
        } else if (node instanceof MappingNode mapping) {
            Map<String, Value> entries = new HashMap<>();
            for (NodeTuple entry : mapping.getValue()) {
                Value value = read(entry.getValueNode(), depth + 1, strings);
                if (entry.getKeyNode() instanceof ScalarNode key
                        && key.isPlain()
                        && key.getValue().equals("<<")) {
                    entries.putAll(value.entries());
                } else {
                    entries.put(
                            Coercion.convert(read(entry.getKeyNode(), depth + 1, strings), Type.STRING)
                                    .asString(),
                            value);
                }
            }
            return Value.object(entries);
        }
        ScalarNode scalar = (ScalarNode) node;
        return scalar.isPlain()
                        && !strings.contains(node.getStartMark().orElseThrow().getIndex())
                ? plain(scalar.getValue())
                : Value.of(scalar.getValue());
    }

    /// Converts an unquoted scalar. As in Terraform, only `0o` starts an octal number, so `0644` is
    /// the decimal number 644.
    private static Value plain(String text) {
        CallArguments.require(
                !text.matches("[-+]?\\.(inf|Inf|INF)|\\.(nan|NaN|NAN)"),
                "infinity and NaN are not supported; put them in quotes");
        if (text.matches("0o[0-7]+|0x[0-9a-fA-F]+")) {
            long bits = Long.parseUnsignedLong(text.substring(2), text.charAt(1) == 'o' ? 8 : 16);
            return Value.of(new BigDecimal(Long.toUnsignedString(bits)));
        }
        return switch (text) {
            case "", "~", "null", "Null", "NULL" -> Value.NULL;
            case "y", "Y", "yes", "Yes", "YES", "on", "On", "ON", "true", "True", "TRUE" -> Value.TRUE;
            case "n", "N", "no", "No", "NO", "off", "Off", "OFF", "false", "False", "FALSE" -> Value.FALSE;
            default ->
                text.matches("[-+]?(\\.\\d+|\\d+(\\.\\d*)?)([eE][-+]?\\d+)?")
                        ? Value.of(Decimals.parse(text))
                        : Value.of(timestamp(text).orElse(text));
        };
    }

    /// Returns a YAML timestamp in the format of RFC 3339, or empty if the text is not a timestamp.
    private static Optional<String> timestamp(String text) {
        Matcher parts = TIMESTAMP.matcher(text);
        // Terraform requires a time zone after T, and accepts none after a space.
        if (!parts.matches() || (parts.group(4) != null && parts.group(4).isBlank() != (parts.group(8) == null))) {
            return Optional.empty();
        }
        int[] fields = IntStream.of(1, 2, 3, 5, 6, 7)
                .map(group -> parts.group(group) == null ? 0 : Integer.parseInt(parts.group(group)))
                .toArray();
        try {
            ZoneOffset zone = ZoneOffset.of(Objects.requireNonNullElse(parts.group(8), "Z"));
            return Optional.of(
                    OffsetDateTime.of(fields[0], fields[1], fields[2], fields[3], fields[4], fields[5], 0, zone)
                            .format(RFC_3339));
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }
}
