package io.althing.acceptance.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.EtcdProcess;
import io.althing.acceptance.Etcdctl;
import io.althing.server.CtlRunner;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.ServerProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Snapshots from etcd to Althing and back, with their content after a restore.
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class SnapshotTest {
    private static final String[] ROOT = {"--user", "root:secret"};

    @TempDir
    Path root;

    @BeforeEach
    void assumeEtcd() {
        Etcdctl.assumeInstalled();
        ForeignPrograms.find("etcd");
    }

    private static String as(Etcdctl etcdctl, String... arguments) throws IOException {
        List<String> all = new ArrayList<>(List.of(ROOT));
        all.addAll(List.of(arguments));
        return etcdctl.run(all.toArray(String[]::new));
    }

    /// Writes data of every kind; returns the lease.
    private static String fill(Etcdctl etcdctl) throws IOException {
        Random random = new Random(17);
        StringBuilder batch = new StringBuilder();
        for (int round = 0; round < 12; round++) {
            batch.setLength(0);
            batch.append("\n");
            for (int i = 0; i < 30; i++) {
                String key = "key" + (round * 30 + i) % 100;
                batch.append("put ")
                        .append(key)
                        .append(" value")
                        .append(random.nextInt())
                        .append("\n");
            }
            etcdctl.runWith(batch + "\n\n", "txn");
        }
        String lease = etcdctl.run("lease", "grant", "3000").split(" ")[1];
        etcdctl.run("put", "leased", "by it", "--lease=" + lease);
        etcdctl.run("del", "key7");
        etcdctl.run("del", "--prefix", "key2");
        etcdctl.run("put", "big", "x".repeat(100_000));
        etcdctl.run("compact", "8");
        etcdctl.runWith("\nput z last\nput a first\ndel key3\n\n\n", "txn");
        etcdctl.run("put", "key7", "again");
        etcdctl.run("user", "add", "root:secret");
        etcdctl.run("user", "grant-role", "root", "root");
        etcdctl.run("role", "add", "reader");
        etcdctl.run("role", "grant-permission", "reader", "read", "--prefix=true", "key");
        etcdctl.run("user", "add", "ann:hers");
        etcdctl.run("user", "grant-role", "ann", "reader");
        assertThat(etcdctl.run("auth", "enable")).isEqualTo("Authentication Enabled\n");
        return lease;
    }

    private static String body(String json) {
        return json.replaceFirst("\"header\":\\{[^}]*}", "");
    }

    private static void assertSameContent(Etcdctl copy, Etcdctl original, String lease) throws IOException {
        for (String revision : List.of("8", "9", "12", "15", "16", "17", "0")) {
            String all = as(original, "get", "", "--prefix", "-w", "json", "--rev", revision);
            assertThat(all).contains("\"kvs\"");
            assertThat(body(as(copy, "get", "", "--prefix", "-w", "json", "--rev", revision)))
                    .as("at revision " + revision)
                    .isEqualTo(body(all));
        }
        assertThat(as(copy, "get", "a", "--rev", "7")).contains("required revision has been compacted");
        for (String[] asked :
                new String[][] {{"user", "list"}, {"user", "get", "ann"}, {"role", "get", "reader"}, {"lease", "list"}
                }) {
            assertThat(as(copy, asked)).isEqualTo(as(original, asked));
        }
        assertThat(as(copy, "lease", "timetolive", lease, "--keys"))
                .matches("lease " + lease
                        + " granted with TTL\\(3000s\\), remaining\\(\\d+s\\), attached keys\\(\\[leased]\\)\n");
        assertThat(copy.run("--user", "ann:hers", "get", "key7")).isEqualTo("key7\nagain\n");
        assertThat(copy.run("--user", "ann:hers", "put", "key7", "x")).contains("permission denied");
        assertThat(copy.run("--user", "ann:guess", "get", "key7")).contains("authentication failed");
        assertThat(copy.run("get", "key7")).contains("user name is empty");
        assertThat(events(copy)).isEqualTo(events(original)).hasSizeGreaterThan(150);
    }

    /// The events of a watcher that starts at the compacted revision.
    private static List<String> events(Etcdctl etcdctl) throws IOException {
        Process watch = etcdctl.launch(ROOT[0], ROOT[1], "watch", "", "--prefix", "--rev", "8");
        List<String> lines = new ArrayList<>();
        try (var out = new BufferedReader(new InputStreamReader(watch.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                lines.add(line);
                if (line.equals("again")) {
                    break;
                }
            }
        } finally {
            watch.destroyForcibly();
        }
        return lines;
    }

    private static String[] restoreArguments(TestCluster cluster, int i, Path file) {
        List<String> arguments = new ArrayList<>(List.of("snapshot", "restore", file.toString()));
        List<String> flags = cluster.flags(i);
        for (int at = 0; at < flags.size(); at += 2) {
            if (!flags.get(at).contains("client-urls") && !flags.get(at).startsWith("--listen")) {
                arguments.addAll(flags.subList(at, at + 2));
            }
        }
        return arguments.toArray(String[]::new);
    }

    @Test
    @Tag("thorough")
    void anEtcdSnapshotIsRestoredToAlthing() throws IOException {
        Path file = root.resolve("etcd.db");
        try (EtcdProcess process = EtcdProcess.start(Files.createDirectory(root.resolve("from")));
                TestCluster cluster = TestCluster.ofProcesses(root, 2)) {
            Etcdctl etcd = new Etcdctl(List.of(process.endpoint()));
            String lease = fill(etcd);
            assertThat(as(etcd, "snapshot", "save", file.toString())).contains("Snapshot saved at");
            assertThat(CtlRunner.output("snapshot", "status", file.toString(), "-w", "json"))
                    .isEqualToIgnoringNewLines(etcd.run("snapshot", "status", file.toString(), "-w", "json"));

            List<String> states = new ArrayList<>();
            for (int i = 0; i < cluster.size(); i++) {
                List<String> restore = new ArrayList<>(List.of(restoreArguments(cluster, i, file)));
                restore.addAll(List.of("--bump-revision", "0"));
                String output = CtlRunner.output(restore.toArray(String[]::new));
                Matcher state = Pattern.compile("state [0-9a-f]+ at \\d+/\\d+").matcher(output);
                assertThat(state.find()).as(output).isTrue();
                states.add(state.group());
            }
            assertThat(states).allMatch(states.getFirst()::equals);
            cluster.startAll();
            Etcdctl etcdctl = new Etcdctl(cluster);
            assertSameContent(etcdctl, etcd, lease);
            cluster.awaitEqualStates();

            // The restored cluster accepts writes, also after a crash of all members.
            assertThat(as(etcdctl, "put", "after", "1")).isEqualTo("OK\n");
            for (int i = 0; i < cluster.size(); i++) {
                cluster.kill(i);
            }
            cluster.startAll();
            assertThat(as(etcdctl, "get", "after")).isEqualTo("after\n1\n");
            assertThat(etcdctl.run("get", "key7")).contains("user name is empty");
            assertThat(etcdctl.run("--user", "ann:hers", "get", "key7")).isEqualTo("key7\nagain\n");
            assertThat(etcdctl.run("--user", "ann:hers", "put", "key7", "x")).contains("permission denied");
            assertThat(as(etcdctl, "lease", "revoke", lease)).contains("revoked");
            assertThat(as(etcdctl, "get", "leased")).isEmpty();
            cluster.awaitEqualStates();
        }
    }

    @Test
    @Tag("thorough")
    void anAlthingSnapshotIsRestoredToEtcdAndToAlthing() throws IOException {
        Path file = root.resolve("althing.db");
        try (TestCluster cluster =
                TestCluster.ofProcesses(root, 2, "--bcrypt-cost", "4").startAll()) {
            Etcdctl etcdctl = new Etcdctl(cluster);
            String lease = fill(etcdctl);
            Etcdctl one = new Etcdctl(List.of(cluster.url(1)));
            assertThat(as(one, "snapshot", "save", file.toString())).contains("Snapshot saved at");
            assertThat(one.run("snapshot", "status", file.toString(), "-w", "json"))
                    .contains("\"revision\":19,")
                    .isEqualToIgnoringNewLines(ServerProgram.ofProperty()
                            .run(List.of("ctl", "snapshot", "status", file.toString(), "-w", "json"))
                            .replace(",\"version\":\"3.6.0\"", ""));
            assertThat(one.run("snapshot", "save", root.resolve("x").toString()))
                    .contains("user name is empty");
            try (Stream<Path> left = Files.list(cluster.directory(1).resolve("temporary"))) {
                assertThat(left).as("temporary files").isEmpty();
            }

            try (EtcdProcess process = EtcdProcess.restore(Files.createDirectory(root.resolve("to")), file)) {
                Etcdctl etcd = new Etcdctl(List.of(process.endpoint()));
                assertSameContent(etcd, etcdctl, lease);
                // etcd can write and compact.
                assertThat(as(etcd, "put", "after", "1")).isEqualTo("OK\n");
                assertThat(as(etcd, "del", "--prefix", "key")).matches("\\d\\d\n");
                assertThat(as(etcd, "compact", "21")).contains("compacted revision 21");
                assertThat(as(etcd, "defrag")).contains("Finished");
                assertThat(as(etcd, "get", "", "--prefix", "--keys-only"))
                        .isEqualTo("a\n\nafter\n\nbig\n\nleased\n\nz\n\n");
            }
            ctlRestoresWithNewRevisions(cluster);
        }
    }

    @Test
    void aSnapshotHasTheRevisionOfTheClusterAlsoWithoutEtcdKeys() throws IOException {
        Path file = root.resolve("locks.db");
        try (TestCluster cluster =
                TestCluster.ofProcesses(root, 1, "--bcrypt-cost", "4").startAll()) {
            // Taking and releasing a lock leaves no key.
            CtlRunner.output("lock", "--endpoints", cluster.url(0), "job", "--", "true");
            long revision = cluster.metric(0, "etcd_debugging_mvcc_current_revision");
            assertThat(revision).isGreaterThan(1);
            assertThat(CtlRunner.output("snapshot", "save", file.toString(), "--endpoints", cluster.url(0)))
                    .contains(": revision " + revision + ", ");
            assertThat(new Etcdctl(cluster).run("snapshot", "status", file.toString(), "-w", "json"))
                    .contains("\"revision\":" + revision + ",");
            String restored = root.resolve("restored").toString();
            assertThat(CtlRunner.output(
                            "snapshot", "restore", file.toString(), "--data-dir", restored, "--bump-revision", "0"))
                    .contains(": revision " + revision + ", ");
            try (EtcdProcess process = EtcdProcess.restore(Files.createDirectory(root.resolve("to")), file)) {
                Etcdctl etcd = new Etcdctl(List.of(process.endpoint()));
                assertThat(etcd.run("get", "", "--prefix")).isEmpty();
                assertThat(etcd.run("put", "a", "1", "-w", "json")).contains("\"revision\":" + (revision + 1) + ",");
                assertThat(etcd.run("compact", "--physical", String.valueOf(revision + 1)))
                        .contains("compacted revision");
            }
        }
    }

    private void ctlRestoresWithNewRevisions(TestCluster saved) throws IOException {
        Path file = root.resolve("own.db");
        assertThat(ServerProgram.ofProperty()
                        .run(List.of("ctl", "snapshot", "save", file.toString(), "--endpoints", saved.url(0))))
                .startsWith("althing: ")
                .endsWith("etcdserver: user name is empty; log in with --user NAME, or with `ctl login`\n");
        assertThat(ServerProgram.ofProperty()
                        .run(List.of(
                                "ctl",
                                "snapshot",
                                "save",
                                file.toString(),
                                "--endpoints",
                                saved.url(0),
                                ROOT[0],
                                ROOT[1])))
                .startsWith("saved " + file + ": revision 19, ");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        Path elsewhere = Files.createDirectory(root.resolve("new"));
        try (TestCluster cluster = TestCluster.ofProcesses(elsewhere, 1)) {
            assertThat(CtlRunner.output(restoreArguments(cluster, 0, file))).contains("revision 1000000019");
            cluster.startAll();
            Etcdctl etcdctl = new Etcdctl(cluster);
            assertThat(as(etcdctl, "get", "a")).isEqualTo("a\nfirst\n");
            assertThat(as(etcdctl, "watch", "a", "--rev", "19")).contains("compacted");
            assertThat(as(etcdctl, "put", "a", "2")).isEqualTo("OK\n");
            assertThat(as(etcdctl, "get", "a", "-w", "json")).contains("\"mod_revision\":1000000020");
        }
    }
}
