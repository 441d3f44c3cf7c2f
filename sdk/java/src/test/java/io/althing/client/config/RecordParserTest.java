package io.althing.client.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecordParserTest {
    private enum Mode {
        READ_ONLY,
        READ_WRITE
    }

    private record Pool(int maxSize, Duration idleTimeout) {}

    private record Settings(
            String name,
            boolean isOn,
            Mode mode,
            Pool pool,
            List<String> hosts,
            Map<String, Integer> ports,
            Optional<Double> share) {}

    private static <T extends Record> T parse(ConfigParser<T> parser, String text) throws Exception {
        return parser.parse(new ConfigFile(ConfigFile.Format.PROPERTIES, text));
    }

    @Test
    void componentsHaveTheValuesOfTheItemsWithTheirNames() throws Exception {
        String text = "name=a b\nis-on=true\nmode=read-only\npool.max_size=5\npool.idleTimeout=500ms\n"
                + "hosts=a, b\nports.http=80\nports.https=443\nshare=0.5\n";
        assertThat(parse(ConfigParser.record(Settings.class), text))
                .isEqualTo(new Settings(
                        "a b",
                        true,
                        Mode.READ_ONLY,
                        new Pool(5, Duration.ofMillis(500)),
                        List.of("a", "b"),
                        Map.of("http", 80, "https", 443),
                        Optional.of(0.5)));
    }

    @Test
    void missingItemsHaveTheValuesOfTheDefaults() throws Exception {
        assertThat(parse(ConfigParser.record(new Pool(5, Duration.ofSeconds(1))), "max-size=7"))
                .isEqualTo(new Pool(7, Duration.ofSeconds(1)));
    }

    @Test
    void errorsNameTheItemButNotItsValue() {
        assertThatThrownBy(() -> parse(ConfigParser.record(Pool.class), "max-size=5"))
                .hasMessage("the item idleTimeout is missing");
        assertThatThrownBy(() -> parse(ConfigParser.record(Pool.class), "max-size=s3cret"))
                .hasMessage("the item max-size must be a number of the type int");
        assertThatThrownBy(() -> parse(ConfigParser.record(Pool.class), "max-size=5\nidle-timeout=5"))
                .hasMessageContaining("idle-timeout must be a duration");
    }
}
