package io.althing.feature.messaging.state.filter;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The words and signs of a condition in SQL, and a position in them.
final class SqlTokens {
    enum Kind {
        /// A property or a keyword.
        WORD,
        TEXT,
        NUMBER,
        SIGN,
        END
    }

    /// @param text of [Kind#TEXT] without its quotes
    /// @param at position in the condition, from 1
    record Token(Kind kind, String text, int at) {
        /// @param keywordOrSign empty for the end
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

    private final List<Token> all = new ArrayList<>();
    private int next;

    /// @throws IllegalArgumentException if something is no word and no sign
    SqlTokens(String condition) {
        Matcher matcher = TOKEN.matcher(condition);
        int at = 0;
        while (true) {
            while (at < condition.length() && Character.isWhitespace(condition.charAt(at))) {
                at++;
            }
            if (at == condition.length()) {
                break;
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

    Token take() {
        return peek().kind() == Kind.END ? peek() : all.get(next++);
    }

    /// Takes the next one if it is this one.
    boolean skip(String keywordOrSign) {
        boolean isNext = peek().is(keywordOrSign);
        next += isNext ? 1 : 0;
        return isNext;
    }

    /// @throws IllegalArgumentException if the next one is another one
    void expect(String keywordOrSign) {
        if (!skip(keywordOrSign)) {
            throw new IllegalArgumentException("the condition needs " + keywordOrSign + ", not " + peek());
        }
    }
}
