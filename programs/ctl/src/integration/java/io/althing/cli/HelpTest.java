package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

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
                .takeWhile(line -> !line.isEmpty())
                .filter(line -> line.matches(" {2}[a-z].*"))
                .map(line -> line.strip().split("[ ,]")[0])
                .toList();
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(each -> each.group(1))
                .toList();
    }

    private List<String> commandNames() {
        return cliRunner.cli().commands().getSubcommands().values().stream()
                .map(CommandLine::getCommandName)
                .distinct()
                .toList();
    }

    @Test
    void theFirstHelpFitsIntoSixtyLinesAndNamesEveryCommand() {
        Ran first = cliRunner.run("help");

        assertThat(first.code()).isZero();
        assertThat(cliRunner.run().out()).isEqualTo(first.out());
        assertThat(first.lines()).hasSizeLessThanOrEqualTo(60).allMatch(line -> line.length() <= 80);
        assertThat(found("(?m)(?:^  also |^ +|, )([a-z-]+)", first.out())).containsAll(commandNames());
    }

    @Test
    void eachCommandIsInOneTopicThatTheFirstHelpNames() {
        String explained = "(?m)^  ([a-z][a-z-]*)  ";
        List<String> topics = found("\\(help (\\w+)\\)", cliRunner.run("help").out());
        List<String> reached = topics.stream()
                .flatMap(topic -> found(explained, cliRunner.run("help", topic).out()).stream())
                .toList();

        assertThat(topics).as("add each new command to help.txt").doesNotContain("other");
        assertThat(topics).doesNotContainAnyElementsOf(commandNames());
        assertThat(reached).containsExactlyInAnyOrderElementsOf(commandNames());
        assertThat(found(explained, cliRunner.run("help", "all").out())).isEqualTo(reached);
    }

    @Test
    void eachCommandExplainsItself() {
        for (String word : commandNames()) {
            Ran help = cliRunner.run(word, "--help");
            assertThat(help.code()).as(word).isZero();
            assertThat(help.out()).as(word).contains("Usage: althing ctl " + word);
            assertThat(cliRunner.run("help", word).out()).isEqualTo(help.out());
            for (String below : listed(help)) {
                assertThat(cliRunner.run(word, below, "--help").out())
                        .as(word + " " + below)
                        .contains("Usage: althing ctl " + word + " " + below);
            }
        }
    }

    @Test
    void everyCommandShowsAnExampleThatItsParserAccepts() throws IOException {
        Cli cli = cliRunner.cli();
        Set<String> shown = new TreeSet<>();
        for (CommandLine command : below(cli.commands())) {
            String name = command.getCommandSpec().qualifiedName();
            List<String> examples = cliRunner.run(words(name + " --help").toArray(String[]::new)).lines().stream()
                    .dropWhile(line -> !line.matches("Examples?:"))
                    .filter(line -> line.startsWith("  " + name))
                    .map(String::strip)
                    .toList();
            assertThat(examples).as("examples of `%s` in examples.txt", name).isNotEmpty();
            for (String example : examples) {
                CommandLine parsed =
                        cli.parse(words(example)).asCommandLineList().getLast();
                assertThat(parsed.getCommandSpec().userObject()).as(example).isInstanceOf(Callable.class);
            }
            shown.addAll(examples);
        }
        assertThat(Files.readAllLines(Path.of("../../programs/ctl/src/main/resources/io/althing/cli/examples.txt")))
                .filteredOn(line -> !line.isEmpty() && !line.startsWith("#"))
                .allMatch(line -> shown.contains("althing ctl " + line), "is shown by a command");
    }

    @Test
    void commonOptionsAreListedOnlyInTheirTopic() {
        assertThat(cliRunner.run("help").out()).contains("althing ctl help options");
        assertThat(cliRunner.run("help", "options").out())
                .contains("--endpoints=HOST:PORT", "--cacert=FILE", "--escaped");
        for (CommandLine command : below(cliRunner.cli().commands())) {
            String name = command.getCommandSpec().qualifiedName();
            assertThat(cliRunner
                            .run(words(name + " --help").toArray(String[]::new))
                            .out())
                    .as(name)
                    .doesNotContain("--escaped", "--context=");
        }
        assertThat(cliRunner.run("context", "set", "--help").out()).contains("--endpoints=HOST:PORT");
        assertThat(cliRunner.run("completion", "bash").out()).contains("--cacert", "--escaped");
    }

    private static List<CommandLine> below(CommandLine parent) {
        return parent.getSubcommands().values().stream()
                .distinct()
                .flatMap(each -> Stream.concat(Stream.of(each), below(each).stream()))
                .toList();
    }

    /// Returns the words after `althing ctl`, up to a redirection.
    private static List<String> words(String line) {
        return Pattern.compile("'([^']*)'|\\S+")
                .matcher(line)
                .results()
                .skip(2)
                .takeWhile(word -> !word.group().matches("[<>]"))
                .map(word -> word.group(1) == null ? word.group() : word.group(1))
                .toList();
    }

    @Test
    void unknownCommandsAreRefused() {
        for (String[] wrong :
                new String[][] {{"eat"}, {"member"}, {"member", "eat"}, {"snapshot", "eat"}, {"id"}, {"help", "eat"}}) {
            Ran ran = cliRunner.run(wrong);
            assertThat(ran.code()).as(String.join(" ", wrong)).isEqualTo(2);
            assertThat(ran.err())
                    .as(String.join(" ", wrong))
                    .startsWith("althing: ")
                    .contains("--help");
        }
    }

    @Test
    void aMistypedOptionGetsASuggestion() {
        assertThat(cliRunner.run("get", "a", "--prefx").err()).contains("did you mean --prefix?");
        assertThat(cliRunner.run("get", "--tiemout=3").err()).contains("did you mean --timeout?");
        assertThat(cliRunner.run("--endpoint", "a:1", "get", "a").err()).contains("did you mean --endpoints?");
        assertThat(cliRunner.run("put", "a", "-x").err()).doesNotContain("did you mean");
    }

    @Test
    void aTimeoutIsExplainedWithoutInternalsOrAdviceForALocalCluster() throws Exception {
        try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            for (String scheme : List.of("http", "https")) {
                String endpoint = scheme + "://127.0.0.1:" + silent.getLocalPort();
                assertThat(cliRunner
                                .run("get", "a", "--timeout=1", "--endpoints", endpoint)
                                .err())
                        .contains(endpoint, "in time", "firewall")
                        .doesNotContain("althing up", "CallOptions", "_nanos");
            }
        }
    }

    @Test
    void aMistypedCommandGetsASuggestion() {
        assertThat(cliRunner.run("gte", "a").err()).contains("did you mean get?");
        assertThat(cliRunner.run("user", "dad").err()).contains("did you mean add?");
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
