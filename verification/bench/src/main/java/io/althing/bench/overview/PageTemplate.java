package io.althing.bench.overview;

import com.google.common.io.Resources;
import io.althing.bench.harness.Figures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Fills a resource of this package that has placeholders such as `{etcd.peer.requests/s}`.
///
/// - A line is left out if one of its placeholders has no value. So is a part in double brackets.
/// - Consecutive lines with placeholders such as `{*.title}` are repeated for each row.
record PageTemplate(Map<String, String> values) {
    private static final Pattern ROW_LINES = Pattern.compile("(?m)(?:^.*\\{\\*.*\\n)+");
    private static final Pattern OPTIONAL_PART = Pattern.compile("\\[\\[(.*?)]]");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^}]+)}");

    static String text(String name) throws IOException {
        return Resources.toString(Resources.getResource(PageTemplate.class, name + ".txt"), StandardCharsets.UTF_8);
    }

    String render(String name) throws IOException {
        String expanded = replace(
                ROW_LINES,
                text(name),
                lines -> OverviewRow.ALL.stream()
                        .map(row -> lines.group().replace("{*", "{" + row.name()))
                        .collect(Collectors.joining()));
        return expanded.lines()
                        .map(line -> replace(
                                OPTIONAL_PART,
                                line,
                                part -> filled(part.group(1)).orElse("")))
                        .flatMap(line -> filled(line).stream())
                        .collect(Collectors.joining("\n"))
                        .strip()
                        .replaceAll("\n{3,}", "\n\n")
                + "\n";
    }

    private Optional<String> filled(String text) {
        if (PLACEHOLDER.matcher(text).results().anyMatch(name -> value(name).isEmpty())) {
            return Optional.empty();
        }
        return Optional.of(replace(PLACEHOLDER, text, this::value));
    }

    private String value(MatchResult placeholder) {
        String value = values.getOrDefault(placeholder.group(1), "");
        return value.matches("\\d+(\\.\\d+)?|NaN") ? Figures.format(Double.parseDouble(value)) : value;
    }

    private static String replace(Pattern pattern, String text, Function<MatchResult, String> replacement) {
        return pattern.matcher(text).replaceAll(found -> Matcher.quoteReplacement(replacement.apply(found)));
    }
}
