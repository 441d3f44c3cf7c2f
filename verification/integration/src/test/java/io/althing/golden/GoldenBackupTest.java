package io.althing.golden;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.access.ProtocolWrites;
import io.althing.access.ProtocolWrites.Protocol;
import io.althing.access.ProtocolWrites.Receipt;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.feature.stacks.state.StackChange;
import io.althing.feature.stacks.state.StackModule;
import io.althing.feature.stacks.state.StackOperation;
import io.althing.feature.stacks.state.StackTables;
import io.althing.golden.PackedDirectory.State;
import io.althing.node.Member;
import io.althing.platform.secret.MasterKeys;
import io.althing.server.CtlRunner;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// This build restores the committed backup and snapshot of each feature level, and serves their
/// data.
///
/// The full copy of the backup has the golden directory, and so rows of all tables. The log of the
/// backup adds a password and a write over each protocol, which cover the formats inside of rows,
/// such as encrypted secrets. The snapshot has the same data as the end of the log.
@Tag("extended")
class GoldenBackupTest {
    private static final String HEAD = """
            # A backup and a snapshot, which the build must restore and serve.
            # GoldenBackupTest has written them. Never change or delete the file of a released feature level.
            """;
    private static final String BACKUP = "backup";
    private static final String SNAPSHOT = "snapshot.db";
    private static final String RECEIPTS = "receipts.txt";
    private static final String TABLES = "tables.txt";
    private static final String MASTER_KEY = "2026-01-01";
    private static final String PASSWORD = "an example of a password";

    @TempDir
    Path folder;

    @BeforeAll
    static void rewriteOnRequest(@TempDir Path empty) throws Exception {
        if (GoldenFiles.isRewrite()) {
            record(empty);
        }
    }

    static IntStream levels() {
        return GoldenFiles.levels();
    }

    @ParameterizedTest
    @MethodSource("levels")
    void theBackupIsRestoredToItsHashAndServed(int level) throws IOException {
        State committed = GoldenFiles.backup(level).unpack(folder);
        String output = restore("--from=" + folder.resolve(BACKUP));

        assertThat(output)
                .as(GoldenFiles.RULE)
                .contains("revision %d, state %x at ".formatted(committed.revision(), committed.hash()));
        checkTheRestoredMember();
    }

    @ParameterizedTest
    @MethodSource("levels")
    void theSnapshotIsRestoredAndServed(int level) throws IOException {
        GoldenFiles.backup(level).unpack(folder);
        restore(folder.resolve(SNAPSHOT).toString(), "--allow-unencrypted");

        checkTheRestoredMember();
    }

    private String restore(String... source) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("snapshot", "restore", "--name=m0"));
        arguments.addAll(List.of("--data-dir=" + folder.resolve("data"), masterKeyFlag(folder)));
        arguments.addAll(List.of(source));
        String output = CtlRunner.output(arguments.toArray(String[]::new));
        assertThat(output).as(GoldenFiles.RULE).contains("restored member m0");
        return output;
    }

    private void checkTheRestoredMember() throws IOException {
        try (Store store = PackedDirectory.openStore(folder.resolve("data"))) {
            for (var machine : StoredVersion.machines()) {
                machine.checkInvariants(store.keys(machine.number()));
            }
            assertThat(tablesWithRows(store)).containsAll(Files.readAllLines(folder.resolve(TABLES)));
        }
        var login = AlthingOptions.defaults().login("root", PASSWORD).allowPlaintextLogin();
        try (var cluster = start(folder);
                Althing root = cluster.connect(login)) {
            assertThat(root.access().status().await().isEnabled()).isTrue();
            root.access().disable().await();
            List<Receipt> receipts = Files.readAllLines(folder.resolve(RECEIPTS)).stream()
                    .map(Receipt::parse)
                    .toList();
            try (var writes = new ProtocolWrites(cluster)) {
                assertThat(receipts).isNotEmpty();
                assertThat(writes.lost(receipts)).as(GoldenFiles.RULE).isEmpty();
            }
        }
    }

    private static List<String> tablesWithRows(Store store) {
        return StoredVersion.machines().stream()
                .flatMap(machine -> machine.tables().stream()
                        .filter(table -> !table.all().isEmpty(store.keys(machine.number())))
                        .map(table -> machine.name() + " " + table))
                .toList();
    }

    /// Without controllers, nothing expires, however old the files are.
    private static TestCluster start(Path folder, String... flags) throws IOException {
        return TestCluster.inJvm(1, flags)
                .withFlags("--data-dir=" + folder.resolve("data"), "--initial-cluster-state=existing")
                .withFlags("--controllers=false", "--bcrypt-cost=4", masterKeyFlag(folder))
                .withProtocols("all")
                .startAll();
    }

    /// The committed backups are encrypted with this key, so it must never change.
    private static String masterKeyFlag(Path folder) throws IOException {
        String line = MASTER_KEY + " " + Base64.getEncoder().encodeToString(new byte[32]);
        return "--secret-keys=file:" + Files.writeString(folder.resolve("secret-keys"), line);
    }

    /// Writes the golden backup of the newest level. It starts from that level's golden directory.
    private static void record(Path folder) throws Exception {
        Path packed = Files.createDirectory(folder.resolve("packed"));
        GoldenFiles.directory(FeatureLevel.NEWEST).unpack(folder.resolve("data"));
        addDataKey(folder);
        try (var cluster = start(folder, "--backup-to=" + packed.resolve(BACKUP), "--backup-interval=1s")) {
            Member member = cluster.member(0);
            var backup = member.metrics().backup;
            Polling.await("a full copy", () -> backup.fullBackups.sum() > 0);
            Recording.await(reply -> member.write(new AuthChange.Disable().onBehalfOf(CoreScenario.ROOT), reply));
            List<String> receipts = new ArrayList<>();
            try (var writes = new ProtocolWrites(cluster);
                    Althing althing = cluster.connect()) {
                for (Protocol protocol : Protocol.values()) {
                    receipts.add(writes.write(protocol, 0, "golden").toString());
                }
                althing.access().changePassword("root", PASSWORD).await();
                althing.access().enable().await();
            }
            Files.write(packed.resolve(RECEIPTS), receipts);
            // An encrypted snapshot could not be compressed. The backup covers the format of the encryption.
            String saved = folder.resolve(SNAPSHOT).toString();
            ctl("snapshot", "save", saved, "--endpoints=" + cluster.url(0), "--user=root:" + PASSWORD);
            ctl("snapshot", "decrypt", saved, packed.resolve(SNAPSHOT).toString(), masterKeyFlag(folder));
            Polling.await(
                    "the log is in the backup",
                    () -> backup.archivedIndex == member.store().applied().index());
            cluster.stop(0);
        }
        try (Store store = PackedDirectory.openStore(folder.resolve("data"))) {
            List<String> tables = tablesWithRows(store);
            // A table that a later level no longer writes has its rows in the backup of an earlier level.
            List<String> covered = new ArrayList<>(tables);
            for (int level = FeatureLevel.FIRST; level < FeatureLevel.NEWEST; level++) {
                Path earlier = folder.resolve("level-" + level);
                GoldenFiles.backup(level).unpack(earlier);
                covered.addAll(Files.readAllLines(earlier.resolve(TABLES)));
            }
            // This table has a row only while the expiries of feature level 1 are converted.
            covered.add("redis conversion");
            for (var machine : StoredVersion.machines()) {
                machine.tables().forEach(table -> assertThat(covered).contains(machine.name() + " " + table));
            }
            Files.write(packed.resolve(TABLES), tables);
            GoldenFiles.backup(FeatureLevel.NEWEST).write(HEAD, State.of(store), PackedDirectory.pack(packed));
        }
    }

    /// The golden directory has only data keys of master keys that do not exist. A member encrypts
    /// nothing unless it can decrypt one of the stored data keys.
    private static void addDataKey(Path folder) throws IOException {
        try (var cluster = start(folder)) {
            byte[] wrapped =
                    MasterKeys.open("file:" + folder.resolve("secret-keys")).wrap(MASTER_KEY, new byte[32]);
            var create = new StackChange.CreateKey(new StackTables.WrappedKey(MASTER_KEY, Bytes.wrap(wrapped), 1));
            Command command =
                    StackModule.MACHINE.command(CoreScenario.ROOT, new StackOperation.Request("keyed", "root", create));
            var result = Recording.await(reply -> cluster.member(0).write(command, reply));
            assertThat(Recording.isAccepted(result)).as("%s", result).isTrue();
        }
    }

    private static void ctl(String... arguments) {
        new CtlRunner().run(List.of(arguments));
    }
}
