package io.althing.architecture.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.architecture.docs.PageCommands.Command;
import io.althing.architecture.docs.PageCommands.Use;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Parses every command of Althing in every page, and runs the commands that have a prompt.
/// [OperatePagesTest] runs those of the pages for operators. docs/contribute/writing-docs.md
/// describes the conventions.
@Tag("extended")
class DocumentedCommandsTest {
    /// A part of the paths of the pages to run.
    private static final String SELECTED = System.getProperty("docs.page", "");

    private static CommandSyntax syntax;

    @TempDir
    Path files;

    @BeforeAll
    static void findTheParsers() throws IOException {
        syntax = new CommandSyntax();
    }

    @Test
    void everyCommandIsUnderstood() throws IOException {
        List<String> errors = new ArrayList<>();
        for (Page page : Page.all()) {
            errors(page.text()).forEach(error -> errors.add(page.name() + ":" + error));
        }
        assertThat(String.join("\n", errors)).isEmpty();
    }

    @Test
    void theCommandsOfTheCampaignsAreUnderstood() throws IOException {
        List<String> commands = Files.readAllLines(Page.CHECKOUT.resolve("verification/evidence/parts.txt")).stream()
                .filter(line -> line.matches("(required|nightly) .*"))
                .map(line -> line.split(" = ", 2)[1])
                .toList();
        assertThat(commands)
                .isNotEmpty()
                .allSatisfy(command ->
                        assertThat(errors("```sh\n" + command + "\n```\n")).isEmpty());
    }

    @TestFactory
    Stream<DynamicTest> commandsWithAPromptPrintWhatThePageShows() throws IOException {
        List<DynamicTest> tests = new ArrayList<>();
        Set<List<?>> seen = new HashSet<>();
        for (Page page : Page.all()) {
            List<Command> commands = toRun(page.text());
            // A translation has the same commands with other comments.
            List<?> content = commands.stream()
                    .map(each -> List.of(ShellWords.commands(each.text()), each.output()))
                    .toList();
            boolean isSelected = page.name().contains(SELECTED) && !page.name().startsWith(OperatePagesTest.FOLDER);
            if (isSelected && commands.stream().anyMatch(this::needsMember) && seen.add(content)) {
                tests.add(DynamicTest.dynamicTest(
                        page.name(),
                        () -> assertThat(String.join("\n", differences(commands)))
                                .as(page.name())
                                .isEmpty()));
            }
        }
        assertThat(tests).hasSizeGreaterThan(SELECTED.isEmpty() ? 8 : 0);
        return tests.stream();
    }

    @Test
    void mistakesInCommandsAreFound() {
        List<String> errors = errors("""
                Use `ctl member add`, `ctl topic` or `ctl get KEY --rev N`, but not `ctl member
                add --peers` or `ctl tpoic`.

                    ./althing ctl put 'a b' "c # d" > out # --comment
                    ./althing ctl put key | ./althing ctl member

                ```sh
                A=b ./althing serve … \\
                    --nmae m1
                bin/althing up --member 3 && ./althing agent --server a --joins b; ./althing sim --seeds many
                ./althing test --only AbsentTest
                ```
                """);
        assertThat(errors.stream().map(error -> error.split(":", 2)[0]))
                .as(errors.toString())
                .containsExactly("2", "2", "5", "5", "8", "10", "10", "10", "11");
    }

    @Test
    @Tag("thorough")
    void wrongOutputAndFailuresAreFound() throws Exception {
        List<String> differences = differences(toRun("""
                <!-- before: ./althing ctl put key old -->

                    $ echo new | ./althing ctl put key -
                    written at …
                    $ ./althing ctl get key
                    old
                    $ ./althing ctl get absent

                <!-- not run: it fails -->

                    $ false

                ## Skipped

                <!-- not run in this section: it fails -->

                ### Below

                    $ false

                ## Next

                    $ false
                """));
        assertThat(differences.stream().map(each -> each.split(":", 2)[0]))
                .as(differences.toString())
                .containsExactly("line 5", "line 7", "line 23");
    }

    private static List<String> errors(String page) {
        List<String> errors = new ArrayList<>();
        for (Command command : PageCommands.of(page)) {
            if (command.use() == Use.HIDDEN || command.use() == Use.SETTINGS) {
                continue;
            }
            for (List<String> words : ShellWords.commands(command.text())) {
                CommandSyntax.arguments(words)
                        .flatMap(arguments -> syntax.error(arguments, command.use() == Use.MENTIONED))
                        .ifPresent(error -> errors.add(command.line() + ": " + String.join(" ", words) + ": " + error));
            }
        }
        return errors;
    }

    private static List<Command> toRun(String page) {
        return PageCommands.of(page).stream()
                .filter(command -> command.use() == Use.RUN)
                .toList();
    }

    private boolean needsMember(Command command) {
        return !PageShell.startsOrStopsMembers(command);
    }

    private List<String> differences(List<Command> commands) throws IOException, InterruptedException {
        return new PageShell(Files.createTempDirectory(files, "page")).differences(commands);
    }
}
