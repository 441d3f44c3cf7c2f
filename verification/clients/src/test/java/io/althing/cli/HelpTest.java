package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import java.util.List;
import org.junit.jupiter.api.Test;

class HelpTest {
    private final CliRunner cliRunner = new CliRunner();

    /// The commands that a help text lists.
    private static List<String> listed(Ran help) {
        List<String> lines = help.lines();
        int commands = lines.indexOf("Commands:");
        if (commands < 0) {
            return List.of();
        }
        return lines.subList(commands + 1, lines.size()).stream()
                .filter(line -> line.matches(" {2}[a-z].*"))
                .map(line -> line.strip().split("[ ,]")[0])
                .toList();
    }

    @Test
    void theOverviewNamesEveryCommandAndEachExplainsItself() {
        Ran overview = cliRunner.run("help");
        assertThat(overview.code()).isZero();
        assertThat(cliRunner.run().out()).isEqualTo(overview.out());
        List<String> words = listed(overview);
        assertThat(words).hasSizeGreaterThan(25).contains("get", "txn", "elect", "doctor", "snapshot", "completion");
        for (String word : words) {
            Ran help = cliRunner.run(word, "--help");
            assertThat(help.code()).as(word).isZero();
            assertThat(help.out()).as(word).contains("Usage: althing ctl " + word);
            for (String below : listed(help)) {
                assertThat(cliRunner.run(word, below, "--help").out())
                        .as(word + " " + below)
                        .contains("Usage: althing ctl " + word + " " + below);
            }
        }
    }

    @Test
    void unknownCommandsAreRefused() {
        for (String[] wrong : new String[][] {{"eat"}, {"member"}, {"member", "eat"}, {"snapshot", "eat"}, {"id"}}) {
            Ran ran = cliRunner.run(wrong);
            assertThat(ran.code()).as(String.join(" ", wrong)).isEqualTo(2);
            assertThat(ran.err())
                    .as(String.join(" ", wrong))
                    .startsWith("althing: ")
                    .contains("--help");
        }
    }

    @Test
    void aMistypedCommandGetsASuggestion() {
        assertThat(cliRunner.run("topc", "list").err())
                .contains("unknown command 'topc'; did you mean top or topic? See `althing ctl --help`");
        assertThat(cliRunner.run("topic", "lst").err())
                .contains("unknown command 'lst'; did you mean list? See `althing ctl topic --help`");
        assertThat(cliRunner.run("topic", "xyz").err())
                .contains("unknown command 'xyz'; see `althing ctl topic --help`");
    }

    @Test
    void commonOptionsMayPrecedeTheCommand() {
        String free = "127.0.0.1:1";
        for (String[] each : new String[][] {
            {"--endpoints", free, "get", "k"},
            {"--endpoints=" + free, "-o", "json", "--escaped", "put", "k", "v"},
            {"--endpoints", free, "member", "list"},
            {"member", "--endpoints", free, "list"},
            {"lock", "--endpoints", free, "list"}
        }) {
            Ran ran = cliRunner.run(each);
            assertThat(ran.code()).as(String.join(" ", each)).isEqualTo(1);
            assertThat(ran.err()).as(String.join(" ", each)).contains("Connection refused", free);
        }
        assertThat(cliRunner.run("--endpoints", free, "get", "--help").out()).contains("Usage: althing ctl get");
        assertThat(cliRunner.run("--endpoints", free, "--help").out())
                .isEqualTo(cliRunner.run().out());
        assertThat(cliRunner.run("--endpoints", free).err()).contains("a command is missing");
        assertThat(cliRunner.run("--endpoints", free, "eat").err()).contains("'eat'");
        assertThat(cliRunner.run("--limit", "1", "get", "k").err()).contains("--limit must follow a command");
    }
}
