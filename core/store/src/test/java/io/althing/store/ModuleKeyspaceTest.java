package io.althing.store;

import static io.althing.store.StoreFixture.putOf;
import static io.althing.store.StoreFixture.single;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.GrantedLease;
import io.althing.store.command.GrowthLimit;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.KeyspaceUsage;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.encoding.MetaRows;
import io.althing.store.engine.Column;
import io.althing.store.engine.Engine;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.index.StoreOptions;
import io.althing.store.module.ScriptModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.VersionCompactedException;
import io.althing.store.watch.StoreWatcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// Keyspaces of state machine modules beside clients' keys.
class ModuleKeyspaceTest {
    private static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null);
    private static final ScriptModule FIRST = new ScriptModule(7, "first");
    private static final ScriptModule SECOND = new ScriptModule(9, "second");
    private static final ScriptModule SMALL = new ScriptModule(11, "small");
    private static final StateMachineModules MODULES = StateMachineModules.of(FIRST, SECOND, SMALL);
    private static final List<ScriptModule> BOTH = List.of(FIRST, SECOND);

    private final MemoryDirectory home = new MemoryDirectory();
    private Store store = Store.open(home.open(), MODULES, StoreOptions.TINY);
    private long index;

    private CommandResult apply(Command command) {
        var commandResults = store.apply(1, ++index, List.of(command));
        store.publish();
        return commandResults.getFirst();
    }

    private void restart() {
        store.flush();
        store.close();
        store = Store.open(home.open(), MODULES, StoreOptions.TINY);
    }

    private void compact(long revision) {
        apply(new Command.Compact(revision, Command.Compact.ALL_KEYSPACES));
        while (store.maintenance().compactStep()) {
            // To the end.
        }
    }

    private static List<String> texts(List<KeyValue> pairs) {
        return pairs.stream().map(pair -> pair.key() + "=" + pair.value()).toList();
    }

    private List<String> pairs(ScriptModule module) {
        return texts(store.keys(module.number()).range(ALL, 100));
    }

    @ParameterizedTest
    @FieldSource("BOTH")
    void aModuleTakesBackItsOwnChanges(ScriptModule module) {
        apply(module.request("put a 1; put b 2"));

        apply(module.request("put c 3; save; put a 9; delete b; put c 9; timer t 1000; undo; put d 4"));
        assertThat(pairs(module)).containsExactly("a=1", "b=2", "c=3", "d=4");
        assertThat(store.leaseCount()).isZero();

        long revision = store.revision();
        apply(module.request("save; put a 9; undo; refuse"));
        assertThat(store.revision()).isEqualTo(revision);
        restart();
        assertThat(pairs(module)).containsExactly("a=1", "b=2", "c=3", "d=4");
    }

    @Test
    void modulesSeeTheTimeOfTheLogWhichNeverGoesBack() {
        apply(FIRST.request("time t"));
        assertThat(pairs(FIRST)).as("the log has no time yet").containsExactly("t=0");
        for (long timeMillis : List.of(1_000, 900, 0)) {
            store.apply(1, ++index, timeMillis, List.of(FIRST.request("time t")));
            store.publish();
            assertThat(pairs(FIRST)).containsExactly("t=1000");
            restart();
        }
        assertThat(store.applied().timeMillis()).isEqualTo(1_000);
    }

    @ParameterizedTest
    @FieldSource("BOTH")
    void keepsVersionsThroughCompactionAndRestart(ScriptModule module) {
        apply(module.request("put a 1; put b 2; put c 3"));
        apply(putOf("a", "client"));
        apply(module.request("put a 4; delete b; put d 5; delete d"));
        apply(module.request("put a 5; put a 6"));
        var before = store.keys(module.number()).range(ALL, 100);

        assertThat(pairs(module)).containsExactly("a=6", "c=3");
        assertThat(before.getFirst()).isEqualTo(new KeyValue(Bytes.utf8("a"), 2, 5, 3, Bytes.utf8("6"), 0));
        assertThat(store.keys(module.number()).get(Bytes.utf8("b"))).isNull();
        assertThat(store.keys(module.number()).count(ALL)).isEqualTo(2);
        restart();
        assertThat(store.keys(module.number()).range(ALL, 100)).isEqualTo(before);
        store.checkpointIndex();
        apply(module.request("delete c; put e 7"));
        compact(store.revision());
        restart();
        assertThat(pairs(module)).containsExactly("a=6", "e=7");
        assertThat(store.liveBytes()).isEqualTo(2 + 2 + "aclient".length());
    }

    /// Before publication, too: the next request of the same entry sees it.
    @ParameterizedTest
    @FieldSource("BOTH")
    void readsWhatIsNotPublished(ScriptModule module) {
        var commandResults = store.apply(
                1, ++index, List.of(module.request("put a 1"), putOf("x", "1"), module.request("put b 2; put a 3")));

        assertThat(commandResults).extracting(CommandResult::revision).containsExactly(2L, 3L, 4L);
        assertThat(store.keys(module.number()).count(ALL)).isZero();
        store.publish();
        assertThat(pairs(module)).containsExactly("a=3", "b=2");
    }

    @Test
    void oneLeaseEndsItsKeysOfAllKeyspacesInOneRevision() {
        apply(new Command.GrantLease(5, Duration.ofMillis(1_500)));
        apply(new Command.Put(Bytes.utf8("client"), Bytes.EMPTY, 5, false, false, false));
        apply(FIRST.request("attach a 1 5; put b 2"));
        apply(SECOND.request("attach c 3 5"));
        restart();
        assertThat(store.lease(5)).isEqualTo(new GrantedLease(5, Duration.ofMillis(1_500), ""));
        assertThat(store.keys(FIRST.number()).leaseKeys(5)).containsExactly(Bytes.utf8("a"));
        long before = store.revision();

        apply(new Command.ExpireLeases(1, List.of(5L)));

        assertThat(store.revision()).isEqualTo(before + 1);
        assertThat(store.range(RangeQuery.of(single("client"))))
                .isInstanceOfSatisfying(
                        CommandResult.Range.class,
                        range -> assertThat(range.pairs()).isEmpty());
        assertThat(pairs(FIRST)).containsExactly("b=2", "ended=expired [a]");
        assertThat(pairs(SECOND)).containsExactly("ended=expired [c]");
    }

    @Test
    void clientsCannotUseTheLeaseOfAModule() {
        apply(SECOND.request("timer late 1000"));
        apply(Command.GrantLease.ofSeconds(7, 60));
        for (int run = 0; run < 2; run++) {
            var keys = store.keys(SECOND.number());
            var timers = keys.range(ALL, 2);
            long late = Long.parseLong(timers.getLast().value().toString());
            assertThat(keys.hasLease(late)).isTrue();
            assertThat(keys.hasClientLease(late)).isFalse();
            assertThat(keys.hasClientLease(7)).isTrue();
            assertThat(keys.hasClientLease(8)).as("does not exist").isFalse();
            var put = new Command.Put(Bytes.utf8("a"), Bytes.EMPTY, late, false, false, false);
            assertThat(apply(put)).isInstanceOf(CommandResult.Failed.class);
            restart();
        }
    }

    @Test
    void aModuleEndsALeaseThatOthersUse() {
        apply(SECOND.request("timer mine 2500"));
        long timer = store.takeModuleLeases().getFirst();
        assertThat(store.lease(timer)).isEqualTo(new GrantedLease(timer, Duration.ofMillis(2_500), "root"));
        apply(FIRST.request("attach a 1 " + timer));

        apply(SECOND.request("end " + timer));

        assertThat(store.lease(timer)).isNull();
        assertThat(store.takeModuleLeases()).containsExactly(timer);
        assertThat(pairs(FIRST)).containsExactly("ended=revoked [a]");
    }

    @Test
    void aBatchIsOneRevision() {
        apply(new Command.GrantLease(5, Duration.ofSeconds(9)));
        var result = (CommandResult.Batch) apply(new Command.Batch(
                List.of(putOf("x", "1"), FIRST.request("put a 1"), SECOND.request("attach b 2 5"), putOf("x", "2"))));

        assertThat(result.isRefusal()).isFalse();
        assertThat(result.commandResults()).hasSize(4);
        assertThat(result.revision()).isEqualTo(store.revision()).isEqualTo(2);
        assertThat(pairs(FIRST)).containsExactly("a=1");
        assertThat(pairs(SECOND)).containsExactly("b=2");
        restart();
        assertThat(pairs(SECOND)).containsExactly("b=2");
    }

    @Test
    void aBatchWithARefusalChangesNothing() {
        apply(new Command.GrantLease(5, Duration.ofSeconds(9)));
        apply(FIRST.request("attach a 1 5"));
        apply(putOf("x", "1"));
        var twin = twin();
        var refusing = List.of(
                SECOND.request("refuse"),
                new Command.Put(Bytes.utf8("x"), Bytes.EMPTY, 99, false, false, false),
                new Command.Transaction(
                        List.of(new KeyCondition(
                                single("none"),
                                KeyCondition.Target.VERSION,
                                KeyCondition.Relation.GREATER,
                                0,
                                Bytes.EMPTY)),
                        List.of(),
                        List.of()));
        for (Command refused : refusing) {
            var commands = new ArrayList<Command>(
                    List.of(putOf("x", "2"), putOf("y", "2"), FIRST.request("end 5; timer t 10; put b 2")));
            commands.add(refused);
            commands.add(putOf("z", "2"));

            var result = (CommandResult.Batch) apply(new Command.Batch(commands));

            assertThat(result.refused()).isEqualTo(3);
            assertThat(result.commandResults()).hasSize(1);
            twin.apply(1, index, List.of());
            twin.publish();
        }
        assertThat(store.applied()).usingRecursiveComparison().isEqualTo(twin.applied());
        assertThat(store.leases()).isEqualTo(twin.leases());
        assertThat(store.takeModuleLeases()).isEmpty();
        assertThat(pairs(FIRST)).containsExactly("a=1");
        assertThat(store.liveBytes()).isEqualTo(twin.liveBytes());
        apply(new Command.RevokeLease(5));
        assertThat(pairs(FIRST)).containsExactly("ended=revoked [a]");
    }

    /// Returns a store with the same log so far.
    private Store twin() {
        var other = Store.open(new MemoryDirectory().open(), MODULES);
        other.apply(1, 1, List.of(new Command.GrantLease(5, Duration.ofSeconds(9))));
        other.apply(1, 2, List.of(FIRST.request("attach a 1 5")));
        other.apply(1, 3, List.of(putOf("x", "1")));
        other.publish();
        assertThat(other.stateHash()).isEqualTo(store.stateHash());
        return other;
    }

    @Test
    void aBatchHasOneRequestToAModule() {
        assertThatThrownBy(() -> new Command.Batch(List.of(FIRST.request("put a 1"), FIRST.request("put b 1"))))
                .hasMessageContaining("two requests to state machine module 7");
        assertThatThrownBy(() -> new Command.Batch(List.of(new Command.RevokeLease(5))))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aFullFeatureRefusesOnlyGrowth() {
        apply(SMALL.request("put a 1234; put b 1"));

        assertThat(limited(GrowthLimit.FEATURE_FULL, "timer t 10; put c 1")).isEqualTo(Failure.FEATURE_FULL);
        assertThat(limited(GrowthLimit.FEATURE_FULL, "put a " + "x".repeat(300)))
                .isEqualTo(Failure.FEATURE_FULL);
        assertThat(limited(GrowthLimit.FEATURE_OVERFULL, "put a 12345")).isEqualTo(Failure.FEATURE_FULL);
        assertThat(limited(GrowthLimit.USER_FULL, "put c 1")).isEqualTo(Failure.STORED_BYTES_LIMIT);
        assertThat(limited(GrowthLimit.LEASES_FULL, "timer t 10")).isEqualTo(Failure.TOO_MANY_LEASES);
        assertThat(pairs(SMALL)).containsExactly("a=1234", "b=1");
        assertThat(store.leaseCount()).isZero();

        assertThat(limited(GrowthLimit.FEATURE_OVERFULL, "put a 4321")).isNull();
        assertThat(limited(GrowthLimit.FEATURE_FULL, "put a 54321")).isNull();
        assertThat(limited(GrowthLimit.FEATURE_FULL, "delete b; put c 1")).isNull();
        assertThat(limited(GrowthLimit.LEASES_FULL, "put d 1")).isNull();
        assertThat(pairs(SMALL)).containsExactly("a=54321", "c=1", "d=1");
    }

    private @Nullable Failure limited(GrowthLimit limit, String script) {
        return apply(SMALL.request(script).limitedBy(limit)) instanceof CommandResult.Failed failed
                ? failed.failure()
                : null;
    }

    @Test
    void theAlarmOfEtcdsQuotaDoesNotAffectModules() {
        apply(new Command.RaiseAlarm(new MemberAlarm(1, MemberAlarm.Kind.QUOTA_FULL)));

        assertThat(limited(GrowthLimit.NONE, "put a 1")).isNull();
        assertThat(apply(putOf("a", "1"))).isInstanceOf(CommandResult.Failed.class);
    }

    @Test
    void fullDisksRefuseOnlyGrowth() {
        apply(SMALL.request("put a 1"));
        apply(new Command.RaiseAlarm(new MemberAlarm(1, MemberAlarm.Kind.DISK_FULL)));

        assertThat(limited(GrowthLimit.NONE, "put b 1")).isEqualTo(Failure.NO_SPACE);
        assertThat(limited(GrowthLimit.NONE, "put a 2")).isNull();
    }

    @Test
    void eachKeyspaceHasItsOwnHistory() {
        for (String value : List.of("1", "2")) {
            apply(FIRST.request("put a " + value));
            apply(SECOND.request("put a " + value));
            apply(putOf("a", value));
        }
        long oldBytes = store.usage().ofClients().oldBytes();

        apply(new Command.Compact(store.revision(), FIRST.number()));
        restart();
        assertThat(store.maintenance().compactStep()).isFalse();
        restart();

        assertThat(store.watches(FIRST.number())
                        .open(ALL, 1, true, true, false, () -> {})
                        .poll(1_000))
                .isInstanceOf(StoreWatcher.PollResult.Compacted.class);
        assertThat(events(store.watches(SECOND.number()).open(ALL, 1, true, true, false, () -> {})))
                .containsExactly("3 a=1", "6 a=2");
        assertThat(events(store.watches().open(ALL, 1, true, true, false, () -> {})))
                .containsExactly("4 a=1", "7 a=2");
        assertThat(store.usage().all()).extracting(KeyspaceUsage::oldBytes).containsExactly(oldBytes, 0L, oldBytes, 0L);

        apply(new Command.Compact(store.revision()));
        assertThat(store.maintenance().compactStep()).isFalse();
        assertThat(store.usage().all()).extracting(KeyspaceUsage::oldBytes).containsExactly(0L, 0L, oldBytes, 0L);
        assertThat(store.compactedRevision(SECOND.number())).isEqualTo(-1);
    }

    @Test
    void watchesBeginAtAnyRevision() {
        apply(FIRST.request("put a 1"));
        apply(SECOND.request("put a 2"));
        apply(FIRST.request("delete a; put b 3"));
        restart();

        var watcher = store.watches(FIRST.number()).open(ALL, 1, true, true, true, () -> {});

        assertThat(events(watcher)).containsExactly("2 a=1", "4 a=null", "4 b=3");
        apply(SECOND.request("put c 4"));
        apply(FIRST.request("put b 5"));
        assertThat(events(watcher)).containsExactly("6 b=5");
        compact(store.revision());
        var late = store.watches(FIRST.number()).open(ALL, 2, true, true, true, () -> {});
        assertThat(late.poll(1_000)).isInstanceOf(StoreWatcher.PollResult.Compacted.class);
    }

    private static List<String> events(StoreWatcher watcher) {
        var events = new ArrayList<String>();
        while (watcher.poll(1_000) instanceof StoreWatcher.PollResult.Events some) {
            some.keyEvents()
                    .forEach(event -> events.add(event.pair().modRevision() + " "
                            + event.pair().key() + "="
                            + (event.isDelete() ? null : event.pair().value())));
        }
        return events;
    }

    @Test
    void aSnapshotBringsTheCurrentStateOfModules() throws Exception {
        apply(FIRST.request("put a 1; put b 1"));
        apply(putOf("x", "1"));
        apply(FIRST.request("put a 2; delete b"));
        var engine = new MemoryDirectory().open();
        var importer = new StoreImporter(engine);
        try (var snapshot = store.snapshot()) {
            assertThat(snapshot.modules()).containsExactly(7, 9, 11);
            snapshot.versions(KeyspaceId.CLIENTS, importer::version);
            snapshot.versions(FIRST.number(), (pair, isDelete) -> importer.version(FIRST.number(), pair, isDelete));
            importer.finish(1, index, store.revision(), -1, new byte[0]);
        }

        try (var copy = Store.open(engine, MODULES)) {
            assertThat(copy.keys(FIRST.number()).range(ALL, 9))
                    .isEqualTo(store.keys(FIRST.number()).range(ALL, 9));
            assertThat(copy.hash(0)).isEqualTo(store.hash(0));
            assertThat(copy.compactedRevision(FIRST.number())).isEqualTo(store.revision());
            assertThat(copy.usage().all()).isEqualTo(store.usage().all());
            assertThat(copy.maintenance().compactStep()).isFalse();
            assertThat(copy.usage().of(FIRST.number()).oldBytes()).isZero();
        }
    }

    @Test
    void aViewOnDiskIsReplacedOnceItsVersionsAreCompacted() {
        apply(FIRST.request("put a 1"));
        // Empties the cache of versions.
        restart();
        var old = store.keys(FIRST.number());
        apply(FIRST.request("put a 2"));
        compact(store.revision());

        assertThatThrownBy(() -> old.get(Bytes.utf8("a"))).isInstanceOf(VersionCompactedException.class);
        List<String> pairs = store.read(FIRST.number(), keys -> texts(keys.range(ALL, 1)));
        assertThat(pairs).containsExactly("a=2");
    }

    @Test
    void dataOfAMissingModuleIsNotIgnored() {
        apply(FIRST.request("put a 1"));
        store.flush();
        store.close();

        assertThatThrownBy(() -> Store.open(home.open(), StateMachineModules.of(SECOND)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("state machine module 7")
                .hasMessageContaining("class path");
        store = Store.open(home.open(), MODULES, StoreOptions.TINY);
        assertThatThrownBy(() -> store.keys(8)).hasMessageContaining("state machine module 8");
    }

    @Test
    void timersGetTheFreeIdsInOrder() {
        apply(SECOND.request("timer t 1000"));
        long first = Long.parseLong(pairs(SECOND).getFirst().substring("t=".length())) + 1024;
        var taken = List.of(first + 1, first + 2, first + 40);
        taken.forEach(id -> apply(Command.GrantLease.ofSeconds(id, 10)));

        apply(SECOND.request(
                IntStream.range(10, 60).mapToObj(i -> "timer a" + i + " 1000").collect(Collectors.joining(";"))));

        assertThat(store.keys(SECOND.number()).range(ALL, 50))
                .extracting(pair -> Long.valueOf(pair.value().toString()))
                .isEqualTo(LongStream.range(first, first + 53)
                        .boxed()
                        .filter(id -> !taken.contains(id))
                        .toList());
    }

    @Test
    void aStoreOfAnEarlierBuildIsRefused() {
        apply(FIRST.request("put a 1"));
        store.flush();
        store.close();
        try (Engine engine = home.open()) {
            byte[] row = Objects.requireNonNull(engine.get(Column.META, MetaRows.stateKey()))
                    .clone();
            row[0] = 2;
            var batch = engine.newBatch();
            batch.put(Column.META, MetaRows.stateKey(), row);
            engine.write(batch);
            assertThatThrownBy(() -> Store.open(engine, MODULES))
                    .hasMessageContaining("another build of Althing, in format 2");
        }
    }
}
