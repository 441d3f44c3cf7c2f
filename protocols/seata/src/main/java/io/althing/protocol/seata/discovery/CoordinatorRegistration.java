package io.althing.protocol.seata.discovery;

import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryResponse;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.NodeKind;
import io.althing.feature.zookeeper.state.SessionAttachment;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.ZnodeTree;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.feature.zookeeper.state.ZooKeeperResponse;
import io.althing.node.Member;
import io.althing.node.condition.Warmth;
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.endpoint.ServerAddress;
import io.althing.platform.read.OwnState;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// A controller that keeps this member registered in the configured registries, under the names
/// that Seata's server would use. The entries are attached to a lease or a ZooKeeper session, so
/// they expire when the member stops. If one entry is lost, all entries are written again.
public final class CoordinatorRegistration implements Controller {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final long RENEWAL_MILLIS = 2_000;
    private static final long RETRY_MILLIS = 200;
    private static final int PASSWORD_BYTES = 16;

    private final ControllerContext context;
    private final Member member;
    private final Coordinator coordinator;

    /// The id of the lease that holds the entries, or 0 until the lease is granted.
    private long lease;

    private SessionAttachment session = SessionAttachment.NONE;
    private boolean isRegistered;

    private CoordinatorRegistration(ControllerContext context, Coordinator coordinator) {
        this.context = context;
        this.member = context.member();
        this.coordinator = coordinator;
    }

    public static ControllerSpec spec(Coordinator coordinator) {
        return ControllerSpec.atEveryMember(
                "seata-registration", context -> new CoordinatorRegistration(context, coordinator));
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        ServerAddress address = coordinator.port().forAnyClient().orElse(null);
        if (address == null) {
            return Controller.next(RETRY_MILLIS);
        }
        if (isRegistered && isComplete(address)) {
            var leases = session.equals(SessionAttachment.NONE) ? List.of(lease) : List.of(lease, session.session());
            // Do not wait for the result: a lost renewal must not delay the next one.
            Background.logFailure(context.<List<Long>>call(reply -> member.keepAlive(leases, reply))
                    .thenAccept(ttls -> isRegistered &= !ttls.contains(0L) || lease != leases.getFirst()));
            return Controller.next(RENEWAL_MILLIS);
        }
        if (member.condition().warmth().state() == Warmth.State.WARMING_UP) {
            // Clients use the other members until this one is warm.
            return Controller.next(RETRY_MILLIS);
        }
        close();
        long id = member.randomId();
        return write(new Command.GrantLease(id, TTL))
                .thenRun(() -> lease = id)
                .thenCompose(_ -> registerInstances(address))
                .thenCompose(_ -> has(Registry.ETCD3) ? putKey(address) : done())
                .thenCompose(_ -> has(Registry.ZK) ? createZnode(address) : done())
                .thenApply(_ -> {
                    isRegistered = true;
                    return RENEWAL_MILLIS;
                });
    }

    private boolean has(Registry registry) {
        return coordinator.registries().contains(registry);
    }

    private static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    private static String text(ServerAddress address) {
        return address.host() + ":" + address.port();
    }

    /// Returns whether all entries of this member still exist. A client may have removed one.
    private boolean isComplete(ServerAddress address) {
        var key = RangeQuery.withoutValues(KeyRange.single(key(address)));
        return instances(address).stream()
                        .allMatch(each -> context.read(
                                RegistryModule.MACHINE, keys -> new RegistryView(keys).instance(each.id()) != null))
                && (!has(Registry.ETCD3)
                        || OwnState.read(() ->
                                !member.store().rangeUnchecked(key).pairs().isEmpty()))
                && (!has(Registry.ZK) || exists(znode(address)));
    }

    private List<Instance> instances(ServerAddress address) {
        List<Instance> all = new ArrayList<>();
        if (has(Registry.NACOS)) {
            coordinator.nacosServices().forEach(service -> all.add(instance(service, address, List.of())));
        }
        if (has(Registry.CONSUL)) {
            all.add(instance(coordinator.cluster(), address, List.of("services")));
        }
        return all;
    }

    private Instance instance(String service, ServerAddress address, List<String> tags) {
        return new Instance(
                new InstanceId(Coordinator.NODE_PREFIX + service, text(address)),
                service,
                address.host(),
                address.port(),
                tags,
                new TreeMap<>(Map.of("nacos.cluster", coordinator.cluster())),
                Collections.emptySortedMap(),
                1,
                1,
                false);
    }

    private CompletableFuture<Void> registerInstances(ServerAddress address) {
        List<RegistryOperation> operations = new ArrayList<>();
        for (Instance each : instances(address)) {
            operations.add(new RegistryOperation.PutNode(Node.shared(each.id().node()), RegistryOperation.ANY));
            operations.add(new RegistryOperation.PutInstance(each, InstanceState.UP, lease, RegistryOperation.ANY));
        }
        return operations.isEmpty()
                ? done()
                : context.write(RegistryModule.MACHINE, new RegistryRequest(operations))
                        .thenAccept(response -> require(response instanceof RegistryResponse.Done, response));
    }

    private Bytes key(ServerAddress address) {
        return Bytes.utf8("registry-seata-" + coordinator.cluster() + "-" + text(address));
    }

    private CompletableFuture<Void> putKey(ServerAddress address) {
        return write(new Command.Put(key(address), Bytes.utf8(text(address)), lease, false, false, false));
    }

    private String znode(ServerAddress address) {
        return "/registry/zk/" + coordinator.cluster() + "/" + text(address);
    }

    private boolean exists(String path) {
        return context.read(ZooKeeperModule.MACHINE, keys -> new ZnodeTree(keys).find(path) != null);
    }

    private CompletableFuture<Void> createZnode(ServerAddress address) {
        byte[] password = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(password);
        var create = new ZooKeeperRequest.CreateSession(TTL, Bytes.wrap(password), text(address));
        return context.write(ZooKeeperModule.MACHINE, create)
                .thenCompose(attached -> {
                    session = ((ZooKeeperResponse.Attached) attached).session();
                    return writeZnode(address);
                })
                // Retry once: members that start together race to create the same parent nodes.
                .thenCompose(response -> response instanceof ZooKeeperResponse.Done
                        ? CompletableFuture.completedFuture(response)
                        : writeZnode(address))
                .thenAccept(response -> require(response instanceof ZooKeeperResponse.Done, response));
    }

    private CompletableFuture<ModuleResponse> writeZnode(ServerAddress address) {
        var write = new ZooKeeperRequest.Write(session, List.of(), true, creation(znode(address)));
        return context.write(ZooKeeperModule.MACHINE, write);
    }

    /// Returns the operations that create this member's ephemeral node. They also create missing
    /// parents, and delete a node that is left from before a restart.
    private List<TreeOperation> creation(String path) {
        List<TreeOperation> operations = new ArrayList<>();
        List<AclEntry> acl = List.of(AclEntry.ANYONE);
        for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
            if (!exists(path.substring(0, end))) {
                operations.add(
                        new TreeOperation.Create(path.substring(0, end), null, acl, NodeKind.PERSISTENT, false, 0));
            }
        }
        if (exists(path)) {
            operations.add(new TreeOperation.Delete(path, TreeOperation.ANY_VERSION));
        }
        operations.add(new TreeOperation.Create(path, Bytes.utf8("true"), acl, NodeKind.EPHEMERAL, false, 0));
        return operations;
    }

    private CompletableFuture<Void> write(Command command) {
        return context.<CommandResult>call(reply -> member.write(command.onBehalfOf(ControllerContext.MEMBER), reply))
                .thenAccept(result -> require(!(result instanceof CommandResult.Failed), result));
    }

    private static void require(boolean isDone, Object response) {
        if (!isDone) {
            throw new IllegalStateException("the coordinator is not registered: " + response);
        }
    }

    /// Removes the entries, so that clients stop using this member at once.
    @Override
    public void close() {
        isRegistered = false;
        if (lease != 0) {
            member.write(new Command.RevokeLease(lease).onBehalfOf(ControllerContext.MEMBER), _ -> {});
            lease = 0;
        }
        if (!session.equals(SessionAttachment.NONE)) {
            var close = new ZooKeeperRequest.CloseSession(session);
            member.write(close.command().onBehalfOf(ControllerContext.MEMBER), _ -> {});
            session = SessionAttachment.NONE;
        }
    }
}
