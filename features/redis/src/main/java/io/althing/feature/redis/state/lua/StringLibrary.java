package io.althing.feature.redis.state.lua;

import static io.althing.feature.redis.state.lua.LuaValues.NIL;
import static io.althing.feature.redis.state.lua.LuaValues.NONE;

/// The library `string` (manual, section 5.4).
final class StringLibrary {
    static final LuaTable TABLE = new LuaLibrary("string")
            .with("len", in -> (double) in.text(1).length())
            .with("sub", in -> slice(in, in.integer(2), in.integer(3, -1)))
            .with("lower", in -> shifted(in, 'A', 'a'))
            .with("upper", in -> shifted(in, 'a', 'A'))
            .with(
                    "reverse",
                    in -> new StringBuilder(in.run.counted(in.text(1)))
                            .reverse()
                            .toString())
            .with("rep", StringLibrary::repeat)
            .with("byte", StringLibrary::codes)
            .with("char", StringLibrary::characters)
            .with("format", StringFormat::format)
            .with("find", in -> find(in, true))
            .with("match", in -> find(in, false))
            .with("gmatch", StringLibrary::matches)
            .with("gfind", StringLibrary::matches)
            .with("gsub", StringLibrary::substitute)
            .table();

    private StringLibrary() {}

    /// Resolves a string index to a position that starts at 1. A negative index counts from the
    /// end.
    private static int position(int index, String text) {
        return index < 0 ? Math.max(0, text.length() + index + 1) : index;
    }

    private static String slice(LuaArguments in, int first, int last) {
        String text = in.text(1);
        int start = Math.max(position(first, text), 1);
        int end = Math.min(position(last, text), text.length());
        return start > end ? "" : in.run.counted(text.substring(start - 1, end));
    }

    private static Object shifted(LuaArguments in, char from, char to) {
        char[] text = in.run.counted(in.text(1)).toCharArray();
        for (int i = 0; i < text.length; i++) {
            text[i] = text[i] >= from && text[i] < from + 26 ? (char) (text[i] - from + to) : text[i];
        }
        return new String(text);
    }

    private static Object repeat(LuaArguments in) {
        String text = in.text(1);
        int count = Math.max(0, in.integer(2));
        in.run.allocate(ScriptRun.STRING_BYTES + (long) text.length() * count);
        return text.repeat(count);
    }

    private static Object codes(LuaArguments in) {
        String slice = slice(in, in.integer(2, 1), in.integer(3, in.integer(2, 1)));
        if (slice.length() > LuaGlobals.RESULTS_MAX) {
            throw in.run.error("stack overflow (string slice too long)");
        }
        in.run.step(slice.length() / 2);
        return slice.chars().mapToObj(code -> (double) code).toArray();
    }

    private static Object characters(LuaArguments in) {
        var text = new CountedText(in.run);
        for (int i = 1; i <= in.count(); i++) {
            if (in.integer(i) < 0 || in.integer(i) > 255) {
                throw in.bad(i, "invalid value");
            }
            text.add((char) in.integer(i));
        }
        return text.finish();
    }

    private static Object find(LuaArguments in, boolean wantsPositions) {
        String text = in.text(1);
        String pattern = in.text(2);
        int first = Math.clamp(position(in.integer(3, 1), text) - 1L, 0, text.length());
        in.run.step(pattern.length() / 4);
        boolean isPlain = wantsPositions
                && (LuaValues.isTrue(in.get(4)) || pattern.chars().allMatch(c -> "^$*+?.([%-".indexOf(c) < 0));
        var matcher = new LuaPattern(in.run, text, pattern);
        for (int start = first; start <= text.length(); start++) {
            int end = isPlain ? matcher.matchPlain(start) : matcher.match(start, matcher.isAnchored());
            if (end >= 0 && wantsPositions) {
                return LuaOperators.prepend(start + 1.0, LuaOperators.prepend((double) end, matcher.captures()));
            } else if (end >= 0) {
                return matcher.capturesOrMatch(start, end);
            } else if (matcher.isAnchored() && !isPlain) {
                break;
            }
        }
        return NIL;
    }

    private static Object matches(LuaArguments in) {
        String text = in.text(1);
        var matcher = new LuaPattern(in.run, text, in.text(2));
        int[] next = {0};
        in.run.allocate(LuaPattern.SIZE_BYTES);
        return new LuaFunction(in.run.newId(), (_, _) -> {
            for (int start = next[0]; start <= text.length(); start++) {
                int end = matcher.match(start, false);
                if (end >= 0) {
                    next[0] = Math.max(end, start + 1);
                    return matcher.capturesOrMatch(start, end);
                }
            }
            return NONE;
        });
    }

    private static Object substitute(LuaArguments in) {
        String text = in.text(1);
        var matcher = new LuaPattern(in.run, text, in.text(2));
        if (!(in.get(3) instanceof LuaTable || in.get(3) instanceof LuaFunction)
                && LuaValues.toText(in.run, in.get(3)) == null) {
            throw in.bad(3, "string/function/table expected");
        }
        int countMax = in.integer(4, Integer.MAX_VALUE);
        var result = new CountedText(in.run);
        int count = 0;
        int at = 0;
        for (boolean goesOn = true; goesOn && count < countMax; ) {
            int end = matcher.match(at, matcher.isAnchored());
            if (end >= 0) {
                count++;
                replace(in, result, text.substring(at, end), matcher.capturesOrMatch(at, end));
            }
            goesOn = !matcher.isAnchored() && (end > at || at < text.length());
            if (end > at) {
                at = end;
            } else if (at < text.length()) {
                result.add(text.charAt(at++));
            }
        }
        return new Object[] {result.add(text.substring(at)).finish(), (double) count};
    }

    private static void replace(LuaArguments in, CountedText result, String match, Object[] captures) {
        Object value = switch (in.get(3)) {
            case LuaTable table -> LuaOperators.index(in.run, table, captures[0], null);
            case LuaFunction function -> LuaValues.first(function.call(in.run, captures));
            default -> expand(in, in.text(3), match, captures);
        };
        String text = LuaValues.isTrue(value) ? LuaValues.toText(in.run, value) : match;
        if (text == null) {
            throw in.run.error("invalid replacement value (a " + LuaValues.typeOf(value) + ")");
        }
        result.add(text);
    }

    private static String expand(LuaArguments in, String template, String match, Object[] captures) {
        var text = new CountedText(in.run);
        for (int i = 0; i < template.length(); i++) {
            boolean isEscaped = template.charAt(i) == '%';
            char c = !isEscaped || ++i < template.length() ? template.charAt(i) : '\0';
            if (!isEscaped || c < '0' || c > '9') {
                text.add(c);
            } else if (c - '0' > captures.length) {
                throw in.run.error("invalid capture index");
            } else {
                text.add(c == '0' ? match : LuaValues.describe(in.run, captures[c - '1']));
            }
        }
        return text.finish();
    }
}
