package io.althing.agent.node.pod;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.agent.node.runtime.ContainerException;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.feature.kubernetes.object.Quantity;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Resolves the references in the variables and volumes of a pod: ConfigMaps, Secrets and the
/// downward API. Thread-safe.
final class PodReferences {
    private static final Pattern SUBSCRIPT = Pattern.compile("metadata\\.(labels|annotations)(?:\\['(.*)'])?");

    private static final long TOKEN_LIFE_SECONDS = 3_600;
    private static final long RENEWAL_SECONDS_MAX = 24 * 3_600;

    private final PodHost host;
    private final Supplier<InetAddress> address;
    private final Supplier<ObjectNode> pod;

    /// The last version read of each ConfigMap and Secret. It lets containers restart while the
    /// cluster is unreachable.
    private final Map<ObjectKey, Optional<ObjectNode>> known = new ConcurrentHashMap<>();

    /// The tokens of the service account, by their audience and life.
    private final Map<String, Token> tokens = new ConcurrentHashMap<>();

    private volatile @Nullable Boolean wantsAccount;

    private record Token(String text, long renewalMillis) {}

    PodReferences(PodHost host, Supplier<ObjectNode> pod, Supplier<InetAddress> address) {
        this.address = address;
        this.host = host;
        this.pod = pod;
    }

    /// Returns the entries of a ConfigMap or a Secret. Returns an empty map if the object is
    /// optional and does not exist.
    Map<String, byte[]> entries(ApiResource type, String name, boolean isOptional) throws ContainerException {
        Optional<ObjectNode> object = read(type, name);
        if (object.isEmpty() && !isOptional) {
            throw ContainerException.ofConfiguration(
                    type.kind().toLowerCase(Locale.ROOT) + " \"" + name + "\" not found");
        }
        Map<String, byte[]> entries = new TreeMap<>();
        for (String field : List.of("data", "binaryData")) {
            boolean isText = type.equals(ApiResource.CONFIG_MAPS) && field.equals("data");
            ObjectJson.textMap(object.orElseGet(ObjectJson::object).path(field))
                    .forEach((key, value) -> entries.put(
                            key,
                            isText
                                    ? value.getBytes(StandardCharsets.UTF_8)
                                    : Base64.getMimeDecoder().decode(value)));
        }
        // Pods reach the API through their node, so they must trust the node's certificate too.
        if (type.equals(ApiResource.CONFIG_MAPS) && name.equals("kube-root-ca.crt")) {
            entries.computeIfPresent(
                    "ca.crt",
                    (_, own) -> (new String(own, StandardCharsets.UTF_8)
                                    + host.cluster().apiCertificate())
                            .getBytes(StandardCharsets.UTF_8));
        }
        return entries;
    }

    /// Returns the logins to registries from each pull secret. As in Kubernetes, an unusable Secret is
    /// skipped, because the image may be public.
    List<JsonNode> registryLogins(Consumer<String> warnings) {
        List<JsonNode> logins = new ArrayList<>();
        for (String name : pod.get().at("/spec/imagePullSecrets").findValuesAsText("name")) {
            try {
                Map<String, byte[]> entries = entries(ApiResource.SECRETS, name, false);
                logins.add(
                        entries.get(".dockerconfigjson") instanceof byte[] file
                                ? ObjectJson.parseObject(file).path("auths")
                                : ObjectJson.parseObject(entries.getOrDefault(".dockercfg", new byte[0])));
            } catch (ContainerException | ApiStatusException | IllegalArgumentException _) {
                // The parser's message could quote the password.
                warnings.accept("the pull secret " + name
                        + " is missing or invalid. Create it with `kubectl create secret docker-registry`");
            }
        }
        return logins;
    }

    private Optional<ObjectNode> read(ApiResource type, String name) throws ContainerException {
        ObjectKey key = type.key(Metadata.namespace(pod.get()), name);
        try {
            Optional<ObjectNode> object = host.objects().find(type, key.namespace(), name);
            known.put(key, object);
            return object;
        } catch (IOException | ApiStatusException e) {
            if (known.containsKey(key)) {
                return known.get(key);
            }
            throw ContainerException.ofConfiguration(
                    "cannot read " + type.kind() + " \"" + name + "\": " + e.getMessage());
        }
    }

    /// Returns a token for a `serviceAccountToken` source. The token is renewed after half of its
    /// life, so that it outlasts an outage of the cluster.
    String token(JsonNode source) throws ContainerException {
        String audience = source.path("audience").asText();
        long lifeSeconds = source.path("expirationSeconds").asLong(TOKEN_LIFE_SECONDS);
        String key = lifeSeconds + " " + audience;
        Token token = tokens.get(key);
        long nowMillis = System.currentTimeMillis();
        if (token == null || token.renewalMillis <= nowMillis) {
            try {
                token = new Token(
                        host.cluster().token(pod.get(), audience, lifeSeconds),
                        nowMillis + 1000 * Math.min(lifeSeconds / 2, RENEWAL_SECONDS_MAX));
                tokens.put(key, token);
            } catch (IOException | ApiStatusException e) {
                throw ContainerException.ofConfiguration(
                        "cannot get a token of the service account: " + e.getMessage());
            }
        }
        return token.text;
    }

    /// Returns the files that clients of the API expect, or none if the pod or its service account
    /// has turned `automountServiceAccountToken` off.
    Map<String, String> accountFiles() throws ContainerException {
        JsonNode spec = pod.get().path("spec");
        Boolean isWanted = wantsAccount;
        if (isWanted == null) {
            String name = spec.path("serviceAccountName").asText("default");
            JsonNode holder = spec.hasNonNull("automountServiceAccountToken")
                    ? spec
                    : read(ApiResource.SERVICE_ACCOUNTS, name)
                            .orElseThrow(
                                    () -> ContainerException.ofConfiguration("serviceaccount " + name + " not found"));
            isWanted = holder.path("automountServiceAccountToken").asBoolean(true);
            wantsAccount = isWanted;
        }
        return !isWanted
                ? Map.of()
                : Map.ofEntries(
                        Map.entry("token", token(ObjectJson.object())),
                        Map.entry("ca.crt", host.cluster().apiCertificate()),
                        Map.entry("namespace", Metadata.namespace(pod.get())));
    }

    ClusterAccess.ClaimedFolder folderOf(String claim, @Nullable Integer group) throws IOException {
        return host.cluster().folderOf(Metadata.namespace(pod.get()), claim, group);
    }

    /// Returns the downward API value that the `fieldRef` or the `resourceFieldRef` of a source
    /// selects.
    ///
    /// @param container the container to use if the reference has no `containerName`
    String downward(JsonNode source, String container) throws ContainerException {
        if (source.has("fieldRef")) {
            return field(source.at("/fieldRef/fieldPath").asText());
        }
        if (source.has("resourceFieldRef")) {
            return resource(source.path("resourceFieldRef"), container);
        }
        throw ContainerException.ofConfiguration("this node does not support the source " + source);
    }

    private String field(String path) throws ContainerException {
        Matcher subscript = SUBSCRIPT.matcher(path);
        if (subscript.matches()) {
            JsonNode map = pod.get().path("metadata").path(subscript.group(1));
            return subscript.group(2) != null
                    ? map.path(subscript.group(2)).asText("")
                    : ObjectJson.textMap(map).keySet().stream()
                            .map(key -> key + "=" + map.path(key))
                            .collect(Collectors.joining("\n"));
        }
        return switch (path) {
            case "metadata.name", "metadata.namespace", "metadata.uid", "spec.nodeName", "spec.serviceAccountName" ->
                pod.get().at("/" + path.replace('.', '/')).asText("");
            case "status.podIP", "status.podIPs" -> address.get().getHostAddress();
            case "status.hostIP", "status.hostIPs" -> host.address().getHostAddress();
            default -> throw ContainerException.ofConfiguration("unsupported fieldPath: " + path);
        };
    }

    /// Returns the value of a `resourceFieldRef`. If the container sets no limit, the node's
    /// allocatable amount is used.
    private String resource(JsonNode reference, String ownContainer) {
        String name = reference.path("containerName").asText(ownContainer);
        String resource = reference.path("resource").asText();
        JsonNode amount = resource.startsWith("limits.")
                ? host.allocatable().path(resource.substring("limits.".length()))
                : ObjectJson.object();
        for (String list : List.of("initContainers", "containers")) {
            for (JsonNode container : pod.get().path("spec").path(list)) {
                JsonNode declared = container.at("/resources/" + resource.replaceFirst("\\.", "/"));
                if (container.path("name").asText().equals(name) && !declared.isMissingNode()) {
                    amount = declared;
                }
            }
        }
        long divisor = Quantity.millis(reference.path("divisor"));
        return Long.toString(Math.ceilDiv(Quantity.millis(amount), divisor > 0 ? divisor : 1000));
    }
}
