package io.althing.compatibility.kubernetes.peer;

import static io.althing.platform.differential.Differential.pick;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.schema.TypeSchema;
import io.althing.platform.differential.Boundaries;
import io.althing.platform.differential.Grammar;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// Draws one value for a field: a boundary of its type, or a sentence of its small language.
record FieldBoundaries(Random random) implements FieldMutations.Values {
    private static final Grammar GRAMMAR = Grammar.read(FieldBoundaries.class, "values.txt");

    /// The limits of Kubernetes' numbers: timeouts, percentages, modes of files, ports and others.
    private static final int[] NUMBERS = {2, 30, 100, 511, 600, 1_000, 65_535, 86_400, 1_000_000_000};

    /// The limits of the names of ports, of jobs, of labels and of subdomains.
    private static final int[] LENGTHS = {15, 52, 63, 253};

    @Override
    public List<Object> of(TypeSchema schema, @Nullable JsonNode old) {
        var boundaries = new Boundaries(random);
        return switch (schema.type()) {
            case STRING -> List.of(random.nextBoolean() ? boundaries.text(LENGTHS) : sentence(language(old)));
            case INTEGER, NUMBER -> List.of(random.nextInt(8) == 0 ? boundaries.number() : boundaries.integer(NUMBERS));
            case INT_OR_STRING ->
                List.of(random.nextBoolean() ? boundaries.integer(100, 65_535) : sentence("number-or-name"));
            case QUANTITY -> List.of(sentence("quantity"));
            case TIME, MICRO_TIME -> List.of(sentence("time"));
            case BYTES -> List.of(sentence("base"));
            case ARRAY ->
                of(schema.items(), null).stream().<Object>map(List::of).toList();
            case OBJECT ->
                schema.fields().isEmpty() && schema.field("any") instanceof TypeSchema entries
                        ? of(entries, null).stream()
                                .<Object>map(value -> Map.of(pick(random, "key", sentence("name")), value))
                                .toList()
                        : List.of();
            case BOOLEAN, ANY -> List.of();
        };
    }

    /// Guesses the language of a field from its value in the example.
    private static String language(@Nullable JsonNode old) {
        String text = old == null ? "" : old.asText();
        if (text.matches("\\d+(\\.\\d+){3}(/\\d+)?")) {
            return text.contains("/") ? "network" : "address";
        }
        return text.matches("[-*/\\d,]+( \\S+){4}|@\\w+") ? "schedule" : text.startsWith("/") ? "path" : "name";
    }

    private String sentence(String rule) {
        return GRAMMAR.sentence(rule, random);
    }
}
