package io.althing.cli.migrate.engine;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Remembers the last attempt to write each item, by the item's name. A migration looks for
/// differences again and again. With this class, it waits before it repeats a write that was
/// rejected, or that the target does not show yet. Changed content is written at once. Several
/// threads may use it for different names.
public final class Attempts<K> {
    private record Attempt(Object content, long dueNanos, String problem) {}

    private final Map<K, Attempt> attempts = new ConcurrentHashMap<>();

    /// Notes an attempt, which is not repeated with equal content before `dueNanos`.
    ///
    /// @param problem why the attempt has failed; empty if it has succeeded
    public void note(K name, Object content, long dueNanos, String problem) {
        attempts.put(name, new Attempt(content, dueNanos, problem));
    }

    public boolean isRepeated(K name, Object content) {
        return attempts.get(name) instanceof Attempt last && last.content().equals(content);
    }

    public boolean isDue(K name, Object content, long nowNanos) {
        return !(attempts.get(name) instanceof Attempt last
                && last.content().equals(content)
                && nowNanos - last.dueNanos() < 0);
    }

    public List<String> problems() {
        return attempts.values().stream()
                .map(Attempt::problem)
                .filter(each -> !each.isEmpty())
                .sorted()
                .toList();
    }

    /// Returns a view of the names. The owner must remove those that it no longer writes.
    public Set<K> names() {
        return attempts.keySet();
    }
}
