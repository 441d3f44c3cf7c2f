package io.althing.cli.migrate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// What a source has: the parts that move, and what does not carry over.
public final class Inventory {
    private static final int EXAMPLES_MAX = 3;

    /// Something that does not carry over.
    ///
    /// @param examples names of the first items; none if the items are not counted
    record Omission(String kind, String advice, long count, List<String> examples) {}

    private final List<Part<?>> parts = new ArrayList<>();
    private final Map<String, Omission> omissions = new LinkedHashMap<>();
    private long leftOut;

    /// Adds a part. Parts are written in this order.
    public void add(Part<?> part) {
        parts.add(part);
    }

    /// Records one item of the source's data that is not copied, or only in part. The command then
    /// does not exit with 0.
    ///
    /// @param kind in the plural, such as `sessions`
    /// @param name of the item, without secrets
    /// @param advice what happens instead, or what the operator can do
    public void omit(String kind, String name, String advice) {
        leftOut++;
        mention(kind, name, advice);
    }

    /// Names an item that the operator should know of, but that does not count as data left out.
    /// Items of one kind are counted.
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

    long leftOut() {
        return leftOut;
    }

    List<Part<?>> parts() {
        return Collections.unmodifiableList(parts);
    }

    List<Omission> omissions() {
        return List.copyOf(omissions.values());
    }
}
