package io.althing.format.hcl.function;

import io.althing.format.hcl.value.Coercion;
import io.althing.format.hcl.value.Decimals;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Implements HCL's function `format`, with printf-style verbs such as `%s` and `%d`.
final class TextFormat {
    private static final Pattern VERB =
            Pattern.compile("%([-+# 0]*+)(\\d{1,6})?(?:\\.(\\d{0,3}))?(?:\\[(\\d{1,6})])?(.?)");

    private TextFormat() {}

    static String format(String format, List<Value> arguments) {
        var result = new StringBuilder();
        Matcher verb = VERB.matcher(format);
        int next = 0;
        int used = 0;
        while (verb.find()) {
            String text = "%";
            if (!verb.group().equals("%%")) {
                next = verb.group(4) == null ? next + 1 : Integer.parseInt(verb.group(4));
                CallArguments.require(
                        next >= 1 && next <= arguments.size(), "there is no argument for " + verb.group());
                used = Math.max(used, next);
                text = pad(verb, render(verb, arguments.get(next - 1)));
            }
            verb.appendReplacement(result, Matcher.quoteReplacement(text));
        }
        CallArguments.require(used == arguments.size(), "there are more arguments than verbs");
        return verb.appendTail(result).toString();
    }

    private static String render(Matcher verb, Value value) {
        String flags = verb.group(1);
        int precision = verb.group(3) == null ? -1 : Integer.parseInt("0" + verb.group(3));
        return switch (verb.group(5)) {
            case "v" ->
                flags.contains("#") || value.isNull()
                        ? EncodingFunctions.json(value)
                        : value.type().equals(Type.STRING)
                                ? value.asString()
                                : value.type().equals(Type.NUMBER)
                                        ? general(value.asNumber())
                                        : EncodingFunctions.json(value);
            case "t" -> String.valueOf(Coercion.convert(value, Type.BOOL).asBool());
            case "s", "q" -> {
                String text = Coercion.convert(value, Type.STRING).asString();
                text = precision > 0
                        ? StringFunctions.characters(text).stream()
                                .limit(precision)
                                .collect(Collectors.joining())
                        : text;
                yield verb.group(5).equals("q") ? EncodingFunctions.json(Value.of(text)) : text;
            }
            case "d", "b", "o", "x", "X", "f", "e", "E" -> {
                CallArguments.require(!flags.contains("#"), "the flag # is not supported for numbers");
                BigDecimal number = Coercion.convert(value, Type.NUMBER).asNumber();
                String sign = number.signum() < 0 ? "-" : flags.contains("+") ? "+" : flags.contains(" ") ? " " : "";
                yield sign + digits(verb.group(5).charAt(0), number.abs(), precision);
            }
            default -> throw new ValueException("the verb " + verb.group() + " is not supported");
        };
    }

    private static String digits(char verb, BigDecimal number, int precision) {
        int places = precision < 0 ? 6 : precision;
        if (verb == 'f') {
            return Decimals.binary(number)
                    .setScale(places, RoundingMode.HALF_EVEN)
                    .toPlainString();
        } else if (verb == 'e' || verb == 'E') {
            BigDecimal rounded = Decimals.binary(number).round(new MathContext(places + 1, RoundingMode.HALF_EVEN));
            return String.format(Locale.ROOT, "%." + places + verb, rounded);
        }
        CallArguments.require(number.scale() == 0, "%" + verb + " requires a whole number");
        String digits = number.toBigInteger().toString(verb == 'd' ? 10 : verb == 'b' ? 2 : verb == 'o' ? 8 : 16);
        return "0".repeat(Math.max(0, precision - digits.length()))
                + (verb == 'X' ? digits.toUpperCase(Locale.ROOT) : digits);
    }

    private static String general(BigDecimal number) {
        int exponent = number.precision() - number.scale() - 1;
        return exponent >= -4 && exponent < 6
                ? number.toPlainString()
                : String.format(Locale.ROOT, "%." + (number.stripTrailingZeros().precision() - 1) + "e", number);
    }

    private static String pad(Matcher verb, String text) {
        int missing = verb.group(2) == null
                ? 0
                : Integer.parseInt(verb.group(2))
                        - StringFunctions.characters(text).size();
        if (missing <= 0 || verb.group(5).equals("t")) {
            return text;
        }
        boolean numeric = !"vsq".contains(verb.group(5));
        // As in C, the precision of a whole number turns the padding with zeros off.
        boolean zeros = verb.group(1).contains("0") && (verb.group(3) == null || !"dboxX".contains(verb.group(5)));
        if (verb.group(1).contains("-")) {
            return text + (zeros && !numeric ? "0" : " ").repeat(missing);
        }
        int sign = numeric && zeros && "+- ".indexOf(text.charAt(0)) >= 0 ? 1 : 0;
        return text.substring(0, sign) + (zeros ? "0" : " ").repeat(missing) + text.substring(sign);
    }
}
