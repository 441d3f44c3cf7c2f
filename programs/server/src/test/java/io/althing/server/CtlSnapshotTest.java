package io.althing.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.cli.command.CommandFailure;
import io.althing.node.encryption.FileCipher;
import io.althing.platform.secret.MasterKeys;
import io.althing.protocol.etcd.snapshot.EncryptedSnapshot;
import io.althing.protocol.etcd.snapshot.SnapshotWriter;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.Digests;
import io.althing.store.engine.MemoryDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

class CtlSnapshotTest {
    private static final String CLUSTER = "m0=http://127.0.0.1:7100,m1=http://127.0.0.1:7101,m2=http://127.0.0.1:7102";

    @TempDir
    Path root;

    private final CtlRunner ctl = new CtlRunner();
    private Path file;

    @BeforeEach
    void save() throws IOException {
        save(FeatureLevel.NEWEST);
    }

    private void save(int featureLevel) throws IOException {
        file = root.resolve("snapshot.db");
        Files.deleteIfExists(file);
        try (Store store = Store.open(new MemoryDirectory().open())) {
            for (int i = 1; i <= 200; i++) {
                Command put = new Command.Put(Bytes.utf8("key" + i % 50), Bytes.utf8("v" + i), 0, false, false, false);
                store.apply(1, i, List.of(put, new Command.RaiseFeatureLevel(featureLevel)));
            }
            store.publish();
            try (var storeSnapshot = store.snapshot()) {
                SnapshotWriter.write(storeSnapshot, file, () -> false);
            }
        }
        byte[] hash = Digests.sha256().digest(Files.readAllBytes(file));
        Files.write(file, hash, StandardOpenOption.APPEND);
    }

    private String run(String... arguments) {
        return ctl.run(List.of(arguments));
    }

    private String restore(String name, String... more) {
        List<String> arguments = new ArrayList<>(List.of("snapshot", "restore", file.toString()));
        arguments.addAll(List.of("--name", name, "--initial-cluster", CLUSTER));
        arguments.addAll(List.of("--data-dir", root.resolve(name).toString()));
        arguments.add("--initial-advertise-peer-urls=http://127.0.0.1:710" + name.charAt(1));
        arguments.addAll(List.of(more));
        return ctl.run(arguments);
    }

    private void assertRefused(String message, String... more) throws IOException {
        assertThatThrownBy(() -> restore("m0", more))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(message)
                .message()
                .doesNotContain("\n");
        try (Stream<Path> left = Files.list(root)) {
            assertThat(left).as("nothing is left behind").containsExactly(file);
        }
    }

    private void overwrite(long at, byte value) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[(int) at] = value;
        Files.write(file, content);
    }

    @Test
    void statusShowsWhatEtcdctlShows() {
        assertThat(run("snapshot", "status", file.toString())).matches("[0-9a-f]+, 201, 206, 70 kB, 3.6.0");
        assertThat(run("snapshot", "status", file.toString(), "-w", "json"))
                .matches("\\{\"hash\":\\d+,\"revision\":201,\"totalKey\":206,"
                        + "\"totalSize\":69632,\"version\":\"3.6.0\"}");
        assertThat(run("snapshot", "status", "--write-out=table", file.toString()))
                .contains("|   HASH   | REVISION | TOTAL KEYS | TOTAL SIZE | VERSION |")
                .contains(" |      201 |        206 |      70 kB |   3.6.0 |");
    }

    /// That store lacks the writes that are only in the journal, and opening it deletes files that
    /// the member may be using.
    @Test
    void theCurrentStoreOfAMemberIsRefused() throws IOException {
        restore("m0");
        file = root.resolve("m0/store");
        Path beingSent = Files.createDirectory(file.resolve("checkpoint-1"));
        assertThatThrownBy(() -> restore("m1"))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("give its data directory");
        assertThat(beingSent).exists();
    }

    /// Replaces the file by an encrypted one, and returns the flag with its key.
    private String encrypt(Path folder) throws IOException {
        String keys = "file:" + Files.writeString(folder.resolve("keys"), "2020-01-01 " + "A".repeat(43) + "=");
        byte[] content = Files.readAllBytes(file);
        Path database = Files.write(folder.resolve("database"), Arrays.copyOf(content, content.length - 32));
        Files.delete(file);
        EncryptedSnapshot.write(database, 201, FileCipher.of(MasterKeys.open(keys)), file);
        Files.write(file, Digests.sha256().digest(Files.readAllBytes(file)), StandardOpenOption.APPEND);
        return "--secret-keys=" + keys;
    }

    @Test
    @Tag("extended")
    void anEncryptedSnapshotIsUsedWithItsKey(@TempDir Path folder) throws IOException {
        String status = run("snapshot", "status", file.toString());
        byte[] content = Files.readAllBytes(file);
        String keys = encrypt(folder);
        assertRefused("is encrypted with the master key 2020-01-01: pass that key with --secret-keys");
        assertThat(run("snapshot", "status", file.toString(), keys)).isEqualTo(status);
        run("snapshot", "decrypt", file.toString(), folder.resolve("copy").toString(), keys);
        assertThat(folder.resolve("copy")).hasBinaryContent(content);
        assertThat(restore("m0", keys)).contains("revision 1000000201", "Start each member with --secret-keys");
        assertThat(root.resolve("m0.replaying")).doesNotExist();
    }

    @Test
    void aChangedEncryptedSnapshotIsRefusedEvenWithACorrectHash(@TempDir Path folder) throws IOException {
        byte[] unencrypted = Files.readAllBytes(file);
        String keys = encrypt(folder);
        byte[] good = Files.readAllBytes(file);
        int end = good.length - 32;
        // The header, the content, the zeros, the revision and the size.
        for (int at : new int[] {12, end / 2, end - 17, end - 9, end - 1}) {
            byte[] changed = Arrays.copyOf(good, end);
            changed[at] ^= 1;
            Files.write(file, changed);
            Files.write(file, Digests.sha256().digest(changed), StandardOpenOption.APPEND);
            assertRefused("is damaged", keys, "--skip-hash-check");
        }
        Files.write(file, Arrays.copyOf(good, good.length - 512));
        assertRefused("is damaged", keys);
        Files.write(file, unencrypted);
        assertRefused("is not encrypted", keys);
        assertThat(restore("m0", keys, "--allow-unencrypted")).startsWith("restored member m0");
    }

    @Test
    void allRestoredMembersHaveTheSameState() {
        List<String> states = new ArrayList<>();
        for (String name : List.of("m0", "m1", "m2")) {
            Matcher said = Pattern.compile("restored member (m\\d) into .*: revision 201, (state [0-9a-f]+ at 1/201)")
                    .matcher(restore(name, "--bump-revision", "0"));
            assertThat(said.lookingAt()).isTrue();
            assertThat(said.group(1)).isEqualTo(name);
            states.add(said.group(2));
        }
        assertThat(states).hasSize(3).allMatch(states.getFirst()::equals);
    }

    @Test
    void aMemberOfAClusterWithTlsIsRestoredWithoutItsCertificate() {
        Path directory = root.resolve("m0");
        assertThat(run(
                        "snapshot",
                        "restore",
                        file.toString(),
                        "--name=m0",
                        "--data-dir=" + directory,
                        "--initial-cluster=" + CLUSTER.replace("http:", "https:"),
                        "--initial-advertise-peer-urls=https://127.0.0.1:7100"))
                .startsWith("restored member m0");
        assertThat(directory.resolve("fixtures")).doesNotExist();
    }

    @Test
    void progressIsShownOnATerminal() throws IOException {
        restore("m0");
        assertThat(ctl.told()).isEmpty();
        ctl.watched();
        restore("m1");
        assertThat(ctl.told())
                .containsPattern("checking  \\[#+-*] +\\d+ %  \\d\\S* kB of \\d\\S* kB")
                .containsPattern("restoring  \\[#*-*] +\\d+ %  \\d\\S* kB of \\d\\S* kB");
    }

    @Test
    void revisionsContinueAboveAllThatClientsMayHaveSeen() {
        assertThat(restore("m0")).contains("revision 1000000201");
        assertThat(restore("m1", "--bump-revision", "1000", "--mark-compacted")).contains("revision 1201");
        assertThat(restore("m2", "--bump-revision=7")).contains("revision 208");
    }

    @Test
    void optionsThatRepeatRevisionsAreRefused() {
        String both = "--bump-revision and --mark-compacted must be used together";
        assertRefusedMisuse(both, "--bump-revision=5", "--mark-compacted=false");
        assertRefusedMisuse(both, "--mark-compacted=false");
        assertRefusedMisuse(both, "--bump-revision=0", "--mark-compacted");
        assertRefusedMisuse("flag --bump-revision is a number from 0 to", "--bump-revision=-5");
    }

    private void assertRefusedMisuse(String message, String... more) {
        assertThatThrownBy(() -> restore("m0", more)).hasMessageContaining(message);
        assertThat(root.resolve("m0")).doesNotExist();
    }

    @Test
    void aFileThatIsDamagedIsRefused() throws IOException {
        byte[] good = Files.readAllBytes(file);
        overwrite(3 * 4096 + 700, (byte) 'X');
        assertRefused("is damaged: its content does not match the hash at its end; take another copy");
        Files.write(file, Arrays.copyOf(good, good.length - 32));
        assertRefused("has no hash at its end");
        Files.write(file, Arrays.copyOf(good, good.length - 4096 - 32));
        assertRefused("is truncated: it should have 17 pages of 4096 bytes", "--skip-hash-check");
        Files.write(file, new byte[50_000]);
        assertRefused("is not a bbolt file", "--skip-hash-check");
        Files.write(file, Arrays.copyOf(good, good.length - 32));
        overwrite(8, (byte) 0x77);
        overwrite(4096 + 8 + 30, (byte) 0x77);
        overwrite(40, (byte) 0x77);
        assertRefused("is not a bbolt file", "--skip-hash-check");
    }

    @Test
    void aCopyOfADatabaseIsAcceptedWithAFlag() throws IOException {
        byte[] good = Files.readAllBytes(file);
        Files.write(file, Arrays.copyOf(good, good.length - 32));
        assertThat(restore("m0", "--skip-hash-check", "--bump-revision=0")).contains("revision 201");
    }

    @Test
    void aFileThatIsNotThereIsNamed() throws IOException {
        Path missing = root.resolve("missing.db");
        for (String command : List.of("status", "restore")) {
            assertThatThrownBy(() -> run("snapshot", command, missing.toString()))
                    .hasMessage("there is no " + missing);
        }
    }

    @Test
    void anExistingDirectoryIsNotOverwritten() throws IOException {
        restore("m0");
        assertThatThrownBy(() -> restore("m0")).hasMessageContaining("m0 exists and is not empty");
        assertThat(root.resolve("m0/identity")).exists();
        Files.createDirectory(root.resolve("m1"));
        assertThat(restore("m1")).as("an empty directory is none").contains("restored");
        Files.createDirectory(root.resolve("m2.restoring"));
        assertThatThrownBy(() -> restore("m2")).hasMessageContaining("another restore is running, or one was");
        assertThat(root.resolve("m2.restoring")).exists();
    }

    /// A rename cannot cross file systems. A link stands for a mount point here, which only root can create.
    @Test
    @Tag("extended")
    void aDirectoryOnAnotherFileSystemIsFilledAndReplaced(@TempDir(factory = InMemory.class) Path disk)
            throws IOException {
        Files.createDirectory(disk.resolve("lost+found"));
        Files.createSymbolicLink(root.resolve("m0"), disk);
        Files.setPosixFilePermissions(disk, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertThat(restore("m0")).contains("restored member m0");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(disk)))
                .isEqualTo("rwx------");
        assertThatThrownBy(() -> restore("m0")).hasMessageContaining("is not empty");
        assertThat(restore("m0", "--replace", "--yes")).contains("restored member m0");
        try (Stream<Path> files = Files.list(disk)) {
            assertThat(files.map(each -> each.getFileName().toString()))
                    .contains("identity", "journal", "store", "quarantine-1")
                    .noneMatch(name -> name.startsWith("."));
        }
        assertThat(disk.resolve("quarantine-1/store")).exists();
    }

    /// Creates a folder in Linux' shared memory, or an ordinary one on a system without that.
    static final class InMemory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
            Path memory = Path.of("/dev/shm");
            return Files.isWritable(memory)
                    ? Files.createTempDirectory(memory, "restore")
                    : Files.createTempDirectory("restore");
        }
    }

    @Test
    void flagsThatDoNotFitTogetherAreRefused() throws IOException {
        assertRefused("--name m7 is not in --initial-cluster", "--name", "m7");
        assertRefused("they must be equal", "--initial-advertise-peer-urls", "http://127.0.0.1:9");
        assertRefused("Unknown option: '--wal-dir=x'", "--wal-dir=x");
        assertRefused("expected one file and nothing else, not 2", "other.db");
        assertRefused("Missing required parameter for option '--initial-cluster-token'", "--initial-cluster-token");
    }

    @Test
    void unknownCommandsAreRefused() {
        assertThatThrownBy(() -> run("snapshot", "eat")).hasMessageContaining("unknown command 'eat'");
        assertThatThrownBy(() -> run("snapshot", "status", file.toString(), "-w", "xml"))
                .hasMessage("-w is simple, table, json or yaml, not xml");
        assertThatThrownBy(() -> run("snapshot", "save", "x", "--endpoints", "a:1,b:2"))
                .hasMessageContaining("give one endpoint");
        assertThatThrownBy(() -> run(
                        "snapshot",
                        "save",
                        root.resolve("x").toString(),
                        "--endpoints",
                        "127.0.0.1:1",
                        "--timeout",
                        "1"))
                .hasMessageContaining("127.0.0.1:1")
                .hasMessageContaining("give --endpoints where members serve");
        assertThat(root.resolve("x.part")).doesNotExist();
        assertThat(run("snapshot", "restore", "--help")).contains("Usage: althing ctl snapshot restore", "[FILE]");
    }

    @Test
    void aSnapshotWithAFeatureLevelThatThisBuildLacksIsRefused() throws IOException {
        save(FeatureLevel.NEWEST + 1);

        assertRefused("the data has feature level " + (FeatureLevel.NEWEST + 1));
    }
}
