package io.althing.acceptance.failure;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.MemberStartException;
import io.althing.server.bootstrap.ForcedNewCluster;
import io.althing.server.config.ServerConfig;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.Polling;
import io.althing.testkit.process.ServerProgram;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The data directory of a killed member process, and starts of that process on damaged copies of
/// it. The other members of the cluster run in the JVM of the test, because that is much cheaper.
final class DamagedFileRun implements AutoCloseable {
    static final int KEYS = 56;
    private static final int REFUSED = 3;
    private static final String LAST_VALUE = "the last acknowledged value";

    enum Damage {
        DELETION,
        TRUNCATION,
        ZEROED_END,
        FLIPPED_BYTE,
        OLDER_COPY
    }

    enum Outcome {
        SERVES,
        REPAIRS,
        REFUSES
    }

    private final Path root;
    private final TestCluster cluster;
    private final Path directory;
    private final Path older;
    private final Path log;
    private @Nullable Process process;

    DamagedFileRun(Path root, int members) throws Exception {
        this.root = root;
        this.cluster = TestCluster.inJvm(members, "--snapshot-count=20", "--snapshot-catchup-entries=40");
        this.directory = cluster.directory(0);
        this.older = root.resolve("older");
        this.log = root.resolve("m0.log");
        try {
            fill();
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    /// Leaves a directory in which every kind of file matters: the journal has an old and a new
    /// segment, only the store has the first keys, and only the journal has the last ones.
    private void fill() throws Exception {
        cluster.startAll();
        put(0, 30);
        cluster.stop(0);
        copyOver(directory, older);
        assertThat(serves()).as(this::output).isTrue();
        copyOver(directory, older);
        put(30, KEYS - 1);
        Polling.await("a flush", () -> hasTableThatIsNotIn(older));
        put(KEYS - 1, KEYS);
        long index = cluster.metric(0, "etcd_server_proposals_committed_total");
        // The simulator checks that this takes less than a second.
        Polling.await("the record of the journal's end", () -> recordedIndex() >= index);
        stopAll();
        for (int member = 0; member < cluster.size(); member++) {
            copyOver(cluster.directory(member), root.resolve("saved-" + member));
        }
    }

    private boolean hasTableThatIsNotIn(Path copy) {
        return names(directory).stream().anyMatch(name -> name.endsWith(".sst") && !Files.exists(copy.resolve(name)));
    }

    private long recordedIndex() {
        return ByteBuffer.wrap(read(directory.resolve("journal-end"))).getLong(4 * Long.BYTES);
    }

    private Client client() {
        return Client.builder().endpoints(cluster.url(0)).build();
    }

    private static String value(int key) {
        return key == KEYS - 1 ? LAST_VALUE : "value " + key;
    }

    private void put(int from, int to) throws Exception {
        try (Client client = client()) {
            for (int key = from; key < to; key++) {
                client.getKVClient()
                        .put(CrashTest.bytes("k" + (100 + key)), CrashTest.bytes(value(key)))
                        .get();
            }
        }
    }

    /// Checks that the member has the first keys without a gap, and returns their number.
    private int servedKeys() throws Exception {
        try (Client client = client()) {
            var option = GetOption.builder().isPrefix(true).build();
            List<String> values = client.getKVClient().get(CrashTest.bytes("k"), option).get().getKvs().stream()
                    .map(pair -> pair.getValue().toString())
                    .toList();
            assertThat(values)
                    .isEqualTo(IntStream.range(0, values.size())
                            .mapToObj(DamagedFileRun::value)
                            .toList());
            return values.size();
        }
    }

    /// Returns the paths of all files, relative to the data directory.
    List<String> files() {
        return names(root.resolve("saved-0"));
    }

    String newestSegment() {
        return files().stream()
                .filter(name -> name.endsWith(".journal"))
                .toList()
                .getLast();
    }

    /// Returns the damaged content of a file, or null for a file that is gone.
    private byte @Nullable [] damaged(String name, Damage damage) {
        byte[] content = read(root.resolve("saved-0").resolve(name));
        int end = content.length;
        while (end > 0 && content[end - 1] == 0) {
            end--;
        }
        int lastValue = new String(content, ISO_8859_1).lastIndexOf(LAST_VALUE);
        return switch (damage) {
            case DELETION -> null;
            case TRUNCATION -> Arrays.copyOf(content, end / 2);
            case ZEROED_END -> {
                Arrays.fill(content, lastValue >= 0 ? lastValue : Math.max(0, end - 20), end, (byte) 0);
                yield content;
            }
            case FLIPPED_BYTE -> {
                if (content.length > 0) {
                    content[lastValue >= 0 ? lastValue : end / 3] ^= 1;
                }
                yield content;
            }
            case OLDER_COPY -> Files.exists(older.resolve(name)) ? read(older.resolve(name)) : content;
        };
    }

    /// Returns whether the damage changes the file. An empty file cannot be truncated, for example.
    boolean changes(String name, Damage damage) {
        return !Arrays.equals(
                damaged(name, damage), read(root.resolve("saved-0").resolve(name)));
    }

    /// Starts the member with damaged files. Checks that it serves all keys, or that it refuses to
    /// start and leaves all files as they are.
    Outcome start(Damage damage, String... names) throws Exception {
        stopAll();
        for (int member = 0; member < cluster.size(); member++) {
            FileTrees.delete(cluster.directory(member));
            copyOver(root.resolve("saved-" + member), cluster.directory(member));
        }
        for (String name : names) {
            if (damaged(name, damage) instanceof byte[] content) {
                Files.write(directory.resolve(name), content);
            } else {
                Files.delete(directory.resolve(name));
            }
        }
        SortedMap<String, UUID> before = fingerprints(directory);
        startOthers();
        if (serves()) {
            assertThat(servedKeys()).as(this::output).isEqualTo(KEYS);
            return Files.exists(directory.resolve("quarantine-1")) ? Outcome.REPAIRS : Outcome.SERVES;
        }
        assertThat(process().exitValue()).as(this::output).isEqualTo(REFUSED);
        assertThat(fingerprints(directory)).as(this::output).isEqualTo(before);
        assertThat(output()).contains("--accept-data-loss");
        return Outcome.REFUSES;
    }

    /// Accepts the loss at a single member that has refused to start, and starts it. Checks that
    /// the damaged files are kept.
    ///
    /// @param asProcess whether to run the command as a process; otherwise its code runs here
    /// @return the number of keys that are left, or -1 if the command asks for a backup instead
    int acceptLoss(boolean asProcess) throws Exception {
        SortedMap<String, UUID> before = fingerprints(directory);
        if (asProcess) {
            assertThat(ChildProgram.awaitExit(launch("--accept-data-loss")))
                    .as(this::output)
                    .isZero();
            assertThat(output()).contains("event=data_loss_accepted");
        } else {
            try {
                ForcedNewCluster.acceptDataLoss(config());
            } catch (MemberStartException e) {
                assertThat(e).hasMessageContainingAll("the store is damaged", "ctl snapshot restore");
                assertThat(fingerprints(directory)).isEqualTo(before);
                return -1;
            }
        }
        before.keySet().removeIf(name -> !name.matches("(journal|store|identity).*"));
        assertThat(fingerprints(directory.resolve("quarantine-1"))).isEqualTo(before);
        cluster.restart(0);
        cluster.awaitServing(0);
        return servedKeys();
    }

    ServerConfig config() throws Exception {
        return ServerConfig.of(cluster.flags(0));
    }

    private void startOthers() {
        IntStream.range(1, cluster.size()).forEach(cluster::restart);
    }

    private Process launch(String... more) throws IOException {
        Files.deleteIfExists(log);
        List<String> flags =
                Stream.concat(cluster.flags(0).stream(), Stream.of(more)).toList();
        process = ServerProgram.launch(log, flags);
        return process();
    }

    /// Starts the process, and waits until it serves or has ended.
    private boolean serves() throws IOException {
        Process started = launch();
        Polling.await(
                "the member serves or ends",
                () -> !started.isAlive() || cluster.page(0, "/health").contains("\"true\""));
        return started.isAlive();
    }

    private Process process() {
        return Objects.requireNonNull(process);
    }

    String output() {
        return new String(read(log), ISO_8859_1);
    }

    void stopAll() {
        if (process != null) {
            ChildProgram.kill(process);
        }
        IntStream.range(0, cluster.size()).forEach(cluster::kill);
    }

    private static SortedMap<String, UUID> fingerprints(Path folder) {
        var all = new TreeMap<String, UUID>();
        names(folder).forEach(name -> all.put(name, UUID.nameUUIDFromBytes(read(folder.resolve(name)))));
        return all;
    }

    private static void copyOver(Path from, Path to) throws IOException {
        for (String name : names(from)) {
            Files.createDirectories(to.resolve(name).getParent());
            try {
                Files.copy(from.resolve(name), to.resolve(name), StandardCopyOption.REPLACE_EXISTING);
            } catch (NoSuchFileException _) {
                // The running member has deleted the file.
            }
        }
    }

    /// Lists the files below a folder. Unlike `Files.walk`, it tolerates files that disappear.
    private static List<String> names(Path folder) {
        var names = new ArrayList<String>();
        String[] children = folder.toFile().list();
        for (String child : children == null ? new String[0] : children) {
            if (Files.isDirectory(folder.resolve(child))) {
                names(folder.resolve(child)).forEach(name -> names.add(child + "/" + name));
            } else {
                names.add(child);
            }
        }
        return names.stream().sorted().toList();
    }

    private static byte[] read(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        stopAll();
        cluster.close();
    }
}
