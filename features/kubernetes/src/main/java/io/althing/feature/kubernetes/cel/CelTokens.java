package io.althing.feature.kubernetes.cel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.store.data.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the tokens of an expression.
final class CelTokens {
    private static final Pattern SPACE = Pattern.compile("(?:\\s++|//[^\\n]*+)*+");
    private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*+");
    private static final Pattern QUOTE = Pattern.compile("(?i)(rb|br|r|b|)('''|\"\"\"|'|\")");
    private static final Pattern DOUBLE = Pattern.compile("-?(?:\\d*+\\.\\d++(?:[eE][+-]?\\d++)?|\\d++[eE][+-]?\\d++)");
    private static final Pattern INTEGER = Pattern.compile("(-?)(?:0[xX](\\p{XDigit}++)|(\\d++))([uU]?)");
    private static final Pattern CODE =
            Pattern.compile("[xX]\\p{XDigit}{2}|u\\p{XDigit}{4}|U00(?:0\\p{XDigit}|10)\\p{XDigit}{4}|[0-3][0-7]{2}");

    private final String text;
    private int at;

    CelTokens(String text) {
        this.text = text;
    }

    boolean isAtEnd() {
        take(SPACE);
        return at == text.length();
    }

    boolean accept(String symbol) {
        int end = isAtEnd() ? at : at + symbol.length();
        if (!text.startsWith(symbol, at)
                || (symbol.equals("in") && end < text.length() && Character.isJavaIdentifierPart(text.charAt(end)))) {
            return false;
        }
        at = end;
        return true;
    }

    void expect(String symbol) {
        if (!accept(symbol)) {
            throw error("expected '" + symbol + "'");
        }
    }

    String name() {
        if (!isAtEnd() && take(NAME) instanceof Matcher name) {
            return name.group();
        }
        throw error("expected a name or a value");
    }

    /// Consumes and returns the next token if it is a number, string or bytes literal. Returns null
    /// otherwise.
    @Nullable
    Object literal() {
        take(SPACE);
        if (take(QUOTE) instanceof Matcher quote) {
            String prefix = quote.group(1).toLowerCase(Locale.ROOT);
            byte[] bytes = quoted(quote.group(2), prefix.contains("r"), prefix.contains("b"));
            return prefix.contains("b") ? Bytes.wrap(bytes) : new String(bytes, UTF_8);
        } else if (take(DOUBLE) instanceof Matcher number) {
            return Double.valueOf(number.group());
        } else if (take(INTEGER) instanceof Matcher number) {
            int radix = number.group(2) == null ? 10 : 16;
            String digits = number.group(1) + number.group(radix == 10 ? 3 : 2);
            try {
                return number.group(4).isEmpty()
                        ? Long.valueOf(digits, radix)
                        : new CelValues.Unsigned(Long.parseUnsignedLong(digits, radix));
            } catch (NumberFormatException e) {
                throw error("the number is out of range");
            }
        }
        return null;
    }

    private byte[] quoted(String quote, boolean isRaw, boolean isBytes) {
        var out = new ByteArrayOutputStream();
        while (!text.startsWith(quote, at)) {
            if (at >= text.length() || (quote.length() == 1 && text.charAt(at) == '\n')) {
                throw error("the string has no closing quote");
            }
            int next = text.codePointAt(at);
            at += Character.charCount(next);
            if (next == '\\' && !isRaw) {
                next = escaped();
                if (isBytes) {
                    out.write(next);
                    continue;
                }
            }
            out.writeBytes(Character.toString(next).getBytes(UTF_8));
        }
        at += quote.length();
        return out.toByteArray();
    }

    private int escaped() {
        if (take(CODE) instanceof Matcher code) {
            String digits = code.group();
            return Character.isDigit(digits.charAt(0))
                    ? Integer.parseInt(digits, 8)
                    : Integer.parseInt(digits.substring(1), 16);
        }
        int index = at < text.length() ? "abfnrtv\\'\"`?".indexOf(text.charAt(at++)) : -1;
        if (index < 0) {
            throw error("unknown escape sequence");
        }
        return "\007\b\f\n\r\t\013\\'\"`?".charAt(index);
    }

    private @Nullable Matcher take(Pattern token) {
        Matcher matcher = token.matcher(text).region(at, text.length());
        if (!matcher.lookingAt()) {
            return null;
        }
        at = matcher.end();
        return matcher;
    }

    CelException error(String what) {
        return new CelException("Syntax error at character " + (at + 1) + ": " + what);
    }
}
