package io.althing.compatibility.terraform.language;

import static io.althing.platform.differential.Differential.pick;

import io.althing.format.hcl.function.Builtins;
import io.althing.platform.differential.Boundaries;
import io.althing.platform.differential.Grammar;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/// Generates calls of all functions with the boundaries of their parameters, and expressions with
/// the sentences of the small languages in `languages.txt`.
record BoundaryExpressions(Random random) {
    static final Grammar GRAMMAR = Grammar.read(BoundaryExpressions.class, "/hcl/languages.txt");

    /// All functions but those that read the machine or the clock. `indent` is in the grammar,
    /// because its largest count needs gigabytes.
    private static final List<String> FUNCTIONS = Builtins.names().stream()
            .filter(name -> !name.matches("file.*|templatefile|abspath|pathexpand|uuid|timestamp|indent|sensitive"))
            .toList();

    String next() {
        if (random.nextBoolean()) {
            return GRAMMAR.sentence("expression", random);
        }
        String name = FUNCTIONS.get(random.nextInt(FUNCTIONS.size()));
        String signature = Builtins.find(name).orElseThrow().parameters();
        // The last parameter may be missing, or repeated.
        String parameters = signature.replaceAll("(.)[*?]", pick(random, "", "$1", "$1", "$1$1"));
        return parameters.chars().mapToObj(this::argument).collect(Collectors.joining(", ", name + "(", ")"));
    }

    private String argument(int kind) {
        var boundaries = new Boundaries(random);
        return switch (kind) {
            case 's' -> random.nextInt(4) == 0 ? GRAMMAR.sentence("string", random) : quoted(boundaries.text());
            case 'n' -> random.nextInt(4) == 0 ? GRAMMAR.sentence("number", random) : "" + boundaries.number(2);
            case 'l', 'L', 'S' ->
                pick(random, "[]", "[" + argument('s') + ", " + argument('s') + "]", "[" + argument('n') + ", null]");
            default ->
                random.nextInt(6) == 0
                        ? pick(random, "null", "{}", "{ (" + argument('s') + ") = " + argument('n') + " }")
                        : argument(pick(random, 's', 'n', 'l', 'l'));
        };
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
    }
}
