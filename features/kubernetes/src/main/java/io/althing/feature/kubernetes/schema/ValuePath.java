package io.althing.feature.kubernetes.schema;

import java.util.ArrayList;
import java.util.List;

/// Tracks the path to the current value during a walk of a tree. The path is formatted only when a
/// message needs it.
public final class ValuePath {
    private static final int NAME_SHOWN_MAX = 256;

    private final List<Object> parts = new ArrayList<>();

    /// Descends one level.
    ///
    /// @param part the name of a field, or the index of an item
    public void enter(Object part) {
        parts.add(part);
    }

    public void leave() {
        parts.removeLast();
    }

    public int depth() {
        return parts.size();
    }

    /// Returns a text such as `spec.containers[0].name`.
    @Override
    public String toString() {
        var text = new StringBuilder();
        for (Object part : parts) {
            if (part instanceof String name) {
                text.append(text.isEmpty() ? "" : ".").append(name, 0, Math.min(name.length(), NAME_SHOWN_MAX));
            } else {
                text.append('[').append(part).append(']');
            }
        }
        return text.toString();
    }
}
