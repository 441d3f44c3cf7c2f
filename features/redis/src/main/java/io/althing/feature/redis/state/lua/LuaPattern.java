package io.althing.feature.redis.state.lua;

/// Matches a pattern of Lua (manual, section 5.4.1) by backtracking, with counted steps.
final class LuaPattern {
    static final int SIZE_BYTES = 400;

    private static final int CAPTURES_MAX = 32;
    private static final int OPEN = -1;
    private static final int POSITION = -2;

    private final ScriptRun run;
    private final String text;
    private final String pattern;
    private final int[] starts = new int[CAPTURES_MAX];
    private final int[] ends = new int[CAPTURES_MAX];
    private int captures;

    LuaPattern(ScriptRun run, String text, String pattern) {
        this.run = run;
        this.text = text;
        this.pattern = pattern;
    }

    boolean isAnchored() {
        return pattern.startsWith("^");
    }

    /// Matches the pattern at index `start` of the text. Returns the end of the match, or -1 if it
    /// does not match.
    int match(int start, boolean skipsAnchor) {
        captures = 0;
        return nested(start, skipsAnchor ? 1 : 0);
    }

    /// Works like [#match], but treats the pattern as plain text without special characters.
    int matchPlain(int start) {
        int equal = 0;
        while (equal < pattern.length()
                && start + equal < text.length()
                && text.charAt(start + equal) == pattern.charAt(equal)) {
            equal++;
        }
        run.step((start % 8 == 0 ? 1 : 0) + equal / 8);
        return equal == pattern.length() ? start + equal : -1;
    }

    Object[] captures() {
        var values = new Object[captures];
        for (int i = 0; i < captures; i++) {
            if (ends[i] == OPEN) {
                throw run.error("unfinished capture");
            }
            values[i] =
                    ends[i] == POSITION ? (Object) (starts[i] + 1.0) : run.counted(text.substring(starts[i], ends[i]));
        }
        return values;
    }

    Object[] capturesOrMatch(int start, int end) {
        return captures > 0 ? captures() : new Object[] {run.counted(text.substring(start, end))};
    }

    private int nested(int at, int item) {
        return run.nested(() -> rest(at, item));
    }

    /// Matches the pattern from an item on, and returns the end of the match or -1.
    private int rest(int start, int firstItem) {
        int at = start;
        int item = firstItem;
        while (at >= 0 && item < pattern.length()) {
            run.step(1);
            char c = pattern.charAt(item);
            int escaped = c == '%' ? patternAt(item + 1) : -1;
            if (c == '(' || c == ')') {
                return c == '(' ? open(at, item + 1) : close(at, item + 1);
            } else if (c == '$' && item == pattern.length() - 1) {
                return at == text.length() ? at : -1;
            } else if (escaped == 'b') {
                at = balanced(at, item + 2);
                item += 4;
            } else if (escaped == 'f') {
                at = frontier(at, item + 2);
                item = classEnd(item + 2);
            } else if (escaped >= '0' && escaped <= '9') {
                at = repeated(at, escaped - '1');
                item += 2;
            } else {
                int end = classEnd(item);
                if ("?*+-".indexOf(patternAt(end)) >= 0) {
                    return quantified(at, item, end);
                }
                at = matchesAt(at, item, end) ? at + 1 : -1;
                item = end;
            }
        }
        return at;
    }

    private int patternAt(int index) {
        return index < pattern.length() ? pattern.charAt(index) : -1;
    }

    private int quantified(int at, int item, int end) {
        char quantifier = pattern.charAt(end);
        if (quantifier == '-') {
            for (int next = at; ; next++) {
                int result = nested(next, end + 1);
                if (result >= 0 || !matchesAt(next, item, end)) {
                    return result;
                }
            }
        }
        int count = 0;
        while ((quantifier != '?' || count == 0) && matchesAt(at + count, item, end)) {
            count++;
        }
        int result = -1;
        for (; result < 0 && count >= (quantifier == '+' ? 1 : 0); count--) {
            result = nested(at + count, end + 1);
        }
        return result;
    }

    private int open(int at, int item) {
        if (captures == CAPTURES_MAX) {
            throw run.error("too many captures");
        }
        boolean isPosition = patternAt(item) == ')';
        starts[captures] = at;
        ends[captures++] = isPosition ? POSITION : OPEN;
        int result = nested(at, isPosition ? item + 1 : item);
        captures -= result < 0 ? 1 : 0;
        return result;
    }

    private int close(int at, int item) {
        for (int i = captures - 1; i >= 0; i--) {
            if (ends[i] == OPEN) {
                ends[i] = at;
                int result = nested(at, item);
                ends[i] = result < 0 ? OPEN : at;
                return result;
            }
        }
        throw run.error("invalid pattern capture");
    }

    private int repeated(int at, int capture) {
        if (capture < 0 || capture >= captures || ends[capture] == OPEN) {
            throw run.error("invalid capture index");
        }
        int length = ends[capture] - starts[capture];
        run.scan(Math.max(length, 0));
        return length >= 0 && text.regionMatches(at, text, starts[capture], length) ? at + length : -1;
    }

    private int balanced(int at, int item) {
        if (item + 1 >= pattern.length()) {
            throw run.error("unbalanced pattern");
        }
        int open = text.startsWith(pattern.substring(item, item + 1), at) ? 1 : 0;
        for (int i = at + 1; open > 0 && i < text.length(); i++) {
            run.step(1);
            open += text.charAt(i) == pattern.charAt(item + 1) ? -1 : text.charAt(i) == pattern.charAt(item) ? 1 : 0;
            if (open == 0) {
                return i + 1;
            }
        }
        return -1;
    }

    private int frontier(int at, int item) {
        if (patternAt(item) != '[') {
            throw run.error("missing '[' after '%f' in pattern");
        }
        int end = classEnd(item);
        return !isInSet(at == 0 ? 0 : text.charAt(at - 1), item, end)
                        && isInSet(at < text.length() ? text.charAt(at) : 0, item, end)
                ? at
                : -1;
    }

    /// Returns the index after the character, class or set that begins at an index.
    private int classEnd(int item) {
        if (pattern.charAt(item) == '%' && item + 1 == pattern.length()) {
            throw run.error("malformed pattern (ends with '%')");
        } else if (pattern.charAt(item) != '[') {
            return item + (pattern.charAt(item) == '%' ? 2 : 1);
        }
        int at = item + (patternAt(item + 1) == '^' ? 2 : 1);
        do {
            if (at >= pattern.length()) {
                run.step((at - item) / 4);
                throw run.error("malformed pattern (missing ']')");
            }
            at += pattern.charAt(at) == '%' ? 2 : 1;
        } while (patternAt(at) != ']');
        run.step((at - item) / 4);
        return at + 1;
    }

    private boolean matchesAt(int at, int item, int end) {
        run.step(1);
        return at < text.length()
                && switch (pattern.charAt(item)) {
                    case '.' -> true;
                    case '%' -> isInClass(text.charAt(at), pattern.charAt(item + 1));
                    case '[' -> isInSet(text.charAt(at), item, end);
                    default -> text.charAt(at) == pattern.charAt(item);
                };
    }

    private boolean isInSet(int c, int item, int end) {
        run.step((end - item) / 8);
        boolean isNegated = pattern.charAt(item + 1) == '^';
        boolean isFound = false;
        for (int at = item + (isNegated ? 2 : 1); !isFound && at < end - 1; at++) {
            if (pattern.charAt(at) == '%') {
                isFound = isInClass(c, pattern.charAt(++at));
            } else if (pattern.charAt(at + 1) == '-' && at + 2 < end - 1) {
                isFound = c >= pattern.charAt(at) && c <= pattern.charAt(at + 2);
                at += 2;
            } else {
                isFound = c == pattern.charAt(at);
            }
        }
        return isFound != isNegated;
    }

    private static boolean isInClass(int c, char name) {
        if ("acdlpsuwxzACDLPSUWXZ".indexOf(name) < 0) {
            return c == name;
        }
        boolean isMember = c < 128
                && switch (Character.toLowerCase(name)) {
                    case 'a' -> Character.isLetter(c);
                    case 'c' -> Character.isISOControl(c);
                    case 'd' -> Character.isDigit(c);
                    case 'l' -> Character.isLowerCase(c);
                    case 'p' -> c > ' ' && c < 127 && !Character.isLetterOrDigit(c);
                    case 's' -> c == ' ' || (c >= '\t' && c <= '\r');
                    case 'u' -> Character.isUpperCase(c);
                    case 'w' -> Character.isLetterOrDigit(c);
                    case 'x' -> Character.digit(c, 16) >= 0;
                    default -> c == 0;
                };
        return isMember == Character.isLowerCase(name);
    }
}
