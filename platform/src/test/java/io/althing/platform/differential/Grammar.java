package io.althing.platform.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Draws sentences of a small language, such as filters. Write the grammar from the original's
/// parser, not from ours, so that it also has the forms that we have overlooked. Thread-safe.
///
/// ```
/// # A comment. Further lines with the same name add alternatives.
/// condition = <property> IS NULL | NOT (<condition>)
/// property = price | TAGS
/// ```
///
/// The first alternative of each rule must lead to an end, because deep sentences take only that
/// one. The rules `<empty>`, `<space>`, `<tab>` and `<newline>` are predefined.
public final class Grammar {
    private static final Pattern REFERENCE = Pattern.compile("<([a-z][a-z-]*)>");
    private static final Map<String, String> PREDEFINED =
            Map.of("empty", "", "space", " ", "tab", "\t", "newline", "\n");
    private static final int FREE_DEPTH = 7;

    private final Map<String, List<String>> rules = new LinkedHashMap<>();
    private final Set<String> drawn = ConcurrentHashMap.newKeySet();

    private Grammar() {}

    /// Reads a grammar from a resource beside a class.
    public static Grammar read(Class<?> owner, String resource) {
        try (InputStream in = Objects.requireNonNull(owner.getResourceAsStream(resource), resource)) {
            return parse(new String(in.readAllBytes(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// @throws IllegalArgumentException if a line is not a rule, or refers to a missing rule
    public static Grammar parse(String text) {
        var grammar = new Grammar();
        for (String line :
                text.lines().filter(each -> !each.matches("\\s*(#.*)?")).toList()) {
            String[] sides = line.split(" = ", 2);
            if (sides.length < 2) {
                throw new IllegalArgumentException("Write a rule as NAME = ALTERNATIVE | ALTERNATIVE: " + line);
            }
            grammar.rules.computeIfAbsent(sides[0], _ -> new ArrayList<>()).addAll(List.of(sides[1].split(" \\| ")));
        }
        REFERENCE.matcher(grammar.rules.values().toString()).results().forEach(each -> {
            if (!grammar.rules.containsKey(each.group(1)) && !PREDEFINED.containsKey(each.group(1))) {
                throw new IllegalArgumentException("The grammar has no rule " + each.group());
            }
        });
        return grammar;
    }

    /// Returns a random sentence of a rule.
    public String sentence(String rule, Random random) {
        return expand(rule, random, 0);
    }

    /// Returns a sentence in which one character is missing or doubled, or whose end is cut off.
    /// Most such texts are invalid, and both systems must agree on which.
    public String damagedSentence(String rule, Random random) {
        int[] text = sentence(rule, random).codePoints().toArray();
        if (text.length == 0) {
            return "";
        }
        int at = random.nextInt(text.length);
        int resumed = Differential.pick(random, at + 1, at + 1, Math.max(0, at - 1), text.length);
        return new String(text, 0, at) + new String(text, resumed, text.length - resumed);
    }

    private String expand(String rule, Random random, int depth) {
        if (PREDEFINED.containsKey(rule)) {
            return PREDEFINED.get(rule);
        }
        List<String> alternatives = Objects.requireNonNull(rules.get(rule), rule);
        String chosen = alternatives.get(depth > FREE_DEPTH ? 0 : random.nextInt(alternatives.size()));
        drawn.add(rule + " = " + chosen);
        return REFERENCE
                .matcher(chosen)
                .replaceAll(reference -> Matcher.quoteReplacement(expand(reference.group(1), random, depth + 1)));
    }

    /// Returns the alternatives that no sentence has used so far. A test asserts that there are
    /// none, to prove that it has compared the whole grammar.
    public List<String> neverDrawn() {
        return rules.entrySet().stream()
                .flatMap(rule -> rule.getValue().stream().map(each -> rule.getKey() + " = " + each))
                .filter(each -> !drawn.contains(each))
                .toList();
    }
}
