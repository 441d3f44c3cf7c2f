package io.althing.protocol.consul.filter;

import io.althing.protocol.consul.http.ApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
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

    private static final Pattern ESCAPE =
            Pattern.compile("\\\\(?:([0-3][0-7]{2})|(x\\p{XDigit}{2}|u\\p{XDigit}{4}|U000\\p{XDigit}{5})|(.))");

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
            return new Token(Kind.QUOTED, ESCAPE.matcher(quoted).replaceAll(Token::unescaped));
        }
        String raw = matcher.group("raw");
        if (raw != null) {
            return new Token(Kind.QUOTED, raw);
        }
        String symbol = matcher.group("symbol");
        return symbol != null ? new Token(Kind.SYMBOL, symbol) : new Token(Kind.WORD, matcher.group("word"));
    }

    /// Returns the character that an escape of Go's strings stands for, quoted as a replacement.
    private static String unescaped(MatchResult escape) {
        int character;
        if (escape.group(1) != null) {
            character = Integer.parseInt(escape.group(1), 8);
        } else if (escape.group(2) != null) {
            character = Integer.parseInt(escape.group(2).substring(1), 16);
        } else {
            int index = "abfnrtv\\\"".indexOf(escape.group(3));
            if (index < 0) {
                throw refused(escape.group() + " is not an escape: double the backslash, or quote the text with `");
            }
            character = "\007\b\f\n\r\t\013\\\"".charAt(index);
        }
        return Matcher.quoteReplacement(Character.toString(character));
    }

    static ApiException refused(String reason) {
        return ApiException.badRequest("Failed to create boolean expression evaluator: " + reason);
    }
}
