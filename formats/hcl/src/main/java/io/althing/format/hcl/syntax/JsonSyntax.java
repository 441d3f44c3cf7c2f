package io.althing.format.hcl.syntax;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.HclException;
import io.althing.format.hcl.Location;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses HCL's JSON syntax, as in a `.tf.json` file.
///
/// JSON does not show what is a block, or whether a string is a template. So [#parse] returns only
/// objects, tuples and literals, and the caller interprets each part. Objects keep their order and
/// their duplicate keys.
public final class JsonSyntax {
    private static final Pattern SCALAR = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|[-+.\\w]++");

    private final SourceCursor in;

    private JsonSyntax(SourceCursor in) {
        this.in = in;
    }

    /// Parses a file. After an error, the result is an empty object.
    public static Expr parse(String file, String text, Diagnostics diagnostics) {
        var parser = new JsonSyntax(new SourceCursor(file, text));
        try {
            if (text.length() > HclParser.MAX_CHARACTERS) {
                throw parser.in.error("the text has more than " + HclParser.MAX_CHARACTERS + " characters");
            }
            Expr value = parser.value();
            parser.skipSpace();
            if (!parser.in.atEnd()) {
                throw parser.in.error("expected the end of the JSON text");
            }
            return value;
        } catch (HclException e) {
            e.diagnostics().forEach(error -> diagnostics.error(error.at(), error.message()));
            return new Expr.ObjectOf(List.of(), new Location(file, 1, 1));
        }
    }

    /// Interprets a JSON value as an ordinary argument, in which all strings and keys are
    /// templates.
    public static Expr withTemplates(Expr json, Diagnostics diagnostics) {
        return mapStrings(json, string -> {
            String text = string.value().asString();
            return text.contains("${") || text.contains("%{")
                    ? HclParser.parseEmbedded(text, true, string.at(), diagnostics)
                    : string;
        });
    }

    /// Interprets a JSON value whose strings hold expressions without `${ }`, as in `depends_on`.
    public static Expr withExpressions(Expr json, Diagnostics diagnostics) {
        return mapStrings(
                json, string -> HclParser.parseEmbedded(string.value().asString(), false, string.at(), diagnostics));
    }

    private static Expr mapStrings(Expr json, Function<Expr.Literal, Expr> change) {
        return switch (json) {
            case Expr.Literal literal when literal.value().type().equals(Type.STRING) -> change.apply(literal);
            case Expr.TupleOf tuple ->
                new Expr.TupleOf(
                        tuple.elements().stream()
                                .map(each -> mapStrings(each, change))
                                .toList(),
                        json.at());
            case Expr.ObjectOf object ->
                new Expr.ObjectOf(
                        object.items().stream()
                                .map(item ->
                                        new Expr.Item(mapStrings(item.key(), change), mapStrings(item.value(), change)))
                                .toList(),
                        json.at());
            default -> json;
        };
    }

    private Expr value() {
        skipSpace();
        Location at = in.here();
        if (take('{')) {
            return new Expr.ObjectOf(until('}', this::item), at);
        }
        if (take('[')) {
            return new Expr.TupleOf(until(']', this::value), at);
        }
        Matcher scalar = SCALAR.matcher(in.text).region(in.offset, in.text.length());
        try {
            Value value = HclJson.infer(HclJson.parse(scalar.lookingAt() ? scalar.group() : ""));
            in.offset = scalar.end();
            return new Expr.Literal(value, at);
        } catch (ValueException _) {
            throw in.error("expected a JSON value");
        }
    }

    private Expr.Item item() {
        skipSpace();
        if (in.charAt(0) != '"') {
            throw in.error("expected a key in double quotes");
        }
        Expr key = value();
        if (!take(':')) {
            throw in.error("expected ':'");
        }
        return new Expr.Item(key, value());
    }

    private <T> List<T> until(char end, Supplier<T> element) {
        List<T> elements = new ArrayList<>();
        while (!take(end)) {
            if (!elements.isEmpty() && !take(',')) {
                throw in.error("expected ',' or '" + end + "'");
            }
            elements.add(in.nested(true, element));
        }
        return List.copyOf(elements);
    }

    private boolean take(char token) {
        skipSpace();
        boolean isNext = in.charAt(0) == token;
        in.offset += isNext ? 1 : 0;
        return isNext;
    }

    private void skipSpace() {
        while (" \t\r\n".indexOf(in.charAt(0)) >= 0) {
            in.offset++;
        }
    }
}
