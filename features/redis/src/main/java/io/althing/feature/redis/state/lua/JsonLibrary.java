package io.althing.feature.redis.state.lua;

import static io.althing.feature.redis.state.lua.LuaValues.NIL;

import io.althing.store.data.Bytes;
import java.util.HexFormat;
import java.util.List;

/// The Lua library `cjson`, configured as in Redis. An instance decodes one JSON text.
final class JsonLibrary {
    static final LuaTable TABLE = new LuaLibrary("cjson")
            .constant("null", LuaValues.JSON_NULL)
            .with(
                    "encode",
                    in -> encode(in.run, new CountedText(in.run), only(in).get(1))
                            .finish())
            .with("decode", in -> new JsonLibrary(in.run, only(in).text(1)).decode())
            .table();

    private static final String ESCAPED = "\"\\/\b\f\n\r\t";
    private static final String ESCAPES = "\"\\/bfnrt";

    private final ScriptRun run;
    private final String json;
    private int at;

    private JsonLibrary(ScriptRun run, String json) {
        this.run = run;
        this.json = json;
    }

    private static LuaArguments only(LuaArguments in) {
        if (in.count() != 1) {
            throw in.bad(1, "expected 1 argument");
        }
        return in;
    }

    private static CountedText encode(ScriptRun run, CountedText out, Object value) {
        return switch (value) {
            case String text -> quoted(out, text);
            case Double number when Double.isFinite(number) -> out.add(LuaValues.numberText(run, number));
            case Double _ -> throw run.error("Cannot serialise number: must not be NaN or Inf");
            case Boolean bool -> out.add(bool.toString());
            case LuaTable table -> run.nested(() -> encodeTable(run, out, table));
            case LuaFunction _ -> throw run.error("Cannot serialise function: type not supported");
            default -> out.add("null");
        };
    }

    private static CountedText quoted(CountedText out, String text) {
        out.add('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (ESCAPED.indexOf(c) >= 0) {
                out.add('\\').add(ESCAPES.charAt(ESCAPED.indexOf(c)));
            } else if (c < ' ' || c == 127) {
                out.add("\\u").add(HexFormat.of().toHexDigits(c));
            } else {
                out.add(c);
            }
        }
        return out.add('"');
    }

    private static CountedText encodeTable(ScriptRun run, CountedText out, LuaTable table) {
        int length = arrayLength(run, table);
        if (length > 0) {
            for (int i = 1; i <= length; i++) {
                encode(run, out.add(i == 1 ? '[' : ','), table.get(run, i));
            }
            return out.add(']');
        }
        out.add('{');
        String separator = "";
        for (Object[] entry = table.next(run, NIL); entry != null; entry = table.next(run, entry[0])) {
            String key = LuaValues.toText(run, entry[0]);
            if (key == null) {
                throw run.error(
                        "Cannot serialise " + LuaValues.typeOf(entry[0]) + ": table key must be a number or string");
            }
            encode(run, quoted(out.add(separator), key).add(':'), entry[1]);
            separator = ",";
        }
        return out.add('}');
    }

    /// Returns the length of a table as a JSON array: its greatest key if all keys are positive
    /// integers, and otherwise 0.
    private static int arrayLength(ScriptRun run, LuaTable table) {
        double greatest = 0;
        int count = 0;
        for (Object[] entry = table.next(run, NIL); entry != null; entry = table.next(run, entry[0]), count++) {
            run.step(1);
            if (!(entry[0] instanceof Double index) || index < 1 || index != Math.floor(index)) {
                return 0;
            }
            greatest = Math.max(greatest, index);
        }
        if (greatest > 10 && greatest > 2.0 * count) {
            throw run.error("Cannot serialise table: excessively sparse array");
        }
        return (int) greatest;
    }

    private Object decode() {
        run.step(json.length() / 4);
        Object value = value();
        if (peek() >= 0) {
            throw unexpected("the end");
        }
        return value;
    }

    /// Skips white space, and returns the next character or -1.
    private int peek() {
        while (at < json.length() && " \t\r\n".indexOf(json.charAt(at)) >= 0) {
            at++;
        }
        return at < json.length() ? json.charAt(at) : -1;
    }

    private boolean accept(String word) {
        boolean isThere = peek() >= 0 && json.startsWith(word, at);
        at += isThere ? word.length() : 0;
        return isThere;
    }

    private void expect(String symbol, String description) {
        if (!accept(symbol)) {
            throw unexpected(description);
        }
    }

    private LuaException.Catchable unexpected(String expected) {
        int c = peek();
        int symbol = "{}[]:,\"".indexOf(c);
        String found = c < 0
                ? "T_END"
                : symbol >= 0
                        ? List.of(
                                        "T_OBJ_BEGIN",
                                        "T_OBJ_END",
                                        "T_ARR_BEGIN",
                                        "T_ARR_END",
                                        "T_COLON",
                                        "T_COMMA",
                                        "T_STRING")
                                .get(symbol)
                        : c >= '0' && c <= '9' ? "T_NUMBER" : "invalid token";
        return problem(expected, found);
    }

    private LuaException.Catchable problem(String expected, String found) {
        return run.error("Expected " + expected + " but found " + found + " at character " + (at + 1));
    }

    private Object value() {
        run.step(1);
        if (accept("{")) {
            return run.nested(this::object);
        } else if (accept("[")) {
            return run.nested(this::array);
        } else if (accept("\"")) {
            return string();
        } else if (accept("null")) {
            return LuaValues.JSON_NULL;
        }
        return accept("true") ? true : accept("false") ? false : number();
    }

    private Object number() {
        int end = at;
        while (end < json.length()
                && (Character.isLetterOrDigit(json.charAt(end)) || "+-.".indexOf(json.charAt(end)) >= 0)) {
            end++;
        }
        Double number = LuaValues.toNumber(run, json.substring(at, end));
        if (number == null) {
            throw unexpected("value");
        }
        at = end;
        return number;
    }

    private LuaTable object() {
        LuaTable table = run.newTable();
        if (!accept("}")) {
            do {
                expect("\"", "object key string");
                String key = string();
                expect(":", "colon");
                table.set(run, key, value());
            } while (accept(","));
            expect("}", "comma or object end");
        }
        return table;
    }

    private LuaTable array() {
        LuaTable table = run.newTable();
        if (!accept("]")) {
            do {
                table.appendAll(run, List.of(value()));
            } while (accept(","));
            expect("]", "comma or array end");
        }
        return table;
    }

    private String string() {
        var text = new CountedText(run);
        while (!json.startsWith("\"", at)) {
            if (at >= json.length()) {
                throw problem("value", "unexpected end of string");
            } else if (json.startsWith("\\u", at)) {
                text.add(LuaValues.text(Bytes.utf8(Character.toString(codePoint()))));
            } else if (json.charAt(at) != '\\') {
                text.add(json.charAt(at++));
            } else if (at + 1 < json.length() && ESCAPES.indexOf(json.charAt(at + 1)) >= 0) {
                text.add(ESCAPED.charAt(ESCAPES.indexOf(json.charAt(at + 1))));
                at += 2;
            } else {
                throw problem("value", "invalid escape code");
            }
        }
        at++;
        return text.finish();
    }

    private int codePoint() {
        int first = codeUnit(at);
        int second = first >= 0 && Character.isHighSurrogate((char) first) ? codeUnit(at + 6) : -1;
        boolean isPair = second >= 0 && Character.isLowSurrogate((char) second);
        if (!isPair && (first < 0 || Character.isSurrogate((char) first))) {
            throw problem("value", "invalid unicode escape code");
        }
        at += isPair ? 12 : 6;
        return isPair ? Character.toCodePoint((char) first, (char) second) : first;
    }

    private int codeUnit(int start) {
        boolean isEscape = json.startsWith("\\u", start)
                && start + 6 <= json.length()
                && json.substring(start + 2, start + 6).chars().allMatch(HexFormat::isHexDigit);
        return isEscape ? HexFormat.fromHexDigits(json, start + 2, start + 6) : -1;
    }
}
