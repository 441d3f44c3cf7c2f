package io.althing.platform;

import io.althing.node.ClusterHealth;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.StorageQuota;
import io.althing.node.condition.MemberCondition;
import io.althing.node.metrics.NodeMetrics;
import io.althing.platform.feature.Features;
import io.althing.raft.RaftRole;
import io.althing.store.Store;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.GrantedLease;
import io.althing.store.command.MembershipChange;
import io.althing.store.command.MemoryBudget;
import io.althing.store.command.RangePageQuery;
import io.althing.store.command.RangeQuery;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.index.StoreOptions;
import io.althing.store.module.StateMachineModules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A member without peers: one thread applies to a real store and responds. Leases stay until they
/// are revoked; their time does not pass.
public final class SoloMember implements Member, AutoCloseable {
    private final NodeMetrics nodeMetrics = new NodeMetrics(0);
    private final MemberCondition condition = new MemberCondition();
    public static final long ID = 7;
    public static final long CLUSTER_ID = 77;
    public static final long TERM = 3;
    public static final long ELECTION_TIMEOUT_MILLIS = 100;

    /// Options with which every read of a key goes to the engine.
    public static final StoreOptions WITHOUT_CACHE = new StoreOptions(0, 4, 1, 60_000);

    private final StallableReads stallableReads = new StallableReads();
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final Store store;
    private final AtomicLong lastId = new AtomicLong(1000);

    /// For temporary files of protocols.
    public final Path temporary = temporary();

    /// The number of commands that went through the log.
    public final AtomicLong logged = new AtomicLong();

    /// The number of linearizable reads.
    public final AtomicLong confirmed = new AtomicLong();

    /// The number of leases that were to be renewed.
    public final AtomicLong renewals = new AtomicLong();

    /// The number of pages of ranges that were read.
    public final AtomicLong pieces = new AtomicLong();

    public volatile long leaderId = ID;

    public volatile InstantSource clock = InstantSource.system();

    public volatile boolean isLearner;

    public volatile boolean isCaughtUp = true;

    /// Whether compacted versions stay until the test removes them.
    public volatile boolean isCompactionHeld;

    /// The reason why requests that need a quorum fail; null if they succeed.
    public volatile Outcome.@Nullable Reason trouble;

    public SoloMember() {
        this(Features.stateMachines());
    }

    public SoloMember(StateMachineModules modules) {
        this(modules, StoreOptions.DEFAULT);
    }

    public SoloMember(StateMachineModules modules, StoreOptions options) {
        var engine = new MemoryDirectory().open();
        store = Store.open(options.cacheBytes() == 0 ? stallableReads.around(engine) : engine, modules, options);
        store.apply(TERM, 1, List.of(new Command.CheckState()));
        store.publish();
    }

    private static Path temporary() {
        try {
            return Files.createTempDirectory("protocol");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public StorageQuota quota() {
        return StorageQuota.NONE;
    }

    @Override
    public void write(Command command, Consumer<Outcome<CommandResult>> reply) {
        onThread(reply, () -> apply(command));
    }

    @Override
    public void write(List<Command> commands, Consumer<Outcome<List<CommandResult>>> reply) {
        onThread(reply, () -> apply(commands));
    }

    @Override
    public void writeDeferred(Command command, Consumer<Outcome<CommandResult>> reply) {
        write(command, reply);
    }

    @Override
    public void changeMembers(Caller caller, MembershipChange command, Consumer<Outcome<CommandResult>> reply) {
        write(command.onBehalfOf(caller), reply);
    }

    @Override
    public boolean isLearner() {
        return isLearner;
    }

    private CommandResult apply(Command command) {
        return apply(List.of(command)).getFirst();
    }

    private List<CommandResult> apply(List<Command> commands) {
        long index = logged.incrementAndGet() + 1;
        List<CommandResult> commandResults =
                store.apply(TERM, index, clusterClock().millis(), commands);
        store.publish();
        while (!isCompactionHeld && store.maintenance().compactStep()) {
            // A step at a time.
        }
        return commandResults;
    }

    private interface Answer<T> {
        T get();
    }

    private <T> void onThread(Consumer<Outcome<T>> reply, Answer<T> answer) {
        Outcome.Reason reason = trouble;
        if (reason != null) {
            reply.accept(new Outcome.Unavailable<>(reason, false));
            return;
        }
        thread.execute(() -> reply.accept(new Outcome.Answered<>(answer.get())));
    }

    /// Stalls the next read from the engine that the class with this simple name causes. The
    /// member must have been created [#WITHOUT_CACHE].
    public StallableReads.Stall stallReadOf(String caller) {
        return stallableReads.stallNext(caller);
    }

    /// Blocks the thread until the returned permit is released.
    public Semaphore block() {
        Semaphore permit = new Semaphore(0);
        thread.execute(permit::acquireUninterruptibly);
        return permit;
    }

    @Override
    public void read(
            Caller caller, RangeQuery query, MemoryBudget memoryBudget, Consumer<Outcome<CommandResult>> reply) {
        linearizable(reply, store -> store.range(caller, query, memoryBudget));
    }

    @Override
    public void readLocal(
            Caller caller, RangeQuery query, MemoryBudget memoryBudget, Consumer<Outcome<CommandResult>> reply) {
        thread.execute(() -> reply.accept(new Outcome.Answered<>(store.range(caller, query, memoryBudget))));
    }

    @Override
    public void read(
            Caller caller,
            Command.Transaction transaction,
            MemoryBudget memoryBudget,
            Consumer<Outcome<CommandResult>> reply) {
        linearizable(reply, store -> store.read(caller, transaction, memoryBudget));
    }

    @Override
    public void readLocal(
            Caller caller,
            Command.Transaction transaction,
            MemoryBudget memoryBudget,
            Consumer<Outcome<CommandResult>> reply) {
        thread.execute(() -> reply.accept(new Outcome.Answered<>(store.read(caller, transaction, memoryBudget))));
    }

    @Override
    public void readLocal(
            Caller caller, RangePageQuery piece, MemoryBudget memoryBudget, Consumer<Outcome<CommandResult>> reply) {
        pieces.incrementAndGet();
        thread.execute(() -> reply.accept(new Outcome.Answered<>(store.rangePage(caller, piece, memoryBudget))));
    }

    @Override
    public void awaitLinearizable(Consumer<Outcome<StoreView>> reply) {
        linearizable(reply, store -> store);
    }

    private <T> void linearizable(Consumer<Outcome<T>> reply, Function<Store, T> read) {
        onThread(reply, () -> {
            confirmed.incrementAndGet();
            return read.apply(store);
        });
    }

    @Override
    public boolean isCaughtUp() {
        return isCaughtUp;
    }

    @Override
    public Store store() {
        return store;
    }

    @Override
    public void transferLeadership(long memberId) {
        leaderId = memberId;
    }

    @Override
    public void keepAlive(List<Long> leaseIds, Consumer<Outcome<List<Long>>> reply) {
        renewals.addAndGet(leaseIds.size());
        onThread(reply, () -> leaseIds.stream().map(this::ttlSeconds).toList());
    }

    private long ttlSeconds(long leaseId) {
        GrantedLease lease = store.lease(leaseId);
        return lease == null ? 0L : lease.ttlSeconds();
    }

    @Override
    public void timeToLive(long leaseId, Consumer<Outcome<Optional<LeaseLife>>> reply) {
        onThread(
                reply,
                () -> Optional.ofNullable(store.lease(leaseId))
                        .map(lease -> new LeaseLife(leaseId, lease.ttlSeconds(), lease.ttlSeconds() - 1)));
    }

    @Override
    public List<MemberView> members() {
        List<MemberView> members = new ArrayList<>();
        members.add(new MemberView(ID, "solo", List.of("http://peer:1"), List.of("http://client:2"), false));
        store.membership()
                .members()
                .forEach((id, member) ->
                        members.add(new MemberView(id, member.name(), member.peerUrls(), member.clientUrls(), true)));
        return members;
    }

    /// Adds a member that has published its name, and is down since.
    public void addFailedMember(long id, String name, String host) {
        List<String> urls = List.of("http://" + host + ":1");
        var written = new CompletableFuture<Outcome<List<CommandResult>>>();
        List<Integer> modules = Features.stateMachines().numbers();
        write(
                List.of(
                        new MembershipChange.Add(id, urls, true, 1),
                        new MembershipChange.Publish(
                                id,
                                name,
                                urls,
                                List.of(),
                                name,
                                FeatureLevel.NEWEST,
                                modules,
                                AuditRecord.RETENTION_MILLIS_DEFAULT)),
                written::complete);
        written.join();
    }

    /// Members that a test has added have never responded.
    @Override
    public void health(Consumer<ClusterHealth> reply) {
        var members = members().stream()
                .map(each -> each.id() == ID
                        ? new ClusterHealth.MemberHealth(
                                ID,
                                true,
                                true,
                                leaderId != 0,
                                0,
                                store.applied().index())
                        : new ClusterHealth.MemberHealth(each.id(), !each.isLearner(), false, false, 60_000, 0))
                .toList();
        reply.accept(new ClusterHealth(leaderId, TERM, members));
    }

    @Override
    public Duration sinceLeaderContact() {
        return Duration.ZERO;
    }

    @Override
    public InstantSource clusterClock() {
        return clock;
    }

    @Override
    public MemberStatus status() {
        AppliedPosition applied = store.applied();
        return new MemberStatus(
                CLUSTER_ID,
                ID,
                "solo",
                leaderId == ID ? RaftRole.LEADER : RaftRole.FOLLOWER,
                leaderId,
                TERM,
                applied.index(),
                applied.index(),
                applied.index(),
                applied.revision(),
                applied.stateHash(),
                isLearner,
                ELECTION_TIMEOUT_MILLIS);
    }

    @Override
    public MemberCondition condition() {
        return condition;
    }

    @Override
    public NodeMetrics metrics() {
        return nodeMetrics;
    }

    @Override
    public int pendingWrites() {
        return 0;
    }

    @Override
    public long randomId() {
        return lastId.incrementAndGet();
    }

    @Override
    public void close() {
        try {
            // Empty: snapshots leave no files.
            Files.delete(temporary);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        thread.shutdownNow();
        store.close();
    }
}
