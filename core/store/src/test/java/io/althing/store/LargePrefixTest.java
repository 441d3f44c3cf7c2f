package io.althing.store;

import static io.althing.store.StoreFixture.always;
import static io.althing.store.StoreFixture.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.encoding.DeferredRows;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.engine.Column;
import io.althing.store.index.StoreOptions;
import io.althing.store.module.StateMachineModules;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Requests for a prefix that has more keys than one step of the apply thread should write.
class LargePrefixTest {
    private static final int KEYS = 12_000;
    private static final KeyRange PREFIX = KeyRange.prefix(Bytes.utf8("key"));
    private static final Command DELETION = new Command.DeleteRange(PREFIX, false);

    private static StoreFixture filled(int featureLevel) {
        var fixture = new StoreFixture();
        fixture.apply(new Command.RaiseFeatureLevel(featureLevel));
        var puts = new KeyOperation[KEYS];
        Arrays.setAll(puts, i -> putOf("key" + (100_000 + i), ""));
        fixture.apply(always(puts));
        return fixture;
    }

    private static int rows(Store store, Column column) {
        int rows = 0;
        try (var cursor = store.engine().scan(column, new byte[0], null)) {
            while (cursor.next()) {
                rows++;
            }
        }
        return rows;
    }

    private static void crash(StoreFixture fixture) {
        fixture.store.flush();
        fixture.store = Store.open(fixture.home.open());
    }

    private static RangeQuery first(long revision, RangeQuery.Target by) {
        return new RangeQuery(PREFIX, 1, revision, RangeQuery.Order.DESCEND, by, false, false, 0, 0, 0, 0);
    }

    @Test
    void aDeletionWritesItsRowsInStepsAndContinuesAfterACrash() {
        StoreFixture atOnce = filled(FeatureLevel.FIRST);
        atOnce.apply(DELETION);
        assertThat(rows(atOnce.store, Column.DELETIONS)).isEqualTo(KEYS);

        StoreFixture fixture = filled(FeatureLevel.SECOND);
        assertThat(fixture.apply(DELETION)).isEqualTo(new CommandResult.Deleted(3, KEYS, List.of()));
        assertThat(rows(fixture.store, Column.DELETIONS))
                .as("only the change that holds the author")
                .isOne();
        fixture.store.maintenance().maintainIndex(false);
        assertThat(rows(fixture.store, Column.DELETIONS)).isBetween(2, KEYS / 5);
        fixture.put("key100000", "again");
        atOnce.put("key100000", "again");
        crash(fixture);

        for (long revision = 2; revision <= 4; revision++) {
            RangeQuery read = StoreFixture.atRevision(PREFIX, revision);
            assertThat(fixture.store.range(read)).isEqualTo(atOnce.store.range(read));
        }
        assertThat(fixture.store.hash(0)).isEqualTo(atOnce.store.hash(0));
        assertThat(rows(fixture.store, Column.DELETIONS)).isEqualTo(KEYS);
        assertThat(new DeferredRows(fixture.store.engine(), 1).readNotes()).isEmpty();
    }

    @Test
    void aCrashBetweenTwoOverlappingDeletionsOfOneRevisionKeepsAllItsChanges() throws IOException {
        var versions = new ArrayList<List<String>>();
        for (int level : List.of(FeatureLevel.FIRST, FeatureLevel.SECOND)) {
            var fixture = new StoreFixture();
            fixture.store = Store.open(fixture.home.open(), StateMachineModules.NONE, StoreOptions.TINY);
            fixture.apply(new Command.RaiseFeatureLevel(level));
            List.of("a1", "a2", "b1", "b2").forEach(key -> fixture.put(key, ""));
            fixture.apply(always(
                    new Command.DeleteRange(KeyRange.prefix(Bytes.utf8("b")), false),
                    new Command.DeleteRange(new KeyRange(Bytes.utf8("a"), Bytes.utf8("c")), false),
                    putOf("c", "")));
            while (rows(fixture.store, Column.DELETIONS) < 2) {
                fixture.store.maintenance().maintainIndex(false);
            }
            crash(fixture);

            var seen = new ArrayList<String>();
            try (StoreSnapshot snapshot = fixture.store.snapshot()) {
                snapshot.versions(
                        KeyspaceId.CLIENTS, (pair, isDelete) -> seen.add((isDelete ? "delete " : "put ") + pair.key()));
            }
            versions.add(seen);
        }
        assertThat(versions.getLast()).isEqualTo(versions.getFirst()).hasSize(9);
    }

    @Test
    void aCompactionThatACrashInterruptsWithinARevisionCountsEachVersionOnce() {
        for (int laterRevisions = 0; laterRevisions <= 1; laterRevisions++) {
            StoreFixture fixture = filled(FeatureLevel.FIRST);
            fixture.apply(DELETION);
            fixture.put("other", "");
            fixture.apply(new Command.Compact(3 + laterRevisions));
            while (fixture.store.compactedVersions() == 0) {
                fixture.store.maintenance().compactStep();
            }
            assertThat(fixture.store.compactedVersions()).isLessThan(KEYS);
            crash(fixture);
            fixture.store.maintenance().compactStep();
            fixture.apply(new Command.Compact(4));
            fixture.sweep();

            assertThat(fixture.store.usage().ofClients().oldBytes()).isZero();
            assertThat(rows(fixture.store, Column.CHANGES)).isOne();
            assertThat(rows(fixture.store, Column.DELETIONS)).isZero();
        }
    }

    @Test
    void readsOfThePastPayForTheDeletionsThatTheyPassFromTheSecondLevelOn() {
        var operations = new ArrayList<KeyOperation>(Collections.nCopies(45, first(3, RangeQuery.Target.KEY)));
        operations.addFirst(putOf("other", ""));
        Command reads = always(operations.toArray(KeyOperation[]::new));
        StoreFixture fixture = filled(FeatureLevel.FIRST);
        fixture.apply(DELETION);
        assertThat(fixture.apply(reads)).isInstanceOf(CommandResult.Transaction.class);
        assertThat(fixture.store.lastSteps()).isEqualTo(20 + 45 * 4);

        fixture.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        assertThat(fixture.apply(reads)).isEqualTo(new CommandResult.Failed(4, Failure.STEP_LIMIT));
        fixture.apply(new Command.Compact(3));
        assertThat(fixture.apply(reads)).isInstanceOf(CommandResult.Transaction.class);
    }

    @Test
    void aSortedReadNeedsMemoryOnlyForItsLimit() {
        StoreFixture fixture = filled(FeatureLevel.FIRST);
        fixture.put("key-newest", "z");
        fixture.put("other", "");
        for (var by : List.of(RangeQuery.Target.CREATE, RangeQuery.Target.MOD, RangeQuery.Target.VALUE)) {
            var memory = MemoryBudget.of(8 << 10, Failure.RESPONSE_TOO_LARGE);
            assertThat(fixture.store.range(Caller.ANONYMOUS, first(0, by), memory))
                    .isEqualTo(new CommandResult.Range(
                            4, fixture.range(StoreFixture.single("key-newest")).pairs(), KEYS + 1, true));
        }
    }
}
