package io.althing.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.GrantedLease;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.engine.Engine;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.index.StoreOptions;
import io.althing.store.keyspace.KeyspaceHistory;
import io.althing.store.keyspace.VersionCache;
import io.althing.store.keyspace.VersionReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// An import of a snapshot makes the same store.
class StoreImporterTest {
    /// Copies a store as snapshots do.
    private static Store copy(Store original) throws IOException {
        Engine engine = new MemoryDirectory().open();
        StoreImporter target = new StoreImporter(engine, StoreOptions.TINY);
        AppliedPosition applied;
        try (StoreSnapshot storeSnapshot = original.snapshot()) {
            storeSnapshot.versions(KeyspaceId.CLIENTS, target::version);
            storeSnapshot.leases().forEach(lease -> target.lease(lease, storeSnapshot.isOfModule(lease), 100));
            target.auth(storeSnapshot.auth());
            applied = target.finish(
                    1, 100, storeSnapshot.applied().revision(), storeSnapshot.compactedRevision(), new byte[] {7});
        }
        Store copy = Store.open(engine);
        copy.maintenance().verifyIndex();
        assertThat(copy.applied().stateHash()).isEqualTo(applied.stateHash());
        return copy;
    }

    private static void assertSame(Store copy, Store original) {
        assertThat(copy.revision()).isEqualTo(original.revision());
        assertThat(copy.compactedRevision()).isEqualTo(original.compactedRevision());
        assertThat(copy.leases()).isEqualTo(original.leases());
        for (GrantedLease lease : original.leases()) {
            assertThat(copy.leaseKeys(lease.id())).isEqualTo(original.leaseKeys(lease.id()));
        }
        assertThat(copy.size().keys()).isEqualTo(original.size().keys());
        assertThat(copy.size().liveBytes()).isEqualTo(original.size().liveBytes());
        for (long at = Math.max(1, original.compactedRevision()); at <= original.revision(); at++) {
            RangeQuery query = StoreFixture.atRevision(StoreFixture.all(), at);
            assertThat(copy.range(query)).isEqualTo(original.range(query));
            assertThat(copy.hash(at)).isEqualTo(original.hash(at));
        }
        assertThat(events(copy)).isEqualTo(events(original));
    }

    private static List<String> events(Store store) {
        var history = new KeyspaceHistory(
                store.engine(),
                new VersionReader(store.engine(), KeyspaceId.CLIENTS, new VersionCache(0)),
                KeyspaceId.CLIENTS,
                store::revision,
                store::compactedRevision);
        long from = Math.max(1, store.compactedRevision());
        var window = history.changes(from, store.revision() + 1, key -> true, Integer.MAX_VALUE);
        var events = new ArrayList<String>();
        for (var each : window.changes()) {
            each.keyChanges().forEach(keyChange -> events.add(keyChange.pair() + " " + keyChange.isDelete()));
        }
        return events;
    }

    @Test
    void aCopyEqualsItsOriginal() throws IOException {
        for (long seed = 1; seed <= 40; seed++) {
            Random random = new Random(seed);
            ReferenceStore referenceStore = new ReferenceStore();
            RandomCommands commands = new RandomCommands(random, referenceStore);
            StoreFixture storeFixture = new StoreFixture();
            for (long index = 1; index <= 300; index++) {
                Command command = commands.command(1, index);
                referenceStore.apply(1, index, command);
                storeFixture.apply(command);
                if (random.nextInt(10) == 0) {
                    storeFixture.store.maintenance().compactStep();
                }
            }
            Store copy = copy(storeFixture.store);
            assertSame(copy, storeFixture.store);
            storeFixture.sweep();
            while (copy.maintenance().compactStep()) {
                // To the end.
            }
            assertSame(copy, storeFixture.store);
            assertThat(copy(copy).applied().stateHash())
                    .isEqualTo(copy(storeFixture.store).applied().stateHash());
        }
    }

    @Test
    void aCopyContinuesFromTheSameState() throws IOException {
        StoreFixture storeFixture = new StoreFixture();
        storeFixture.apply(Command.GrantLease.ofSeconds(5, 60));
        storeFixture.put("a", "1", 5);
        storeFixture.put("a", "2", 5);
        Store copy = copy(storeFixture.store);

        copy.apply(1, 101, List.of(StoreFixture.putOf("a", "3")));
        copy.publish();
        KeyValue pair = ((CommandResult.Range) copy.range(RangeQuery.of(StoreFixture.all())))
                .pairs()
                .getFirst();
        assertThat(pair.version()).isEqualTo(3);
        assertThat(pair.createRevision()).isEqualTo(2);
        assertThat(pair.modRevision()).isEqualTo(4);
        assertThat(copy.leaseKeys(5)).isEmpty();
        assertThat(copy.applied().configuration()).containsExactly(7);
    }

    @Test
    void aSnapshotDoesNotChangeWhileTheStoreDoes() throws IOException {
        StoreFixture storeFixture = new StoreFixture();
        for (int i = 0; i < 50; i++) {
            storeFixture.put("a", "" + i);
        }
        try (StoreSnapshot storeSnapshot = storeFixture.store.snapshot()) {
            storeFixture.put("b", "later");
            storeFixture.apply(new Command.Compact(51));
            storeFixture.sweep();
            var seen = new ArrayList<String>();
            storeSnapshot.versions(KeyspaceId.CLIENTS, (pair, isDelete) -> seen.add(pair.key() + "=" + pair.value()));
            assertThat(seen).hasSize(50).contains("a=0", "a=49").doesNotContain("b=later");
        }
    }

    @Test
    void importedUsersAreValidAndGetANewTokenKey() throws IOException {
        AuthState authState = AuthState.OFF
                .with(new User("root", "hash", 2, new TreeSet<>(List.of("root"))))
                .with(new UserRole("reader", List.of()));
        Engine engine = new MemoryDirectory().open();
        StoreImporter target = new StoreImporter(engine);
        target.auth(authState.enabled(Bytes.EMPTY));
        target.finish(1, 1, 1, -1, new byte[0]);
        Store store = Store.open(engine);
        assertThat(store.auth().isEnabled()).isTrue();
        assertThat(store.auth().revision()).isEqualTo(authState.revision());
        assertThat(store.auth().users()).isEqualTo(authState.users());
        assertThat(store.auth().roles()).isEqualTo(authState.roles());

        var key = Bytes.utf8("key");
        Command draw = new AuthChange.Enable(key).onBehalfOf(Caller.of("root"));
        Command again = new AuthChange.Enable(Bytes.utf8("other")).onBehalfOf(Caller.of("root"));
        assertThat(store.apply(1, 2, List.of(draw, again))).allMatch(CommandResult.Done.class::isInstance);
        store.publish();
        assertThat(store.auth().tokenKey()).isEqualTo(key);
        assertThat(store.auth().revision()).isEqualTo(authState.revision());
    }

    @Test
    void anImportNeedsAnEmptyEngineAndOrderedVersions() {
        StoreFixture storeFixture = new StoreFixture();
        storeFixture.put("a", "1");
        assertThatThrownBy(() -> new StoreImporter(storeFixture.store.engine())).hasMessageContaining("empty engine");
        StoreImporter target = new StoreImporter(new MemoryDirectory().open());
        target.version(new KeyValue(Bytes.utf8("a"), 5, 5, 1, Bytes.EMPTY, 0), false);
        assertThatThrownBy(() -> target.version(new KeyValue(Bytes.utf8("b"), 4, 4, 1, Bytes.EMPTY, 0), false))
                .hasMessageContaining("in the order");
        assertThatThrownBy(() -> target.finish(1, 1, 4, -1, new byte[0])).hasMessageContaining("newer");
    }
}
