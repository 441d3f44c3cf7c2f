package io.althing.protocol.consul.filter;

import io.althing.protocol.consul.http.ApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A lexical token of a filter expression.
record Token(Kind kind, String text) {
    enum Kind {
        /// A field name, an unquoted value, or a keyword such as `and`.
        WORD,
        QUOTED,
        SYMBOL
    }

    private static final Pattern NEXT = Pattern.compile("\\s*+(?:"
            + "\"(?<quoted>(?:[^\"\\\\]|\\\\.)*+)\"|`(?<raw>[^`]*+)`"
            + "|(?<symbol>==|!=|[()\\[\\]])"
            + "|(?<word>-?[\\w./:]++))");

    /// Splits an expression into tokens.
    ///
    /// @throws ApiException if the text contains an invalid token
    static List<Token> split(String text) {
        List<Token> tokens = new ArrayList<>();
        String whole = text.stripTrailing();
        Matcher matcher = NEXT.matcher(whole);
        int end = 0;
        while (end < whole.length()) {
            if (!matcher.find(end) || matcher.start() != end) {
                throw refused("\"" + whole.substring(end).strip() + "\" cannot be read; write values with other"
                        + " characters in quotation marks");
            }
            tokens.add(of(matcher));
            end = matcher.end();
        }
        return tokens;
    }

    private static Token of(Matcher matcher) {
        String quoted = matcher.group("quoted");
        if (quoted != null) {
            return new Token(Kind.QUOTED, quoted.replaceAll("\\\\(.)", "$1"));
        }
        String raw = matcher.group("raw");
        if (raw != null) {
            return new Token(Kind.QUOTED, raw);
        }
        String symbol = matcher.group("symbol");
        return symbol != null ? new Token(Kind.SYMBOL, symbol) : new Token(Kind.WORD, matcher.group("word"));
    }

    static ApiException refused(String reason) {
        return ApiException.badRequest("Failed to create boolean expression evaluator: " + reason);
    }
}
