package io.althing.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.server.config.EtcdOnlyFlags;
import io.althing.server.config.ProtocolFlags;
import io.althing.server.config.Setting;
import io.althing.server.config.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServeHelpTest {
    private static final List<String> FLAGS = Stream.concat(
                    Stream.of(Setting.values()).map(setting -> setting.flag),
                    ProtocolFlags.all().stream().map(ProtocolFlags.Flag::name))
            .toList();

    private static String help(String... arguments) throws UsageException {
        return ServeHelp.of(List.of(arguments));
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(each -> each.group(1))
                .toList();
    }

    /// Returns the flags that have an entry of their own.
    private static List<String> explained(String text) {
        return found("(?m)^  --([a-z0-9-]+)", text);
    }

    @Test
    void theFirstHelpFitsIntoSixtyLinesAndNamesOnlyRealFlags() throws UsageException {
        String first = help("--help");

        assertThat(first.lines()).hasSizeLessThanOrEqualTo(60).allMatch(line -> line.length() <= 80);
        assertThat(found("--(?!help)([a-z0-9-]+)", first)).isNotEmpty().isSubsetOf(FLAGS);
        assertThat(help("--name=a", "-h", "--data-dir=b")).isEqualTo(first);
    }

    @Test
    void eachFlagIsInOneTopicThatTheFirstHelpNames() throws UsageException {
        String topics = help("--help").split("serve --help TOPIC", 2)[1];
        List<String> reached = new ArrayList<>();
        for (String names : found("(?m)^  (\\w+(?:, \\w+)*)", topics)) {
            for (String topic : names.split(", ")) {
                if (!topic.equals("all")) {
                    List<String> flags = explained(help("--help", topic));
                    assertThat(flags).as("the flags of %s", topic).isNotEmpty();
                    reached.addAll(flags);
                }
            }
        }

        assertThat(reached).containsExactlyInAnyOrderElementsOf(FLAGS);
        assertThat(explained(help("--help", "all"))).isEqualTo(reached);
        assertThat(found("--([a-z0-9-]+)", help("--help", "etcd")))
                .containsAll(EtcdOnlyFlags.all().stream()
                        .filter(flag -> flag.refusal().isEmpty())
                        .map(EtcdOnlyFlags.Flag::name)
                        .toList());
    }

    @Test
    void anUnknownTopicIsRefusedWithTheKnownOnes() {
        assertThatThrownBy(() -> help("--help", "ssl"))
                .isInstanceOf(UsageException.class)
                .hasMessageContainingAll("no topic ssl", "tls", "nacos");
    }
}
