package io.althing.compatibility.terraform.plans;

import static java.util.Objects.requireNonNull;

import io.althing.compatibility.terraform.plans.RandomBlock.Trait;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/// Generates a configuration with nested modules, and a series of changes to it. Most changes are
/// valid, and some are mistakes that both programs must refuse.
final class RandomHistory {
    /// The number of changed configurations that follow the first one.
    static final int CHANGES = 10;

    private static final int BLOCKS_MAX = 8;

    private final Random random;
    private final Map<String, List<RandomBlock>> modules = new LinkedHashMap<>();

    /// The `moved`, `removed` and `import` blocks.
    private final List<String> statements = new ArrayList<>();

    private final List<String> lines = new ArrayList<>();
    private List<String> written = List.of();
    private int names;

    private RandomHistory(Random random) {
        this.random = random;
    }

    static StackHistory generate(Random random) {
        var history = new RandomHistory(random);
        history.begin();
        for (int i = 0; i < CHANGES; i++) {
            history.changeAndApply();
        }
        return new StackHistory(history.lines);
    }

    private void begin() {
        List<String> folders = List.of("root", "outer", "inner").subList(0, pick(List.of(1, 2, 2, 2, 3, 3)));
        for (String folder : folders) {
            modules.put(folder, new ArrayList<>());
            add(folder);
        }
        for (int i = folders.size(); i < 4; i++) {
            add(pick(folders));
        }
        for (int i = 1; i < folders.size(); i++) {
            insert(folders.get(i - 1), new RandomBlock(folders.get(i), newName(), random));
        }
        writeEdits();
        lines.add("apply");
    }

    private void changeAndApply() {
        statements.removeIf(_ -> chance(70));
        // These traits cause refusals, which would otherwise block all later changes.
        modules.values().stream().flatMap(List::stream).forEach(block -> {
            block.change(Trait.PROTECTED, random);
            block.change(Trait.CONDITION, random);
        });
        for (int i = 2 + random.nextInt(4); i > 0; i--) {
            change(pick(List.copyOf(modules.keySet())));
        }
        List<String> mistakes = chance(8) ? mistakes(pick(List.copyOf(modules.keySet()))) : List.of();
        statements.addAll(mistakes);
        writeEdits();
        statements.removeAll(mistakes);
        if (chance(30)) {
            // In OpenTofu, a race decides whether a data source waits for the deletion of a deposed object.
            String failure = written.toString().contains(": data ") ? "taint " : "depose ";
            lines.add(chance(25) ? "reverse" : pick(List.of("lose ", "lose ", "taint ", failure)) + random.nextInt(9));
        }
        lines.add("apply" + flags());
    }

    private void change(String folder) {
        List<RandomBlock> blocks = blocksOf(folder);
        if (blocks.isEmpty()) {
            add(folder);
            return;
        }
        RandomBlock block = pick(blocks);
        switch (random.nextInt(20)) {
            case 0, 1 -> add(folder);
            case 2, 3 -> remove(folder, block);
            case 4, 5 -> rename(folder, block);
            case 6, 7 -> changeKeys(folder, block);
            case 8 -> moveBetweenModules(folder, block);
            case 9 -> Collections.shuffle(blocks, random);
            case 10, 11 -> block.change(Trait.SIZE, random);
            case 12, 13, 14, 15 -> List.of(Trait.INPUT, Trait.OPTION).forEach(trait -> block.change(trait, random));
            default ->
                List.of(Trait.SECOND_INPUT, Trait.DEPENDS_ON, Trait.CREATE_FIRST, Trait.IGNORED, Trait.TRIGGER).stream()
                        .filter(_ -> chance(50))
                        .forEach(trait -> block.change(trait, random));
        }
    }

    private void add(String folder) {
        if (modules.values().stream().mapToInt(List::size).sum() >= BLOCKS_MAX) {
            return;
        }
        List<RandomBlock> blocks = blocksOf(folder);
        List<String> types = new ArrayList<>(List.of(
                "terraform_data",
                "terraform_data",
                "terraform_data",
                "random_string",
                "random_integer",
                "local_file",
                "data.local_file",
                "data.local_file",
                "tls_private_key"));
        if (blocks.stream().anyMatch(each -> each.type.equals("tls_private_key"))) {
            types.addAll(List.of(
                    "data.tls_public_key", "data.tls_public_key", "tls_self_signed_cert", "tls_self_signed_cert"));
        }
        // Passwords are rare, because the provider hashes each one with bcrypt.
        String type = chance(1) ? "random_password" : pick(types);
        String called = folder.equals("root") ? "outer" : "inner";
        if (!folder.equals(called)
                && modules.containsKey(called)
                && !lines.isEmpty()
                && chance(blocks.stream().anyMatch(RandomBlock::isModule) ? 5 : 80)) {
            type = called;
        }
        var block = new RandomBlock(type, newName(), random);
        blocks.add(block);
        if (type.startsWith("random_") && chance(60)) {
            importInto(folder, block);
        }
    }

    private void importInto(String folder, RandomBlock block) {
        String id = block.type.equals("random_integer") ? "5,1,99999999" : "abcdefghijkl";
        boolean importsAll = !block.keys().contains("") && chance(50);
        String keys = importsAll ? "; for_each = flatten(" + block.keys() + ")" : "";
        String to = importsAll ? block.address() + "[each.value]" : instanceOf(block);
        pathTo(folder)
                .ifPresent(path ->
                        statements.add("root: import {%s; to = %s%s; id = \"%s\"; }".formatted(keys, path, to, id)));
    }

    private void remove(String folder, RandomBlock block) {
        if (block.isModule() && chance(60)) {
            return;
        }
        blocksOf(folder).remove(block);
        if (!block.type.startsWith("data.") && chance(50)) {
            statements.add(removed(folder, block));
        }
    }

    private String removed(String folder, RandomBlock block) {
        String lifecycle = pick(List.of("", "; lifecycle { destroy = false }", "; lifecycle { destroy = true }"));
        String path = chance(30) ? pathTo(folder).orElse("").replaceAll("\\[.*?]", "") : "";
        return "%s: removed {; from = %s%s%s; }"
                .formatted(path.isEmpty() ? folder : "root", path, block.address(), lifecycle);
    }

    private void rename(String folder, RandomBlock block) {
        String from = block.address();
        block.name = newName();
        if (chance(90)) {
            String path = chance(20) ? pathTo(folder).orElse("") : "";
            String key = chance(15) ? keyOf(block) : "";
            statements.add(moved(path.isEmpty() ? folder : "root", path + from + key, path + block.address() + key));
        }
        if (chance(25)) {
            rename(folder, block);
        } else if (chance(20)) {
            changeKeys(folder, block);
        }
    }

    private void changeKeys(String folder, RandomBlock block) {
        String key = keyOf(block);
        block.change(chance(70) ? Trait.REPETITION : Trait.SIZE, random);
        if (!block.keys().contains(key) && !block.keys().isEmpty() && chance(60)) {
            statements.add(moved(folder, block.address() + key, instanceOf(block)));
        }
    }

    private void moveBetweenModules(String folder, RandomBlock block) {
        String other = pick(List.copyOf(modules.keySet()));
        Optional<String> from = pathTo(folder).map(path -> path + block.address());
        Optional<String> to = pathTo(other);
        if (!block.isModule() && from.isPresent() && to.isPresent()) {
            blocksOf(folder).remove(block);
            block.name = newName();
            insert(other, block);
            statements.add(moved("root", from.get(), to.get() + block.address()));
        }
    }

    /// Returns statements that probably contradict the configuration or each other.
    private List<String> mistakes(String folder) {
        if (blocksOf(folder).isEmpty()) {
            return List.of();
        }
        RandomBlock block = pick(blocksOf(folder));
        String declared = block.address();
        List<String> addresses =
                new ArrayList<>(List.of(declared, instanceOf(block), declared + "[1]", declared + "x", declared + "y"));
        List<String> mistakes = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            Collections.shuffle(addresses, random);
            mistakes.add(
                    chance(10)
                            ? removed(folder, block)
                            : moved(folder, chance(50) ? declared + "x" : addresses.get(0), addresses.get(1)));
        }
        return mistakes;
    }

    private static String moved(String folder, String from, String to) {
        return "%s: moved {; from = %s; to = %s; }".formatted(folder, from, to);
    }

    private String flags() {
        // OpenTofu refuses most targets while objects move.
        if (chance(statements.toString().contains("moved") ? 8 : 35)) {
            return (chance(40) ? " -destroy" : "") + flag("target") + (chance(25) ? flag("target") : "");
        }
        return chance(4) ? " -destroy" : chance(12) ? flag("replace") : "";
    }

    private String flag(String name) {
        String folder = pick(List.copyOf(modules.keySet()));
        boolean isTarget = name.equals("target");
        List<RandomBlock> blocks = usable(folder).stream()
                .filter(each -> isTarget || (each.isManaged() && !each.keys().isEmpty()))
                .toList();
        if (blocks.isEmpty()) {
            return "";
        }
        String local = isTarget && chance(50) ? pick(blocks).address() : instanceOf(pick(blocks));
        return pathTo(folder)
                .map(path ->
                        " -" + name + "=" + (isTarget && chance(10) ? path.replaceAll("\\[.*?]", "") : path) + local)
                .orElse("");
    }

    /// Returns the start of the addresses in one instance of a module, if it has an instance.
    private Optional<String> pathTo(String folder) {
        if (folder.equals("root")) {
            return Optional.of("");
        }
        String parent = folder.equals("inner") ? "outer" : "root";
        List<RandomBlock> calls = blocksOf(parent).stream()
                .filter(each -> each.isModule() && !each.keys().isEmpty())
                .toList();
        return calls.isEmpty() ? Optional.empty() : pathTo(parent).map(path -> path + instanceOf(pick(calls)) + ".");
    }

    private List<RandomBlock> usable(String folder) {
        List<RandomBlock> usable = new ArrayList<>();
        for (RandomBlock block : blocksOf(folder)) {
            if (block.canFollow(usable)) {
                usable.add(block);
            }
        }
        return usable;
    }

    private void writeEdits() {
        Collections.shuffle(statements, random);
        List<String> now = new ArrayList<>(statements);
        for (String folder : modules.keySet()) {
            List<RandomBlock> blocks = usable(folder);
            for (int i = 0; i < blocks.size(); i++) {
                now.add(folder + ": " + blocks.get(i).text(folder, blocks.subList(0, i)));
            }
            String value = blocks.isEmpty() ? "var.in" : blocks.getLast().value(blocks.size() * 3);
            now.add("%s: output \"out\" {; value = %s; }"
                    .formatted(folder, folder.equals("root") ? "nonsensitive(sensitive(" + value + "))" : value));
        }
        List<String> kept = now.stream().map(StackHistory::nameOf).toList();
        written.stream()
                .map(StackHistory::nameOf)
                .filter(name -> !kept.contains(name))
                .forEach(name -> lines.add("drop " + name));
        now.stream().filter(line -> !written.contains(line)).forEach(lines::add);
        written = now;
    }

    private void insert(String folder, RandomBlock block) {
        blocksOf(folder).add(random.nextInt(blocksOf(folder).size() + 1), block);
    }

    private List<RandomBlock> blocksOf(String folder) {
        return requireNonNull(modules.get(folder));
    }

    private String instanceOf(RandomBlock block) {
        return block.address() + keyOf(block);
    }

    private String keyOf(RandomBlock block) {
        return block.keys().isEmpty() ? "[0]" : pick(block.keys());
    }

    private String newName() {
        return "n" + names++;
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
