package io.althing.platform.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Field;
import com.google.protobuf.Type;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GeneratorsTest {
    private final Random random = new Random(1);
    private final Boundaries boundaries = new Boundaries(random);

    private static <T> List<T> distinct(Supplier<T> draw) {
        return Stream.generate(draw).limit(2_000).distinct().toList();
    }

    @Test
    void numbersAndLengthsAreAtAndBesideEachLimit() {
        assertThat(distinct(() -> boundaries.integer(32)))
                .containsExactlyInAnyOrder(Integer.MIN_VALUE, -1, 0, 1, 31, 32, 33, Integer.MAX_VALUE);
        assertThat(distinct(() -> boundaries.text(128).length())).contains(0, 127, 128, 129);
    }

    @Test
    void everyFieldOfAnObjectIsDrawnExceptTheKeptOnes() {
        var usual = Map.of("id", "kept", "inner", Map.of("port", 80));

        assertThat(distinct(() -> boundaries.inOneField(usual, name -> !name.equals("id"))))
                .allMatch(each -> each.get("id").equals("kept"))
                .contains(
                        Map.of("id", "kept"),
                        Map.of("id", "kept", "inner", Map.of("port", -1)),
                        Map.of("id", "kept", "inner", Map.of("port", 80), "futureField", "x"));
    }

    @Test
    void fieldsOfAMessageAreDrawnEvenIfTheyAreNotSet() {
        Type usual = Type.newBuilder().addFields(Field.getDefaultInstance()).build();

        assertThat(distinct(() -> (Type) boundaries.inOneField(usual, _ -> true, 8)))
                .anyMatch(each -> each.getName().length() == 9)
                .anyMatch(each -> each.getFieldsCount() > 0 && each.getFields(0).getNumber() != 0)
                .anyMatch(each -> each.getSyntax().name().equals("UNRECOGNIZED"))
                .anyMatch(each -> !each.getUnknownFields().asMap().isEmpty());
    }

    @Test
    void aRecursiveGrammarEndsAndReportsWhatWasNeverDrawn() {
        Grammar grammar = Grammar.parse("""
                # Balanced brackets.
                pairs = <empty> | (<pairs>)<pairs>
                other = x
                """);

        assertThat(distinct(() -> grammar.sentence("pairs", random))).contains("", "()", "(())()");
        assertThat(distinct(() -> grammar.damagedSentence("pairs", random))).contains("(", "(()");
        assertThat(grammar.neverDrawn()).containsExactly("other = x");
    }

    @Test
    void aMisspeltRuleIsRefused() {
        assertThatThrownBy(() -> Grammar.parse("list = <itme>")).hasMessageContaining("<itme>");
    }
}
