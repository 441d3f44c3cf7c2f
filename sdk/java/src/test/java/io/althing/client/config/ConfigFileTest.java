package io.althing.client.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.client.config.ConfigFile.Format;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConfigFileTest {
    private record Server(String host, int port) {}

    private record Routes(List<Server> servers, Map<String, List<String>> zones) {}

    private static Map<String, String> yaml(String text) {
        return new ConfigFile(Format.YAML, text).items();
    }

    @Test
    void nestedValuesHaveTheirPathsAndStayAsTheyAreWritten() {
        var items = Map.of("app.version", "1.10", "app.hosts[0]", "a", "app.hosts[1].port", "80", "none", "", "no", "");
        assertThat(yaml("app:\n  version: 1.10\n  hosts:\n  - a\n  - port: 80\nnone:\nno: []\n"))
                .isEqualTo(items);
        String json = "{\n\t\"app\": {\"version\":\t1.10, \"hosts\": [\"a\", {\"port\":80}]},\n"
                + "\t\"none\": null, \"no\": []\n}\n";
        assertThat(new ConfigFile(Format.JSON, json).items()).isEqualTo(items);
    }

    @Test
    void mergeKeysAndLaterDocumentsAreApplied() {
        assertThat(yaml("a: &a {x: 1, y: 2}\nb: {<<: *a, y: 3}\n---\na.x: 4\n---\n"))
                .isEqualTo(Map.of("a.x", "4", "a.y", "2", "b.x", "1", "b.y", "3"));
    }

    @Test
    void anErrorNamesThePlaceButNotTheText() {
        assertThatThrownBy(() -> yaml("a: 1\npassword: s3cret: b\n"))
                .hasMessage("the file is malformed in line 2, column 17")
                .hasNoCause();
    }

    @Test
    void aShortFileCannotExhaustMemoryOrStack() {
        var doubling = new StringBuilder("a0: &a0 [x, x]\n");
        for (int i = 1; i < 25; i++) {
            doubling.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
        }
        assertThatThrownBy(() -> yaml(doubling.toString())).hasMessageContaining("too many values");
        assertThatThrownBy(() -> yaml("a: &a [*a]")).hasMessageContaining("too deeply");
        assertThatThrownBy(() -> yaml("[".repeat(100_000))).hasMessageContaining("too deeply");
    }

    @Test
    void listsOfYamlAreListsOfARecord() throws Exception {
        String text = "servers:\n- {host: a, port: 1}\n- {host: b, port: 2}\nzones:\n  west: [a, b]\n";
        assertThat(ConfigParser.record(Routes.class).parse(new ConfigFile(Format.YAML, text)))
                .isEqualTo(
                        new Routes(List.of(new Server("a", 1), new Server("b", 2)), Map.of("west", List.of("a", "b"))));
    }
}
