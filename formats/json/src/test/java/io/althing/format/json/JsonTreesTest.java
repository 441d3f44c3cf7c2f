package io.althing.format.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParser;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Compares with Gson, with which version 1.0.0 wrote the texts that are stored and hashed.
class JsonTreesTest {
    private record Sample(boolean isPublic, String absent, Set<String> names) {
        public boolean isDerived() {
            return !isPublic;
        }
    }

    @Test
    void textsAreThoseOfGson() {
        String characters = IntStream.range(0, 1 << 16)
                .filter(each -> !Character.isSurrogate((char) each))
                .mapToObj("\\u%04x"::formatted)
                .collect(Collectors.joining());
        var pretty = new GsonBuilder()
                .serializeNulls()
                .disableHtmlEscaping()
                .setPrettyPrinting()
                .create();
        for (String text : List.of(
                "{\"" + characters + "\":\"" + characters + "\"}",
                "[-0, 1.10, 1e3, 1E-7, 0.00000001, 18446744073709551615, true, null, [], {}, {\"a\":[{}]}]",
                "{0:'a', -1:2, /* again */ 0:3}",
                "\uFEFF1",
                "[\"\\ud83d\\ude00\"]",
                "")) {
            var expected = JsonParser.parseString(text);
            JsonNode tree = JsonDialect.LENIENT.parse(text);
            assertThat(JsonTrees.write(tree).toCharArray())
                    .isEqualTo(expected.toString().toCharArray());
            assertThat(JsonTrees.write(tree, true).toCharArray())
                    .isEqualTo(pretty.toJson(expected).toCharArray());
        }
    }

    @Test
    void malformedTextsAreRefused() {
        for (String text : List.of(
                "{} {}", "[1", "{\"a\":", "{a:1}", "\"\\ud800\"", "1e99999", "1e99999999999", "[".repeat(99_999))) {
            assertThatThrownBy(() -> JsonDialect.STRICT.parse(text)).isInstanceOf(InvalidJsonException.class);
        }
    }

    @Test
    void valuesOfOtherTypesHaveNoDefault() {
        for (JsonNode value : JsonDialect.STRICT.parse("[null, {}]")) {
            assertThatThrownBy(() -> JsonTrees.asLong(value)).isInstanceOf(InvalidJsonException.class);
            assertThatThrownBy(() -> JsonTrees.asArray(value)).isInstanceOf(InvalidJsonException.class);
        }
    }

    @Test
    void numbersAreComparedByValue() {
        assertThat(JsonDialect.STRICT.parse("{\"a\":1.0}").equals(JsonTrees.of(Map.of("a", 1L))))
                .isTrue();
    }

    @Test
    void recordsAreMappedByTheirComponents() {
        Sample sample = JsonRecords.parse(new StringReader("{isPublic:true,names:['b','a'],other:1}"), Sample.class);
        assertThat(sample.isDerived()).isFalse();
        assertThat(JsonRecords.write(sample)).isEqualTo("{\"isPublic\":true,\"names\":[\"b\",\"a\"]}");
    }
}
