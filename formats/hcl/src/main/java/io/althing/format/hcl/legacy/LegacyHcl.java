package io.althing.format.hcl.legacy;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// Parses HCL 1. It also parses JSON, which is almost a subset of HCL 1. Unlike HCL 2, the language
/// has no expressions and no templates, line ends have no meaning, and `a "b" { }` is the same as
/// `a = { b = { } }`.
public final class LegacyHcl {
    private static final int DEPTH_MAX = 32;
    private static final int NUMBER_LENGTH_MAX = 40;

    /// A parsed value: a scalar, a list or an object.
    public sealed interface Item {}

    /// A value without parts.
    ///
    /// @param value a string, a boolean or a [BigDecimal]
    public record Scalar(Object value) implements Item {}

    public record Sequence(List<Item> items) implements Item {}

    /// An object, or the body of a block.
    ///
    /// @param members the members in the order of the file; the same name can occur several times
    public record Members(List<Member> members) implements Item {}

    public record Member(String name, Item item) {}

    private final String text;
    private int at;

    private LegacyHcl(String text) {
        this.text = text;
    }

    /// Parses a file and returns its top-level members. Members whose value is `null` are left out.
    ///
    /// @throws IllegalArgumentException if the syntax is wrong; the message has the line number
    public static Members parse(String text) {
        var parser = new LegacyHcl(text);
        Members members = parser.accept('{') ? parser.members('}', 0) : parser.members('\0', 0);
        if (parser.peek() != '\0' || parser.at < text.length()) {
            throw parser.error("the end is expected");
        }
        return members;
    }

    private IllegalArgumentException error(String what) {
        long line = 1 + text.chars().limit(at).filter(each -> each == '\n').count();
        return new IllegalArgumentException("line " + line + ": " + what);
    }

    /// Skips white space and comments, and returns the next character without consuming it. Returns
    /// zero at the end of the text.
    private char peek() {
        while (at < text.length()) {
            if (Character.isWhitespace(text.charAt(at))) {
                at++;
            } else if (text.startsWith("#", at) || text.startsWith("//", at)) {
                restOfLine();
            } else if (text.startsWith("/*", at)) {
                int end = text.indexOf("*/", at + 2);
                if (end < 0) {
                    throw error("a comment has no end");
                }
                at = end + 2;
            } else {
                return text.charAt(at);
            }
        }
        return '\0';
    }

    private String restOfLine() {
        int end = text.indexOf('\n', at);
        String line = text.substring(at, end < 0 ? text.length() : end);
        at = end < 0 ? text.length() : end + 1;
        return line;
    }

    private boolean accept(char expected) {
        boolean isThere = peek() == expected;
        at += isThere && at < text.length() ? 1 : 0;
        return isThere;
    }

    private Members members(char end, int depth) {
        List<Member> members = new ArrayList<>();
        while (!accept(end)) {
            member(depth).ifPresent(members::add);
            accept(',');
        }
        return new Members(members);
    }

    private Optional<Member> member(int depth) {
        requireDepth(depth);
        String name = peek() == '"' ? string() : word();
        if (accept('=') || accept(':') || peek() == '{') {
            return item(depth + 1).map(item -> new Member(name, item));
        }
        Member labelled = member(depth + 1)
                .filter(inner -> inner.item() instanceof Members)
                .orElseThrow(() -> error("= or a block is expected after " + name));
        return Optional.of(new Member(name, new Members(List.of(labelled))));
    }

    private void requireDepth(int depth) {
        if (depth > DEPTH_MAX) {
            throw error("values are nested more than " + DEPTH_MAX + " deep");
        }
    }

    private Optional<Item> item(int depth) {
        requireDepth(depth);
        if (accept('{')) {
            return Optional.of(members('}', depth));
        } else if (accept('[')) {
            List<Item> items = new ArrayList<>();
            while (!accept(']')) {
                item(depth + 1).ifPresent(items::add);
                if (!accept(',') && peek() != ']') {
                    throw error("a comma or ] is expected");
                }
            }
            return Optional.of(new Sequence(items));
        } else if (peek() == '"' || text.startsWith("<<", at)) {
            return Optional.of(new Scalar(peek() == '"' ? string() : heredoc()));
        }
        String word = word();
        return switch (word) {
            case "null" -> Optional.empty();
            case "true", "false" -> Optional.of(new Scalar(word.equals("true")));
            default -> Optional.of(new Scalar(number(word)));
        };
    }

    private BigDecimal number(String word) {
        if (word.length() > NUMBER_LENGTH_MAX || !word.matches("-?\\d+(\\.\\d+)?([eE][-+]?\\d{1,2})?")) {
            throw error("a value is expected: put a string in quotes");
        }
        return new BigDecimal(word);
    }

    private String word() {
        int start = at;
        while (at < text.length()
                && (Character.isLetterOrDigit(text.charAt(at)) || "_-.+".indexOf(text.charAt(at)) >= 0)) {
            at++;
        }
        if (at == start) {
            throw error(at == text.length() ? "the text ends too early" : "a name or a value is expected");
        }
        return text.substring(start, at);
    }

    private char nextInString() {
        if (at == text.length() || text.charAt(at) == '\n') {
            throw error("a string has no end");
        }
        return text.charAt(at++);
    }

    private String string() {
        var out = new StringBuilder();
        at++;
        for (char next = nextInString(); next != '"'; next = nextInString()) {
            out.append(next == '\\' ? escaped() : next);
        }
        return out.toString();
    }

    private char escaped() {
        char letter = nextInString();
        int known = "\"\\/bfnrt".indexOf(letter);
        if (known >= 0) {
            return "\"\\/\b\f\n\r\t".charAt(known);
        }
        if (letter != 'u'
                || !text.substring(at, Math.min(text.length(), at + 4)).matches("\\p{XDigit}{4}")) {
            throw error("a backslash is followed by " + letter);
        }
        at += 4;
        return (char) HexFormat.fromHexDigits(text, at - 4, at);
    }

    private String heredoc() {
        String first = restOfLine().strip();
        boolean isIndented = first.startsWith("<<-");
        String marker = first.substring(isIndented ? 3 : 2);
        var out = new StringBuilder();
        while (at < text.length()) {
            String line = restOfLine();
            if (line.strip().equals(marker)) {
                // With `<<-`, remove the closing marker's indentation from every line.
                return isIndented ? out.toString().indent(-line.indexOf(marker)) : out.toString();
            }
            out.append(line).append('\n');
        }
        throw error("the text after " + first + " has no end");
    }
}
