package io.althing.cli.diagnostics.chinese;

import io.althing.api.mapping.PackagedFiles;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Translates the text or the advice of a finding with the templates in `findings.txt`. The checks
/// compose their texts from clauses, so the values in a template are translated in turn.
public final class ChineseFindings {
    private static final String VALUE = "{}";
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\d?)}");

    /// A longer text contains a foreign error message, on which the patterns could take long.
    private static final int LENGTH_MAX = 2_000;

    private record Template(String english, Pattern pattern, String chinese) {}

    private static final List<Template> TEMPLATES = load();

    private ChineseFindings() {}

    /// Returns the translation. A text without a template, such as a name, stays as it is.
    public static String translate(String text) {
        for (Template template : text.length() > LENGTH_MAX ? List.<Template>of() : TEMPLATES) {
            Matcher values = template.pattern.matcher(text);
            if (values.matches()) {
                int[] used = {0};
                return PLACEHOLDER.matcher(template.chinese).replaceAll(place -> {
                    int number = place.group(1).isEmpty() ? ++used[0] : Integer.parseInt(place.group(1));
                    return Matcher.quoteReplacement(translate(values.group(number)));
                });
            }
        }
        return text;
    }

    /// Returns whether a piece of English text is part of a template.
    public static boolean covers(String piece) {
        return TEMPLATES.stream().anyMatch(template -> template.english.contains(piece));
    }

    private static List<Template> load() {
        List<String> lines = PackagedFiles.text(ChineseFindings.class, "findings.txt")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .toList();
        List<Template> all = new ArrayList<>();
        for (int i = 0; i < lines.size(); i += 2) {
            String pattern = Pattern.quote(lines.get(i)).replace(VALUE, "\\E(.+?)\\Q");
            all.add(new Template(
                    lines.get(i), Pattern.compile(pattern), lines.get(i + 1).strip()));
        }
        // Appended clauses are split off first. Among the other templates, the most specific one wins.
        all.sort(Comparator.comparing((Template each) -> !each.english.startsWith(VALUE + "; "))
                .thenComparingInt(each -> -each.english.replace(VALUE, "").length()));
        return List.copyOf(all);
    }
}
