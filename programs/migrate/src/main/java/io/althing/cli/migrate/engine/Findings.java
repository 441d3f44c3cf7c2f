package io.althing.cli.migrate.engine;

import io.althing.cli.command.CommonOptions;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// What `migrate check` has found. Findings with the same text are counted together.
public final class Findings {
    private static final int EXAMPLES_MAX = 3;

    /// How serious a finding is.
    public enum Level {
        /// The migration cannot work until this is changed.
        ERROR,
        /// Something is not copied, or works differently in the cluster.
        WARNING,
        NOTE
    }

    private final Map<String, Level> levels = new LinkedHashMap<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private final Map<String, List<String>> examples = new TreeMap<>();

    public void add(Level level, String text) {
        levels.put(text, level);
    }

    /// Adds a finding about one of several things, such as an item.
    public void add(Level level, String text, String example) {
        add(level, text);
        if (counts.merge(text, 1L, Long::sum) <= EXAMPLES_MAX) {
            examples.computeIfAbsent(text, _ -> new ArrayList<>()).add(EscapedText.cell(example));
        }
    }

    public long errors() {
        return levels.values().stream().filter(Level.ERROR::equals).count();
    }

    public void print(CommonOptions options) {
        levels.entrySet().stream().sorted(Map.Entry.comparingByValue()).forEach(each -> {
            String level = each.getValue().name().toLowerCase(Locale.ROOT);
            long count = counts.getOrDefault(each.getKey(), 0L);
            List<String> some = examples.getOrDefault(each.getKey(), List.of());
            String counted = count == 0
                    ? ""
                    : " (" + count + ": " + String.join(", ", some) + (count > some.size() ? ", ...)" : ")");
            options.print(
                    level + ": " + each.getKey() + counted,
                    Json.of("level", level)
                            .with("text", each.getKey())
                            .with("count", count)
                            .with("examples", some));
        });
    }
}
