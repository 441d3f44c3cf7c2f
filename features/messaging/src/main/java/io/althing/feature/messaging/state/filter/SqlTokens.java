package io.althing.feature.messaging.state.filter;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Splits an SQL condition into tokens, and tracks the parser's position in them.
final class SqlTokens {
    enum Kind {
        /// A property or a keyword.
        WORD,
        TEXT,
        NUMBER,
        SIGN,
        END
    }

    /// One token of a condition.
    ///
    /// @param text the text of the token; for [Kind#TEXT], without the quotes
    /// @param at the position in the condition, starting at 1
    record Token(Kind kind, String text, int at) {
        /// Returns whether this token is the given keyword or sign. An empty string matches the end
        /// of the condition.
        boolean is(String keywordOrSign) {
            return kind != Kind.TEXT
                    && kind != Kind.NUMBER
                    && text.toUpperCase(Locale.ROOT).equals(keywordOrSign);
        }

        @Override
        public String toString() {
            return kind == Kind.END ? "the end" : "\"" + text + "\" at position " + at;
        }
    }

    private static final Pattern TOKEN = Pattern.compile("(?<word>[A-Za-z_$][A-Za-z0-9_$.-]*)"
            + "|(?<text>'[^']*+(?:''[^']*+)*+')"
            + "|(?<number>[+-]?[0-9]+(?:\\.[0-9]+)?)"
            + "|(?<sign><>|!=|<=|>=|[=<>(),])");

    /// Adds exponents, fractions without digits on one side, the suffix of a `long`, and signs that
    /// stand alone.
    private static final Pattern EXTENDED_TOKEN = Pattern.compile("(?<word>[A-Za-z_$][A-Za-z0-9_$.-]*)"
            + "|(?<text>'[^']*+(?:''[^']*+)*+')"
            + "|(?<number>[+-]?(?:[0-9]++[Ll]|(?:[0-9]++(?:\\.[0-9]*+)?|\\.[0-9]++)(?:[Ee][+-]?[0-9]++)?))"
            + "|(?<sign><>|!=|<=|>=|[=<>(),+-])");

    private final List<Token> all = new ArrayList<>();
    private int next;

    /// @param isExtended whether the syntax of feature level 3 is allowed
    /// @throws IllegalArgumentException if the condition contains a character that starts no valid
    ///     token
    SqlTokens(String condition, boolean isExtended) {
        Matcher matcher = (isExtended ? EXTENDED_TOKEN : TOKEN).matcher(condition);
        int at = 0;
        while (true) {
            while (at < condition.length() && Character.isWhitespace(condition.charAt(at))) {
                at++;
            }
            if (at == condition.length()) {
                break;
            }
            if (isExtended && (condition.startsWith("--", at) || condition.startsWith("/*", at))) {
                at = afterComment(condition, at);
                continue;
            }
            if (!matcher.find(at) || matcher.start() != at) {
                throw new IllegalArgumentException(
                        "the condition has an unexpected \"" + condition.charAt(at) + "\" at position " + (at + 1));
            }
            all.add(token(matcher));
            at = matcher.end();
        }
        all.add(new Token(Kind.END, "", condition.length() + 1));
    }

    private static int afterComment(String condition, int start) {
        if (condition.startsWith("--", start)) {
            int end = start;
            while (end < condition.length() && condition.charAt(end) != '\n' && condition.charAt(end) != '\r') {
                end++;
            }
            return end;
        }
        int end = condition.indexOf("*/", start + 2);
        if (end < 0) {
            throw new IllegalArgumentException("the comment at position " + (start + 1) + " has no end");
        }
        return end + 2;
    }

    private static Token token(Matcher matcher) {
        int at = matcher.start() + 1;
        String text = matcher.group();
        if (matcher.group("word") != null) {
            return new Token(Kind.WORD, text, at);
        } else if (matcher.group("text") != null) {
            return new Token(Kind.TEXT, text.substring(1, text.length() - 1).replace("''", "'"), at);
        }
        return new Token(matcher.group("number") != null ? Kind.NUMBER : Kind.SIGN, text, at);
    }

    Token peek() {
        return all.get(next);
    }

    /// Returns whether an operand in parentheses follows, as in `(price) > 5`, and not a condition.
    boolean isAtEnclosedOperand() {
        int at = next;
        int open = 0;
        for (; all.get(at).is("(") || all.get(at).is("-") || all.get(at).is("+"); at++) {
            open += all.get(at).is("(") ? 1 : 0;
        }
        int end = at + open;
        return end < all.size()
                && !all.get(at).is("TRUE")
                && !all.get(at).is("FALSE")
                && all.subList(at + 1, end + 1).stream().allMatch(each -> each.is(")"));
    }

    Token take() {
        return peek().kind() == Kind.END ? peek() : all.get(next++);
    }

    /// Consumes the next token if it is the given keyword or sign, and returns whether it did.
    boolean skip(String keywordOrSign) {
        boolean isNext = peek().is(keywordOrSign);
        next += isNext ? 1 : 0;
        return isNext;
    }

    /// Consumes the next token, which must be the given keyword or sign.
    ///
    /// @throws IllegalArgumentException if the next token is something else
    void expect(String keywordOrSign) {
        if (!skip(keywordOrSign)) {
            throw new IllegalArgumentException("the condition needs " + keywordOrSign + ", not " + peek());
        }
    }
}
