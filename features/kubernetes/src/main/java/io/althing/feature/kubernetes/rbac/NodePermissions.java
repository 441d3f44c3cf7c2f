package io.althing.feature.kubernetes.rbac;

import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.SECRETS;
import static io.althing.feature.kubernetes.object.ApiResource.SERVICE_ACCOUNTS;
import static io.althing.feature.kubernetes.object.ApiResource.VOLUMES;
import static io.althing.feature.kubernetes.object.ApiResource.VOLUME_CLAIMS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.logs.LogCipher;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.LocalVolumes;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Grants the agent of a node what concerns its own node and the pods that are bound to it. The
/// agent of the node `a` logs in as the user `node-a`. Thread-safe.
final class NodePermissions {
    static final String USER_PREFIX = "node-";

    /// The verb on `nodes` that a user needs to get these permissions. The role `system:node` has
    /// it.
    static final String VERB = "serve";

    private static final int HINTS_MAX = 2_048;

    private final LocalObjects objects;

    /// For recent requests, the pod that has justified them. Agents repeat their reads every few
    /// seconds, and the hint saves reading all pods of the node. It is verified at each use.
    private final Map<String, String> hints = new ConcurrentHashMap<>();

    NodePermissions(LocalObjects objects) {
        this.objects = objects;
    }

    boolean allows(String node, AccessRequest request) {
        // A creation has no name yet. RbacAdmission checks it again with the name of the object.
        boolean isOwn = request.name().equals(node)
                || (request.verb().equals("create") && request.name().isEmpty());
        boolean isOwnInLeases = isOwn && request.namespace().equals(LogCipher.NAMESPACE);
        String action = request.verb() + " " + request.resource();
        if (!request.group().isEmpty()) {
            return isOwnInLeases
                    && request.group().equals(ApiResource.LEASES.group())
                    && Set.of("get leases", "create leases", "update leases").contains(action);
        }
        return switch (action) {
            case "get nodes", "create nodes", "update nodes", "update nodes/status" -> isOwn;
            case "create secrets", "update secrets" -> isOwnInLeases;
            case "get secrets" -> isOwnInLeases || isUsed(node, request);
            case "get configmaps",
                    "get persistentvolumeclaims",
                    "get serviceaccounts",
                    "create serviceaccounts/token" -> isUsed(node, request);
            case "update pods/status", "delete pods" ->
                !request.name().isEmpty()
                        && objects.find(PODS, request.namespace(), request.name())
                                .filter(pod -> isOn(node, pod))
                                .isPresent();
            case "update persistentvolumes/status" ->
                objects.find(VOLUMES, "", request.name())
                        .filter(volume -> LocalVolumes.nodeOf(volume).equals(node))
                        .isPresent();
            default -> false;
        };
    }

    static boolean isOn(String node, JsonNode pod) {
        return pod.at("/spec/nodeName").asText().equals(node);
    }

    private boolean isUsed(String node, AccessRequest request) {
        if (request.namespace().isEmpty() || request.name().isEmpty()) {
            return false;
        }
        String key = String.join("/", node, request.plural(), request.namespace(), request.name());
        Predicate<ObjectNode> usesIt =
                pod -> isOn(node, pod) && namesIn(pod, request.plural()).anyMatch(request.name()::equals);
        Optional<ObjectNode> user = Optional.ofNullable(hints.get(key))
                .flatMap(name -> objects.find(PODS, request.namespace(), name))
                .filter(usesIt)
                .or(() ->
                        objects.podsOn(node, request.namespace()).filter(usesIt).findFirst());
        if (hints.size() >= HINTS_MAX) {
            hints.clear();
        }
        user.ifPresent(pod -> hints.put(key, Metadata.name(pod)));
        return user.isPresent();
    }

    /// Returns the names of the objects of one kind that a node needs to run a pod.
    private static Stream<String> namesIn(JsonNode pod, String plural) {
        if (plural.equals(SERVICE_ACCOUNTS.plural())) {
            return Stream.of(pod.at("/spec/serviceAccountName").asText());
        } else if (plural.equals(VOLUME_CLAIMS.plural())) {
            return LocalVolumes.claimsOf(pod).stream();
        }
        String kind = plural.equals(SECRETS.plural()) ? "secret" : "configMap";
        Stream<JsonNode> ofVolumes = ObjectJson.stream(pod.at("/spec/volumes"))
                .flatMap(each -> Stream.concat(Stream.of(each), ObjectJson.stream(each.at("/projected/sources"))))
                .map(each -> each.path(kind));
        Stream<JsonNode> ofVariables = Stream.of(
                        "/spec/initContainers", "/spec/containers", "/spec/ephemeralContainers")
                .flatMap(list -> ObjectJson.stream(pod.at(list)))
                .flatMap(container -> Stream.concat(
                        ObjectJson.stream(container.path("envFrom")).map(each -> each.path(kind + "Ref")),
                        ObjectJson.stream(container.path("env"))
                                .map(each -> each.path("valueFrom").path(kind + "KeyRef"))));
        Stream<JsonNode> ofImages =
                kind.equals("secret") ? ObjectJson.stream(pod.at("/spec/imagePullSecrets")) : Stream.empty();
        return Stream.concat(ofImages, Stream.concat(ofVolumes, ofVariables))
                .map(each -> each.path("secretName").asText(each.path("name").asText()));
    }
}
