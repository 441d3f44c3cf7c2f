package io.althing.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.command.Command;
import io.althing.store.command.KeyOperation;
import io.althing.store.data.Bytes;
import io.althing.store.data.ChangeAuthor;
import io.althing.store.data.KeyRange;
import io.althing.store.encoding.ChangeKey;
import io.althing.store.encoding.ChangeRecord;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.index.StoreOptions;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.EntryTime;
import io.althing.store.module.StateMachineModules;
import io.althing.store.query.ChangeScan;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Compares the stored authors with a model, through large deletions, compactions and restarts.
class ChangeAuthorsTest {
    private final Engine engine = new MemoryDirectory().open();
    private Store store = Store.open(engine, StateMachineModules.NONE, StoreOptions.TINY);
    private final TreeMap<Long, ChangeAuthor> expected = new TreeMap<>();
    private long index;

    private void apply(Command command, ChangeAuthor.Cause cause) {
        index++;
        long before = store.revision();
        var author = new ChangeAuthor(1_000 + index, index % 3 == 0 ? "" : "user" + index, "p" + index, cause);
        var supervisor = new ApplySupervisor() {
            @Override
            public String protocolOf(int position) {
                return position == 1 ? author.protocol() : "wrong";
            }

            @Override
            public void failed(String step, RuntimeException failure) {
                throw failure;
            }
        };
        Command sent = author.user().isEmpty() ? command : new Command.Authenticated(author.user(), command);
        store.apply(1, index, EntryTime.of(author.atMillis()), List.of(new Command.CheckState(), sent), supervisor);
        store.publish();
        if (store.revision() > before) {
            expected.put(store.revision(), author);
        }
    }

    private void apply(Command command) {
        apply(command, ChangeAuthor.Cause.REQUEST);
    }

    private static Command.Put put(String key, long lease) {
        return new Command.Put(Bytes.utf8(key), Bytes.utf8("v"), lease, false, false, false);
    }

    @Test
    void everyRetainedChangeHasTheAuthorOfItsCommandWhichIsStoredOnce() {
        var random = new Random(89);
        apply(new Command.RaiseFeatureLevel(2));
        for (int round = 1; round <= 60; round++) {
            long lease = round;
            apply(Command.GrantLease.ofSeconds(lease, 60));
            List<KeyOperation> puts = random.ints(1 + random.nextInt(3 * StoreOptions.TINY.largeDeletionKeys()), 0, 500)
                    .distinct()
                    .<KeyOperation>mapToObj(key -> put("k" + key, key % 2 * lease))
                    .toList();
            apply(new Command.Transaction(List.of(), puts, List.of()));
            var deletion = new Command.DeleteRange(KeyRange.prefix(Bytes.utf8("k")), false);
            switch (random.nextInt(5)) {
                case 0 -> apply(new Command.RevokeLease(lease), ChangeAuthor.Cause.LEASE_ENDED);
                case 1 -> apply(new Command.ExpireLeases(1, List.of(lease)), ChangeAuthor.Cause.LEASE_EXPIRED);
                case 2 -> apply(new Command.Compact(store.revision() - 1));
                default ->
                    apply(new Command.Transaction(
                            List.of(), List.of(deletion, put(random.nextBoolean() ? "a" : "z", 0)), List.of()));
            }
            if (random.nextBoolean()) {
                store = Store.open(engine, StateMachineModules.NONE, StoreOptions.TINY);
            }
            checkAuthors();
        }
    }

    private void checkAuthors() {
        var retained = expected.tailMap(store.compactedRevision(), false);
        try (ChangeScan scan = store.scanChanges(KeyspaceId.CLIENTS)) {
            while (scan.next() instanceof ChangeScan.Change change && !change.isCompacted()) {
                assertThat(scan.authorOf(change)).isNotNull().isEqualTo(retained.get(change.revision()));
            }
        }
        assertThat(storedAuthors()).containsExactlyElementsOf(retained.values());
    }

    private List<ChangeAuthor> storedAuthors() {
        var stored = new ArrayList<ChangeAuthor>();
        try (var rows = engine.scan(Column.CHANGES, ChangeKey.from(0, store.compactedRevision() + 1), null)) {
            while (rows.next()) {
                if (ChangeRecord.decodeAuthor(rows.value()) instanceof ChangeAuthor author) {
                    stored.add(author);
                }
            }
        }
        return stored;
    }

    @Test
    void theFirstFeatureLevelStoresNoAuthor() {
        apply(put("k", 0));
        assertThat(expected).hasSize(1);
        assertThat(storedAuthors()).isEmpty();
    }

    @Test
    void aVeryLongNameIsTruncated() {
        apply(new Command.RaiseFeatureLevel(2));
        store.apply(1, 2, 2_000, List.of(new Command.Authenticated("名".repeat(500), put("k", 0))));
        store.publish();
        assertThat(storedAuthors()).extracting(ChangeAuthor::user).containsExactly("名".repeat(65) + "…");
    }
}
