package io.althing.feature.redis.state.lua;

import java.util.List;

/// Splits a script into tokens (manual, section 2.1).
final class LuaLexer {
    static final String NAME = "<name>";
    static final String NUMBER = "<number>";
    static final String STRING = "<string>";
    static final String END = "<eof>";

    private static final List<String> KEYWORDS = List.of(
            "and break do else elseif end false for function if in local nil not or repeat return then true until while"
                    .split(" ", -1));
    private static final List<String> LONG_SYMBOLS = List.of("...", "..", "==", "~=", "<=", ">=");
    private static final int SHOWN_MAX = 80;

    /// One token of a script.
    ///
    /// @param kind the keyword or symbol itself, or one of the constants `NAME`, `NUMBER`, `STRING`
    ///     and `END`
    /// @param value the parsed name, number or string
    record Token(String kind, Object value, String source, int line) {}

    private final String source;
    private int at;
    private int start;
    private int line = 1;

    LuaLexer(String source) {
        this.source = source;
    }

    static LuaException error(int line, String problem, String near) {
        String shown = near.substring(0, Math.min(near.length(), SHOWN_MAX));
        return new LuaException("ERR Error compiling script (new function): user_script:" + line + ": " + problem
                + " near '" + shown + "'");
    }

    Token next() {
        skipSpace();
        start = at;
        int first = peek(0);
        if (first < 0) {
            return new Token(END, END, END, line);
        } else if (isDigit(first) || (first == '.' && isDigit(peek(1)))) {
            return token(NUMBER, number());
        } else if (isWord(first)) {
            skipWord();
            String word = source.substring(start, at);
            return token(KEYWORDS.contains(word) ? word : NAME, word);
        } else if (first == '"' || first == '\'') {
            return token(STRING, quoted(first));
        } else if (bracketLevel() >= 0) {
            return token(STRING, longString("string"));
        }
        String symbol = LONG_SYMBOLS.stream()
                .filter(each -> source.startsWith(each, at))
                .findFirst()
                .orElse(Character.toString(first));
        at += symbol.length();
        return token(symbol, symbol);
    }

    private Token token(String kind, Object value) {
        return new Token(kind, value, source.substring(start, at), line);
    }

    private int peek(int offset) {
        return at + offset < source.length() ? source.charAt(at + offset) : -1;
    }

    private static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isWord(int c) {
        return c == '_' || (c > 0 && c < 128 && Character.isLetterOrDigit(c));
    }

    private static boolean isLineEnd(int c) {
        return c == '\n' || c == '\r';
    }

    private void skipWord() {
        while (isWord(peek(0))) {
            at++;
        }
    }

    private void skipLineEnd() {
        at += isLineEnd(peek(1)) && peek(1) != peek(0) ? 2 : 1;
        line++;
    }

    private void skipSpace() {
        while (true) {
            if (isLineEnd(peek(0))) {
                skipLineEnd();
            } else if (peek(0) == ' ' || (peek(0) >= '\t' && peek(0) <= '\f')) {
                at++;
            } else if (source.startsWith("--", at)) {
                at += 2;
                skipComment();
            } else {
                return;
            }
        }
    }

    private void skipComment() {
        if (bracketLevel() >= 0) {
            longString("comment");
            return;
        }
        while (peek(0) >= 0 && !isLineEnd(peek(0))) {
            at++;
        }
    }

    private Double number() {
        while (isDigit(peek(0)) || peek(0) == '.') {
            at++;
        }
        if (peek(0) == 'e' || peek(0) == 'E') {
            at += peek(1) == '+' || peek(1) == '-' ? 2 : 1;
        }
        skipWord();
        Double number = LuaValues.parse(source.substring(start, at));
        if (number == null) {
            throw error(line, "malformed number", source.substring(start, at));
        }
        return number;
    }

    private String quoted(int quote) {
        var text = new StringBuilder();
        for (at++; peek(0) != quote; ) {
            if (peek(0) < 0 || isLineEnd(peek(0))) {
                throw error(line, "unfinished string", peek(0) < 0 ? END : source.substring(start, at));
            }
            char c = source.charAt(at++);
            text.append(c == '\\' && peek(0) >= 0 ? escaped() : c);
        }
        at++;
        return text.toString();
    }

    private char escaped() {
        if (isLineEnd(peek(0))) {
            skipLineEnd();
            return '\n';
        } else if (!isDigit(peek(0))) {
            char c = source.charAt(at++);
            int known = "abfnrtv".indexOf(c);
            return known < 0 ? c : "\007\b\f\n\r\t\013".charAt(known);
        }
        int code = 0;
        for (int digits = 0; digits < 3 && isDigit(peek(0)); digits++) {
            code = code * 10 + source.charAt(at++) - '0';
        }
        if (code > 255) {
            throw error(line, "escape sequence too large", source.substring(start, at));
        }
        return (char) code;
    }

    /// Returns the number of equal signs in an opening long bracket, or -1 if none is here.
    private int bracketLevel() {
        int level = 0;
        while (peek(0) == '[' && peek(level + 1) == '=') {
            level++;
        }
        return peek(0) == '[' && peek(level + 1) == '[' ? level : -1;
    }

    private String longString(String what) {
        String closing = "]" + "=".repeat(bracketLevel()) + "]";
        at += closing.length();
        if (isLineEnd(peek(0))) {
            skipLineEnd();
        }
        var text = new StringBuilder();
        while (!source.startsWith(closing, at)) {
            if (peek(0) < 0) {
                throw error(line, "unfinished long " + what, END);
            } else if (isLineEnd(peek(0))) {
                skipLineEnd();
                text.append('\n');
            } else {
                text.append(source.charAt(at++));
            }
        }
        at += closing.length();
        return text.toString();
    }
}
