package io.althing.compatibility.terraform.plans;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The life of a stack: edits of its files, changes from outside, and applies. Each is one line.
///
/// - `FOLDER: BLOCK` adds a block to the module `root`, `outer` or `inner`, or replaces the block
///   of that name. A semicolon stands for a line break.
/// - `drop FOLDER: NAME` removes a block, and `reverse` reverses the order of all blocks.
/// - `lose N` deletes the Nth managed file. `taint N` and `depose N` put the Nth object into a
///   condition that a failed apply leaves behind.
/// - `apply FLAGS` compares both plans, and applies ours. `prepare FLAGS` only applies ours.
///
/// @param tried the reductions that shrinking has already tried on the way to this history
record StackHistory(List<String> lines, Set<String> tried) {
    StackHistory(List<String> lines) {
        this(lines, Set.of());
    }

    /// Returns the name of the block that a line writes or drops. The name of a block without
    /// labels is its whole text.
    static String nameOf(String line) {
        return line.replaceFirst("^drop ", "").replaceFirst("\" \\{.*", "\"");
    }

    /// Returns smaller histories: first those with only one comparison, and then those without a
    /// command, a block or an argument.
    Stream<StackHistory> smaller() {
        List<Integer> applies = IntStream.range(0, lines.size())
                .filter(i -> lines.get(i).startsWith("apply"))
                .boxed()
                .toList();
        if (applies.size() > 1) {
            return applies.stream().map(this::comparingOnly);
        }
        Set<String> done = new HashSet<>(tried);
        List<StackHistory> smaller = new ArrayList<>();
        reductions().forEach((name, rest) -> {
            if (!done.contains(name)) {
                smaller.add(new StackHistory(withoutUnusedEdits(rest), Set.copyOf(done)));
                done.add(name);
            }
        });
        return smaller.stream();
    }

    private StackHistory comparingOnly(int index) {
        List<String> start = new ArrayList<>(lines.subList(0, index));
        start.replaceAll(line -> line.replaceFirst("^apply", "prepare"));
        start.add(lines.get(index));
        return new StackHistory(start);
    }

    private Map<String, List<String>> reductions() {
        Map<String, List<String>> all = new LinkedHashMap<>();
        for (int i = 0; i < lines.size() - 1; i++) {
            if (!lines.get(i).contains(": ")) {
                List<String> rest = new ArrayList<>(lines);
                rest.remove(i);
                all.put("command " + all.size(), rest);
            }
        }
        List<String> blocks =
                lines.stream().filter(line -> line.matches("\\w+: .*")).toList();
        for (String block : blocks) {
            for (String argument : block.split("(?=; )", -1)) {
                if (argument.contains(" = ") && !nameOf(block).equals(block)) {
                    all.put(nameOf(block) + argument, editing(block, line -> line.replace(argument + ";", ";")));
                }
            }
        }
        // A block can go only after the blocks that refer to it, so each removal allows new attempts.
        blocks.reversed().forEach(block -> all.put(nameOf(block) + blocks.size(), editing(block, _ -> "")));
        all.values().removeIf(lines::equals);
        return all;
    }

    private List<String> editing(String block, UnaryOperator<String> edit) {
        return lines.stream()
                .map(line -> nameOf(line).equals(nameOf(block)) ? edit.apply(line) : line)
                .filter(line -> !line.isEmpty())
                .toList();
    }

    /// Removes the edits that change nothing, or that are overwritten before the next apply.
    private static List<String> withoutUnusedEdits(List<String> lines) {
        List<String> used = new ArrayList<>();
        Map<String, String> applied = new HashMap<>();
        Map<String, String> edits = new LinkedHashMap<>();
        for (String line : lines) {
            if (line.contains(": ")) {
                edits.put(nameOf(line), line);
                continue;
            }
            edits.forEach((name, edit) -> {
                if (!edit.equals(Objects.requireNonNullElse(applied.put(name, edit), "drop " + name))) {
                    used.add(edit);
                }
            });
            edits.clear();
            used.add(line);
        }
        return used;
    }

    @Override
    public String toString() {
        return String.join("\n", lines);
    }
}
