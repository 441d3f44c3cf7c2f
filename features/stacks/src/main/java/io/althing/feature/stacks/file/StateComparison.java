package io.althing.feature.stacks.file;

import io.althing.feature.stacks.file.StateOutline.Item;
import io.althing.feature.stacks.file.StateOutline.Leaf;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Describes the differences between two Terraform states in the style of a plan. Sensitive values
/// are hidden.
public final class StateComparison {
    @Limit(
            of = "text with the differences between two states",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.CHARACTERS,
            beyond = "the other resources are counted")
    private static final int TEXT_CHARS_MAX = 256 << 10;

    private static final int ITEMS_SHOWN_MAX = 2_000;

    private final StateOutline before;
    private final StateOutline after;
    private final StringBuilder text = new StringBuilder();

    private StateComparison(StateOutline before, StateOutline after) {
        this.before = before;
        this.after = after;
    }

    /// Returns the differences as text, or the empty string if there are none. Each state is read
    /// twice: first to find the resources that differ, and then to load only their values.
    ///
    /// @throws IllegalArgumentException if a state is too large, is encrypted by OpenTofu, or is
    ///     older than Terraform 0.12
    public static String of(Supplier<InputStream> from, Supplier<InputStream> to) throws IOException {
        var comparison =
                new StateComparison(new StateOutline(from.get(), Set.of()), new StateOutline(to.get(), Set.of()));
        List<String> changed = comparison.changedAddresses();
        if (changed.isEmpty()) {
            return "";
        }
        Set<Integer> ofBefore = positions(comparison.before, changed);
        Set<Integer> ofAfter = positions(comparison.after, changed);
        comparison.before.clear();
        comparison.after.clear();
        return new StateComparison(new StateOutline(from.get(), ofBefore), new StateOutline(to.get(), ofAfter))
                .describe(changed);
    }

    private List<String> changedAddresses() {
        return Stream.concat(before.items.keySet().stream(), after.items.keySet().stream())
                .filter(address -> !(before.items.get(address) instanceof Item old
                        && after.items.get(address) instanceof Item now
                        && old.hash == now.hash))
                .distinct()
                .sorted()
                .toList();
    }

    private static Set<Integer> positions(StateOutline state, List<String> addresses) {
        return addresses.stream()
                .limit(ITEMS_SHOWN_MAX)
                .map(state.items::get)
                .filter(Objects::nonNull)
                .map(item -> item.position)
                .collect(Collectors.toSet());
    }

    private String describe(List<String> changed) {
        int shown = 0;
        while (shown < Math.min(changed.size(), ITEMS_SHOWN_MAX) && text.length() < TEXT_CHARS_MAX) {
            String address = changed.get(shown++);
            Item old = before.items.get(address);
            Item now = after.items.get(address);
            text.append(sign(old, now)).append(address).append('\n');
            if ((old != null && old.isCut) || (now != null && now.isCut)) {
                text.append("    (there are too many values to show)\n");
            } else if (now != null) {
                describe(old == null ? new Item(0) : old, now);
            }
        }
        if (shown < changed.size()) {
            text.append("and ").append(changed.size() - shown).append(" more\n");
        }
        return text.toString();
    }

    private void describe(Item old, Item now) {
        Set<String> hidden = new HashSet<>(old.sensitive);
        hidden.addAll(now.sensitive);
        Stream.concat(old.leaves.values().stream(), now.leaves.values().stream())
                .filter(leaf -> hides(before, leaf) || hides(after, leaf))
                .forEach(leaf -> hidden.add(leaf.attribute()));
        Set<String> named = new HashSet<>();
        var paths = new TreeSet<>(old.leaves.keySet());
        paths.addAll(now.leaves.keySet());
        for (String path : paths) {
            Leaf from = old.leaves.get(path);
            Leaf to = now.leaves.get(path);
            String attribute = Objects.requireNonNull(from == null ? to : from).attribute();
            if (Objects.equals(from, to) || text.length() >= 2 * TEXT_CHARS_MAX) {
                continue;
            }
            if (!hidden.contains(attribute)) {
                text.append("    ").append(sign(from, to)).append(path).append(" = ");
                text.append(from == null ? "" : from.shown() + " -> ");
                text.append(to == null ? "null" : to.shown()).append('\n');
            } else if (named.add(attribute)) {
                String sign = sign(any(old.leaves, attribute), any(now.leaves, attribute));
                text.append("    ").append(sign).append(attribute).append(" = (sensitive value)\n");
            }
        }
    }

    private static boolean hides(StateOutline state, Leaf leaf) {
        return !state.items.isEmpty() && state.hides(leaf);
    }

    private static @Nullable Leaf any(Map<String, Leaf> leaves, String attribute) {
        return leaves.values().stream()
                .filter(leaf -> leaf.attribute().equals(attribute))
                .findFirst()
                .orElse(null);
    }

    private static String sign(@Nullable Object old, @Nullable Object now) {
        return old == null ? "+ " : now == null ? "- " : "~ ";
    }
}
