package io.althing.chaos.migration;

import io.althing.api.v1.ListMigrationsRequest;
import io.althing.api.v1.Migration;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.RefusedException;
import io.althing.feature.keys.service.migration.MigrationsService;
import io.althing.feature.keys.state.migration.MigrationModule;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.waiting.FutureResponse;
import io.althing.store.Store;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModules;
import io.althing.store.watch.StoreWatcher;
import io.grpc.stub.StreamObserver;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The cluster of a simulated migration: the real store, state machine and service `Migrations`, on
/// one log. Other simulations check that the members agree on that log.
final class ClusterModel implements Side {
    private record Logged(long millis, Command command) {}

    final MigrationsService service;
    boolean isUp = true;

    /// Grows with each restart, which breaks all connections.
    int life;

    private final LongSupplier millis;
    private final List<Logged> log = new ArrayList<>();
    private Store store;

    ClusterModel(LongSupplier millis) {
        this.millis = millis;
        restore(0);
        var member = (Member) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Member.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "store" -> store;
                    case "clusterClock" -> (InstantSource) () -> Instant.ofEpochMilli(millis.getAsLong());
                    case "write" -> reply(arguments[1], apply((Command) arguments[0]));
                    default -> throw new AssertionError("the model lacks " + method);
                });
        this.service = new MigrationsService(member, new MigrationsService.Reads() {
            @Override
            public <T> CompletableFuture<T> read(Function<KeyspaceView, T> read) {
                return CompletableFuture.supplyAsync(
                        () -> store.read(MigrationModule.MACHINE.number(), read), Runnable::run);
            }
        });
    }

    // The only method of a member that the service writes with has this callback.
    @SuppressWarnings("unchecked")
    private static Object reply(Object callback, CommandResult result) {
        ((Consumer<Outcome<CommandResult>>) callback).accept(new Outcome.Answered<>(result));
        return result;
    }

    int logLength() {
        return log.size();
    }

    /// Goes back to the state after some entries of the log; to an empty cluster for 0.
    void restore(int entries) {
        List<Logged> kept = List.copyOf(log.subList(0, entries));
        log.clear();
        store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(MigrationModule.MACHINE));
        kept.forEach(this::apply);
        apply(new Command.RaiseFeatureLevel(FeatureLevel.NEWEST));
    }

    CommandResult apply(Command command) {
        return apply(new Logged(millis.getAsLong(), command));
    }

    private CommandResult apply(Logged entry) {
        log.add(entry);
        CommandResult result =
                store.apply(1, log.size(), entry.millis, List.of(entry.command)).getFirst();
        store.publish();
        return result;
    }

    /// Calls a method of the service, and throws the exception that the SDK would throw.
    static <Q, R> R call(BiConsumer<Q, StreamObserver<R>> method, Q request) {
        var response = new CompletableFuture<R>();
        method.accept(request, new FutureResponse<>(response, each -> each));
        if (!response.isCompletedExceptionally()) {
            return response.resultNow();
        }
        if (!(response.exceptionNow() instanceof RequestException error)
                || error.kind() == ErrorKind.INTERNAL
                || error.kind() == ErrorKind.INVALID_ARGUMENT) {
            throw new AssertionError("the service has failed", response.exceptionNow());
        }
        throw error.kind() == ErrorKind.NOT_FOUND
                ? new NotFoundException(error.getMessage(), error)
                : new RefusedException(error.getMessage(), error, error.kind().name());
    }

    /// Returns the record of the migration; null if the cluster has lost it.
    @Nullable
    Migration migration() {
        return call(service::list, ListMigrationsRequest.getDefaultInstance()).getMigrationsList().stream()
                .findFirst()
                .orElse(null);
    }

    @Override
    public boolean isUp() {
        return isUp;
    }

    @Override
    public boolean acceptsWrites() {
        return MigrationModule.MACHINE
                .readOnlyNames(0, store.keys(MigrationModule.MACHINE.number()))
                .isEmpty();
    }

    private static Entry entry(KeyValue pair) {
        return new Entry(
                new String(pair.key().array(), StandardCharsets.UTF_8),
                pair.version() == 0 ? null : new String(pair.value().array(), StandardCharsets.UTF_8),
                pair.modRevision(),
                pair.version(),
                pair.lease());
    }

    @Override
    public @Nullable Entry get(String key) {
        return store.rangeUnchecked(RangeQuery.of(KeyRange.single(Bytes.utf8(key)))).pairs().stream()
                .map(ClusterModel::entry)
                .findFirst()
                .orElse(null);
    }

    @Override
    public void write(String key, @Nullable String value, long lease) {
        if (lease != 0) {
            apply(Command.GrantLease.ofSeconds(lease, 60));
        }
        if (apply(
                        value == null
                                ? new Command.DeleteRange(KeyRange.single(Bytes.utf8(key)), false)
                                : new Command.Put(Bytes.utf8(key), Bytes.utf8(value), lease, false, false, false))
                instanceof CommandResult.Failed failed) {
            throw new AssertionError("the open cluster has refused a write: " + failed);
        }
    }

    @Override
    public void endLease(long lease) {
        apply(new Command.RevokeLease(lease));
    }

    @Override
    public long revision() {
        return store.revision();
    }

    /// The protocol for etcd cancels a watch of keys that are read-only.
    @Override
    public @Nullable List<Entry> changesAfter(long revision) {
        if (!store.readOnlyKeys().isEmpty()) {
            return null;
        }
        List<Entry> all = new ArrayList<>();
        try (StoreWatcher watcher =
                store.watches().open(KeyRange.prefix(Bytes.EMPTY), revision + 1, true, true, false, () -> {})) {
            while (true) {
                switch (watcher.poll(1 << 20)) {
                    case StoreWatcher.PollResult.Compacted _ -> {
                        return null;
                    }
                    case StoreWatcher.PollResult.NoEvents _ -> {
                        return all;
                    }
                    case StoreWatcher.PollResult.Events events ->
                        events.keyEvents().forEach(each -> all.add(entry(each.pair())));
                }
            }
        }
    }
}
