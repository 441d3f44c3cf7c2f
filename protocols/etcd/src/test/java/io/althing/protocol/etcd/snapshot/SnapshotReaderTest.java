package io.althing.protocol.etcd.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.format.bolt.BoltWriter;
import io.althing.platform.feature.Features;
import io.althing.platform.grpc.ByteStrings;
import io.althing.store.Store;
import io.althing.store.StoreImporter;
import io.althing.store.auth.AccessToken;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.GrantedLease;
import io.althing.store.command.MembershipChange;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.EntryTime;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotReaderTest {
    private static final int ROUNDS = 600 * Integer.getInteger("althing.effort", 1);

    @TempDir
    Path root;

    private long index;

    private void apply(Store store, Command command) {
        store.apply(1, ++index, List.of(command));
    }

    private static Command.Put put(String key, String value, long lease) {
        return new Command.Put(Bytes.utf8(key), Bytes.utf8(value), lease, false, false, false);
    }

    /// A store with content of every kind.
    private Store store() {
        Store store = Store.open(new MemoryDirectory().open());
        apply(store, Command.GrantLease.ofSeconds(0x7fff_ffff_ffffL, 30));
        apply(store, Command.GrantLease.ofSeconds(-5, 1 << 20));
        for (int i = 0; i < 120; i++) {
            apply(store, put("key" + i % 40, "value " + i, i % 7 == 0 ? -5 : 0));
        }
        var deletion = new Command.DeleteRange(new KeyRange(Bytes.utf8("key3"), Bytes.utf8("key4")), false);
        apply(store, deletion);
        apply(store, new Command.Transaction(List.of(), List.of(put("z", "1", 0), put("a", "2", 0)), List.of()));
        apply(store, new Command.Compact(60));
        apply(store, new Command.RaiseAlarm(new MemberAlarm(7, MemberAlarm.Kind.CORRUPT)));
        apply(store, new Command.ClearAlarm(new MemberAlarm(7, MemberAlarm.Kind.CORRUPT)));
        apply(store, new Command.RaiseAlarm(new MemberAlarm(7, MemberAlarm.Kind.NO_SPACE)));
        apply(store, new AuthChange.AddUser("root", "$2a$04$hash"));
        apply(store, new AuthChange.AddUser("certificate", ""));
        apply(store, new AuthChange.AddRole("r"));
        for (RangePermission.Access access : RangePermission.Access.values()) {
            Bytes from = Bytes.utf8(access.name());
            apply(store, new AuthChange.GrantPermission("r", new RangePermission(access, KeyRange.single(from))));
            apply(store, new AuthChange.GrantPermission("r", new RangePermission(access, new KeyRange(from, null))));
            var range = new KeyRange(from, Bytes.utf8("z"));
            apply(store, new AuthChange.GrantPermission("r", new RangePermission(access, range)));
        }
        for (String feature : List.of("keys", "coordination")) {
            var permission = new RangePermission(
                    RangePermission.Access.READ, KeyRange.prefix(Bytes.utf8(feature)), List.of(feature));
            apply(store, new AuthChange.GrantPermission("r", permission));
        }
        apply(store, new AuthChange.GrantRole("root", "root"));
        apply(store, new AuthChange.GrantRole("root", "r"));
        apply(store, new AuthChange.Enable(Bytes.utf8("secret token key")));
        store.publish();
        return store;
    }

    private Path write(Store store) throws IOException {
        Path file = root.resolve("db");
        try (var storeSnapshot = store.snapshot()) {
            SnapshotWriter.write(storeSnapshot, file, () -> false);
        }
        return file;
    }

    private static Store read(Path file) throws IOException {
        return read(file, StateMachineModules.NONE);
    }

    private static Store read(Path file, StateMachineModules modules) throws IOException {
        var engine = new MemoryDirectory().open();
        SnapshotReader.read(
                file,
                new StoreImporter(engine),
                SnapshotReader.RestoreOptions.NONE,
                new byte[] {1},
                SnapshotReader.ReadProgress.NONE);
        return Store.open(engine, modules);
    }

    @Test
    void limitsAndStoredBytesOfUsersAreRestored() throws IOException {
        try (Store original = store()) {
            apply(original, new Command.ClearAlarm(new MemberAlarm(7, MemberAlarm.Kind.NO_SPACE)));
            for (Command each : List.of(
                    new AuthChange.GrantRole("certificate", "r"),
                    new AuthChange.LimitRole("r", UserLimits.of(UserLimit.WATCHES, 7)),
                    new AuthChange.LimitUser("certificate", UserLimits.of(UserLimit.STORED_BYTES, 999)))) {
                apply(original, new Command.Authenticated("root", each));
            }
            apply(original, new Command.Authenticated("certificate", put("mine", "123", 0)));
            original.publish();

            try (Store copy = read(write(original))) {
                assertThat(copy.auth().permissions("certificate").limits().values())
                        .isEqualTo(Map.of(UserLimit.WATCHES, 7L, UserLimit.STORED_BYTES, 999L));
                assertThat(copy.account(User.account("certificate")).storedBytes)
                        .isEqualTo(7 + 96);
            }
        }
    }

    @Test
    void locksAreHeldAfterARestoreAndFencingTokensIncrease() throws IOException {
        try (Store original = Store.open(new MemoryDirectory().open(), Features.stateMachines())) {
            apply(original, Command.GrantLease.ofSeconds(1, 30));
            acquire(original, "first", 1);
            acquire(original, "second", 2);
            acquire(original, "third", 3);
            // The last revision only deletes.
            var cancel = new CoordinationRequest.Cancel(new OwnerId(1, "third"), 3, List.of(LOCK), false);
            apply(original, CoordinationModule.MACHINE.command(cancel));
            original.publish();
            var engine = new MemoryDirectory().open();
            SnapshotReader.read(
                    write(original),
                    new StoreImporter(engine),
                    SnapshotReader.RestoreOptions.NONE,
                    new byte[] {1},
                    SnapshotReader.ReadProgress.NONE);
            try (Store copy = Store.open(engine, Features.stateMachines())) {
                assertThat(copy.revision()).isEqualTo(original.revision());
                var everything = new KeyRange(Bytes.EMPTY, null);
                assertThat(copy.keys(CoordinationModule.NUMBER).range(everything, 100))
                        .isEqualTo(original.keys(CoordinationModule.NUMBER).range(everything, 100))
                        .isNotEmpty();
                long token = new CoordinationQueries(copy.keys(CoordinationModule.NUMBER))
                        .status(LOCK.id(), 1)
                        .holders()
                        .getFirst()
                        .token();
                var release = new CoordinationRequest.Release(new OwnerId(1, "first"), 4, List.of(LOCK), false);
                var applied = copy.applied();
                copy.apply(applied.term(), applied.index() + 1, List.of(CoordinationModule.MACHINE.command(release)));
                copy.publish();
                var next = new CoordinationQueries(copy.keys(CoordinationModule.NUMBER))
                        .status(LOCK.id(), 1)
                        .holders()
                        .getFirst();
                assertThat(next.ownerId().owner()).isEqualTo("second");
                assertThat(next.token()).isGreaterThan(token);
            }
        }
    }

    @Test
    void aRestoredLeaseHasItsExactTtlAndATimerStaysClosedToClients() throws IOException {
        try (Store original = Store.open(new MemoryDirectory().open(), Features.stateMachines())) {
            apply(original, new Command.GrantLease(1, Duration.ofMillis(1_500)));
            var forAMinute = new CoordinationRequest.AcquireOptions(false, false, 0, 60, 0);
            var ask = new CoordinationRequest.Acquire(new OwnerId(1, "a"), 1, List.of(LOCK), forAMinute, Bytes.EMPTY);
            apply(original, CoordinationModule.MACHINE.command(ask));
            original.publish();
            try (Store copy = read(write(original), Features.stateMachines())) {
                assertThat(copy.leases())
                        .filteredOn(
                                lease -> copy.keys(CoordinationModule.NUMBER).hasClientLease(lease.id()))
                        .extracting(GrantedLease::id)
                        .containsExactly(1L);
                assertThat(copy.leases()).isEqualTo(original.leases()).hasSize(2);
            }
        }
    }

    /// Stores the request under its name.
    private static final class Names implements StateMachineModule {
        private record Stored() implements ModuleResponse {}

        @Override
        public int number() {
            return 200;
        }

        @Override
        public String name() {
            return "names";
        }

        @Override
        public ModuleResponse apply(Command.ModuleRequest moduleRequest, Workspace keys) {
            keys.put(moduleRequest.names().getFirst(), moduleRequest.request());
            return new Stored();
        }

        static Command request(String name, String value) {
            return new Command.ModuleRequest(200, List.of(Bytes.utf8(name)), true, Bytes.utf8(value));
        }
    }

    @Test
    void otherModulesAreRestoredWithTheirHistory() throws IOException {
        var modules = StateMachineModules.of(new Names());
        try (Store original = Store.open(new MemoryDirectory().open(), modules)) {
            apply(original, Names.request("a", "1"));
            apply(original, Names.request("b", "1"));
            apply(original, Names.request("a", "2"));
            original.publish();
            var engine = new MemoryDirectory().open();
            SnapshotReader.read(
                    write(original),
                    new StoreImporter(engine),
                    SnapshotReader.RestoreOptions.NONE,
                    new byte[] {1},
                    SnapshotReader.ReadProgress.NONE);
            try (Store copy = Store.open(engine, modules)) {
                var everything = new KeyRange(Bytes.EMPTY, null);
                assertThat(copy.revision()).isEqualTo(original.revision());
                assertThat(copy.keys(200).range(everything, 100))
                        .isEqualTo(original.keys(200).range(everything, 100))
                        .hasSize(2);
                assertThat(copy.hash(0)).isEqualTo(original.hash(0));
            }
        }
    }

    private static final ResourceRequest LOCK =
            new ResourceRequest(ResourceType.LOCK, Bytes.utf8("jobs"), ResourceRequest.ALL);

    private void acquire(Store store, String owner, long request) {
        var ask = new CoordinationRequest.Acquire(
                new OwnerId(1, owner), request, List.of(LOCK), CoordinationRequest.AcquireOptions.WAIT, Bytes.EMPTY);
        apply(store, CoordinationModule.MACHINE.command(ask));
    }

    @Test
    void aSnapshotRestoresEverythingExceptMembersAndAlarms() throws IOException {
        try (Store original = store();
                Store copy = read(write(original))) {
            assertThat(copy.revision()).isEqualTo(original.revision());
            assertThat(copy.compactedRevision()).isEqualTo(60);
            for (long revision = 60; revision <= original.revision(); revision++) {
                assertThat(copy.hash(revision)).isEqualTo(original.hash(revision));
            }
            assertThat(copy.leases()).isEqualTo(original.leases());
            assertThat(copy.leaseKeys(-5)).isEqualTo(original.leaseKeys(-5)).isNotEmpty();
            assertThat(copy.auth().isEnabled()).isTrue();
            assertThat(copy.auth().revision()).isEqualTo(original.auth().revision());
            assertThat(copy.auth().roles()).isEqualTo(original.auth().roles());
            assertThat(copy.auth().users().keySet())
                    .isEqualTo(original.auth().users().keySet());
            assertThat(copy.auth().users().get("root").roles()).containsExactly("r", "root");
            assertThat(copy.auth().users().get("root").passwordHash()).isEqualTo("$2a$04$hash");
            assertThat(copy.auth().users().get("certificate").hasPassword()).isFalse();
            assertThat(copy.alarms()).isEmpty();
            assertThat(copy.membership().members()).isEmpty();
        }
    }

    @Test
    void theFileDoesNotContainTheTokenKey() throws IOException {
        try (Store original = store()) {
            assertThat(new String(Files.readAllBytes(write(original)), StandardCharsets.ISO_8859_1))
                    .contains("$2a$04$hash")
                    .doesNotContain("secret token key");
        }
    }

    @Test
    void aCancelledSnapshotThrows() throws IOException {
        try (Store original = store();
                var storeSnapshot = original.snapshot()) {
            assertThatThrownBy(() -> SnapshotWriter.write(storeSnapshot, root.resolve("db"), () -> true))
                    .isInstanceOf(CancellationException.class);
        }
    }

    @Test
    void aDamagedFileIsReadOrRefusedWithAOneLineMessage() throws IOException {
        byte[] good;
        try (Store original = store()) {
            good = Files.readAllBytes(write(original));
        }
        Random random = new Random(20261121);
        Path file = root.resolve("bad");
        int refused = 0;
        for (int round = 0; round < ROUNDS; round++) {
            byte[] bad = good.clone();
            for (int flips = 1 + random.nextInt(4); flips > 0; flips--) {
                int at = 2 * 4096 + random.nextInt(bad.length - 2 * 4096);
                bad[at] = (byte) (random.nextBoolean() ? random.nextInt(256) : bad[at] ^ 1 << random.nextInt(8));
            }
            Files.write(file, bad);
            try (Store _ = read(file)) {
                // Changed values are not detected, because the file has no hash.
            } catch (IOException e) {
                refused++;
                assertThat(e.getMessage()).startsWith(file.toString()).doesNotContain("\n");
            }
        }
        assertThat(refused).isBetween(ROUNDS / 30, ROUNDS - ROUNDS / 30);
    }

    /// Writes a file with etcd's buckets and the given rows.
    private Path handMade(byte @Nullable [] key, byte @Nullable [] record, byte @Nullable [] compaction)
            throws IOException {
        Path file = root.resolve("made");
        Files.deleteIfExists(file);
        try (var out = BoltWriter.create(file, 4096)) {
            for (byte[] bucket :
                    List.of(BucketNames.AUTH, BucketNames.AUTH_ROLES, BucketNames.AUTH_USERS, BucketNames.KEY)) {
                out.bucket(bucket);
            }
            if (key != null && record != null) {
                out.put(key, record);
            }
            out.bucket(BucketNames.LEASE);
            out.bucket(BucketNames.META);
            if (compaction != null) {
                out.put(BucketNames.SCHEDULED_COMPACTION, compaction);
            }
            out.finish();
        }
        return file;
    }

    @Test
    void theRevisionIsThatOfTheCompactionIfNoLaterChangeExists() throws IOException {
        assertThat(read(handMade(null, null, new RevisionKey(70, 0, false).encode()))
                        .revision())
                .isEqualTo(70);
        assertThat(read(handMade(null, null, null)).revision()).isEqualTo(1);
        // As written by etcdutl with --bump-revision.
        Path bumped =
                handMade(new RevisionKey(90, 0, false).encode(), new byte[0], new RevisionKey(90, 0, false).encode());
        assertThat(read(bumped).revision()).isEqualTo(90);
        assertThat(read(bumped).compactedRevision()).isEqualTo(90);
    }

    @Test
    void theUnknownRecordsOfANewerVersionAreNotCalledDamaged() throws IOException {
        Path file = root.resolve("newer");
        try (var out = BoltWriter.create(file, 4096)) {
            out.bucket(BucketNames.KEY);
            out.put(new byte[] {1}, new byte[] {1});
            out.bucket(BucketNames.META);
            out.put(BucketNames.ALTHING_FEATURE_LEVEL, new byte[] {0, 0, 0, 0, 0, 0, 0, FeatureLevel.NEWEST + 1});
            out.finish();
        }

        assertThatThrownBy(() -> read(file))
                .hasMessageEndingWith("is from a newer Althing: restore it with that version");
    }

    @Test
    void inconsistentRecordsAreRefused() throws IOException {
        byte[] at = new RevisionKey(5, 0, false).encode();
        var record = io.etcd.jetcd.api.KeyValue.newBuilder().setKey(ByteStrings.toByteString(Bytes.utf8("a")));
        assertThatThrownBy(() -> read(handMade(at, record.build().toByteArray(), null)))
                .hasMessageEndingWith("is damaged: the record of revision 5 is inconsistent");
        record.setCreateRevision(6).setModRevision(5).setVersion(1);
        assertThatThrownBy(() -> read(handMade(at, record.build().toByteArray(), null)))
                .hasMessageEndingWith("is damaged: the record of revision 5 is inconsistent");
        assertThatThrownBy(() -> read(handMade(new byte[] {1}, record.build().toByteArray(), null)))
                .hasMessageContaining("its bucket key has a key of 1 bytes that is not a revision");
        assertThatThrownBy(() -> read(handMade(new RevisionKey(-5, 0, false).encode(), new byte[0], null)))
                .hasMessageContaining("not a revision");
        assertThatThrownBy(() -> read(handMade(at, new byte[] {-1}, null))).isInstanceOf(SnapshotException.class);
    }

    /// Writes a file as an earlier build did, with the number 2 under the first key of its extra
    /// bucket.
    private Path earlier(String extraBucket, byte[] firstKey) throws IOException {
        Path file = root.resolve(extraBucket + firstKey.length);
        try (var out = BoltWriter.create(file, 4096)) {
            out.bucket(BucketNames.name(extraBucket));
            out.put(firstKey, BucketNames.number(2));
            for (String bucket : List.of("auth", "authRoles", "authUsers", "key", "lease", "meta")) {
                out.bucket(BucketNames.name(bucket));
            }
            out.finish();
        }
        return file;
    }

    @Test
    void dataOfFeaturesFromAnEarlierBuildIsRefusedAndStaysAsItIs() throws IOException {
        for (Path file : List.of(
                earlier("althing_procedures", new byte[] {0}),
                earlier("althing_module_255", new byte[] {0}),
                earlier("althing_module_002", BucketNames.FORMAT))) {
            byte[] before = Files.readAllBytes(file);
            assertThatThrownBy(() -> read(file))
                    .isInstanceOf(SnapshotException.class)
                    .hasMessageContainingAll("written by another build", "restore it with that build");
            assertThat(file).hasBinaryContent(before);
        }
    }

    @Test
    void durationsContinueAfterARestoreWhereTheSnapshotHasLeftThem() throws IOException {
        var engine = new MemoryDirectory().open();
        try (Store original = store()) {
            original.apply(1, ++index, new EntryTime(1_000, 0, 0, 0), List.of(), ApplySupervisor.STRICT);
            original.apply(1, ++index, new EntryTime(50_000, 0, 0, 300), List.of(), ApplySupervisor.STRICT);
            original.publish();
            SnapshotReader.content(
                            write(original), SnapshotReader.RestoreOptions.NONE, SnapshotReader.ReadProgress.NONE)
                    .fill(engine, new byte[] {1}, List.of());
        }

        try (Store restored = Store.open(engine)) {
            var muchLater = new EntryTime(9_000_000, 0, 0, 20);
            restored.apply(1, restored.applied().index() + 1, muchLater, List.of(), ApplySupervisor.STRICT);
            restored.publish();

            assertThat(restored.time().millis()).isEqualTo(1_320);
            assertThat(restored.time().timestampAgo(200)).isBetween(1_000L, 49_999L);
        }
    }

    /// The members cannot raise the level again by themselves while one of them has not started.
    @Test
    void aRestoredClusterHasTheFeatureLevelOfItsSnapshotBeforeAllMembersHaveStarted() throws IOException {
        int testLevel = FeatureLevel.NEWEST + 1;
        List<MemberRecord> founders = LongStream.rangeClosed(1, 3)
                .mapToObj(id -> MemberRecord.notStarted(id, List.of("http://m" + id), MemberRecord.VotingStatus.VOTER))
                .toList();
        var engine = new MemoryDirectory().open();
        try (Store original = store()) {
            apply(original, new Command.RaiseFeatureLevel(testLevel));
            original.publish();
            assertThat(original.membership().featureLevel()).isEqualTo(testLevel);
            SnapshotReader.content(
                            write(original), SnapshotReader.RestoreOptions.NONE, SnapshotReader.ReadProgress.NONE)
                    .fill(engine, new byte[] {1}, founders);
        }

        try (Store restored = Store.open(engine)) {
            index = restored.applied().index();
            for (long id = 1; id <= 2; id++) {
                apply(restored, new MembershipChange.Publish(id, "m" + id, List.of(), List.of(), "d" + id, testLevel));
            }
            restored.publish();

            assertThat(restored.membership().members().values())
                    .filteredOn(MemberRecord::hasStarted)
                    .hasSize(2);
            assertThat(restored.membership().featureLevel()).isEqualTo(testLevel);
        }
    }

    @Test
    void tokensAndWhatIsKnownOfSingleSignOnAreRestored() throws IOException {
        var token = new AccessToken("prod", AccessToken.Kind.PROGRAM, Bytes.utf8("hash of prod"), Bytes.EMPTY, 1, 100);
        var session =
                new AccessToken("session-1", AccessToken.Kind.SESSION, Bytes.utf8("session hash"), Bytes.EMPTY, 5, 100);
        try (Store original = Store.open(new MemoryDirectory().open(), StateMachineModules.NONE)) {
            original.apply(
                    1,
                    1,
                    List.of(
                            new Command.RaiseFeatureLevel(FeatureLevel.SECOND),
                            new AuthChange.AddUser("orders", ""),
                            new AuthChange.AddToken("orders", token),
                            new AuthChange.AddRole("reader"),
                            new AuthChange.SignIn("sso.bob", "bob", List.of("reader"), session),
                            new AuthChange.DeleteUser("sso.bob")));
            original.publish();
            assertThat(original.auth().personDeletedMillis()).isPositive();
            try (Store restored = read(write(original))) {
                assertThat(restored.auth().holderOf(token.id()).logins().tokens())
                        .containsExactly(token);
                assertThat(restored.auth().personDeletedMillis())
                        .isEqualTo(original.auth().personDeletedMillis());
            }
        }
    }

    @Test
    void theNamesOfDeletedUsersAreRestored() throws IOException {
        try (Store original = Store.open(new MemoryDirectory().open(), StateMachineModules.NONE)) {
            original.apply(
                    1,
                    1,
                    List.of(
                            new Command.RaiseFeatureLevel(FeatureLevel.SECOND),
                            new AuthChange.AddUser("ann", ""),
                            new AuthChange.DeleteUser("ann")));
            original.publish();
            try (Store restored = read(write(original))) {
                assertThat(restored.auth().deletedNames().isOutdated("ann", 0)).isTrue();
            }
        }
    }
}
