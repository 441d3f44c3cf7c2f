package io.althing.cli.kv;

import io.althing.client.kv.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// Splits a line into words: at spaces, with `'literal text'` and `"text with \x00 escapes"` in
/// Go's syntax.
final class WordTokenizer {
    /// One word of the line.
    ///
    /// @param isQuoted whether the word was in quotes. A quoted word is never an option, even if it
    ///     begins with a dash.
    record Word(Bytes bytes, boolean isQuoted) {
        String text() {
            return bytes.utf8();
        }

        boolean isOption() {
            return !isQuoted && text().startsWith("-") && text().length() > 1;
        }
    }

    private final String line;
    private int at;

    private WordTokenizer(String line) {
        this.line = line;
    }

    /// Splits a line into words.
    ///
    /// @throws IllegalArgumentException if a quote is not closed or an escape sequence is unknown
    static List<Word> of(String line) {
        WordTokenizer wordTokenizer = new WordTokenizer(line);
        List<Word> all = new ArrayList<>();
        while (wordTokenizer.skipSpaces()) {
            all.add(wordTokenizer.next());
        }
        return all;
    }

    private boolean skipSpaces() {
        while (at < line.length() && Character.isWhitespace(line.charAt(at))) {
            at++;
        }
        return at < line.length();
    }

    private Word next() {
        char first = line.charAt(at);
        if (first == '\'' || first == '`') {
            return new Word(Bytes.of(literal(first)), true);
        }
        if (first == '"') {
            return new Word(escaped(), true);
        }
        int begin = at;
        while (at < line.length() && !Character.isWhitespace(line.charAt(at))) {
            at++;
        }
        return new Word(Bytes.of(line.substring(begin, at)), false);
    }

    private String literal(char quote) {
        int end = line.indexOf(quote, at + 1);
        if (end < 0) {
            throw new IllegalArgumentException("the quote " + quote + " does not end");
        }
        String text = line.substring(at + 1, end);
        at = end + 1;
        return text;
    }

    private Bytes escaped() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        at++;
        while (at < line.length() && line.charAt(at) != '"') {
            int codePoint = line.codePointAt(at);
            at += Character.charCount(codePoint);
            if (codePoint == '\\') {
                escape(out);
            } else {
                out.writeBytes(Character.toString(codePoint).getBytes(StandardCharsets.UTF_8));
            }
        }
        if (at >= line.length()) {
            throw new IllegalArgumentException("the quote \" does not end");
        }
        at++;
        return Bytes.of(out.toByteArray());
    }

    private void escape(ByteArrayOutputStream out) {
        char kind = at < line.length() ? line.charAt(at++) : ' ';
        switch (kind) {
            case 'n' -> out.write('\n');
            case 't' -> out.write('\t');
            case 'r' -> out.write('\r');
            case 'a' -> out.write(7);
            case 'b' -> out.write('\b');
            case 'f' -> out.write('\f');
            case 'v' -> out.write(11);
            case '\\', '"', '\'' -> out.write(kind);
            case 'x' -> out.write((int) digits(2));
            case 'u' -> out.writeBytes(Character.toString((int) digits(4)).getBytes(StandardCharsets.UTF_8));
            default ->
                throw new IllegalArgumentException(
                        "\\" + kind + " is an unknown escape; write a backslash as \\\\, any byte as \\xNN");
        }
    }

    private long digits(int count) {
        int end = at + count;
        boolean areThere =
                end <= line.length() && line.substring(at, end).chars().allMatch(HexFormat::isHexDigit);
        if (!areThere) {
            throw new IllegalArgumentException("\\x needs two hexadecimal digits, \\u four");
        }
        at = end;
        return HexFormat.fromHexDigitsToLong(line, end - count, end);
    }
}
