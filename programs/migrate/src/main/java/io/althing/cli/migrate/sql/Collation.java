package io.althing.cli.migrate.sql;

import java.text.Normalizer;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The character set of a column, a table or a database, and the rule by which it compares texts.
///
/// @param ignoresCase whether case and accents make no difference
/// @param ignoresPadding whether spaces at the end make no difference
record Collation(Encoding encoding, boolean ignoresCase, boolean ignoresPadding) {
    static final Collation DEFAULT = new Collation(Encoding.DEFAULT, true, true);

    private static final Pattern CHARSET = Pattern.compile("(?i)\\b(?:CHARSET|CHARACTER SET)[ =]+(\\w+)");
    private static final Pattern COLLATE = Pattern.compile("(?i)\\bCOLLATE[ =]+(\\w+)");

    /// Returns the collation that a definition names, or this one if it names none.
    Collation overriddenBy(String definition) {
        Matcher collate = COLLATE.matcher(definition);
        if (collate.find()) {
            String name = collate.group(1).toLowerCase(Locale.ROOT);
            return new Collation(Encoding.of(name), name.endsWith("_ci"), !name.matches(".*(0900|nopad).*|binary"));
        }
        Matcher charset = CHARSET.matcher(definition);
        Collation named = this;
        if (charset.find()) {
            Encoding given = Encoding.of(charset.group(1));
            named = new Collation(given, !given.isBinary(), !given.isBinary());
        }
        return definition.matches("(?is).*\\) BINARY\\b.*") ? new Collation(named.encoding, false, true) : named;
    }

    /// Returns a form of a text that is the same for all texts that compare as equal.
    String key(String text) {
        int end = text.length();
        while (ignoresPadding && end > 0 && text.charAt(end - 1) == ' ') {
            end--;
        }
        return folded(text.substring(0, end));
    }

    String folded(String text) {
        return ignoresCase
                ? Normalizer.normalize(text, Normalizer.Form.NFD)
                        .replaceAll("[\\u0300-\\u036f]", "")
                        .toLowerCase(Locale.ROOT)
                : text;
    }
}
