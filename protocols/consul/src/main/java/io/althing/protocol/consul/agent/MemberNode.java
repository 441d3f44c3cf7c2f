package io.althing.protocol.consul.agent;

import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.feature.registry.state.model.Node;
import io.althing.node.Member;
import io.althing.node.Member.MemberView;
import io.althing.platform.ProtocolContext;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// Keeps the node of this member in the registry, with the check and the service that Consul's
/// clients expect of a server: see [MemberCheck]. Writes only what is missing or different, and nothing
/// before the first client comes to one of the members: etcd's clients expect a new cluster at
/// revision 1.
public final class MemberNode {
    /// The version of Consul whose API this is: clients compare it to find out which calls there are.
    static final String API_VERSION = "1.22.0";

    private static final long PATIENCE_SECONDS = 10;
    private static final long RETRY_MILLIS = 200;
    private static final long REPEAT_MILLIS = 2_000;

    private final ProtocolContext context;
    private final String givenId;
    private final SortedMap<String, String> givenLabels;
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final CompletableFuture<Void> registered = new CompletableFuture<>();

    /// How other protocols of this member tell that one of Consul's clients has come.
    ///
    /// @param registered see [MemberNode#registered]
    public record Registration(Supplier<CompletableFuture<Void>> registered) {
        /// It does nothing at a member that does not serve Consul's API. Call it only after all
        /// protocols have started.
        public static Registration of(ProtocolContext context) {
            return context.shared(
                    Registration.class, _ -> new Registration(() -> CompletableFuture.completedFuture(null)));
        }
    }

    /// @param givenId a UUID; empty for one that is made of the member's id
    public MemberNode(ProtocolContext context, String givenId, SortedMap<String, String> givenLabels) {
        this.context = context;
        this.givenId = givenId;
        this.givenLabels = givenLabels;
    }

    /// Registers the node as soon as another member has done so with its own, or this one before a restart.
    public void follow() {
        if (!view().instances(MemberCheck.INSTANCE).isEmpty()) {
            start();
        } else if (!isStarted.get()) {
            schedule(this::follow, REPEAT_MILLIS);
        }
    }

    /// Registers the node, if this is the first call. The result completes when it is registered
    /// and its check passes, or after 10 s.
    public CompletableFuture<Void> registered() {
        start();
        return registered;
    }

    private void start() {
        if (!isStarted.getAndSet(true)) {
            registered.completeOnTimeout(null, PATIENCE_SECONDS, TimeUnit.SECONDS);
            schedule(this::register, 0);
        }
    }

    private void schedule(Runnable task, long delayMillis) {
        try {
            context.timers().schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException _) {
            // The member stops.
        }
    }

    private RegistryView view() {
        return new RegistryView(context.member().store().keys(RegistryModule.NUMBER));
    }

    private void register() {
        RegistryView view = view();
        Node node = node(context.member().status());
        List<RegistryOperation> missing = missing(view, node);
        var check = view.check(new CheckId(node.name(), MemberCheck.NAME));
        if (!missing.isEmpty()) {
            // A new cluster refuses the request until all members have reported their modules.
            write(missing, () -> schedule(this::register, RETRY_MILLIS));
        } else if (check != null && check.value().health() == Health.CRITICAL) {
            // Sessions cannot be made until the leader has reported that this member is back.
            schedule(this::register, RETRY_MILLIS);
        } else {
            registered.complete(null);
            schedule(this::register, REPEAT_MILLIS);
            removeFormerMembers(view);
        }
    }

    private void write(List<RegistryOperation> operations, Runnable then) {
        context.member()
                .write(new RegistryRequest(operations).command().onBehalfOf(Caller.of(User.ROOT)), _ -> then.run());
    }

    private List<RegistryOperation> missing(RegistryView view, Node node) {
        var instance = instance(node.name());
        var check = MemberCheck.passing(node.name());
        var knownNode = view.node(node.name());
        var knownInstance = view.instance(instance.id());
        var knownCheck = view.check(check.id());
        boolean isRegistered = knownNode != null
                && knownNode.value().equals(node)
                && knownInstance != null
                && knownInstance.value().definition().equals(instance)
                && knownCheck != null
                && knownCheck.value().definition().equals(check.definition());
        if (!isRegistered) {
            return List.of(
                    new RegistryOperation.PutNode(node, RegistryOperation.ANY),
                    new RegistryOperation.PutInstance(instance, InstanceState.UP, 0, RegistryOperation.ANY),
                    new RegistryOperation.PutCheck(check, RegistryOperation.ANY));
        }
        return List.of();
    }

    /// A member that was removed from the cluster would stay critical for ever. Its node stays while
    /// clients' instances are on it.
    private void removeFormerMembers(RegistryView view) {
        List<String> members =
                context.member().members().stream().map(MemberView::name).toList();
        for (var instance : view.instances(MemberCheck.INSTANCE)) {
            InstanceId id = instance.value().definition().id();
            var check = members.contains(id.node()) ? null : view.check(new CheckId(id.node(), MemberCheck.NAME));
            if (check != null && MemberCheck.is(check.value()) && check.value().health() == Health.CRITICAL) {
                write(
                        List.of(
                                new RegistryOperation.DeleteCheck(check.value().id(), check.changeRevision()),
                                view.instanceCountOn(id.node()) == 1
                                        ? new RegistryOperation.DeleteNode(id.node(), RegistryOperation.ANY)
                                        : new RegistryOperation.DeleteInstance(id, RegistryOperation.ANY)),
                        () -> {});
            }
        }
    }

    private Node node(Member.MemberStatus status) {
        String address = peerUrl().getHost().replaceAll("[\\[\\]]", "");
        var addresses = new TreeMap<>(Map.of("lan", address, "wan", address));
        if (address.matches("[0-9.]+")) {
            addresses.put("lan_ipv4", address);
            addresses.put("wan_ipv4", address);
        }
        var labels = new TreeMap<>(givenLabels);
        labels.put("consul-network-segment", "");
        labels.put("consul-version", API_VERSION);
        String id = givenId.isEmpty() ? new UUID(status.clusterId(), status.memberId()).toString() : givenId;
        return new Node(status.name(), id, address, addresses, labels);
    }

    /// Where other members reach this one.
    private URI peerUrl() {
        long id = context.member().status().memberId();
        return context.member().members().stream()
                .filter(member -> member.id() == id && !member.peerUrls().isEmpty())
                .map(MemberView::peerUrls)
                .map(urls -> URI.create(urls.getFirst()))
                .filter(url -> url.getHost() != null)
                .findFirst()
                .orElse(URI.create("http://127.0.0.1"));
    }

    private Instance instance(String node) {
        return new Instance(
                new InstanceId(node, MemberCheck.INSTANCE),
                MemberCheck.INSTANCE,
                "",
                Math.max(0, peerUrl().getPort()),
                List.of(),
                Collections.emptySortedMap(),
                Collections.emptySortedMap(),
                1,
                1,
                false);
    }
}
