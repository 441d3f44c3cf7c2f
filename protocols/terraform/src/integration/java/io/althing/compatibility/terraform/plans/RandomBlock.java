package io.althing.compatibility.terraform.plans;

import io.althing.platform.differential.Boundaries;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/// A generated resource, data source or module call. It refers only to earlier blocks of its
/// module, so configurations have no cycles.
final class RandomBlock {
    /// An aspect of a block that can change on its own. Its value selects a variant; 0 omits it.
    enum Trait {
        REPETITION(40),
        SIZE(100),
        INPUT(75),
        SECOND_INPUT(35),
        OPTION(50),
        DEPENDS_ON(30),
        CREATE_FIRST(20),
        IGNORED(30),
        TRIGGER(25),
        CONDITION(15),
        PROTECTED(4);

        private final int percent;

        Trait(int percent) {
            this.percent = percent;
        }
    }

    /// The type of a resource or data source, or the folder of a called module.
    final String type;

    String name;
    private final Map<Trait, Integer> traits = new EnumMap<>(Trait.class);

    RandomBlock(String type, String name, Random random) {
        this.type = type;
        this.name = name;
        Stream.of(Trait.values()).forEach(trait -> change(trait, random));
    }

    void change(Trait trait, Random random) {
        int percent = trait == Trait.REPETITION && isModule() ? 70 : trait.percent;
        traits.put(trait, random.nextInt(100) < percent ? 1 + random.nextInt(1 << 30) : 0);
    }

    private boolean has(Trait trait) {
        return traits.getOrDefault(trait, 0) != 0;
    }

    private <T> T among(Trait trait, List<T> choices) {
        return choices.get(traits.getOrDefault(trait, 0) / 100_000 % choices.size());
    }

    private String variant(Trait trait, String... choices) {
        return has(trait) ? choices[traits.getOrDefault(trait, 0) % choices.length] : "";
    }

    boolean isModule() {
        return !type.contains("_");
    }

    boolean isManaged() {
        return !isModule() && !type.startsWith("data.");
    }

    String address() {
        return (isModule() ? "module" : type) + "." + name;
    }

    private String repetition() {
        return variant(Trait.REPETITION, "count", "for_each");
    }

    /// Returns the keys of the instances, as they are written in addresses.
    List<String> keys() {
        String names = among(Trait.SIZE, List.of("", "x", "x", "x", "y", "y", "xy", "xy", "xy", "xy", "xz", "yz"));
        return switch (repetition()) {
            case "count" -> List.of("[0]", "[1]").subList(0, names.length());
            case "for_each" ->
                names.chars().mapToObj(letter -> "[\"" + key(letter) + "\"]").toList();
            default -> List.of("");
        };
    }

    /// Returns the text of a key in a string literal. In place of `z`, a key has an odd spelling.
    /// It has no spaces, because they separate the words of commands and of OpenTofu's plans.
    private String key(int letter) {
        String key = letter == 'z'
                ? new Boundaries(new Random(traits.getOrDefault(Trait.SIZE, 0))).text()
                : Character.toString(letter);
        return key.replace(' ', '~').replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    private String attribute(int choice) {
        List<String> names = switch (type) {
            case "terraform_data" -> List.of("id", "input.a", "output.a");
            case "random_string", "random_password" -> List.of("result", "length");
            case "random_integer" -> List.of("result", "max");
            case "local_file", "data.local_file" -> List.of("id", "content");
            case "outer", "inner" -> List.of("out");
            default -> List.of("id");
        };
        return names.get(choice % names.size());
    }

    /// Returns an expression for a string that depends on one instance or on all of them.
    String value(int choice) {
        String attribute = attribute(choice / 4);
        return keys().isEmpty() || (!repetition().isEmpty() && choice % 4 > 1)
                ? "join(\"\", [for one in %s : one.%s])".formatted(address(), attribute)
                : "tostring(%s%s.%s)".formatted(address(), keys().get(choice % keys().size()), attribute);
    }

    private String input(Trait trait, List<RandomBlock> earlier) {
        int choice = traits.getOrDefault(trait, 0);
        if (choice % 11 > 2 && !earlier.isEmpty()) {
            return among(trait, earlier).value(choice);
        }
        String key = switch (repetition()) {
            case "count" -> "tostring(count.index)";
            case "for_each" -> "each.key";
            default -> "\"r\"";
        };
        return among(trait, List.of("\"p\"", "\"q\"", key, "var.in", "var.in", "local.in", "sensitive(\"p\")"));
    }

    /// Returns an attribute of an earlier resource of the given type, if there is one.
    private Optional<String> attributeOf(String wanted, String attribute, List<RandomBlock> earlier) {
        return earlier.reversed().stream()
                .filter(each -> each.type.equals(wanted) && !each.keys().isEmpty())
                .map(each -> each.address() + among(Trait.INPUT, each.keys()) + "." + attribute)
                .findFirst();
    }

    /// Returns whether the blocks that this block needs are among the earlier ones.
    boolean canFollow(List<RandomBlock> earlier) {
        return !type.matches("data.tls_public_key|tls_self_signed_cert")
                || attributeOf("tls_private_key", "id", earlier).isPresent();
    }

    String text(String folder, List<RandomBlock> earlier) {
        List<String> lines = new ArrayList<>();
        if (isModule()) {
            lines.add("module \"%s\" {; source = \"%s/%s\"".formatted(name, folder.equals("root") ? "." : "..", type));
        } else {
            lines.add(
                    "%s \"%s\" \"%s\" {".formatted(isManaged() ? "resource" : "data", type.replace("data.", ""), name));
        }
        if (repetition().equals("count")) {
            String computed = "nonsensitive(sensitive(length(%s))) %% 1 + ".formatted(input(Trait.SIZE, earlier));
            lines.add("count = " + (traits.getOrDefault(Trait.SIZE, 0) % 29 == 0 ? computed : "") + keys().size());
        } else if (repetition().equals("for_each")) {
            lines.add("for_each = toset([" + String.join(", ", keys()).replaceAll("[\\[\\]]", "") + "])");
        }
        lines.addAll(arguments(earlier));
        if (has(Trait.DEPENDS_ON) && !earlier.isEmpty()) {
            RandomBlock other = among(Trait.DEPENDS_ON, earlier);
            String key = other.keys().isEmpty() ? "" : other.keys().getFirst();
            lines.add("depends_on = [" + other.address() + variant(Trait.DEPENDS_ON, "", "", key) + "]");
        }
        if (!isModule()) {
            lines.add("lifecycle {");
            lines.addAll(isManaged() ? lifecycle(earlier) : List.of());
            lines.add(condition(earlier));
            lines.add("}");
        }
        lines.removeIf(String::isEmpty);
        return String.join("; ", lines).replace("; lifecycle {; }", "") + "; }";
    }

    private List<String> arguments(List<RandomBlock> earlier) {
        String input = input(Trait.INPUT, earlier);
        String second = input(Trait.SECOND_INPUT, earlier);
        String map = "{ a = " + input + variant(Trait.SECOND_INPUT, ", b = " + second) + " }";
        String keepers = variant(Trait.INPUT, "keepers = " + map);
        String key = "private_key_pem = "
                + attributeOf("tls_private_key", "private_key_pem", earlier).orElse("");
        return switch (type) {
            case "terraform_data" ->
                List.of(
                        "input = " + map,
                        variant(
                                Trait.OPTION,
                                "triggers_replace = " + map,
                                "triggers_replace = { b = " + second + " }"));
            case "random_string", "random_password" ->
                List.of(
                        "length = 12",
                        keepers,
                        variant(Trait.OPTION, "special = false", "special = true", "min_upper = 1"));
            case "random_integer" -> List.of("min = 1", "max = 99999999" + variant(Trait.OPTION, "9"), keepers);
            // Each object gets a file of its own, so that no deletion removes the file of another object.
            case "local_file" ->
                List.of(
                        "filename = \"files/${uuid()}\"",
                        "content = " + input,
                        variant(Trait.OPTION, "file_permission = \"0600\""));
            case "tls_private_key" ->
                List.of("algorithm = \"ED25519\"", variant(Trait.OPTION, "rsa_bits = 2048", "ecdsa_curve = \"P256\""));
            case "tls_self_signed_cert" ->
                List.of(
                        key,
                        "allowed_uses = []",
                        "validity_period_hours = 99",
                        variant(Trait.INPUT, "subject { common_name = " + input + " }"),
                        variant(Trait.OPTION, "early_renewal_hours = 1", "is_ca_certificate = true"));
            case "data.tls_public_key" -> List.of(key);
            case "data.local_file" ->
                List.of("filename = "
                        + attributeOf("local_file", "filename", earlier)
                                .orElse("\"fixed${substr(" + input + ", 0, 0)}\""));
            default -> List.of(variant(Trait.INPUT, "in = " + input));
        };
    }

    private List<String> lifecycle(List<RandomBlock> earlier) {
        String ignored = switch (type) {
            case "terraform_data" ->
                variant(
                        Trait.IGNORED,
                        "all",
                        "[input]",
                        "[input.a]",
                        "[triggers_replace]",
                        "[triggers_replace.b]",
                        "[triggers_replace[\"b\"]]");
            case "random_string", "random_password" ->
                variant(Trait.IGNORED, "all", "all", "[special, min_upper]", "[keepers]", "[keepers[\"a\"]]");
            case "random_integer" -> variant(Trait.IGNORED, "all", "[max]", "[keepers[\"a\"]]", "[keepers[\"b\"]]");
            case "local_file" ->
                among(
                        Trait.IGNORED,
                        List.of("[filename]", "all", "[filename, content]", "[filename, file_permission]"));
            case "tls_private_key" -> variant(Trait.IGNORED, "all", "[ecdsa_curve]");
            default -> variant(Trait.IGNORED, "all", "[subject]", "[subject[0].common_name]", "[private_key_pem]");
        };
        return List.of(
                ignored.isEmpty() ? "" : "ignore_changes = " + ignored,
                variant(Trait.CREATE_FIRST, "create_before_destroy = true"),
                variant(Trait.PROTECTED, "prevent_destroy = true"),
                trigger(earlier.stream().filter(RandomBlock::isManaged).toList()));
    }

    private String trigger(List<RandomBlock> resources) {
        if (resources.isEmpty() || !has(Trait.TRIGGER)) {
            return "";
        }
        RandomBlock other = among(Trait.TRIGGER, resources);
        String key = other.keys().isEmpty() ? "[0]" : other.keys().getLast();
        if (has(Trait.REPETITION) && repetition().equals(other.repetition())) {
            key = repetition().equals("count") ? "[count.index]" : "[each.key]";
        }
        String part = variant(Trait.TRIGGER, "", key, key + "." + other.attribute(0), key + "." + other.attribute(1));
        return "replace_triggered_by = [" + other.address() + part + "]";
    }

    private String condition(List<RandomBlock> earlier) {
        String rest = " != \"q\"; error_message = \"It is q.\"; }";
        // A condition must refer to something.
        String input = "coalesce(" + input(Trait.CONDITION, earlier) + ", path.root)";
        return variant(
                Trait.CONDITION,
                "precondition {; condition = " + input + rest,
                "postcondition {; condition = " + input + rest,
                "postcondition {; condition = self.id" + rest);
    }
}
