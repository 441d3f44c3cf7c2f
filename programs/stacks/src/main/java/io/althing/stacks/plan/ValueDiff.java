package io.althing.stacks.plan;

import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Formats the difference between two values as lines of a plan. If a part is sensitive in either
/// value, it is hidden in both.
final class ValueDiff {
    private static final int INDENT = 4;
    private static final Set<String> IDENTIFYING = Set.of("id", "name");

    private final Set<List<Value>> forcing;
    private final List<String> lines = new ArrayList<>();

    ValueDiff(Set<List<Value>> forcing) {
        this.forcing = forcing;
    }

    static String label(String name, int width) {
        return name + " ".repeat(width - name.length()) + " = ";
    }

    String text() {
        return String.join("\n", lines);
    }

    void attributes(int indent, Value before, Value after) {
        entries(indent, before, after, List.of(), false);
    }

    void entry(int indent, String label, Value before, Value after, List<Value> path) {
        boolean isSame = before.equals(after) && after.isWhollyKnown();
        String symbol = isSame ? " " : before.isNull() ? "+" : after.isNull() ? "-" : "~";
        String start = " ".repeat(indent) + symbol + " " + label;
        String end = label.isEmpty() ? "," : after.isNull() && !before.isNull() ? " -> null" : "";
        Value shown = after.isNull() ? before : after;
        boolean isHidden = before.isSensitive() || after.isSensitive();
        if (isHidden
                || !isAlike(before, after)
                || shown.parts().isEmpty() && before.parts().isEmpty()) {
            boolean forces = !isSame
                    && forcing.stream()
                            .anyMatch(each -> each.size() >= path.size()
                                    && each.subList(0, path.size()).equals(path));
            boolean hidesBoth = before.containsSensitive() || after.containsSensitive();
            String text = hidesBoth
                    ? "(sensitive value)"
                    : symbol.equals("~") ? inline(before) + " -> " + inline(after) : inline(shown);
            lines.add(start + text + end + (forces ? " # forces replacement" : ""));
            return;
        }
        boolean isMapping = shown.type().isMapping();
        lines.add(start + (isMapping ? "{" : "[") + (!isSame && forcing.contains(path) ? " # forces replacement" : ""));
        if (isMapping) {
            entries(indent + INDENT, before, after, path, shown.type() instanceof Type.MapOf);
        } else {
            elements(indent + INDENT, before, after, path);
        }
        lines.add(" ".repeat(indent + 2) + (isMapping ? "}" : "]") + end);
    }

    private static boolean isAlike(Value before, Value after) {
        return after.isKnown()
                && (before.isNull()
                        || after.isNull()
                        || (before.type().isMapping() && after.type().isMapping())
                        || (before.type().isSequence() && after.type().isSequence()));
    }

    private void entries(int indent, Value before, Value after, List<Value> path, boolean isMap) {
        SortedSet<String> names = new TreeSet<>(Value.TEXT_ORDER);
        Stream.of(before, after)
                .filter(Value::isPresent)
                .forEach(each -> names.addAll(each.entries().keySet()));
        names.removeIf(name -> part(before, name).isNull() && part(after, name).isNull());
        int all = names.size();
        UnaryOperator<String> spell = name -> isMap || !name.matches("[\\w-]+") ? HclJson.quote(name) : name;
        int width = names.stream().map(spell).mapToInt(String::length).max().orElse(0);
        names.removeIf(name ->
                part(before, name).equals(part(after, name)) && !(path.isEmpty() && IDENTIFYING.contains(name)));
        for (String name : names) {
            entry(
                    indent,
                    label(spell.apply(name), width),
                    part(before, name),
                    part(after, name),
                    then(path, Value.of(name)));
        }
        hidden(indent, all - names.size(), isMap ? "element" : "attribute");
    }

    private void elements(int indent, Value before, Value after, List<Value> path) {
        List<Value> removed = new ArrayList<>(before.parts());
        List<Value> added = new ArrayList<>(after.parts());
        boolean isSet = (after.isNull() ? before : after).type() instanceof Type.SetOf;
        if (!isSet && removed.size() == added.size()) {
            int same = 0;
            for (int i = 0; i < added.size(); i++) {
                if (removed.get(i).equals(added.get(i))) {
                    same++;
                } else {
                    entry(indent, "", removed.get(i), added.get(i), then(path, Value.of(i)));
                }
            }
            hidden(indent, same, "element");
            return;
        }
        // If either side has a sensitive part, hide all changed elements. A secret may have moved to a position
        // that is not marked as sensitive.
        boolean hides =
                before.isPresent() && after.isPresent() && (before.containsSensitive() || after.containsSensitive());
        if (isSet) {
            removed.removeAll(new HashSet<>(after.parts()));
            added.removeAll(new HashSet<>(before.parts()));
        }
        while (!removed.isEmpty() && !added.isEmpty() && removed.getFirst().equals(added.getFirst())) {
            removed.removeFirst();
            added.removeFirst();
        }
        while (!removed.isEmpty() && !added.isEmpty() && removed.getLast().equals(added.getLast())) {
            removed.removeLast();
            added.removeLast();
        }
        List<Value> unnamed = then(path, Value.NULL);
        removed.forEach(each -> entry(indent, "", each.sensitiveIf(hides), Value.NULL, unnamed));
        added.forEach(each -> entry(indent, "", Value.NULL, each.sensitiveIf(hides), unnamed));
        hidden(indent, after.parts().size() - added.size(), "element");
    }

    private void hidden(int indent, int count, String what) {
        if (count > 0) {
            lines.add(" ".repeat(indent + 2) + "# (" + count + " unchanged " + what + (count == 1 ? "" : "s")
                    + " hidden)");
        }
    }

    private static Value part(Value whole, String name) {
        return whole.isPresent() ? whole.get(name) : Value.NULL;
    }

    private static List<Value> then(List<Value> path, Value step) {
        return Stream.concat(path.stream(), Stream.of(step)).toList();
    }

    private static String inline(Value value) {
        if (value.isPresent() && value.type().isMapping()) {
            return value.entries().entrySet().stream()
                    .map(each -> HclJson.quote(each.getKey()) + " = " + inline(each.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        if (value.isPresent() && value.type().isSequence()) {
            return value.elements().stream().map(ValueDiff::inline).collect(Collectors.joining(", ", "[", "]"));
        }
        return value.toString();
    }
}
