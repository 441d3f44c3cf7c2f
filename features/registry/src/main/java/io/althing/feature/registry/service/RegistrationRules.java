package io.althing.feature.registry.service;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.format.json.InvalidJsonException;
import io.althing.format.json.JsonTrees;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.expansion.JsonText;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.Caller;
import io.althing.store.auth.DerivedNames;
import io.althing.store.auth.TeamRules;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.module.AsciiCase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Checks the additional permissions that registering an instance needs. The state machine itself
/// checks only the permission for the service. The member that receives the request checks the
/// others, because only that member knows which agent has forwarded it.
public final class RegistrationRules {
    /// The label that stores the fields of Consul's service mesh as JSON. Clients of all protocols
    /// can set it.
    public static final String CONSUL_LABEL = "consul.fields";

    /// What precedes the id of an instance in the ids that its checks get by default.
    private static final Pattern DERIVED_CHECK = Pattern.compile("(?i)^(service|_service_maintenance):");

    private RegistrationRules() {}

    /// Parses the instance's [#CONSUL_LABEL]. Returns an empty object if the label is missing or is
    /// not a JSON object.
    public static ObjectNode consulFields(Instance instance) {
        String text = instance.labels().get(CONSUL_LABEL);
        try {
            return text != null && JsonText.ofLimited(text).tree() instanceof ObjectNode fields
                    ? fields
                    : JsonTrees.object();
        } catch (InvalidJsonException _) {
            return JsonTrees.object();
        }
    }

    /// Returns the service for which the instance is a proxy, or the empty string if it is not a
    /// proxy.
    public static String destination(Instance instance) {
        return consulFields(instance).at("/Proxy/DestinationServiceName").asText("");
    }

    /// Returns the keys that the caller must be allowed to write because the instance is a proxy
    /// for another service. They include the lower-case name of that service, because clients look
    /// up proxies without regard to case.
    public static List<Bytes> destinationKeys(Instance instance) {
        String service = destination(instance);
        return service.isEmpty()
                ? List.of()
                : List.of(RegistryView.serviceName(service), RegistryView.serviceName(AsciiCase.lower(service)));
    }

    /// Returns whether the caller must be allowed to write the instance's node. This is required
    /// for a new instance, unless the node is that of a member, because a member acts as the agent
    /// of all clients.
    public static boolean needsNode(Instance instance, Predicate<Bytes> mayWrite, RegistryView view) {

        return serviceOf(instance.id(), mayWrite, view).isEmpty()
                && !view.isOfMember(instance.id().node());
    }

    /// Checks the ids of new instances and checks on a node that the caller may not write. Other
    /// teams register there too, and an id is unique on its node: see [TeamRules#checkNewId].
    ///
    /// @param mayWrite tests whether the caller may write a permission key
    public static void checkIds(
            TeamRules teams,
            Caller caller,
            Predicate<Bytes> mayWrite,
            List<RegistryOperation> operations,
            RegistryView view) {
        Map<InstanceId, String> services = new HashMap<>();
        for (RegistryOperation operation : operations) {
            if (operation instanceof RegistryOperation.PutInstance(var instance, var _, var _, var _)
                    && !mayWrite.test(RegistryView.nodeName(instance.id().node()))) {
                services.put(instance.id(), instance.service());
                if (!instance.service().equals(serviceOf(instance.id(), mayWrite, view))) {
                    // Another id would not help, and an existing instance of this service gets the same error.
                    if (!mayWrite.test(RegistryView.serviceName(instance.service()))) {
                        throw RequestErrors.of(CommandResult.Failure.PERMISSION_DENIED);
                    }
                    teams.checkNewId(caller, "instance", instance.id().name(), ownerOf(instance.service()));
                }
            } else if (operation instanceof RegistryOperation.PutCheck(var check, var _)
                    && !mayWrite.test(RegistryView.nodeName(check.id().node()))) {
                var id = new InstanceId(check.id().node(), check.instance());
                String service = services.computeIfAbsent(id, _ -> serviceOf(id, mayWrite, view));
                String name = DERIVED_CHECK.matcher(check.id().name()).replaceFirst("");
                var known = view.check(check.id());
                boolean isNew = known == null || !known.value().instance().equals(id.name());
                // An absent instance could be registered before this request is applied.
                if (service.isEmpty() && teams.mayBeForeignId(caller, name)) {
                    throw ErrorKind.PERMISSION_DENIED.because("althing: the id of this check belongs to another team");
                }
                if (!service.isEmpty() && isNew && !name.equals(id.name())) {
                    teams.checkNewId(caller, "check", name, ownerOf(service));
                }
            }
        }
    }

    /// Returns whether a request of a team refers to a node or check that may belong to
    /// others. The result is the same whether or not that node or check exists.
    ///
    /// @param mayUse tests whether the caller may read or write a permission key
    /// @param isNodeOfAgent whether the node's own agent has forwarded the request
    public static boolean mayBeForeign(
            TeamRules teams,
            Caller caller,
            Predicate<Bytes> mayUse,
            RegistryView view,
            String node,
            boolean isNodeOfAgent,
            List<String> checks) {
        if (teams.ofCaller(caller) == null || mayUse.test(RegistryView.nodeName(node))) {
            return false;
        }
        Predicate<String> mayUseService = service -> mayUse.test(RegistryView.serviceName(service));
        boolean isKnownNode = isNodeOfAgent
                || view.isOfMember(node)
                || !teams.mayBeForeignId(caller, ownerOf(node.replaceFirst("(?i)^(sdk|nacos)-", "")))
                || !view.instancesOn(node, mayUseService).isEmpty();
        Predicate<String> isKnownCheck = name -> name.equals(MemberCheck.NAME)
                || !teams.mayBeForeignId(caller, DERIVED_CHECK.matcher(name).replaceFirst(""))
                || view.check(new CheckId(node, name)) instanceof Registered<Check> check
                        && (check.value().instance().isEmpty()
                                ? isNodeOfAgent
                                : !serviceOf(new InstanceId(node, check.value().instance()), mayUse, view)
                                        .isEmpty());
        return !isKnownNode || !checks.stream().allMatch(isKnownCheck);
    }

    /// Returns the service of an instance, or the empty string if there is no such instance. One
    /// that the caller may not replace counts as absent, so that no error reveals it.
    private static String serviceOf(InstanceId id, Predicate<Bytes> mayWrite, RegistryView view) {
        var known = view.instance(id);
        String service = known == null ? "" : known.value().definition().service();
        return mayWrite.test(RegistryView.serviceName(service)) ? service : "";
    }

    private static String ownerOf(String service) {
        return DerivedNames.ownerFirst(RegistryView.serviceName(service))
                .toString()
                .split("/", 2)[1];
    }

    /// Checks these rules for a client that has no agent. It does not read the registry if the
    /// caller has every permission that the rules could require.
    ///
    /// @param sharedNode the service's shared node, which needs no permission: see [SharedNodes]
    /// @return a future that fails with `PERMISSION_DENIED`, naming the missing permission
    public static CompletableFuture<?> check(
            StateAccess<RegistryRequest> registry, Caller caller, String sharedNode, RegistryRequest request) {
        List<Instance> doubtful = new ArrayList<>();
        for (RegistryOperation operation : request.operations()) {
            if (operation instanceof RegistryOperation.PutInstance(var instance, var _, var _, var _)
                    && !missing(
                                    registry,
                                    caller,
                                    instance,
                                    !instance.id().node().equals(sharedNode))
                            .isEmpty()) {
                doubtful.add(instance);
            }
        }
        if (doubtful.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        return registry.read(caller, ReadPermission.ANY_USER, keys -> {
            Predicate<Bytes> mayWrite = key -> key.equals(RegistryView.nodeName(sharedNode))
                    || registry.mayRead(caller, ReadPermission.toWrite(key));
            checkIds(registry.teams(), caller, mayWrite, request.operations(), new RegistryView(keys));
            for (Instance instance : doubtful) {
                // A caller without this permission must not learn which instances exist.
                registry.require(caller, ReadPermission.toWrite(RegistryView.serviceName(instance.service())));
                boolean needsNode = !instance.id().node().equals(sharedNode)
                        && needsNode(instance, mayWrite, new RegistryView(keys));
                List<Bytes> missing = missing(registry, caller, instance, needsNode);
                if (!missing.isEmpty()) {
                    throw ErrorKind.PERMISSION_DENIED.because(
                            "althing: permission denied: this instance needs WRITE for " + missing.getFirst());
                }
            }
            return true;
        });
    }

    private static List<Bytes> missing(
            StateAccess<RegistryRequest> registry, Caller caller, Instance instance, boolean needsNode) {
        var keys = new ArrayList<>(destinationKeys(instance));
        if (needsNode) {
            keys.add(RegistryView.nodeName(instance.id().node()));
        }
        keys.removeIf(key -> registry.mayRead(caller, ReadPermission.toWrite(key)));
        return keys;
    }
}
