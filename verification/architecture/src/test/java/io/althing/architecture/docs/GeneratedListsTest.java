package io.althing.architecture.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.agent.AgentProcess;
import io.althing.agent.drift.DriftOptions;
import io.althing.agent.node.NodeOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the lists of flags, commands, metrics and limits in the pages with the program, or
/// writes them. docs/contribute/writing-docs.md describes the markers.
class GeneratedListsTest {
    private static final String REWRITE = "./althing test --only GeneratedListsTest -Ddocs.rewrite=true";
    private static final Pattern MARKED =
            Pattern.compile("(?ms)^(<!-- generated: ([a-z-]+) ?([^\\n]*?) -->\\n)(.*?)^<!-- end -->$");

    private static Map<String, GeneratedList> lists;

    @BeforeAll
    static void readTheProgram(@TempDir Path backups) throws Exception {
        lists = Map.of(
                "flags",
                ProgramLists.serveFlags(),
                "etcd-flags",
                ProgramLists.etcdFlags(),
                "agent-flags",
                ProgramLists.agentFlags(AgentProcess.usage()),
                "drift-flags",
                ProgramLists.agentFlags(DriftOptions.USAGE),
                "node-flags",
                ProgramLists.agentFlags(NodeOptions.USAGE),
                "commands",
                ProgramLists.commands(),
                "metrics",
                ProgramLists.metrics(backups),
                "limits",
                LimitList.read(),
                "retention",
                RetentionList.read());
    }

    @Test
    void thePagesHaveTheListsOfTheProgram() throws IOException {
        List<String> outdated = new ArrayList<>();
        for (Page page : Page.all()) {
            String current = withCurrentLists(page.text());
            if (current.equals(page.text())) {
                continue;
            }
            if (Boolean.getBoolean("docs.rewrite")) {
                Files.writeString(page.file(), current);
            } else {
                outdated.add(page.name());
            }
        }
        assertThat(outdated).as("write these pages again: " + REWRITE).isEmpty();
    }

    @Test
    void everyEntryIsOnSomePage() throws IOException {
        Set<String> missing = new TreeSet<>();
        lists.forEach((name, list) -> list.rows().forEach(row -> missing.add(name + " " + row.name())));
        for (Page page : Page.all()) {
            MARKED.matcher(page.text())
                    .results()
                    .forEach(marked -> rows(marked.group(2), marked.group(3))
                            .forEach(row -> missing.remove(marked.group(2) + " " + row.name())));
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void aListIsReplacedAndItsNotesAreKept() {
        String page = """
                before
                <!-- generated: metrics althing_raft_t -->
                | `althing_raft_term` | counter | Outdated. | a note |
                | `althing_raft_tomorrow` | gauge | Removed. | another note |
                <!-- end -->
                after
                """;
        assertThat(withCurrentLists(page))
                .startsWith("before\n")
                .contains("| `althing_raft_term` | gauge | Current term. | a note |")
                .doesNotContain("tomorrow")
                .endsWith("<!-- end -->\nafter\n");
        assertThatThrownBy(() -> withCurrentLists(page.replace("althing_raft_t ", "absent ")))
                .hasMessageContaining("absent");
    }

    private static String withCurrentLists(String page) {
        return MARKED.matcher(page).replaceAll(marked -> {
            List<GeneratedList.Row> rows = rows(marked.group(2), marked.group(3));
            String list = lists.get(marked.group(2)).markdown(rows, marked.group(4));
            return Matcher.quoteReplacement(marked.group(1) + "\n" + list + "\n<!-- end -->");
        });
    }

    /// @param selection beginnings of names; those with a `!` before them are left out
    private static List<GeneratedList.Row> rows(String list, String selection) {
        assertThat(lists).containsKey(list);
        List<GeneratedList.Row> all = lists.get(list).rows();
        List<String> wanted = new ArrayList<>();
        List<String> unwanted = new ArrayList<>();
        for (String word : selection.isEmpty() ? new String[0] : selection.split(" +")) {
            String beginning = word.replaceFirst("^!", "");
            (word.equals(beginning) ? wanted : unwanted).add(beginning);
            assertThat(all.stream().anyMatch(beginsWith(List.of(beginning))))
                    .as("the list %s has a name that begins with %s", list, beginning)
                    .isTrue();
        }
        return all.stream()
                .filter(beginsWith(wanted.isEmpty() ? List.of("") : wanted))
                .filter(beginsWith(unwanted).negate())
                .toList();
    }

    private static Predicate<GeneratedList.Row> beginsWith(List<String> beginnings) {
        return row -> beginnings.stream().anyMatch(row.name()::startsWith);
    }
}
