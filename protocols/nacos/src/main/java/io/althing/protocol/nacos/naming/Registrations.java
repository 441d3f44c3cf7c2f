package io.althing.protocol.nacos.naming;

import static io.althing.feature.registry.state.RegistryRequest.OPERATIONS_MAX;

import com.alibaba.nacos.api.naming.pojo.Instance;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.RequestLimits;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.read.ReadPermission;
import io.althing.protocol.nacos.connection.Connection;
import io.althing.protocol.nacos.connection.Subscriptions;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.data.Limit;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryLease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Manages ephemeral instances, which are removed when the connection that registered them ends.
/// Each connection has one lease, which this member renews.
///
/// A client that reconnects registers its instances again within about three seconds. The instances
/// outlive the connection by longer than that, so subscribers notice nothing when a member fails or
/// a connection breaks.
final class Registrations implements AutoCloseable {
    /// The time to live of a connection's lease. If a member fails, its instances are removed after
    /// this time, unless their clients register them at another member. If the member's machine is
    /// gone, clients need 17 s to notice, and some more time to reconnect and register.
    private static final long TTL_SECONDS = 45;

    private static final long RENEWAL_SECONDS = 5;

    /// How long the instances of a connection are kept after the connection has ended.
    private static final long GRACE_SECONDS = 5;

    /// A client that connects twice after a failure replaces its first connection within this time.
    /// It must stay below the 3 s that clients wait for a response.
    private static final Duration SETTLING_TIME = Duration.ofSeconds(2);

    /// A client that is silent for this long is probed. Healthy clients send something every 5 s.
    private static final Duration SILENCE_MAX = Duration.ofSeconds(15);

    /// The estimated memory for a service of a connection, and for an instance without its names.
    private static final int SERVICE_BYTES = 512;

    private static final int INSTANCE_BYTES = 128;

    /// A failed change may have been applied, so its instances are remembered until the next change
    /// of the service succeeds. The end of the connection removes them too.
    @Limit(
            of = "new instances in the running and failed registrations of a Nacos client",
            per = Limit.Per.CONNECTION,
            beyond = "the client must reconnect")
    private static final int UNCONFIRMED_MAX = 10_000;

    private static final int LEASES_PER_RENEWAL_MAX = 1_000;

    private final ProtocolContext context;
    private final Member member;
    private final RegistryWrites writes;
    private final Map<Connection, Registrant> registrants = new ConcurrentHashMap<>();
    private final Future<?> renewals;

    Registrations(ProtocolContext context, RegistryWrites writes) {
        this.context = context;
        this.member = context.member();
        this.writes = writes;
        this.renewals =
                context.timers().scheduleAtFixedRate(this::renew, RENEWAL_SECONDS, RENEWAL_SECONDS, TimeUnit.SECONDS);
    }

    /// The instances that one connection has registered for one service.
    ///
    /// @param change the sequence number of the latest change to these instances
    /// @param ids the instances. Until the latest change has succeeded, this includes the instances
    ///     that it removes
    /// @param unconfirmed how many of the instances were added since the last successful change
    /// @param endGuard stops watching the client's permission to register the instances
    private record Registered(long change, Set<InstanceId> ids, int unconfirmed, Runnable endGuard) {
        static final Registered NONE = new Registered(0, Set.of(), 0, () -> {});
    }

    /// The lease and the instances of one connection. The object's lock guards its fields.
    private static final class Registrant {
        private final MemoryLease memory;

        @GuardedBy("this")
        private final Map<ServiceId, Registered> services = new HashMap<>();

        @GuardedBy("this")
        private long changes;

        @GuardedBy("this")
        private int unconfirmed;

        @GuardedBy("this")
        private @Nullable CompletableFuture<Long> lease;

        Registrant(MemoryLease memory) {
            this.memory = memory;
        }

        /// Records the start of a change that replaces the connection's instances of a service.
        ///
        /// @param operations the list to which this method adds a removal for each instance that is
        ///     no longer wanted. A removal has no effect if another connection has since registered
        ///     the same address
        /// @param guard starts to watch the client's permission, and returns an action that stops watching
        /// @return the sequence number of the change
        synchronized long begin(
                ServiceId service,
                Set<InstanceId> wanted,
                long ownLease,
                List<RegistryOperation> operations,
                Supplier<Runnable> guard) {
            Set<InstanceId> all = ids();
            all.addAll(wanted);
            Registered old = services.getOrDefault(service, Registered.NONE);
            for (InstanceId before : old.ids()) {
                if (all.add(before)) {
                    operations.add(new RegistryOperation.DeleteOwnInstance(before, ownLease));
                }
            }
            Subscriptions.reserve(memory, bytesOf(all) - bytesOf(old.ids()));
            int added = all.size() - old.ids().size();
            unconfirmed += added;
            old.endGuard().run();
            services.put(service, new Registered(++changes, all, old.unconfirmed() + added, guard.get()));
            return changes;
        }

        /// Records that a change has succeeded, unless a later change has begun. A failed change is
        /// not recorded, so the next change still removes the instances that the failed change
        /// should have removed.
        synchronized void succeeded(ServiceId service, Set<InstanceId> wanted, long change) {
            if (isLatest(service, change)) {
                Registered old = Objects.requireNonNull(services.remove(service));
                unconfirmed -= old.unconfirmed();
                memory.release(bytesOf(old.ids()) - bytesOf(wanted));
                if (wanted.isEmpty()) {
                    old.endGuard().run();
                } else {
                    services.put(service, new Registered(change, wanted, 0, old.endGuard()));
                }
            }
        }

        private static long bytesOf(Set<InstanceId> ids) {
            long bytes = ids.isEmpty() ? 0 : SERVICE_BYTES;
            for (InstanceId id : ids) {
                bytes += INSTANCE_BYTES + 4L * (id.node().length() + id.name().length());
            }
            return bytes;
        }

        /// Frees the memory and ends the guards. Later changes fail.
        synchronized void close() {
            memory.close();
            services.values().forEach(each -> each.endGuard().run());
        }

        synchronized boolean has(ServiceId service) {
            return services.containsKey(service);
        }

        synchronized boolean isLatest(ServiceId service, long change) {
            return services.getOrDefault(service, Registered.NONE).change() == change;
        }

        synchronized boolean isOverfull() {
            return unconfirmed > UNCONFIRMED_MAX;
        }

        synchronized @Nullable Long grantedLease() {
            boolean isGranted = lease != null && lease.isDone() && !lease.isCompletedExceptionally();
            return lease != null && isGranted ? lease.join() : null;
        }
    }

    /// Replaces the instances that this connection has registered for the service.
    ///
    /// @param instances the new instances; empty to deregister all
    CompletableFuture<Void> replace(Connection connection, Caller caller, ServiceId service, List<Instance> instances) {
        if (instances.size() > OPERATIONS_MAX) {
            throw new IllegalArgumentException("too large: a batch can have " + OPERATIONS_MAX + " instances");
        }
        Registrant known = registrants.get(connection);
        if (instances.isEmpty() && (known == null || !known.has(service))) {
            return CompletableFuture.completedFuture(null);
        }
        // Check the permission first, so that no lease is granted to a client whose registration will be refused.
        var permission = ReadPermission.toWrite(RegistryView.serviceName(service.registryName()));
        if (permission.check(member.store().authorizer(), caller) instanceof Failure failure) {
            return CompletableFuture.failedFuture(RequestErrors.of(failure));
        }
        Registrant registrant = known == null ? begin(connection, caller) : known;
        // If the client loses the permission, the reset of its connection removes its instances.
        Supplier<Runnable> guard = () -> context.revocations()
                .guard(caller, permission, _ -> context.watchExecutor().execute(connection::reset));
        // A client that has reconnected registers instances that still exist. A new client need not wait.
        CompletableFuture<Boolean> isRepeated =
                known == null && connection.age().compareTo(SETTLING_TIME) < 0
                        ? writes.isRegistered(caller, service, instances.getFirst())
                        : CompletableFuture.completedFuture(false);
        return isRepeated.thenCompose(mustWait -> lease(registrant, caller)
                .thenCompose(lease -> replace(connection, registrant, lease, caller, service, instances, guard))
                .thenCompose(_ -> mustWait ? settled(connection) : CompletableFuture.completedFuture(null)));
    }

    /// Completes when the client is no longer about to replace this connection.
    ///
    /// After a failure, Nacos' Java client can connect twice within a moment. If it receives the
    /// response to a registration just before it closes the first connection, it never repeats that
    /// registration on the second one. Without a response, the request fails, and is repeated. The
    /// client repeats its registrations one by one, and then its subscriptions, so a late response
    /// to the first one protects them all.
    private CompletableFuture<Void> settled(Connection connection) {
        var settled = new CompletableFuture<Void>();
        long nanos = SETTLING_TIME.minus(connection.age()).toNanos();
        Background.schedule(context.timers(), () -> settled.complete(null), nanos, TimeUnit.NANOSECONDS);
        return settled;
    }

    private CompletableFuture<Void> replace(
            Connection connection,
            Registrant registrant,
            long lease,
            Caller caller,
            ServiceId service,
            List<Instance> instances,
            Supplier<Runnable> guard) {
        Set<InstanceId> ids = ids();
        List<RegistryOperation> operations = new ArrayList<>();
        for (Instance instance : instances) {
            InstanceId id = Instances.id(service, instance);
            // The registry would also refuse the removal of an invalid id, and with it every later change.
            if (!RequestLimits.isName(id.node()) || !RequestLimits.isName(id.name())) {
                throw new IllegalArgumentException("the service's name or the address is not valid: names have 1 to"
                        + " 512 characters, and no control characters");
            }
            ids.add(id);
            operations.add(Instances.put(service, instance, lease));
        }
        long change = registrant.begin(service, ids, lease, operations, guard);
        if (registrant.isOverfull()) {
            connection.reset();
            throw ErrorKind.RESOURCE_EXHAUSTED.because(
                    "the running and failed registrations of this connection have more than " + UNCONFIRMED_MAX
                            + " instances: connect again, and register fewer at once");
        }
        // The first part has all new instances. The others have only removals, which a later change takes over.
        List<List<RegistryOperation>> parts = operations.stream()
                .gather(Gatherers.windowFixed(OPERATIONS_MAX))
                .toList();
        CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
        for (int i = 0; i < parts.size(); i++) {
            int part = i;
            written = written.thenCompose(_ -> part == 0 || registrant.isLatest(service, change)
                    ? writes.write(caller, service, parts.get(part))
                    : CompletableFuture.completedFuture(null));
        }
        return written.thenRun(() -> registrant.succeeded(service, ids, change));
    }

    private static Set<InstanceId> ids() {
        return new TreeSet<>(Comparator.comparing(InstanceId::node).thenComparing(InstanceId::name));
    }

    private Registrant begin(Connection connection, Caller caller) {
        var registrant = new Registrant(member.memory(HeapShare.WATCHES).open(caller));
        Registrant other = registrants.putIfAbsent(connection, registrant);
        if (other != null) {
            return other;
        }
        connection.onEnd(() -> end(connection));
        return registrant;
    }

    /// Returns the lease of a connection. Grants a lease if there is none yet, or if the last
    /// attempt failed.
    private CompletableFuture<Long> lease(Registrant registrant, Caller caller) {
        synchronized (registrant) {
            if (registrant.lease == null || registrant.lease.isCompletedExceptionally()) {
                registrant.lease = writes.grant(caller, TTL_SECONDS);
            }
            return registrant.lease;
        }
    }

    private void renew() {
        List<Connection> connections = new ArrayList<>();
        List<Long> leases = new ArrayList<>();
        registrants.forEach((connection, registrant) -> {
            connection.probe(SILENCE_MAX);
            Long lease = registrant.grantedLease();
            if (lease != null) {
                connections.add(connection);
                leases.add(lease);
            }
        });
        for (int from = 0; from < leases.size(); from += LEASES_PER_RENEWAL_MAX) {
            int to = Math.min(leases.size(), from + LEASES_PER_RENEWAL_MAX);
            renew(connections.subList(from, to), leases.subList(from, to));
        }
    }

    /// Renews the leases, and resets each connection whose lease has expired, for example because
    /// this member was cut off. The client then reconnects and registers its instances again.
    private void renew(List<Connection> connections, List<Long> leases) {
        member.keepAlive(leases, outcome -> {
            if (outcome instanceof Outcome.Answered<List<Long>>(var remaining)) {
                for (int i = 0; i < remaining.size(); i++) {
                    if (remaining.get(i) == 0) {
                        connections.get(i).reset();
                    }
                }
            }
        });
    }

    private void end(Connection connection) {
        Registrant registrant = Objects.requireNonNull(registrants.remove(connection));
        registrant.close();
        if (registrant.grantedLease() == null) {
            // A lease that is still being granted will expire by itself.
            return;
        }
        long lease = registrant.grantedLease();
        // If the member is stopping, the lease will expire by itself.
        Background.scheduleUnlessStopped(context.timers(), () -> lose(lease), GRACE_SECONDS, TimeUnit.SECONDS);
    }

    private void lose(long lease) {
        var request = RegistryRequest.of(new RegistryOperation.LoseOwner(lease));
        member.write(request.command().onBehalfOf(RegistryWrites.MEMBER), _ -> {
            // If this write fails, the lease will expire by itself.
        });
    }

    int count() {
        return registrants.size();
    }

    @Override
    public void close() {
        renewals.cancel(false);
    }
}
