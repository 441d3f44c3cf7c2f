package io.althing.feature.messaging.state.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.messaging.state.model.Message;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.data.WorkBudget;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MessageFilterTest {
    private static final Message MESSAGE = new Message(
            "1",
            "",
            "paid",
            List.of(),
            new TreeMap<>(Map.of("price", "12.50", "region", "EU", "vip", "True", "name", "O'Neill", "empty", "")),
            Bytes.EMPTY,
            0);

    private static boolean selects(String filter) {
        return MessageFilter.parse(filter).test(MESSAGE);
    }

    @Test
    void tagsAreAlternatives() {
        assertThat(selects("")).isTrue();
        assertThat(selects(" * ")).isTrue();
        assertThat(selects("cancelled || paid")).isTrue();
        assertThat(selects("cancelled")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "price > 10 AND region = 'EU'",
                "price = 12.5",
                "price>=12.5 and price<=12.5",
                "price BETWEEN 12 AND 13",
                "price NOT BETWEEN 1 AND 2",
                "region IN ('US', 'EU')",
                "region NOT IN ('US', 'CN')",
                "region <> 'US' AND region != 'CN'",
                "missing IS NULL AND region IS NOT NULL AND empty IS NOT NULL",
                "NOT (price < 10 OR region = 'US')",
                "vip = TRUE",
                "TRUE",
                "(true) AND NOT FALSE",
                "name = 'O''Neill'",
                "TAGS = 'paid'",
                "missing = 1 OR price > 1",
                "10 < price",
                "price = price"
            })
    void conditionsThatHold(String condition) {
        assertThat(selects("sql:" + condition)).isTrue();
        assertThat(selects("sql:NOT (" + condition + ")")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "missing = 1",
                "missing <> 'x'",
                "missing > 1 AND price > 1",
                "region > 1",
                "region = 1",
                "missing NOT IN ('x')",
                "missing NOT BETWEEN 1 AND 2"
            })
    void whatIsUnknownSelectsNothing(String condition) {
        assertThat(selects("sql:" + condition)).isFalse();
        assertThat(selects("sql:NOT (" + condition + ")")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "price >                 | needs a property or a value, not the end",
                "price                   | needs a comparison, not the end",
                "price > 1 region = 'EU' | needs AND or OR before \"region\" at position 11",
                "price ; 1               | unexpected \";\" at position 7",
                "region > 'EU'           | compares numbers, not \"EU\"",
                "region = 'EU            | unexpected \"'\" at position 10",
                "(price > 1              | needs ), not the end",
                "price BETWEEN 1 OR 2    | needs AND, not \"OR\" at position 17",
                "region IN 'EU'          | needs (, not \"EU\" at position 11",
                "region IS 'EU'          | needs NULL, not \"EU\" at position 11",
                "AND = 1                 | needs a property or a value, not \"AND\" at position 1",
            })
    void errorsNameWhatIsWrong(String condition, String message) {
        assertThatThrownBy(() -> MessageFilter.parse("sql:" + condition))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "name CONTAINS 'Nei' AND name NOT CONTAINS 'lll' AND 'aaab' contains 'aab'",
                "name STARTSWITH 'O' AND name NOT ENDSWITH 'O'",
                "price = 1.25E1 AND price > .5 AND price < 13. AND price < 13L",
                "((price) > - (-12)) /* a comment */ AND TRUE -- another",
            })
    void theThirdFeatureLevelAddsTheRestOfRocketMqsSyntax(String condition) {
        assertThat(selects("sql:" + condition)).isTrue();
        assertThatThrownBy(() -> MessageFilter.parse("sql:" + condition, WorkBudget.NONE, FeatureLevel.SECOND))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aTextThatIsNotTrueCountsAsFalseFromTheThirdFeatureLevelOn() {
        assertThat(selects("sql:region = FALSE")).isTrue();
        assertThat(MessageFilter.parse("sql:region = FALSE", WorkBudget.NONE, FeatureLevel.SECOND)
                        .test(MESSAGE))
                .isFalse();
    }

    @Test
    void searchesAndSignsAreLimited() {
        assertThatThrownBy(() -> selects("sql:" + "name CONTAINS 'x' OR ".repeat(17) + "TRUE"))
                .hasMessageContaining("at most 16 times");
        assertThatThrownBy(() -> selects("sql:price = " + "- ".repeat(1_000) + "1"))
                .hasMessageContaining("more than 50 levels");
    }

    @Test
    void deepConditionsAreRefused() {
        String deep = "(".repeat(2_000) + "price = 1" + ")".repeat(2_000);
        assertThatThrownBy(() -> MessageFilter.parse("sql:" + deep)).hasMessageContaining("more than 50 levels");
        assertThatThrownBy(() -> MessageFilter.parse("sql:" + "NOT ".repeat(900) + "price = 1"))
                .hasMessageContaining("more than 50 levels");
        assertThat(selects("sql:" + "price = 1 OR ".repeat(300) + "price > 1")).isTrue();
    }

    @Test
    void longFiltersAreRefused() {
        assertThatThrownBy(() -> MessageFilter.parse("a".repeat(5_000))).hasMessageContaining("4096 characters");
    }
}
