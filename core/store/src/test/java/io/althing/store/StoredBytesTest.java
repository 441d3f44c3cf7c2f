package io.althing.store;

import static io.althing.store.StoreFixture.putOf;
import static io.althing.store.StoreFixture.single;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.GrowthLimit;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.index.StoreOptions;
import io.althing.store.module.HistoryPolicy;
import io.althing.store.module.ScriptModule;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What is charged to users, and their limit of stored bytes.
class StoredBytesTest {
    private static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null);
    private static final ScriptModule FIRST = new ScriptModule(7, "first");
    private static final ScriptModule SECOND = new ScriptModule(9, "second");
    private static final StateMachineModules MODULES = StateMachineModules.of(FIRST, SECOND);
    /// The memory that counts for each key besides its content.
    private static final int KEY = 96;

    private static final List<String> USERS = List.of("ann", "bob");

    private final MemoryDirectory home = new MemoryDirectory();
    private Store store = Store.open(home.open(), MODULES, StoreOptions.TINY);
    private long index;

    @BeforeEach
    void addUsers() {
        apply(new AuthChange.AddUser("root", "hash"));
        apply(new AuthChange.GrantRole("root", "root"));
        apply(new AuthChange.AddRole("team"));
        apply(new AuthChange.GrantPermission("team", new RangePermission(RangePermission.Access.READ_WRITE, ALL)));
        for (String user : USERS) {
            apply(new AuthChange.AddUser(user, "hash"));
            apply(new AuthChange.GrantRole(user, "team"));
        }
        apply(new AuthChange.Enable(Bytes.utf8("key")));
    }

    private CommandResult apply(Command command) {
        var results = store.apply(1, ++index, List.of(command));
        store.publish();
        return results.getFirst();
    }

    private @Nullable Failure as(String user, Command command) {
        return apply(new Command.Authenticated(user, command)) instanceof CommandResult.Failed failed
                ? failed.failure()
                : null;
    }

    private void limit(String user, long bytes) {
        assertThat(as("root", new AuthChange.LimitUser(user, UserLimits.of(UserLimit.STORED_BYTES, bytes))))
                .isNull();
    }

    private void restart() {
        store.flush();
        store.close();
        store = Store.open(home.open(), MODULES, StoreOptions.TINY);
    }

    private long stored(String user) {
        return store.account(User.account(user)).storedBytes;
    }

    private static Command.DeleteRange deleteOf(String key) {
        return new Command.DeleteRange(single(key), false);
    }

    @Test
    void aRefusalBecauseOfOldVersionsIsCountedForTheUser() {
        assertThat(as("ann", FIRST.request("put a 1").limitedBy(GrowthLimit.USER_FULL)))
                .isEqualTo(Failure.STORED_BYTES_LIMIT);
        assertThat(store.account(User.account("ann")).refusals).isEqualTo(1);
    }

    @Test
    void aCommandBeyondTheLimitChangesNothingInAnyKeyspace() {

        limit("ann", 10 + 2 * KEY);
        assertThat(as("ann", putOf("a", "1234"))).isNull();
        assertThat(as("ann", SECOND.request("put b 1234")))
                .as("exactly the limit")
                .isNull();
        long revision = store.revision();

        for (Command each : List.of(
                putOf("c", ""),
                putOf("a", "12345"),
                FIRST.request("put c 1; timer t 1000"),
                new Command.Transaction(List.of(), List.of(deleteOf("a"), putOf("c", "12345")), List.of()),
                new Command.Batch(List.of(deleteOf("a"), SECOND.request("put c 12345"))))) {
            assertThat(as("ann", each)).as("%s", each).isEqualTo(Failure.STORED_BYTES_LIMIT);
        }

        assertThat(store.revision()).isEqualTo(revision);
        assertThat(store.leaseCount()).isZero();
        assertThat(store.liveBytes()).isEqualTo(10);
        assertThat(stored("ann")).isEqualTo(10 + 2 * KEY);
        assertThat(store.account(User.account("ann")).refusals).isEqualTo(5);
        assertThat(as("bob", putOf("c", "this user has no limit"))).isNull();
    }

    @Test
    void aCommandThatFreesSpaceIsAppliedAboveTheLimit() {

        as("ann", putOf("a", "123456789"));
        as("bob", putOf("b", "123456789"));
        limit("ann", 1);

        assertThat(as("ann", putOf("a", "987654321"))).as("the same size").isNull();
        assertThat(as("ann", putOf("b", "987654321"))).as("frees nothing").isEqualTo(Failure.STORED_BYTES_LIMIT);
        assertThat(as("ann", putOf("b", "1"))).isNull();
        assertThat(as("ann", deleteOf("a"))).isNull();

        assertThat(stored("ann")).isEqualTo(2 + KEY);
        assertThat(stored("bob")).isZero();
    }

    @Test
    void theEndOfALeaseGivesBytesBack() {

        as("ann", Command.GrantLease.ofSeconds(5, 60));
        as("ann", new Command.Put(Bytes.utf8("a"), Bytes.utf8("1"), 5, false, false, false));
        as("ann", FIRST.request("attach b 2 5"));
        assertThat(stored("ann")).isGreaterThan(4 + 2 * KEY + 256);

        apply(new Command.ExpireLeases(1, List.of(5L)));

        assertThat(stored("ann")).isZero();
    }

    @Test
    void theOwnValueWinsOverTheGreatestOfTheRolesAndRootHasNone() {

        as("root", new AuthChange.AddRole("large"));
        as("root", new AuthChange.AddRole("without"));
        as("root", new AuthChange.LimitRole("team", UserLimits.of(UserLimit.STORED_BYTES, 10)));
        as("root", new AuthChange.LimitRole("team", UserLimits.of(UserLimit.WATCHES, 3)));
        as("root", new AuthChange.LimitRole("large", UserLimits.of(UserLimit.STORED_BYTES, 20)));
        for (String role : List.of("team", "large", "without")) {
            List.of("ann", "bob", "root").forEach(user -> as("root", new AuthChange.GrantRole(user, role)));
        }
        limit("bob", 5);
        as("root", new AuthChange.ChangePassword("bob", "other"));
        assertThat(as("bob", new AuthChange.LimitUser("bob", UserLimits.of(UserLimit.STORED_BYTES, 0))))
                .isEqualTo(Failure.PERMISSION_DENIED);
        restart();

        var watches = UserLimits.of(UserLimit.WATCHES, 3);
        assertThat(store.auth().permissions("ann").limits())
                .isEqualTo(watches.with(UserLimits.of(UserLimit.STORED_BYTES, 20)));
        assertThat(store.auth().permissions("bob").limits())
                .isEqualTo(watches.with(UserLimits.of(UserLimit.STORED_BYTES, 5)));
        assertThat(store.auth().permissions("root").limits()).isEqualTo(UserLimits.NONE);
        limit("bob", 0);
        assertThat(store.auth().permissions("bob").limits().get(UserLimit.STORED_BYTES))
                .isEqualTo(20);
    }

    private record Charge(String user, int bytes) {}

    @Test
    void sumsAgreeWithAModelThroughSavepointsCheckpointsCompactionsAndRestarts() {

        var random = new Random(45);
        var model = new TreeMap<String, Charge>();
        for (int step = 0; step < 1_500; step++) {
            String user = List.of("ann", "bob", "root").get(random.nextInt(3));
            String key = "k" + random.nextInt(8);
            String value = "v".repeat(1 + random.nextInt(9));
            int keyspace = random.nextInt(3);
            ScriptModule module = keyspace == 1 ? FIRST : SECOND;
            if (random.nextInt(4) == 0) {
                as(user, keyspace == 0 ? deleteOf(key) : module.request("delete " + key));
                model.remove(keyspace + key);
            } else {
                String script = "put %s x; save; put other 1; delete %1$s; undo; put %1$s %s".formatted(key, value);
                as(user, keyspace == 0 ? putOf(key, value) : module.request(script));
                String payer = user.equals("root") ? model.getOrDefault(keyspace + key, new Charge("", 0)).user : user;
                model.put(keyspace + key, new Charge(payer, key.length() + value.length() + KEY));
            }
            disturb(random.nextInt(60));
            for (String each : USERS) {
                long expected = model.values().stream()
                        .filter(charge -> charge.user.equals(each))
                        .mapToLong(Charge::bytes)
                        .sum();
                assertThat(stored(each))
                        .as("%s at step %d of seed 45", each, step)
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void aHistoryThatIsLongerThanTheDefaultIsNotChargedToUsers() {
        StateMachineModule keeping = new StateMachineModule() {
            @Override
            public int number() {
                return FIRST.number();
            }

            @Override
            public String name() {
                return "keeping";
            }

            @Override
            public HistoryPolicy history() {
                return new HistoryPolicy(Duration.ofDays(1), 1 << 20);
            }

            @Override
            public ModuleResponse apply(Command.ModuleRequest request, Workspace keys) {
                return FIRST.apply(request, keys);
            }
        };
        for (ScriptModule module : List.of(FIRST, FIRST, SECOND, SECOND)) {
            assertThat(as("ann", module.request("put a 1"))).isNull();
        }
        long ofBoth = store.usage().limitedOldBytes(User.account("ann"));
        store.flush();
        store.close();
        store = Store.open(home.open(), StateMachineModules.of(keeping, SECOND), StoreOptions.TINY);

        assertThat(store.usage().limitedOldBytes(User.account("ann")))
                .isPositive()
                .isEqualTo(ofBoth / 2);
    }

    private void disturb(int choice) {
        if (choice == 0) {
            store.checkpointIndex();
        } else if (choice == 1) {
            apply(new Command.Compact(store.revision(), Command.Compact.ALL_KEYSPACES));
            while (store.maintenance().compactStep()) {
                // To the end.
            }
            assertThat(store.usage().all()).allMatch(usage -> usage.oldBytes() == 0);
            assertThat(USERS).allMatch(user -> store.usage().oldBytesOfAccount(User.account(user)) == 0);
        } else if (choice < 5) {
            restart();
        }
    }

    @Test
    void leasesAreCountedForTheirOwnerAlsoAfterARestart() {

        for (long id = 1; id <= 3; id++) {
            as("ann", Command.GrantLease.ofSeconds(id, 60));
        }
        as("ann", new Command.RevokeLease(2));
        assertThat(store.account(User.account("ann")).leases).isEqualTo(2);
        restart();
        assertThat(store.account(User.account("ann")).leases).isEqualTo(2);
        assertThat(store.account(User.account("bob")).leases).isZero();
    }

    @Test
    void aUserWithALimitCannotFillTheMemory() {

        long limit = 5_000;
        limit("ann", limit);
        as("bob", Command.GrantLease.ofSeconds(1, 60));
        as("bob", putOf("large", "x".repeat(1_000)));
        long before = store.memoryBytes();

        for (int i = 2; i < 200; i++) {
            as("ann", Command.GrantLease.ofSeconds(i, 60));
            as("ann", new Command.Put(Bytes.utf8("k" + i), Bytes.EMPTY, 2, false, false, false));
            as("ann", SECOND.request("put r" + i + " 1; attach t" + i + " 1 2"));
            as("ann", putOf("k" + i, ""));
        }

        assertThat(store.memoryBytes() - before).isLessThanOrEqualTo(stored("ann"));
        assertThat(stored("ann")).isBetween(limit - 100, limit);
        var many = new ArrayList<KeyOperation>(List.of(deleteOf("large")));
        IntStream.range(0, 50).forEach(i -> many.add(putOf("m" + i, "")));
        assertThat(as("ann", new Command.Transaction(List.of(), many, List.of())))
                .as("it frees values, and takes more memory")
                .isEqualTo(Failure.STORED_BYTES_LIMIT);
        long counted = stored("ann");
        restart();
        assertThat(stored("ann")).isEqualTo(counted);
    }

    @Test
    void theMemoryOfKeysAndLeasesCounts() {

        as("ann", putOf("a", "123"));
        as("ann", Command.GrantLease.ofSeconds(5, 60));
        assertThat(stored("ann")).isEqualTo(4 + KEY + 256);
        as("ann", deleteOf("a"));
        as("ann", new Command.RevokeLease(5));
        assertThat(stored("ann")).isZero();
    }

    @Test
    void theBytesOfAUserInOneKeyspaceAreKnownFromTheSecondLevelOn() {
        long ann = User.account("ann");
        as("ann", FIRST.request("put a 1"));
        store.checkpointIndex();
        restart();
        assertThat(store.usage().bytesOfAccount(ann, SECOND.number()))
                .as("an upper bound")
                .isEqualTo(KEY + 2);

        apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        as("ann", FIRST.request("put a 12"));
        store.checkpointIndex();
        as("ann", SECOND.request("put b 123"));
        limit("ann", 3 * KEY);
        assertThat(as("ann", SECOND.request("put c 1"))).isEqualTo(Failure.STORED_BYTES_LIMIT);
        for (int i = 0; i < 2; i++) {
            assertThat(store.usage().bytesOfAccount(ann, FIRST.number())).isEqualTo(KEY + 3);
            assertThat(store.usage().bytesOfAccount(ann, SECOND.number())).isEqualTo(KEY + 4);
            restart();
        }
    }
}
