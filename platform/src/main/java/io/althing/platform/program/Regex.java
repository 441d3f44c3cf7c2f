package io.althing.platform.program;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.althing.store.data.Limit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/// A regular expression from an untrusted client, in the [syntax of
/// RE2](https://github.com/google/re2/wiki/Syntax), as in Go. The time of a search is linear in the
/// length of the text, and is charged to a [Steps] budget. Back-references and look-arounds are not
/// supported. Immutable.
public final class Regex {
    @Limit(
            of = "size of a regular expression, with its repetitions written out",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.CHARACTERS)
    private static final int SIZE_MAX = 3_000;

    /// The size that a Unicode class such as `\pL` counts as, because it has hundreds of ranges.
    private static final int UNICODE_CLASS_SIZE = 100;

    /// The steps charged for compiling each character. The price is high enough that one request
    /// compiles for a few milliseconds at most, which an event loop can afford.
    private static final int COMPILE_STEPS = 1_000;

    /// Matches every way in which an expression can name U+1C80 to U+1C88. RE2/J 1.8 loops for ever
    /// when it case-folds these characters.
    private static final Pattern WITHOUT_CASES =
            Pattern.compile("[\\x{1c80}-\\x{1c88}]|\\\\x\\{|[^\\x{1c80}-\\x{10ffff}]-\\\\?[\\x{1c80}-\\x{10ffff}]");

    private static final int NANOS_PER_STEP = 20;

    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[msU]*i");
    private static final Pattern REPETITION = Pattern.compile("\\{(?:\\d+,)?(\\d+),?}");

    private final Pattern pattern;

    private Regex(Pattern pattern) {
        this.pattern = pattern;
    }

    /// Compiles an expression, and charges the work to `steps`.
    ///
    /// @throws ProgramException if the expression is invalid or too large, or the steps are used up
    public static Regex compile(String text, Steps steps) {
        long size = text.length() > SIZE_MAX ? text.length() : sizeOf(text);
        if (size > SIZE_MAX) {
            throw new ProgramException("the regular expression has more than " + SIZE_MAX
                    + " characters with its repetitions written out: write a shorter one");
        }
        if (IGNORES_CASE.matcher(text).find() && WITHOUT_CASES.matcher(text).find()) {
            throw new ProgramException("a regular expression with (?i) cannot have \\x{…}, nor U+1C80 to U+1C88, also"
                    + " not in a range: omit (?i)");
        }
        steps.charge(COMPILE_STEPS * (size + 10));
        try {
            return new Regex(Pattern.compile(text));
        } catch (PatternSyntaxException e) {
            throw new ProgramException("the regular expression is not valid in the syntax of RE2, which has no"
                    + " back-references and no look-arounds: " + e.getDescription());
        }
    }

    /// Returns an upper bound for the size of an expression with counted repetitions such as
    /// `{100}` expanded. RE2/J itself does not limit nested repetitions.
    private static long sizeOf(String text) {
        var outer = new ArrayDeque<Long>();
        long size = 0;
        long last = 0;
        Matcher repetition = REPETITION.matcher(text);
        for (int i = 0; i < text.length() && size <= SIZE_MAX; i++) {
            char next = text.charAt(i);
            if (next == '(') {
                outer.push(size);
                size = 0;
            } else if (next == ')' && !outer.isEmpty()) {
                // A group of flags such as (?i) is not an operand: a repetition after it applies to the operand
                // before it.
                boolean isFlags = text.substring(text.lastIndexOf('(', i), i).matches("\\(\\?[-imsU]*");
                last = size + 1 + (isFlags ? outer.peek() : 0);
                size += outer.pop() + 1;
            } else if (next == '{' && repetition.find(i) && repetition.start() == i) {
                String count = Objects.requireNonNull(repetition.group(1));
                long times = count.length() > 4 ? SIZE_MAX : Long.parseLong(count);
                size += last * times;
                last *= times + 1;
                i = repetition.end() - 1;
            } else {
                int end = endOfOperand(text, i);
                String operand = text.substring(i, end);
                size += 1L + UNICODE_CLASS_SIZE * (operand.split("\\\\[pP]", -1).length - 1L);
                // After an operator or an empty \Q\E, a further repetition still applies to the previous operand.
                last = "*+?".indexOf(next) >= 0 || operand.startsWith("\\Q") ? last + 1 : 1;
                i = end - 1;
            }
        }
        return size + outer.stream().mapToLong(Long::longValue).sum();
    }

    /// Returns the index after the token at `start`: a character, an escape, a `\Q...\E` quotation
    /// or a character class. Parentheses inside such a token do not form groups.
    private static int endOfOperand(String text, int start) {
        if (text.startsWith("\\Q", start)) {
            int end = text.indexOf("\\E", start + 2);
            return end < 0 ? text.length() : end + 2;
        }
        int end = start + (text.charAt(start) == '\\' ? 2 : 1);
        if (text.charAt(start) == '[') {
            end += text.startsWith("^", end) ? 1 : 0;
            for (boolean isFirst = true; end < text.length() && (isFirst || text.charAt(end) != ']'); isFirst = false) {
                int named = text.startsWith("[:", end) ? text.indexOf(":]", end) : -1;
                end = named >= 0 ? named + 2 : end + (text.charAt(end) == '\\' ? 2 : 1);
            }
            end++;
        }
        return Math.min(end, text.length());
    }

    /// Returns whether a part of a text matches.
    ///
    /// @throws ProgramException if the steps are used up
    public boolean isFoundIn(String text, Steps steps) {
        long worst = pattern.programSize() * (text.length() + 1L);
        steps.charge(worst);
        long startNanos = System.nanoTime();
        boolean isFound = pattern.matcher(text).find();
        // The worst case was charged in advance. Refund the unused steps, estimated from the measured time, because
        // most searches cost far less.
        steps.refund(Math.max(0, worst - text.length() - (System.nanoTime() - startNanos) / NANOS_PER_STEP));
        return isFound;
    }

    /// Returns the first match, followed by its capturing groups. A group that did not take part in
    /// the match is an empty string.
    ///
    /// @return an empty list if nothing matches
    /// @throws ProgramException if the steps are used up
    public List<String> groupsIn(String text, Steps steps) {
        steps.charge(pattern.programSize() * (text.length() + 1L) * (pattern.groupCount() + 1));
        Matcher matcher = pattern.matcher(text);
        return IntStream.range(0, matcher.find() ? matcher.groupCount() + 1 : 0)
                .mapToObj(group -> Objects.requireNonNullElse(matcher.group(group), ""))
                .toList();
    }

    /// Returns the first `countMax` non-overlapping matches.
    ///
    /// @throws ProgramException if the steps are used up
    public List<String> matchesIn(String text, long countMax, Steps steps) {
        List<String> matches = new ArrayList<>();
        Matcher matcher = pattern.matcher(text);
        for (int end = 0; matches.size() < countMax; end = matcher.end()) {
            // Charge for the whole remaining text, because each search can read to its end.
            steps.charge(pattern.programSize() * (text.length() - end + 10L));
            if (!matcher.find()) {
                break;
            }
            matches.add(matcher.group());
        }
        return matches;
    }

    int programSize() {
        return pattern.programSize();
    }

    @Override
    public String toString() {
        return pattern.pattern();
    }
}
