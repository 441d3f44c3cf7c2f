package io.althing.format.hcl.function;

import io.althing.format.hcl.value.Refinement;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// HCL's string functions. Lengths and offsets count grapheme clusters, which a reader sees as
/// single characters.
final class StringFunctions {
    private static final Pattern CHARACTER = Pattern.compile("\\X");
    private static final Type STRINGS = new Type.ListOf(Type.STRING);

    private StringFunctions() {}

    static void addTo(Map<String, Builtin> table) {
        table.put("upper", Builtin.text("s", given -> map(given.text(0), Character::toUpperCase)));
        table.put("lower", Builtin.text("s", given -> map(given.text(0), Character::toLowerCase)));
        table.put("title", Builtin.text("s", given -> title(given.text(0))));
        table.put(
                "strrev",
                Builtin.text(
                        "s", given -> String.join("", characters(given.text(0)).reversed())));
        table.put("chomp", Builtin.text("s", given -> given.text(0).replaceAll("[\r\n]++\\z", "")));
        table.put(
                "trimspace",
                Builtin.text(
                        "s",
                        given -> trim(
                                given.text(0),
                                c -> Character.isSpaceChar(c) || (c >= '\t' && c <= '\r') || c == 0x85)));
        table.put(
                "trim",
                Builtin.text(
                        "ss", given -> trim(given.text(0), c -> given.text(1).indexOf(c) >= 0)));
        table.put(
                "trimprefix",
                Builtin.text(
                        "ss",
                        given -> given.text(0)
                                .substring(
                                        given.text(0).startsWith(given.text(1))
                                                ? given.text(1).length()
                                                : 0)));
        table.put(
                "trimsuffix",
                Builtin.text(
                        "ss",
                        given -> given.text(0)
                                .substring(
                                        0,
                                        given.text(0).length()
                                                - (given.text(0).endsWith(given.text(1))
                                                        ? given.text(1).length()
                                                        : 0))));
        addSearchingAndJoining(table);
    }

    private static void addSearchingAndJoining(Map<String, Builtin> table) {
        table.put(
                "startswith",
                Builtin.test("ss", given -> given.text(0).startsWith(given.text(1)))
                        .whileUnknown(StringFunctions::prefixStartsWith));
        table.put("endswith", Builtin.test("ss", given -> given.text(0).endsWith(given.text(1))));
        table.put("strcontains", Builtin.test("ss", given -> given.text(0).contains(given.text(1))));
        table.put(
                "indent",
                Builtin.text("ns", given -> given.text(1).replace("\n", "\n" + " ".repeat(given.integer(0)))));
        table.put("substr", Builtin.text("snn", StringFunctions::substring));
        table.put(
                "join",
                Builtin.text(
                        "sll*",
                        given -> given.from(1).stream()
                                .flatMap(list -> list.elements().stream())
                                .map(Value::asString)
                                .collect(Collectors.joining(given.text(0)))));
        table.put(
                "split",
                Builtin.of(
                        "ss",
                        STRINGS,
                        given -> Value.strings(
                                given.text(0).isEmpty()
                                        ? given.text(1)
                                                .codePoints()
                                                .mapToObj(Character::toString)
                                                .toList()
                                        : List.of(given.text(1).split(Pattern.quote(given.text(0)), -1)))));
        table.put(
                "format",
                Builtin.text("s.*", given -> TextFormat.format(given.text(0), given.from(1)))
                        .whileUnknown(given -> Value.unknown(
                                Type.STRING,
                                Refinement.startingWith(
                                        given.get(0).isKnown() ? given.text(0).split("%", 2)[0] : "")))
                        .nulls());
        table.put(
                "formatlist",
                Builtin.of("s.*", STRINGS, StringFunctions::formatList).nulls());
    }

    /// Decides `startswith` for an unknown string from the part of it that is already known.
    private static Value prefixStartsWith(CallArguments given) {
        String known = given.get(0).refinement().prefix();
        if (!given.get(1).isKnown()) {
            return Value.unknown(Type.BOOL);
        }
        return known.startsWith(given.text(1))
                ? Value.TRUE
                : given.text(1).startsWith(known) ? Value.unknown(Type.BOOL) : Value.FALSE;
    }

    static List<String> characters(String text) {
        return CHARACTER.matcher(text).results().map(MatchResult::group).toList();
    }

    private static String map(String text, IntUnaryOperator change) {
        return text.codePoints().map(change).mapToObj(Character::toString).collect(Collectors.joining());
    }

    private static String title(String text) {
        var result = new StringBuilder();
        int before = ' ';
        for (int c : text.codePoints().toArray()) {
            boolean start =
                    before < 128 ? !Character.isLetterOrDigit(before) && before != '_' : Character.isSpaceChar(before);
            result.appendCodePoint(start ? Character.toTitleCase(c) : c);
            before = c;
        }
        return result.toString();
    }

    private static String trim(String text, IntPredicate cut) {
        int[] points = text.codePoints().dropWhile(cut).toArray();
        int end = points.length;
        while (end > 0 && cut.test(points[end - 1])) {
            end--;
        }
        return new String(points, 0, end);
    }

    private static String substring(CallArguments given) {
        List<String> characters = characters(given.text(0));
        int offset = given.extent(1) < 0 ? Math.max(0, characters.size() + given.extent(1)) : given.extent(1);
        int length = given.extent(2);
        // In Terraform, a length of zero with a negative offset means the rest of the string.
        boolean rest = length < 0 || (length == 0 && given.extent(1) < 0);
        return characters.stream()
                .skip(offset)
                .limit(rest ? characters.size() : length)
                .collect(Collectors.joining());
    }

    private static Value formatList(CallArguments given) {
        Predicate<Value> iterated = value -> value.type().isSequence() && !value.isNull();
        List<Integer> sizes = given.from(1).stream()
                .filter(iterated)
                .map(list -> list.elements().size())
                .distinct()
                .toList();
        CallArguments.require(sizes.size() <= 1, "all lists must have one length");
        return Value.strings(IntStream.range(0, sizes.isEmpty() ? 1 : sizes.getFirst())
                .mapToObj(i -> TextFormat.format(
                        given.text(0),
                        given.from(1).stream()
                                .map(value ->
                                        iterated.test(value) ? value.elements().get(i) : value)
                                .toList()))
                .toList());
    }
}
