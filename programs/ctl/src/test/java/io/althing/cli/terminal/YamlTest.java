package io.althing.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class YamlTest {
    @Test
    void yamlCanBeParsedWithoutLoss() {
        var list = JsonInput.parse("[{\"a\":1},2.5,null,\"true\"]");
        String text = Yaml.of(Json.of("text", "no: 'yaml'\n# line two")
                .with("number", Long.MAX_VALUE)
                .with("yes", true)
                .with("list", list)
                .with("empty", ""));
        Object read = new Load(LoadSettings.builder().build()).loadFromString(text);
        assertThat(read)
                .isEqualTo(Map.of(
                        "text",
                        "no: 'yaml'\n# line two",
                        "number",
                        Long.MAX_VALUE,
                        "yes",
                        true,
                        "list",
                        Arrays.asList(Map.of("a", 1), 2.5, null, "true"),
                        "empty",
                        ""));
    }

    @Test
    void blockStyleIsUsed() {
        assertThat(Yaml.of(Json.of("name", "m1").with("urls", List.of("http://a:1", "http://b:2"))))
                .isEqualTo("---\nname: m1\nurls:\n- http://a:1\n- http://b:2");
    }
}
