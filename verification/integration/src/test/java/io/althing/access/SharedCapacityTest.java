package io.althing.access;

import static io.althing.platform.CompetingTeams.BANK;
import static io.althing.platform.CompetingTeams.SHOP;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.kubernetes.nativeapi.SearchedObjects;
import io.althing.feature.kubernetes.state.ObjectContent;
import io.althing.feature.kubernetes.state.ObjectLinks;
import io.althing.feature.kubernetes.state.ObjectOperation;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisOperation;
import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisRights;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.tasks.state.PoolIds;
import io.althing.feature.tasks.state.TaskModule;
import io.althing.feature.tasks.state.TaskOperation;
import io.althing.feature.tasks.state.TaskTables;
import io.althing.feature.transactions.TransactionsFeature;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.node.StorageQuota;
import io.althing.node.WriteAdmission;
import io.althing.platform.CompetingTeams;
import io.althing.platform.feature.Features;
import io.althing.platform.search.NameSource;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.Store;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.GrowthLimit;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPools;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The team `shop` fills the shared limits of the replicated state, and `bank` is still served.
class SharedCapacityTest {
    private static final Caller ROOT = Caller.of("root");

    private final Store store = Store.open(new MemoryDirectory().open(), Features.stateMachines());
    private long index;
    private long skippedMillis;

    @BeforeEach
    void addTeams() {
        CompetingTeams.commands().forEach(this::apply);
    }

    private CommandResult apply(Command command) {
        CommandResult result = store.apply(1, ++index, 1_000 + index + skippedMillis, List.of(command))
                .getFirst();
        store.publish();
        assertThat(result).isNotInstanceOf(CommandResult.Failed.class);
        return result;
    }

    /// Returns true if an operation is applied, and false if a limit refuses it.
    private <O> boolean send(Caller caller, TypedStateMachine<O> machine, O operation) {
        var response = ((CommandResult.ModuleResult) apply(machine.command(caller, operation))).response();
        if (response.isRefusal()) {
            Refusal.Reason reason = response instanceof RegistryResponse.Refused refused
                    ? refused.reason()
                    : ((Refusal) response).reason();
            assertThat(reason.kind()).as("%s", response).isEqualTo(Refusal.Kind.RESOURCE_EXHAUSTED);
        }
        return !response.isRefusal();
    }

    /// Checks that `shop` gets an expected number of items, and that `bank` then still gets one.
    private static void assertShared(int expected, BiPredicate<Caller, Integer> add) {
        assertThat(IntStream.rangeClosed(0, expected)
                        .takeWhile(i -> add.test(SHOP, i))
                        .count())
                .isEqualTo(expected);
        assertThat(add.test(BANK, expected + 1)).as("bank is served").isTrue();
    }

    private static String name(Caller caller, int number) {
        return caller.user() + "-" + number;
    }

    private boolean tasks(Caller caller, TaskOperation operation) {
        return send(caller, TaskModule.MACHINE, operation);
    }

    private long session(Caller caller, String pool) {
        long id = index;
        apply(Command.GrantLease.ofSeconds(id, 600).onBehalfOf(caller));
        tasks(caller, new TaskOperation.Open(id, 600_000, "secret", pool));
        return id;
    }

    private boolean startJob(Caller caller, int number) {
        String pool = name(caller, number);
        return tasks(
                caller,
                new TaskOperation.StartJob(
                        session(caller, pool), new TaskTables.Program("", List.of(), new TreeMap<>()), pool));
    }

    /// Starts the job 1 for `bank`, and the jobs 2 to 5 for `shop`, each in its own pool.
    private void startJobs() {
        IntStream.rangeClosed(1, 5).forEach(job -> startJob(job == 1 ? BANK : SHOP, job));
    }

    private static int jobOf(Caller caller, int number) {
        return caller.equals(BANK) ? 1 : 2 + number % 4;
    }

    private boolean createActor(Caller caller, int number, int bytes) {
        int job = jobOf(caller, number);
        var spec = new TaskTables.ActorSpec(
                job, "", "", "", false, "", "", new TreeMap<>(), "", -1, 0, 0, -1, name(caller, job));
        return tasks(caller, new TaskOperation.CreateActor(name(caller, number), spec, Bytes.wrap(new byte[bytes])));
    }

    private boolean createAndStopActor(Caller caller, int number) {
        return createActor(caller, number, 0)
                && tasks(
                        caller,
                        new TaskOperation.StopActor(
                                name(caller, number), 0, false, "", name(caller, jobOf(caller, number))))
                && (number % 50 != 49 || tasks(ROOT, new TaskOperation.Place()));
    }

    @Test
    void allPoolsOfATeamHaveOneShareOfTheJobsAndNodes() {
        assertShared(50, this::startJob);
        var offer = new TaskTables.Offer("", "", "", new TreeMap<>(), new TreeMap<>());
        assertShared(
                100,
                (caller, i) -> tasks(
                        caller,
                        new TaskOperation.RegisterNode(
                                session(caller, name(caller, i)), name(caller, i), offer, name(caller, i))));
    }

    @Test
    void allPoolsOfATeamHaveOneShareOfTheActorsAndGroups() {
        startJobs();
        assertShared(1_000, (caller, i) -> createActor(caller, i, 0));
        var bundles = List.of(new TaskTables.Bundle(new TreeMap<>()));
        assertShared(50, (caller, i) -> {
            int job = jobOf(caller, i);
            var spec = new TaskTables.GroupSpec(job, "", "", TaskTables.Strategy.PACK, bundles, name(caller, job));
            return tasks(caller, new TaskOperation.CreateGroup(name(caller, i), spec));
        });
    }

    @Test
    void groupsThatFitNowhereDoNotDelayThePlacementsOfAnotherTeam() {
        startJobs();
        var offer = new TaskTables.Offer("", "", "", new TreeMap<>(), new TreeMap<>());
        for (int i = 0; i <= 100; i++) {
            Caller caller = i == 100 ? BANK : SHOP;
            String pool = name(caller, jobOf(caller, 0));
            tasks(caller, new TaskOperation.RegisterNode(session(caller, pool), name(caller, i), offer, pool));
        }
        // Only the last group of shop and the group of bank need no processor.
        for (int i = 0; i <= 50; i++) {
            Caller caller = i == 50 ? BANK : SHOP;
            int job = jobOf(caller, 0);
            var bundles =
                    Collections.nCopies(64, new TaskTables.Bundle(new TreeMap<>(Map.of("CPU", i < 49 ? 1L : 0L))));
            var spec = new TaskTables.GroupSpec(job, "", "", TaskTables.Strategy.PACK, bundles, name(caller, job));
            tasks(caller, new TaskOperation.CreateGroup(name(caller, i), spec));
        }
        long stepsOfWholeSearch = 49 * 2 * 100 * 64;
        for (String placed : List.of(name(BANK, 50), name(SHOP, 49))) {
            var result =
                    (CommandResult.ModuleResult) apply(TaskModule.MACHINE.command(ROOT, new TaskOperation.Place()));

            assertThat(((TaskModule.Placed) result.response()).steps()).isLessThan(stepsOfWholeSearch / 2);
            assertThat(TaskTables.GROUPS.all().rows(store.keys(TaskModule.NUMBER), 1_000))
                    .filteredOn(row ->
                            PoolIds.shown(row.key(), row.value().spec().pool()).equals(placed))
                    .singleElement()
                    .matches(row -> row.value().isPlaced());
            skippedMillis += 2_000;
        }
    }

    @Test
    @Tag("thorough")
    void onlyTheTeamWithManyRowLocksLosesDetails() {
        for (int i = 0; i < 210; i++) {
            Caller caller = i == 0 ? BANK : SHOP;
            String id = name(caller, i);
            var locks =
                    IntStream.range(0, 1_000).mapToObj(row -> id + ":" + row).toList();
            var begin = new TransactionOperation.Begin(
                    id, TransactionKind.AT, id, 60_000, new RetryPolicy(1, 20, 3, 0), null, List.of(), false);
            var add = new TransactionOperation.AddBranch(
                    id, new BranchSpec("a", List.of(), null, null, Bytes.EMPTY, locks));
            send(
                    caller,
                    TransactionsModule.MACHINE,
                    TransactionRequest.of(List.of(begin, add, new TransactionOperation.Decide(id, true, ""))));
        }
        Supplier<TransactionReader> reader = () -> new TransactionReader(store.keys(TransactionsModule.NUMBER));
        assertThat(reader.get().runDueMillis(3_600_000)).isZero();
        for (int i = 0; i < 20; i++) {
            send(
                    ROOT,
                    TransactionsModule.MACHINE,
                    TransactionRequest.of(List.of(new TransactionOperation.RunDue(3_600_000))));
        }

        assertThat(reader.get().runDueMillis(3_600_000)).isPositive();
        assertThat(reader.get().branches(name(BANK, 0))).hasSize(1);
    }

    @Test
    void aTeamGetsHalfOfTheSpaceForConstructorArguments() {
        startJobs();
        assertShared(128, (caller, i) -> createActor(caller, i, 64 << 10));
    }

    @Test
    void aDeadActorStaysListedWhileManyOfAnotherTeamDie() {
        startJobs();
        createAndStopActor(BANK, 0);
        IntStream.range(0, 300).forEach(i -> createAndStopActor(SHOP, i));

        assertThat(TaskTables.ACTORS.all().rows(store.keys(TaskModule.NUMBER), 1_000))
                .map(row -> PoolIds.shown(row.key(), row.value().spec().pool()))
                .hasSize(200)
                .contains(name(BANK, 0));
    }

    @Test
    @Tag("thorough")
    void aTeamGetsHalfOfTheRecognisedIds() {
        startJobs();
        assertShared(20_200, this::createAndStopActor);
    }

    @Test
    void anEventOfConsulOutlastsAFloodOfAnotherTeam() {
        for (int i = 0; i < 300; i++) {
            Caller caller = i == 0 ? BANK : SHOP;
            send(
                    caller,
                    ConsulModule.MACHINE,
                    new ConsulRequest.FireEvent(i, name(caller, i), Bytes.EMPTY, "", "", ""));
        }

        assertThat(new ConsulView(store.keys(ConsulModule.NUMBER)).events())
                .hasSize(256)
                .first()
                .asString()
                .contains(name(BANK, 0));
    }

    @Test
    void aLuaScriptOutlastsAFloodOfAnotherTeam() {
        for (int i = 0; i < 1_010; i++) {
            var words = new RedisWords(
                    Stream.of("script", "load", "return " + i).map(Bytes::utf8).toList());
            send(i == 0 ? BANK : SHOP, RedisModule.MACHINE, RedisOperation.Execute.of(0, words, RedisRights.ALL));
        }

        assertThat(RedisTables.SCRIPTS.all().values(store.keys(RedisModule.NUMBER), 2_000))
                .hasSize(1_000)
                .anyMatch(script -> script.source().equals(Bytes.utf8("return 0")));
    }

    @Test
    void aFinishedTransactionKeepsItsDetailsBesideAFloodOfAnotherTeam() {
        for (int i = 0; i < 100; i++) {
            Caller caller = i == 0 ? BANK : SHOP;
            var begin = new TransactionOperation.Begin(
                    name(caller, i),
                    TransactionKind.SAGA,
                    name(caller, 0),
                    60_000,
                    new RetryPolicy(1, 20, 3, 0),
                    null,
                    List.of(),
                    true);
            send(caller, TransactionsModule.MACHINE, TransactionRequest.of(List.of(begin)));
        }
        send(
                ROOT,
                TransactionsModule.MACHINE,
                TransactionRequest.of(List.of(new TransactionOperation.RunDue(3_600_000, 10))));

        assertThat(new TransactionReader(store.keys(TransactionsModule.NUMBER)).ids(""))
                .hasSize(10)
                .contains(name(BANK, 0));
    }

    private boolean messaging(Caller caller, MessagingOperation operation) {
        return send(caller, MessagingModule.MACHINE, MessagingRequest.of(operation));
    }

    private boolean subscribe(Caller caller, int number) {
        return messaging(
                caller, new MessagingOperation.Take("news", name(caller, number), "", 1, 1, 1, false, 0, false));
    }

    @Test
    void theSubscriptionsOfATopicAreShared() {
        messaging(ROOT, new MessagingOperation.SaveTopic(Topic.of("news", TopicType.ANY), true));
        assertShared(1_750, this::subscribe);
    }

    @Test
    @Tag("extended")
    void theGroupsThatConsumersCreateAreLimitedForEachTeam() {
        assertShared(
                10_000,
                (caller, i) ->
                        messaging(caller, new MessagingOperation.UseGroup(ConsumerGroup.classic(name(caller, i)))));
    }

    @Test
    void aClusterWithoutTeamsKeepsItsCapacity() {
        apply(new AuthChange.AddRole("all").onBehalfOf(ROOT));
        apply(new AuthChange.GrantPermission(
                        "all", new RangePermission(RangePermission.Access.READ_WRITE, KeyRange.prefix(Bytes.EMPTY)))
                .onBehalfOf(ROOT));
        apply(new AuthChange.GrantRole(SHOP.user(), "all").onBehalfOf(ROOT));
        List.of("shop", "bank").forEach(team -> apply(new AuthChange.DeleteTeam(team).onBehalfOf(ROOT)));
        messaging(ROOT, new MessagingOperation.SaveTopic(Topic.of("news", TopicType.ANY), true));

        assertThat(IntStream.range(0, 2_001).allMatch(i -> subscribe(SHOP, i))).isTrue();
    }

    @Test
    @Tag("thorough")
    void theInstancesOfANodeAndTheChecksOfTheMembersAreShared() {
        var node = new Node("n", "", "127.0.0.1", new TreeMap<>(), new TreeMap<>());
        send(
                ROOT,
                RegistryModule.MACHINE,
                RegistryRequest.of(new RegistryOperation.PutNode(node, RegistryOperation.ANY)));
        assertShared(
                875,
                (caller, batch) -> registerHundred(caller, batch, name -> {
                    var instance = new Instance(
                            new InstanceId("n", name),
                            name,
                            "",
                            80,
                            List.of(),
                            new TreeMap<>(),
                            new TreeMap<>(),
                            1,
                            1,
                            false);
                    return new RegistryOperation.PutInstance(instance, InstanceState.UP, 0, RegistryOperation.ANY);
                }));
        var definition = new CheckDefinition(
                CheckKind.TCP,
                "192.0.2.1:1",
                new TreeMap<>(),
                Duration.ofSeconds(1),
                Duration.ZERO,
                1,
                1,
                1,
                Duration.ZERO,
                "");
        assertShared(
                875,
                (caller, batch) -> registerHundred(
                        caller,
                        caller.equals(SHOP) ? batch % 875 : batch,
                        name -> new RegistryOperation.PutCheck(
                                new Check(
                                        new CheckId("n", name + "-" + batch),
                                        "",
                                        name,
                                        Health.PASSING,
                                        "",
                                        "",
                                        definition),
                                RegistryOperation.ANY)));
    }

    private boolean registerHundred(Caller caller, int batch, Function<String, RegistryOperation> put) {
        var operations = IntStream.range(0, 100).mapToObj(i -> put.apply(name(caller, 100 * batch + i)));
        return send(caller, RegistryModule.MACHINE, RegistryRequest.of(operations.toArray(RegistryOperation[]::new)));
    }

    @Test
    void aTeamGetsOnlyAPartOfTheReserveOfFullDisks() {
        var admission = new WriteAdmission(StorageQuota.NONE, new MemoryPools().get(HeapShare.LEASES), store, 1);
        messaging(ROOT, new MessagingOperation.SaveTopic(Topic.of("news", TopicType.ANY), true));
        apply(new Command.RaiseAlarm(new MemberAlarm(1, MemberAlarm.Kind.DISK_FULL)));
        Function<Caller, CommandResult> addGroup = caller -> {
            var take = new MessagingOperation.Take("news", "g".repeat(180) + index, "", 1, 1, 1, false, 0, false);
            Command command = admission.limited(MessagingModule.MACHINE.command(caller, MessagingRequest.of(take)));
            CommandResult result = store.apply(1, ++index, List.of(command)).getFirst();
            store.publish();
            return result;
        };

        assertThat(Stream.generate(() -> addGroup.apply(SHOP)).limit(1_500))
                .last()
                .asString()
                .contains("NO_SPACE");

        assertThat(store.account(User.account("shop:team")).storedBytes).isBetween(1L << 20, 1_060_000L);
        addGroup.apply(BANK);
        assertThat(store.account(User.account("bank:team")).storedBytes).isPositive();
    }

    @Test
    @Tag("extended")
    void aTeamUnlocksInAFullRedisBesideTheMarkersOfAnother() {
        assertShared(8_750, (caller, i) -> {
            var words = new RedisWords(Stream.of("set", "redisson_unlock_latch:" + name(caller, i), "1", "px", "600000")
                    .map(Bytes::utf8)
                    .toList());
            Command command = RedisModule.MACHINE
                    .command(RedisOperation.Execute.of(0, words, RedisRights.ALL))
                    .limitedBy(GrowthLimit.FEATURE_FULL)
                    .onBehalfOf(caller);
            store.apply(1, ++index, 1_000 + index, List.of(command));
            store.publish();
            return RedisTables.KEYS.contains(
                    store.keys(RedisModule.NUMBER), RedisKey.of(0, words.from(1).getFirst()));
        });
    }

    @Test
    void aSearchSkipsTheObjectsAndTransactionsOfOtherTeams() {
        for (String namespace : List.of("bank", "bank-eu", "bank2", "shop")) {
            var secret = new StoredKey("", "secrets", namespace, "a");
            for (StoredKey key :
                    List.of(secret.ofNamespace(), secret, new StoredKey("batch", "jobs", namespace, "a"))) {
                var links = new ObjectLinks(key.path(), false, List.of(), List.of());
                var content = new ObjectContent("v1", Bytes.utf8("{}"), null, false, List.of(), links);
                send(
                        ROOT,
                        ObjectState.MACHINE,
                        new ObjectOperation.Put(key, new ObjectOperation.Condition(0, 0, 0), "root", content, 0, null));
            }
        }
        String random = UUID.nameUUIDFromBytes(new byte[1]).toString();
        for (Caller caller : List.of(BANK, SHOP)) {
            var begin = new TransactionOperation.Begin(
                    random + caller.user(),
                    TransactionKind.TCC,
                    name(caller, 0),
                    60_000,
                    new RetryPolicy(1, 20, 3, 0),
                    null,
                    List.of(),
                    false);
            send(caller, TransactionsModule.MACHINE, TransactionRequest.of(List.of(begin)));
        }

        assertThat(Stream.of(
                                SearchedObjects.SOURCE,
                                new TransactionsFeature().nameSources().getFirst())
                        .flatMap(source -> source.ofTeam().apply(new NameSource.Scope(store, BANK), "bank"))
                        .filter(name -> !name.equals(NameSource.SKIPPED))
                        .map(NameSource::text))
                .containsExactly(
                        "secrets/bank/a",
                        "secrets/bank-eu/a",
                        "jobs.batch/bank/a",
                        "jobs.batch/bank-eu/a",
                        random + BANK.user());
    }
}
