package io.althing.cli.migrate.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.live.Items;
import io.althing.cli.migrate.live.MigrationSource;
import io.althing.cli.migrate.live.NameFeed;
import io.althing.cli.migrate.live.SourceSystem;
import io.althing.testkit.migration.OldSystem;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Follows a real Consul as the follower does, and compares the copy with a model.
@Tag("extended")
@Timeout(300)
class KeyFeedTest {
    private static OldSystem consul;
    private static int tests;

    private final String root = "test" + tests++ + "/";
    private final ConsulServers servers = connect();
    private final ConsulSource source =
            new ConsulSource(servers, new SourceSystem.Location("test" + tests, "", root), 40);
    private final Random random = new Random(70);

    /// The flags of each key, which serve as its value.
    private final Map<String, Long> model = new TreeMap<>();

    private final Map<String, Long> copy = new TreeMap<>();
    private long writes;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        consul = OldSystem.start(OldSystem.Kind.CONSUL, 1, folder);
    }

    @AfterAll
    static void stop() {
        if (consul != null) {
            consul.close();
        }
    }

    @AfterEach
    void close() {
        source.close();
    }

    private static ConsulServers connect() {
        return new ConsulServers(
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build(),
                List.of(URI.create("http://" + consul.options().get(2))),
                OldSystem.SECRET);
    }

    private JsonObject operation(String verb, String name) {
        String key = root + name;
        JsonObject operation = ConsulServers.operation(verb, key);
        switch (verb) {
            case "set" -> {
                operation.addProperty("Flags", ++writes);
                model.put(key, writes);
            }
            case "delete" -> model.remove(key);
            default -> model.keySet().removeIf(each -> each.startsWith(key));
        }
        return operation;
    }

    private void commit(List<JsonObject> operations) throws IOException {
        for (List<JsonObject> part : Items.split(operations, ConsulServers.OPERATIONS_MAX)) {
            assertThat(servers.transact(part).errors()).isEmpty();
        }
    }

    private String randomName(String letters) {
        var name = new StringBuilder();
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            name.append(letters.charAt(random.nextInt(letters.length()))).append(random.nextInt(4) == 0 ? "/" : "");
        }
        return name.toString();
    }

    private void fill(int keys) throws IOException {
        List<JsonObject> operations = new ArrayList<>();
        while (model.size() < keys) {
            operations.add(operation("set", randomName("abcde")));
        }
        commit(operations);
        copy.putAll(model);
    }

    /// Also creates keys outside the known parts, and deletes trees that are larger than a part.
    private void change() throws IOException {
        List<JsonObject> operations = new ArrayList<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            int kind = random.nextInt(20);
            operations.add(operation(kind == 0 ? "delete-tree" : kind < 9 ? "delete" : "set", randomName("abcdex")));
        }
        commit(operations);
    }

    private void copy(List<ByteString> names) throws IOException {
        for (MigrationItem item : source.read(names)) {
            copy.compute(item.getName().toStringUtf8(), (_, _) -> item.getAbsent() ? null : item.getFlags());
        }
    }

    /// Divides the keys as if there were `factor` times as many.
    private KeyDivision.Snapshot divided(int factor, int partsMax) throws IOException {
        return KeyDivision.of(root, List.copyOf(model.keySet()), factor, partsMax, KeyDivision.PART_KEYS)
                .parts(servers, true);
    }

    @Test
    void aPrefixWithoutAUrlIsListedWithoutReadingOtherKeys() throws IOException {
        commit(List.of(operation("set", "odd//x")));
        commit(List.of(operation("set", "odd/later")));
        try (var reader = new ConsulSource(connect(), new SourceSystem.Location("reader", "", root), 40)) {
            assertThat(reader.namesWith(ByteString.copyFromUtf8(root + "odd//")))
                    .containsExactly(ByteString.copyFromUtf8(root + "odd//x"));
            assertThat(reader.namesWith(ByteString.copyFromUtf8("/x"))).isEmpty();
            // A response has the greatest index of the keys that Consul has read for it.
            assertThat(reader.number()).isLessThan(source.number());
        }
    }

    @Test
    void oneCompleteTakeHasAllChangesAlsoOfPartsWithoutAQuery() throws IOException {
        fill(600);
        try (NameFeed feed = source.changesAfter(divided(20, 40), 20)) {
            for (int round = 0; round < 30; round++) {
                change();
                List<ByteString> names = List.copyOf(feed.take(random.nextBoolean()));
                change();
                copy(names);
                change();
                copy(List.copyOf(feed.take(true)));
                assertThat(copy).as("round " + round).isEqualTo(model);
            }
        }
    }

    @Test
    void aKeyThatOnlyTheFollowerHasSeenIsDeleted() throws IOException {
        fill(10);
        try (NameFeed feed = source.changesAfter(divided(1, 1), 0)) {
            commit(List.of(operation("set", "read")));
            copy(List.of(ByteString.copyFromUtf8(root + "read")));
            source.write(List.of(MigrationItem.newBuilder()
                    .setName(ByteString.copyFromUtf8(root + "written"))
                    .build()));
            copy.put(root + "written", 0L);
            commit(List.of(operation("delete", "read"), operation("delete", "written")));
            copy(List.copyOf(feed.take(true)));
            assertThat(copy).isEqualTo(model);
        }
    }

    @Test
    void manyPartsAreFollowedByTheirBlockingQueries() throws IOException {
        fill(1_200);
        KeyDivision.Snapshot keys = divided(KeyDivision.PART_KEYS, 2_000);
        assertThat(keys.parts()).hasSizeGreaterThan(KeyFeed.ASKED_PARTS_MAX);
        try (NameFeed feed = source.changesAfter(keys, 2_000)) {
            for (int round = 0; round < 3; round++) {
                change();
                Polling.await("the copy is equal", () -> {
                    try {
                        copy(List.copyOf(feed.take(true)));
                        return copy.equals(model);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
                change();
                copy(List.copyOf(feed.takeExactly()));
                assertThat(copy).as("round " + round).isEqualTo(model);
            }
        }
    }

    private static void awaitName(NameFeed feed, String name) {
        Polling.await("a blocking query reports " + name, () -> {
            try {
                return feed.take(false).contains(ByteString.copyFromUtf8(name));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Test
    void aSparingFeedStillWatchesLocksAndLosesNoChange() throws IOException {
        String session = servers.put("session/create", "{\"Checks\":[]}")
                .getAsJsonObject()
                .get("ID")
                .getAsString();
        commit(List.of(operation("set", "a"), operation("set", "lock")));
        servers.put("kv/" + root + "lock?acquire=" + session, "");
        try (NameFeed feed = source.changesAfter(divided(KeyDivision.PART_KEYS, 10), 10)) {
            feed.take(true);
            feed.spare(true);
            for (int i = 0; i < 3; i++) {
                commit(List.of(operation("set", "a")));
                commit(List.of(operation("set", "lock")));
                awaitName(feed, root + "lock");
            }
            commit(List.of(operation("set", "a")));

            feed.spare(false);
            assertThat(feed.take(true)).contains(ByteString.copyFromUtf8(root + "a"));
        }
    }

    @Test
    void theLockIndexIsWrittenBackExactly() throws IOException {
        var name = ByteString.copyFromUtf8(root + "lock");
        for (long lockIndex : List.of(45, 45, 46, 3)) {
            var item = MigrationItem.newBuilder()
                    .setName(name)
                    .setLockIndex(lockIndex)
                    .build();
            for (int round = 0; !source.write(List.of(item)).isEmpty(); round++) {
                assertThat(round).isLessThan(5);
            }
            MigrationItem written = source.read(List.of(name)).getFirst();
            assertThat(written).isEqualTo(item);
            assertThat(source.difference(
                            item.toBuilder().setLockIndex(lockIndex + 1).build(), written))
                    .isEqualTo("the LockIndex would go back");
        }
    }

    @Test
    void theIndexIsRaisedWhileTheFollowerDoesOtherWork() throws IOException {
        long wanted = source.lastChange() + 3 * MigrationSource.ADVANCE_MAX;
        source.advancePast(wanted);
        Polling.await("the index is reached", () -> source.number() >= wanted);
        assertThat(source.lastChange()).isBetween(wanted, wanted + 100);
        assertThat(source.advancePast(wanted)).isZero();
    }

    @Test
    void openingTheSourceSkipsADeletedPolicy() throws IOException {
        var plan = ByteString.copyFromUtf8("[{\"ID\":\"5ec2e700-0000-4000-8000-00000000dead\"}]");
        source.unlock(plan);
        assertThat(source.unlockWarning(plan)).isEmpty();
        assertThatThrownBy(() -> source.lock(plan)).isInstanceOf(IOException.class);
    }

    @Test
    void joinedPartsHaveEachKeyOnce() throws IOException {
        fill(300);
        KeyDivision.Snapshot fine = divided(KeyDivision.PART_KEYS, 2_000);
        var parts = fine.joined(20).parts();
        assertThat(parts).hasSizeBetween(15, fine.parts().size() / 2);
        parts.forEach((part, names) -> assertThat(model.keySet())
                .filteredOn(part::has)
                .hasSize(names.count())
                .hasSizeLessThanOrEqualTo(20));
        model.keySet()
                .forEach(key -> assertThat(parts.keySet())
                        .filteredOn(part -> part.has(key))
                        .hasSize(1));
    }

    @Test
    void aFlatFolderIsDividedExceptWhereAPrefixHasNoUrl() throws IOException {
        List<JsonObject> operations = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            operations.addAll(List.of(operation("set", "flat/" + i), operation("set", "odd/" + i)));
        }
        operations.addAll(List.of(operation("set", "flat/.hidden"), operation("set", "odd//x")));
        commit(operations);
        assertThat(KeyDivision.read(servers, root, 40, KeyDivision.PART_KEYS, false)
                        .parts()
                        .keySet())
                .map(part -> part.name().substring(root.length()))
                .contains("flat/.h", "flat/0", "flat/9", "odd/")
                .hasSize(12);
        try (var scan = source.scan()) {
            scan.next().forEach(item -> copy.put(item.getName().toStringUtf8(), item.getFlags()));
            assertThat(copy).isEqualTo(model);
        }
    }
}
