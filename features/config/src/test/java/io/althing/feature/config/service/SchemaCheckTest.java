package io.althing.feature.config.service;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SchemaCheckTest {
    private static final String SCHEMA = """
        {
          "type": "object",
          "properties": {
            "port": {"type": "integer", "maximum": 65535},
            "debug": {"type": "boolean"},
            "zip": {"type": "string", "pattern": "^[0-9]{5}$"}
          },
          "required": ["port"]
        }
        """;

    private static void check(FileFormat format, String text) {
        SchemaCheck.check(SCHEMA, new NamespaceFile(format, text));
    }

    private static void checkRefused(FileFormat format, String text, String finding) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> check(format, text))
                .withMessageContaining(finding);
    }

    @Test
    void filesOfAllFormatsAreChecked() {
        check(FileFormat.PROPERTIES, "port=8080\ndebug=true\nzip=01234\nother=1");
        check(FileFormat.YAML, "port: 8080\nzip: '01234'");
        check(FileFormat.JSON, "{\"port\": 8080}");
        checkRefused(FileFormat.PROPERTIES, "port=80800", "/port");
        checkRefused(FileFormat.PROPERTIES, "port=many", "/port");
        checkRefused(FileFormat.YAML, "port: many", "/port");
        checkRefused(FileFormat.JSON, "{\"debug\": true}", "port");
        checkRefused(FileFormat.JSON, "{port: 8080}", "not well-formed");
        checkRefused(FileFormat.YAML, "port: [", "not well-formed");
        checkRefused(FileFormat.XML, "<port/>", "only for properties, YAML and JSON");
    }

    @Test
    void aFileThatContainsItselfIsRefused() {
        checkRefused(FileFormat.YAML, "port: &a [*a]", "nested too deeply");
        checkRefused(FileFormat.YAML, "[".repeat(100_000), "nested too deeply");
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        SchemaCheck.check("{\"allOf\": [{\"$ref\": \"#\"}]}", new NamespaceFile(FileFormat.JSON, "{}")))
                .withMessageContaining("refers to itself");
    }

    private static void checkName(String schema, String name) {
        SchemaCheck.check(schema, new NamespaceFile(FileFormat.PROPERTIES, name + "=1"));
    }

    @Test
    void aRegularExpressionCannotSearchForever() {
        String slow = "a".repeat(60) + "b";
        for (String schema : List.of(
                "{\"patternProperties\": {\"a*a*a*a*a*a*a*a*$\": {}}}",
                "{\"propertyNames\": {\"pattern\": \"a*a*a*a*a*a*a*a*$\"}}")) {
            checkName(schema, "aaa");
            checkName(schema, slow);
        }
        checkName("{\"propertyNames\": {\"pattern\": \"^\\\\u0061$\"}}", "a");
    }

    @Test
    void referencesThatDoubleAtEachLevelEnd() {
        String levels = IntStream.range(0, 40)
                .mapToObj(i ->
                        "'d%d': {'allOf': [{'$ref': '#/$defs/d%d'}, {'$ref': '#/$defs/d%<d'}]},".formatted(i, i + 1))
                .collect(Collectors.joining());
        String schema = ("{'$defs': {" + levels + "'d40': {}}, '$ref': '#/$defs/d0'}").replace('\'', '"');
        assertThatIllegalArgumentException()
                .isThrownBy(() -> checkName(schema, "a"))
                .withMessageContaining("the JSON Schema takes too long");
    }

    @Test
    void aShortFileCannotStandForALargeOne() {
        String aliases = IntStream.range(0, 24)
                .mapToObj(i -> "a%d: &a%<d [*a%d, *a%<d]\n".formatted(i + 1, i))
                .collect(Collectors.joining("", "a0: &a0 x\n", ""));
        checkRefused(FileFormat.YAML, aliases, "too many values");
        checkRefused(FileFormat.YAML, aliases + "*a24 : 1", "Non scalar key");
        checkRefused(
                FileFormat.JSON,
                "{\"" + "k".repeat(100_000) + "\": [" + "1,".repeat(50_000) + "1]}",
                "too many values");
        checkRefused(FileFormat.JSON, "{\"port\": 1e9999}", "digits");
    }

    @Test
    void aLargeFileIsChecked() {
        String item = "{\"name\": \"orders-service\", \"port\": 8080, \"tags\": [\"a\", \"b\"]}";
        String schema = """
            {"items": {"type": "object", "required": ["name"], "additionalProperties": false, "properties": {
              "name": {"type": "string", "pattern": "^[a-z-]+$"}, "port": {"type": "integer", "minimum": 1},
              "tags": {"items": {"type": "string"}}}}}
            """;
        String file = "[" + (item + ",").repeat(10_000) + item + "]";
        SchemaCheck.check(schema, new NamespaceFile(FileFormat.JSON, file));
    }

    @Test
    void itemsAreCheckedByTheirNames() {
        String schema = """
            {"patternProperties": {"^port": {"type": "string", "pattern": "^[0-9]$"}}, "additionalProperties": false}
            """;
        checkName(schema, "port.a");
        for (String text : List.of("port.a=x", "other=1")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> SchemaCheck.check(schema, new NamespaceFile(FileFormat.PROPERTIES, text)))
                    .withMessageContaining("does not comply");
        }
    }

    @Test
    void aSchemaMustBeOne() {
        SchemaCheck.checkSchema(SCHEMA);
        assertThatIllegalArgumentException().isThrownBy(() -> SchemaCheck.checkSchema("{\"type\": 7}"));
        assertThatIllegalArgumentException().isThrownBy(() -> SchemaCheck.checkSchema("{"));
    }

    @Test
    void yamlOfTinyValuesIsRefusedBeforeItFillsTheHeap() {
        checkRefused(FileFormat.YAML, "{" + "a,".repeat(100_000) + "}", "more than 150000 keys and values");
    }
}
