package io.althing.acceptance.etcdctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.Etcdctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Every command of etcdctl must have a test.
class EtcdctlTableTest {
    private static final Path CHECKOUT = Path.of("../..");
    private static final List<String> TEST_FOLDERS =
            List.of("protocols/etcd/src/acceptance", "core/backup/src/acceptance", "verification/acceptance/src/test");

    /// Commands without a server or for etcd 2: `migrate` converts files of etcd 2, whose result
    /// can be imported as a snapshot.
    private static final Set<String> WITHOUT_A_SERVER =
            Set.of("migrate", "completion fish", "completion powershell", "completion zsh");

    private static List<String> commands() throws IOException {
        List<String> commands = new ArrayList<>();
        boolean isCommand = false;
        for (String line : new Etcdctl(List.of()).run("help").split("\n")) {
            if (line.startsWith("COMMANDS:")) {
                isCommand = true;
            } else if (line.isBlank() && !commands.isEmpty()) {
                break;
            } else if (isCommand && !line.isBlank()) {
                commands.add(line.strip().split("\t")[0]);
            }
        }
        return commands;
    }

    private static String tests() throws IOException {
        StringBuilder text = new StringBuilder();
        for (String folder : TEST_FOLDERS) {
            try (Stream<Path> files = Files.walk(CHECKOUT.resolve(folder))) {
                for (Path file : files.filter(each -> !each.endsWith("EtcdctlTableTest.java"))
                        .filter(each -> each.toString().endsWith("Test.java"))
                        .toList()) {
                    text.append(Files.readString(file));
                }
            }
        }
        return text.toString().replaceAll("\\s+", " ");
    }

    private static boolean isTested(String command, String tests) {
        String words =
                Arrays.stream(command.split(" ")).map(word -> '"' + word + '"').collect(Collectors.joining(", "));
        return tests.contains(words);
    }

    @Test
    void everySubcommandHasATest() throws IOException {
        Etcdctl.assumeInstalled();
        List<String> offered = commands();
        assertThat(offered)
                .as("the commands in its help")
                .contains("get", "lease grant", "txn")
                .hasSizeGreaterThan(40);
        String tests = tests();
        Set<String> missing = new TreeSet<>(offered);
        missing.removeAll(WITHOUT_A_SERVER);
        missing.removeIf(command -> isTested(command, tests));
        assertThat(missing).as("commands of etcdctl without a test").isEmpty();
        assertThat(isTested("lease forge", tests))
                .as("an unknown command is not found")
                .isFalse();
    }
}
