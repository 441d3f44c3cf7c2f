package io.althing.format.hcl.syntax;

import io.althing.format.hcl.Diagnostic;
import io.althing.format.hcl.HclException;
import io.althing.format.hcl.Location;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The parsers' current position in an HCL text. It skips white space and comments, and reads
/// tokens and names.
final class SourceCursor {
    /// The maximum height of the syntax tree. The limit keeps recursive code from overflowing the
    /// stack.
    static final int MAX_DEPTH = 200;

    final String text;
    int offset;

    /// Whether line ends count as white space, as they do inside parentheses and brackets.
    boolean multiline;

    int depth;

    /// If the text is a string inside a JSON file, the location of that string. It is then reported
    /// for every position.
    @Nullable
    Location origin;

    private final String file;
    private final int[] lineStarts;

    SourceCursor(String file, String text) {
        this.file = file;
        this.text = text;
        this.offset = text.startsWith("\uFEFF") ? 1 : 0;
        this.lineStarts = IntStream.rangeClosed(0, text.length())
                .filter(i -> i == 0 || text.charAt(i - 1) == '\n')
                .toArray();
    }

    Location here() {
        if (origin != null) {
            return origin;
        }
        int found = Arrays.binarySearch(lineStarts, offset);
        int line = found >= 0 ? found : -found - 2;
        return new Location(file, line + 1, offset - lineStarts[line] + 1);
    }

    /// Skips white space and returns where the next token starts.
    Location next() {
        peek();
        return here();
    }

    boolean atEnd() {
        return offset >= text.length();
    }

    char charAt(int ahead) {
        return offset + ahead < text.length() ? text.charAt(offset + ahead) : 0;
    }

    boolean startsWith(String prefix) {
        return text.startsWith(prefix, offset);
    }

    /// Skips white space and returns the next character, or 0 at the end.
    char peek() {
        while (true) {
            char c = charAt(0);
            if (c == ' ' || c == '\t' || (c == '\r' && charAt(1) == '\n') || (c == '\n' && multiline)) {
                offset++;
            } else if (c == '#' || (c == '/' && charAt(1) == '/')) {
                offset = lineEnd();
            } else if (c == '/' && charAt(1) == '*') {
                int end = text.indexOf("*/", offset + 2);
                if (end < 0) {
                    throw fatal("the comment has no closing */");
                }
                offset = end + 2;
            } else {
                return c;
            }
        }
    }

    int lineEnd() {
        int end = text.indexOf('\n', offset);
        return end < 0 ? text.length() : end;
    }

    void skipLines() {
        while (peek() == '\n') {
            offset++;
        }
    }

    boolean take(String token) {
        peek();
        if (!startsWith(token)) {
            return false;
        }
        offset += token.length();
        return true;
    }

    void expect(String token) {
        if (!take(token)) {
            throw expected("'" + token + "'");
        }
    }

    boolean atName() {
        return peek() == '_' || (!atEnd() && Character.isUnicodeIdentifierStart(text.codePointAt(offset)));
    }

    String name() {
        if (!atName()) {
            throw expected("a name");
        }
        int start = offset;
        while (!atEnd() && isNamePart(text.codePointAt(offset))) {
            offset += Character.charCount(text.codePointAt(offset));
        }
        return text.substring(start, offset);
    }

    private static boolean isNamePart(int c) {
        return c == '-' || (Character.isUnicodeIdentifierPart(c) && !Character.isIdentifierIgnorable(c));
    }

    boolean takeWord(String word) {
        peek();
        return !isNamePart(charAt(word.length())) && take(word);
    }

    /// Runs `reader` one nesting level deeper, with [#multiline] set to `ignoreLineEnds`. Restores
    /// both afterwards.
    <T> T nested(boolean ignoreLineEnds, Supplier<T> reader) {
        boolean outer = multiline;
        int outerDepth = depth;
        multiline = ignoreLineEnds;
        try {
            descend();
            return reader.get();
        } finally {
            multiline = outer;
            depth = outerDepth;
        }
    }

    void descend() {
        if (++depth > MAX_DEPTH) {
            throw fatal("more than " + MAX_DEPTH + " levels of nesting or operators in a row");
        }
    }

    HclException expected(String what) {
        char c = peek();
        return error("expected " + what + ", found "
                + (atEnd() ? "the end of the text" : c == '\n' ? "the end of the line" : "'" + c + "'"));
    }

    HclException error(String message) {
        return new HclException(List.of(new Diagnostic(here(), message)));
    }

    /// Returns an exception for an error that ends parsing, and moves the cursor to the end of the
    /// text.
    HclException fatal(String message) {
        HclException error = error(message);
        offset = text.length();
        return error;
    }
}
