package io.althing.feature.redis.state.lua;

import io.althing.store.data.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The types of values, and the conversions between strings and numbers (manual, section 2.2).
final class LuaValues {
    private enum Constant {
        NIL,
        JSON_NULL
    }

    static final Object NIL = Constant.NIL;

    /// The value of `cjson.null`.
    static final Object JSON_NULL = Constant.JSON_NULL;

    /// The results of a function that returns nothing.
    static final Object[] NONE = {};

    private static final int NUMERAL_MAX = 400;
    private static final Pattern DECIMAL = Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d++)?+");
    private static final Pattern HEXADECIMAL = Pattern.compile("[+-]?+0[xX]\\p{XDigit}++");

    private LuaValues() {}

    static boolean isNil(Object value) {
        return value == Constant.NIL;
    }

    static boolean isTrue(Object value) {
        return value instanceof Boolean bool ? bool : !isNil(value);
    }

    static Object first(Object[] values) {
        return values.length == 0 ? NIL : values[0];
    }

    static String text(Bytes bytes) {
        return new String(bytes.array(), StandardCharsets.ISO_8859_1);
    }

    static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    static String typeOf(Object value) {
        return switch (value) {
            case String _ -> "string";
            case Double _ -> "number";
            case Boolean _ -> "boolean";
            case LuaTable _ -> "table";
            case LuaFunction _ -> "function";
            default -> isNil(value) ? "nil" : "userdata";
        };
    }

    /// Converts a number or a numeric string to a number. Returns null for any other value.
    static @Nullable Double toNumber(ScriptRun run, Object value) {
        if (value instanceof String text) {
            run.step(4 + text.length() / 4);
            return parse(text.strip());
        }
        return value instanceof Double number ? number : null;
    }

    static @Nullable Double parse(String text) {
        if (text.length() > NUMERAL_MAX) {
            return null;
        } else if (DECIMAL.matcher(text).matches()) {
            return Double.valueOf(text);
        } else if (HEXADECIMAL.matcher(text).matches()) {
            return Double.valueOf(text + "p0");
        }
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "inf", "+inf", "infinity", "+infinity" -> Double.POSITIVE_INFINITY;
            case "-inf", "-infinity" -> Double.NEGATIVE_INFINITY;
            case "nan" -> Double.NaN;
            default -> null;
        };
    }

    /// Converts a string or a number to a string, with up to 14 significant digits for a number.
    /// Returns null for any other value.
    static @Nullable String toText(ScriptRun run, Object value) {
        return value instanceof Double number ? numberText(run, number) : value instanceof String text ? text : null;
    }

    static String numberText(ScriptRun run, double number) {
        boolean isInteger = number == Math.rint(number) && Math.abs(number) < 1e14 && number != 0;
        return run.counted(isInteger ? Long.toString((long) number) : StringFormat.real(run, number, 'g', 14, false));
    }

    /// Returns the result of `tostring` for a value, ignoring its metatable.
    static String describe(ScriptRun run, Object value) {
        return switch (value) {
            case String text -> text;
            case Double number -> numberText(run, number);
            case Boolean bool -> bool.toString();
            case LuaTable table -> run.counted("table: 0x" + HexFormat.of().toHexDigits((int) table.id()));
            case LuaFunction function ->
                run.counted("function: 0x" + HexFormat.of().toHexDigits((int) function.id()));
            default -> isNil(value) ? "nil" : "userdata: (nil)";
        };
    }

    static boolean areRawEqual(ScriptRun run, Object left, Object right) {
        if (left instanceof String text) {
            run.scan(text.length());
        }
        return left instanceof Double a && right instanceof Double b
                ? a.doubleValue() == b.doubleValue()
                : left.equals(right);
    }
}
