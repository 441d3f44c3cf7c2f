package io.althing.architecture.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.architecture.docs.PageCommands.Command;
import io.althing.architecture.docs.PageCommands.Use;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Causes each disaster of docs/operate/runbooks.md in one cluster, and repairs it with the
/// commands of the page. docs/contribute/writing-docs.md describes the comments that the page has
/// for this.
@Tag("extended")
class RunbooksTest {
    /// A block of commands, or one hidden command, with the machines on which it runs.
    private static final Pattern STEP = Pattern.compile(
            "(?ms)^(?:<!-- on ([^:\\n]+?) -->\\s+)?(```console$.*?^```$)|^<!-- test(?: on ([^:\\n]+))?: (.*?) -->$");

    @Test
    void eachRunbookRepairsItsDisaster(@TempDir Path root, @TempDir Path files) throws Exception {
        String page = Files.readString(Page.CHECKOUT.resolve("docs/operate/runbooks.md"))
                // The hidden commands set these variables to the real values of the examples.
                .replace("--cluster 066d3a070bf89b39", "--cluster $CLUSTER")
                .replace("--at 2026-11-21T13:00:00Z", "--at $MOMENT")
                .replace("compact 1734", "compact $REVISION");
        try (var machines = new RunbookMachines(root)) {
            List<Command> commands = commands(page, machines);
            assertThat(commands).hasSizeGreaterThan(60);
            assertThat(String.join("\n", new PageShell(files).differences(commands, machines)))
                    .isEmpty();
        }
    }

    /// The machines of the test have no TLS, so they cannot show that a command lacks the CA.
    @Test
    void eachCommandForOneMemberNamesTheContextWithTheCa() throws Exception {
        assertThat(Files.readAllLines(Page.CHECKOUT.resolve("docs/operate/runbooks.md")))
                .filteredOn(line -> line.startsWith("$ ") && line.contains("--endpoints https://"))
                .isNotEmpty()
                .allMatch(line -> line.contains("--context prod"));
    }

    private static List<Command> commands(String page, RunbookMachines machines) {
        List<Command> commands = new ArrayList<>();
        for (Matcher step = STEP.matcher(page); step.find(); ) {
            boolean isHidden = step.group(2) == null;
            String names = step.group(isHidden ? 3 : 1);
            int line = (int)
                    page.substring(0, step.start(isHidden ? 4 : 2)).lines().count();
            List<Command> block = isHidden
                    ? List.of(new Command(0, step.group(4), Use.RUN, List.of()))
                    : PageCommands.of(step.group(2));
            for (String machine : names == null ? List.of("workstation") : List.of(names.split(" "))) {
                for (Command each : block) {
                    List<String> output = each.output().stream()
                            .map(text -> machines.at(machine, text))
                            .toList();
                    commands.add(new Command(line + each.line(), machines.at(machine, each.text()), Use.RUN, output));
                }
            }
        }
        return commands;
    }
}
