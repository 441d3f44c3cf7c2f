package io.althing.cli.migrate;

import io.althing.cli.migrate.engine.Part;
import io.althing.cli.terminal.EscapedText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The result of reading a source system: the parts to copy, and notes about the data that will not
/// be copied.
public final class Inventory {
    private static final int EXAMPLES_MAX = 3;

    /// A note about one kind of data that will not be copied.
    ///
    /// @param examples the names of the first few items; empty for a general note, which has no
    ///     count
    record Omission(String kind, String advice, long count, List<String> examples) {
        String text() {
            String names = examples.stream().map(EscapedText::cell).collect(Collectors.joining(", "));
            String more = count > examples.size() ? ", ..." : "";
            return kind + (count == 0 ? "" : " (" + count + ": " + names + more + ")") + ": " + advice;
        }
    }

    private final List<Part<?>> parts = new ArrayList<>();
    private final Map<String, Omission> omissions = new LinkedHashMap<>();
    private long leftOut;

    /// Adds a part. Parts are written in the order in which they are added.
    public void add(Part<?> part) {
        parts.add(part);
    }

    /// Records an item that is not copied, or is copied only in part. The command then exits with a
    /// non-zero code.
    ///
    /// @param kind the kind of item in the plural, such as `sessions`
    /// @param name the name of the item, which must not contain secrets
    /// @param advice what happens instead, or what the operator can do
    public void omit(String kind, String name, String advice) {
        leftOut++;
        mention(kind, name, advice);
    }

    /// Records an item that the operator should know about. Unlike [#omit], it does not affect the
    /// exit code. Items of the same kind are counted and reported together.
    public void mention(String kind, String name, String advice) {
        Omission known = omissions.getOrDefault(kind, new Omission(kind, advice, 0, List.of()));
        List<String> examples = new ArrayList<>(known.examples());
        if (examples.size() < EXAMPLES_MAX) {
            examples.add(name);
        }
        omissions.put(kind, new Omission(kind, advice, known.count() + 1, examples));
    }

    /// Records a general limit of the migration, such as that the history is not copied.
    public void mention(String kind, String advice) {
        omissions.putIfAbsent(kind, new Omission(kind, advice, 0, List.of()));
    }

    /// Returns the number of items that were recorded with [#omit].
    public long leftOut() {
        return leftOut;
    }

    /// Returns one line for each kind of data that is not copied.
    public List<String> notes() {
        return omissions.values().stream().map(Omission::text).toList();
    }

    List<Part<?>> parts() {
        return Collections.unmodifiableList(parts);
    }

    List<Omission> omissions() {
        return List.copyOf(omissions.values());
    }
}
