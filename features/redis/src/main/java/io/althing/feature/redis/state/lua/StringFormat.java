package io.althing.feature.redis.state.lua;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Implements `string.format`, which follows C's `printf`. Java's formatter is not used because it
/// rounds differently.
final class StringFormat {
    private static final Pattern DIRECTIVE =
            Pattern.compile("([-+ #0]{0,5})(\\d{0,2})(?:\\.(\\d{0,2}))?(.?)", Pattern.DOTALL);

    private StringFormat() {}

    static Object format(LuaArguments in) {
        String format = in.text(1);
        var result = new CountedText(in.run);
        Matcher directive = DIRECTIVE.matcher(format);
        int argument = 1;
        for (int at = 0; at < format.length(); ) {
            char c = format.charAt(at++);
            if (c != '%' || format.startsWith("%", at)) {
                result.add(c);
                at += c == '%' ? 1 : 0;
            } else if (directive.region(at, format.length()).lookingAt()) {
                if (++argument > in.count()) {
                    throw in.bad(argument, "no value");
                }
                in.run.step(10);
                result.add(converted(in, argument, directive));
                at = directive.end();
            }
        }
        return result.finish();
    }

    private static String converted(LuaArguments in, int argument, Matcher directive) {
        String flags = directive.group(1);
        int precision = directive.group(3) == null ? -1 : Integer.parseInt("0" + directive.group(3));
        String letter = directive.group(4);
        String text = switch (letter) {
            case "d", "i" -> signed(integer(Long.toString((long) in.number(argument)), precision), flags);
            case "u" -> integer(Long.toUnsignedString(unsigned(in.number(argument))), precision);
            case "o" -> {
                String digits = integer(Long.toOctalString(unsigned(in.number(argument))), precision);
                yield flags.contains("#") && !digits.startsWith("0") ? "0" + digits : digits;
            }
            case "x", "X" ->
                (flags.contains("#") && unsigned(in.number(argument)) != 0 ? "0x" : "")
                        + integer(Long.toHexString(unsigned(in.number(argument))), precision);
            case "e", "E", "f", "g", "G" ->
                signed(
                        real(
                                in.run,
                                in.number(argument),
                                Character.toLowerCase(letter.charAt(0)),
                                precision < 0 ? 6 : precision,
                                flags.contains("#")),
                        flags);
            case "c" -> Character.toString(in.integer(argument) & 0xFF);
            case "q" -> quoted(in.run, in.text(argument));
            case "s" ->
                precision < 0
                        ? in.text(argument)
                        : in.text(argument)
                                .substring(
                                        0, Math.min(precision, in.text(argument).length()));
            default ->
                throw in.run.error(
                        letter.matches("\\d")
                                ? "invalid format (width or precision too long)"
                                : "invalid option '%" + letter + "' to 'format'");
        };
        boolean padsWithZeros =
                flags.contains("0") && !"cqs".contains(letter) && (precision < 0 || "eEfgG".contains(letter));
        String padded = padded(text, Integer.parseInt("0" + directive.group(2)), flags.contains("-"), padsWithZeros);
        return "XEG".contains(letter) ? padded.toUpperCase(Locale.ROOT) : padded;
    }

    static long unsigned(double number) {
        return number >= 0x1p63 ? (long) (number - 0x1p63) + Long.MIN_VALUE : (long) number;
    }

    private static String integer(String digits, int precision) {
        return precision == 0 && digits.equals("0")
                ? ""
                : padded(digits, precision + (digits.startsWith("-") ? 1 : 0), false, true);
    }

    private static String signed(String number, String flags) {
        return (number.startsWith("-") ? "" : flags.contains("+") ? "+" : flags.contains(" ") ? " " : "") + number;
    }

    private static String padded(String text, int width, boolean isLeft, boolean withZeros) {
        int missing = width - text.length();
        if (missing <= 0) {
            return text;
        } else if (isLeft || !withZeros) {
            return isLeft ? text + " ".repeat(missing) : " ".repeat(missing) + text;
        }
        int prefix = text.startsWith("0x") ? 2 : "+- ".indexOf(text.charAt(0)) >= 0 ? 1 : 0;
        return text.substring(0, prefix) + "0".repeat(missing) + text.substring(prefix);
    }

    private static String quoted(ScriptRun run, String text) {
        var quoted = new CountedText(run).add('"');
        text.chars().forEach(c -> {
            switch (c) {
                case '"', '\\', '\n' -> quoted.add('\\').add((char) c);
                case '\r' -> quoted.add("\\r");
                case 0 -> quoted.add("\\000");
                default -> quoted.add((char) c);
            }
        });
        return quoted.add('"').finish();
    }

    /// Formats a floating-point number like `printf`.
    ///
    /// @param style the conversion: `e`, `f` or `g`
    /// @param keepsZeros the flag `#`: the result always has a decimal point, and `g` keeps
    ///     trailing zeros
    static String real(ScriptRun run, double number, char style, int precision, boolean keepsZeros) {
        if (Double.isNaN(number)) {
            // The sign of NaN differs between processors.
            return "nan";
        }
        String sign = number < 0 || 1 / number < 0 ? "-" : "";
        if (Double.isInfinite(number)) {
            return sign + "inf";
        }
        run.step(20 + precision + (number == 0 ? 0 : Math.abs(Math.getExponent(number))));
        var exact = new BigDecimal(Math.abs(number));
        if (style == 'f') {
            return sign
                    + exact.setScale(precision, RoundingMode.HALF_EVEN).toPlainString()
                    + (keepsZeros && precision == 0 ? "." : "");
        }
        int digits = style == 'e' ? precision + 1 : Math.max(precision, 1);
        BigDecimal rounded = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
        int exponent = rounded.precision() - rounded.scale() - 1;
        boolean isPlain = style == 'g' && exponent >= -4 && exponent < digits;
        BigDecimal shown = isPlain
                ? rounded.setScale(digits - 1 - exponent, RoundingMode.HALF_EVEN)
                : rounded.movePointLeft(exponent).setScale(digits - 1, RoundingMode.HALF_EVEN);
        String text = (style == 'g' && !keepsZeros ? shown.stripTrailingZeros() : shown).toPlainString();
        return sign
                + (keepsZeros && !text.contains(".") ? text + "." : text)
                + (isPlain ? "" : (exponent < 0 ? "e-" : "e+") + integer(Integer.toString(Math.abs(exponent)), 2));
    }
}
