package io.althing.feature.registry.service.healthcheck;

import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.feature.registry.state.model.Node;
import io.althing.node.Member;
import io.althing.platform.address.Addresses;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.controller.ControllerSpec;
import io.althing.platform.error.RequestErrors;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/// Registers this member as a node, with the check and the service that Consul's clients expect of
/// a server: see [MemberCheck]. It writes only if the registration is missing or different. It
/// writes nothing until the first Consul client contacts a member, because etcd's clients expect a
/// new cluster to be at revision 1.
public final class MemberNode implements Controller {
    public static final ControllerSpec SPEC = ControllerSpec.atEveryMember("member-node", MemberNode::new);

    private static final long TIMEOUT_MILLIS = 10_000;
    private static final long RETRY_MILLIS = 200;

    /// The polling interval. Polling is needed because no watch reports a change of the member's
    /// address.
    private static final long REPEAT_MILLIS = 2_000;

    private final ControllerContext context;
    private final MemberCheckRegistry registry;
    private final NodeRegistration registration;
    private boolean isStarted;

    private MemberNode(ControllerContext context) {
        this.context = context;
        this.registry = new MemberCheckRegistry(context);
        this.registration = context.provided(NodeRegistration.class);
        registration.wake = context::wake;
    }

    /// Delays the registration until a client arrives, or until the registry already has the node
    /// of a member. That may be another member, or this member before a restart.
    @Override
    public long waitMillis(long nowMillis) {
        if (registration.settings == null) {
            return IDLE;
        }
        if (!isStarted && (registration.isRequested || registry.read(MemberNode::hasMembers))) {
            isStarted = true;
            context.schedule(TIMEOUT_MILLIS, this::endWaiting);
        }
        return isStarted ? 0 : REPEAT_MILLIS;
    }

    private static boolean hasMembers(RegistryView view) {
        return !view.instances(MemberCheck.INSTANCE).isEmpty();
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        Node node = node(context.member().status(), Objects.requireNonNull(registration.settings));
        List<RegistryOperation> missing = registry.read(view -> missing(view, node));
        if (!missing.isEmpty()) {
            // Ignore a failure and retry: a new cluster refuses the request until all members have reported which
            // state machines they support.
            return context.write(RegistryModule.MACHINE, new RegistryRequest(missing))
                    .handle((_, failure) -> failure != null && RequestErrors.isOutOfSpace(RequestErrors.of(failure))
                            ? REPEAT_MILLIS
                            : RETRY_MILLIS);
        }
        Check check = registry.check(new CheckId(node.name(), MemberCheck.NAME));
        if (check == null || check.health() == Health.CRITICAL) {
            // Clients cannot create sessions until the leader has reported that this member is alive again.
            return Controller.next(RETRY_MILLIS);
        }
        endWaiting();
        return Controller.next(REPEAT_MILLIS);
    }

    private void endWaiting() {
        registration.done.complete(null);
    }

    @Override
    public void close() {
        endWaiting();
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

    private Node node(Member.MemberStatus status, NodeRegistration.Settings given) {
        String address = peerUrl().getHost().replaceAll("[\\[\\]]", "");
        var addresses = new TreeMap<>(Map.of("lan", address, "wan", address));
        if (address.matches("[0-9.]+")) {
            addresses.put("lan_ipv4", address);
            addresses.put("wan_ipv4", address);
        }
        String id = given.id().isEmpty() ? new UUID(status.clusterId(), status.memberId()).toString() : given.id();
        return new Node(status.name(), id, address, addresses, given.labels());
    }

    /// Returns the URL at which the other members reach this member.
    private URI peerUrl() {
        long id = context.member().status().memberId();
        return context.member().members().stream()
                .filter(member -> member.id() == id && !member.peerUrls().isEmpty())
                .map(Addresses::nodeUrls)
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
