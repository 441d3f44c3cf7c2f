package io.althing.architecture.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.architecture.docs.PageCommands.Command;
import io.althing.architecture.docs.PageCommands.Use;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Follows each page for operators on a new cluster that the commands of production.md set up, with
/// its configuration file, TLS and logins. docs/contribute/writing-docs.md describes the comments
/// that the pages have for this.
@Tag("extended")
class OperatePagesTest {
    static final String FOLDER = "docs/operate/";

    static final String PRODUCTION = FOLDER + "production.md";
    private static final String UPGRADE = FOLDER + "upgrade.md";

    /// The pages that are followed on every push. The others are followed every night.
    private static final List<String> URGENT = List.of(FOLDER + "runbooks.md");

    /// A regular expression for a part of the paths of the pages to follow.
    private static final Pattern SELECTED = Pattern.compile(System.getProperty("docs.page", ""));

    /// What the machines of this test cannot have. Every other exemption must name the test that
    /// covers the commands.
    private static final List<String> LACKING =
            List.of("needs an S3 bucket", "needs systemd's journal", "needs a build with another format");

    /// Waits until `doctor` finds no more than the slow disk of a busy machine. A write needs only
    /// two members, so the third may still be connecting, and `doctor` is right to say so.
    private static final String DOCTOR_CHECK =
            "until %s 2>&1 | tee doctor.out; grep -q 'checks found no problem' doctor.out"
                    + " && ! grep '^failed' doctor.out | grep -v 'too slow'; do sleep 1; done";

    @TempDir
    Path files;

    private static List<Page> pages() throws IOException {
        return Page.all().stream()
                .filter(page -> page.name().startsWith(FOLDER) && !page.name().endsWith(".zh.md"))
                .toList();
    }

    @Test
    void eachCommandThatIsNotRunNamesItsTestOrWhatTheMachinesLack() throws IOException {
        List<String> tests = Page.files("Test.java").stream()
                .map(file -> file.getFileName().toString().replace(".java", ""))
                .toList();
        List<String> unfounded = new ArrayList<>();
        for (Page page : pages()) {
            for (Command command : PageCommands.of(page.text())) {
                String reason = command.exemption();
                if (!reason.isEmpty() && !LACKING.contains(reason) && !tests.contains(reason.split("\\W", 2)[0])) {
                    unfounded.add(page.name() + ":" + command.line() + ": " + reason);
                }
            }
        }
        assertThat(unfounded).isEmpty();
    }

    @TestFactory
    @EnabledOnOs(OS.LINUX)
    Stream<DynamicTest> theUrgentPagesWork() throws IOException {
        return follow(pages().stream().filter(page -> URGENT.contains(page.name())));
    }

    @TestFactory
    @Tag("thorough")
    @EnabledOnOs(OS.LINUX)
    Stream<DynamicTest> allOtherPagesWork() throws IOException {
        return follow(pages().stream().filter(page -> !URGENT.contains(page.name())));
    }

    @Test
    @Tag("thorough")
    @EnabledOnOs(OS.LINUX)
    void adviceThatWorksOnlyOnADevelopersClusterIsFound() throws Exception {
        List<String> differences = differences(toRun("""
                    ./althing ctl get greeting
                    ./althing ctl get greeting --endpoints https://10.0.0.1:2379 --timeout 1
                    curl http://10.0.0.1:2379/readyz
                    ./althing serve ... --log-outputs /var/log/member.log
                """), false);
        assertThat(differences.stream().map(each -> each.split(":", 2)[0]))
                .as(differences.toString())
                .containsExactly("line 2", "line 3", "line 4");
    }

    private Stream<DynamicTest> follow(Stream<Page> pages) {
        return pages.filter(page -> SELECTED.matcher(page.name()).find()
                        && !toRun(page.text()).isEmpty())
                .map(page -> DynamicTest.dynamicTest(page.name(), () -> {
                    List<Command> commands = page.name().equals(PRODUCTION) ? List.of() : toRun(page.text());
                    assertThat(String.join(
                                    "\n", differences(commands, page.name().equals(UPGRADE))))
                            .as(page.name())
                            .isEmpty();
                }));
    }

    /// Returns every command in a block or a comment that has no exemption.
    static List<Command> toRun(String page) {
        // Hidden commands set these variables to the real values of the examples.
        String text = page.replace("--cluster 066d3a070bf89b39", "--cluster $CLUSTER")
                .replace("--at 2026-11-21T13:00:00Z", "--at $MOMENT")
                .replace("compact 1734", "compact $REVISION")
                .replace("/limit 17", "/limit $REVISION");
        return PageCommands.of(text).stream()
                .filter(command ->
                        command.use() != Use.MENTIONED && command.exemption().isEmpty())
                .filter(command -> !command.text().isBlank() && !command.text().startsWith("#"))
                .map(command -> command.text().matches("\\S*althing ctl doctor[^|]*")
                                && command.output().stream().allMatch(String::isBlank)
                        ? command.withText(DOCTOR_CHECK.formatted(command.text()), List.of())
                        : command)
                .toList();
    }

    /// Follows production.md and then these commands, and returns how the results differ.
    private List<String> differences(List<Command> ofPage, boolean isLastRelease) throws Exception {
        List<Command> commands = new ArrayList<>(toRun(Files.readString(Page.CHECKOUT.resolve(PRODUCTION))));
        commands.addAll(ofPage);
        PageShell.findPrograms(commands);
        var shell = new PageShell(Files.createTempDirectory(files, "shell"));
        try (var machines = new ProductionMachines(Files.createTempDirectory(files, "machines"), shell.folder())) {
            if (isLastRelease) {
                machines.installLastRelease();
            }
            return shell.differences(commands.stream().map(machines::translate).toList(), machines);
        }
    }
}
