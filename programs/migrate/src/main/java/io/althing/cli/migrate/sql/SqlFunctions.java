package io.althing.cli.migrate.sql;

import static io.althing.cli.migrate.sql.SqlValue.Null.NULL;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/// Evaluates the few SQL functions, such as `CONCAT` and `REPLACE`, with which the SQL dumps of
/// Nacos and Apollo can compute the texts of configuration files.
final class SqlFunctions {
    private static final long LENGTH_MAX = 16 << 20;

    private SqlFunctions() {}

    /// Calls a function.
    ///
    /// @param function the name in upper case
    static SqlValue call(String function, List<SqlValue> arguments) {
        String signature = function + "/" + arguments.size();
        if (signature.matches("IFNULL/2|COALESCE/.*")) {
            return arguments.stream()
                    .filter(each -> !(each instanceof SqlValue.Null))
                    .findFirst()
                    .orElse(NULL);
        }
        if (!signature.matches("CONCAT/[1-9].*|REPLACE/3|UNHEX/1|FROM_BASE64/1")) {
            throw Unsupported.feature("the function " + function);
        }
        if (arguments.contains(NULL)) {
            return NULL;
        }
        List<String> texts = arguments.stream().map(SqlValue::asText).toList();
        try {
            return switch (function) {
                case "CONCAT" -> {
                    requireLength(texts.stream().mapToLong(String::length).sum());
                    yield new SqlValue.Text(texts.stream().collect(Collectors.joining()));
                }
                case "REPLACE" -> new SqlValue.Text(replace(texts.get(0), texts.get(1), texts.get(2)));
                case "UNHEX" -> binary(HexFormat.of().parseHex(texts.getFirst()));
                default -> binary(Base64.getDecoder().decode(texts.getFirst().replaceAll("\\s", "")));
            };
        } catch (IllegalArgumentException _) {
            throw new Unsupported("the argument of " + function + " has invalid digits: correct it");
        }
    }

    private static String replace(String text, String old, String replacement) {
        if (old.isEmpty()) {
            return text;
        }
        long count = ((long) text.length() - text.replace(old, "").length()) / old.length();
        requireLength(text.length() + count * (replacement.length() - old.length()));
        return text.replace(old, replacement);
    }

    private static void requireLength(long length) {
        if (length > LENGTH_MAX) {
            throw new Unsupported("a computed text has more than " + LENGTH_MAX + " characters: shorten it");
        }
    }

    private static SqlValue binary(byte[] bytes) {
        return new SqlValue.Binary(new String(bytes, StandardCharsets.ISO_8859_1), false);
    }
}
