package io.althing.format.hcl.function;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// HCL's functions `regex`, `regexall` and `replace`. Patterns have the syntax of RE2.
final class PatternFunctions {
    private static final Pattern GROUP_REFERENCE = Pattern.compile("\\$(?:\\$|\\{(\\w+)\\}|(\\w+))");

    private PatternFunctions() {}

    static void addTo(Map<String, Builtin> table) {
        table.put("regex", Builtin.any("ss", given -> {
            Matcher match = compile(given.text(0)).matcher(given.text(1));
            CallArguments.require(match.find(), "the pattern does not match");
            return captures(match.pattern(), match::group);
        }));
        table.put("regexall", Builtin.any("ss", given -> {
            Pattern pattern = compile(given.text(0));
            List<Value> found = new ArrayList<>();
            forEachMatch(pattern, given.text(1), match -> found.add(captures(pattern, match::group)));
            return Value.list(captures(pattern, _ -> "").type(), found);
        }));
        table.put("replace", Builtin.text("sss", given -> {
            String search = given.text(1);
            if (search.length() < 2 || !search.startsWith("/") || !search.endsWith("/")) {
                return search.isEmpty()
                        ? replace(compile(""), given.text(0), _ -> given.text(2))
                        : given.text(0).replace(search, given.text(2));
            }
            return replace(
                    compile(search.substring(1, search.length() - 1)),
                    given.text(0),
                    match -> replace(GROUP_REFERENCE, given.text(2), reference -> expand(reference, match)));
        }));
    }

    private static Pattern compile(String pattern) {
        try {
            return Pattern.compile(pattern);
        } catch (PatternSyntaxException e) {
            throw new ValueException("the pattern is not valid: " + e.getDescription());
        }
    }

    /// Calls `action` for each match. As in Go, an empty match directly after another match is
    /// skipped.
    private static void forEachMatch(Pattern pattern, String text, Consumer<Matcher> action) {
        Matcher match = pattern.matcher(text);
        int end = -1;
        while (match.find()) {
            boolean insideCharacter =
                    match.start() < text.length() && Character.isLowSurrogate(text.charAt(match.start()));
            if (match.end() > end && !insideCharacter) {
                action.accept(match);
            }
            end = match.end();
        }
    }

    private static String replace(Pattern pattern, String text, Function<Matcher, String> replacement) {
        var result = new StringBuilder();
        int[] end = {0};
        forEachMatch(pattern, text, match -> {
            result.append(text, end[0], match.start()).append(replacement.apply(match));
            end[0] = match.end();
        });
        return result.append(text.substring(end[0])).toString();
    }

    private static String expand(Matcher reference, Matcher match) {
        String name = reference.group(1) != null ? reference.group(1) : reference.group(2);
        if (name == null) {
            return "$";
        }
        int group = name.matches("\\d{1,6}")
                ? Integer.parseInt(name)
                : match.pattern().namedGroups().getOrDefault(name, -1);
        return group < 0 || group > match.groupCount() ? "" : Objects.toString(match.group(group), "");
    }

    private static Value captures(Pattern pattern, Function<Integer, @Nullable String> groups) {
        Function<Integer, Value> group =
                index -> Optional.ofNullable(groups.apply(index)).map(Value::of).orElse(Value.nullOf(Type.STRING));
        if (pattern.namedGroups().isEmpty()) {
            return pattern.groupCount() == 0
                    ? group.apply(0)
                    : Value.tuple(IntStream.rangeClosed(1, pattern.groupCount())
                            .boxed()
                            .map(group)
                            .toList());
        }
        CallArguments.require(
                pattern.namedGroups().size() == pattern.groupCount(), "either all groups have names, or none");
        Map<String, Value> named = new HashMap<>();
        pattern.namedGroups().forEach((name, index) -> named.put(name, group.apply(index)));
        return Value.object(named);
    }
}
