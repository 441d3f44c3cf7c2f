package io.althing.protocol.kubernetes.logs;

import static io.althing.feature.kubernetes.object.ApiResource.NODES;
import static io.althing.feature.kubernetes.object.ApiResource.PODS;
import static io.althing.feature.kubernetes.object.ApiResource.SECRETS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.logs.LogCipher;
import io.althing.feature.kubernetes.logs.LogRequest;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.feature.kubernetes.rbac.AccessRequest;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.HttpStream;
import io.althing.platform.usage.WatchCounter;
import io.althing.protocol.kubernetes.http.KubernetesCall;
import io.althing.protocol.kubernetes.http.ResourceHandler;
import io.althing.protocol.kubernetes.http.ResourcePath;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/// Serves `kubectl logs`.
public final class PodLogs {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final ProtocolContext context;
    private final Authorization authorization;

    public PodLogs(ProtocolContext context, Authorization authorization) {
        this.context = context;
        this.authorization = authorization;
    }

    public ResourceHandler handler() {
        return new ResourceHandler(PODS, "log", PODS, List.of("get"), this::serve);
    }

    private void serve(KubernetesCall call, ResourcePath path) {
        ObjectApi api = ObjectApis.of(context).forUser(call.user());
        JsonNode pod = api.get(PODS, path.namespace(), path.name(), "").join();
        LogRequest request = requestOf(call, pod);
        String node = pod.at("/spec/nodeName").asText();
        if (node.isEmpty()) {
            throw ApiStatusException.badRequest(
                    "pod " + path.name() + " does not have a host assigned; `kubectl describe pod` shows why");
        }
        InetSocketAddress agent = addressOf(api.get(NODES, "", node, "").join());
        byte[] key = api.get(SECRETS, LogCipher.NAMESPACE, node, "")
                .handle((secret, _) -> Base64.getMimeDecoder()
                        .decode(
                                secret == null
                                        ? ""
                                        : secret.path("data")
                                                .path(LogCipher.ENTRY)
                                                .asText()))
                .join();
        if (key.length == 0) {
            throw unavailable(
                    node,
                    "its agent has not stored its log key in the Secret " + LogCipher.NAMESPACE + "/" + node
                            + "; restart the agent");
        }
        try (WatchCounter counter = context.userMeters().watchCounter();
                var socket = new Socket()) {
            counter.add(call.user().caller());
            var connection = new NodeLogConnection(socket, agent, key, request);
            byte[] refusal = connection.next();
            if (refusal.length > 0) {
                throw ApiStatusException.badRequest(new String(refusal, StandardCharsets.UTF_8));
            }
            copy(connection, call, new AccessRequest("get", "", PODS.plural(), "log", path.namespace(), path.name()));
        } catch (IOException e) {
            throw unavailable(node, e + "; is its agent running?");
        }
    }

    /// Copies the log from the agent to the client. It checks the user's permission repeatedly, and
    /// aborts if the permission is lost.
    private void copy(NodeLogConnection connection, KubernetesCall call, AccessRequest access) throws IOException {
        HttpStream stream =
                call.flag("follow") ? call.follow("text/plain", false, HttpStream::end) : call.stream("text/plain");
        while (!stream.closed().isDone()) {
            byte[] text = connection.awaitFrame(CHECK_INTERVAL) ? connection.next() : null;
            authorization.require(call.currentUser(), access);
            if (text != null && text.length == 0) {
                return;
            } else if (text != null) {
                stream.send(List.of(text)).join();
            }
        }
    }

    private static InetSocketAddress addressOf(JsonNode node) {
        try {
            String address = ObjectJson.stream(node.at("/status/addresses"))
                    .filter(each -> each.path("type").asText().equals("InternalIP"))
                    .map(each -> each.path("address").asText())
                    .findFirst()
                    .orElse("");
            return new InetSocketAddress(
                    InetAddress.ofLiteral(address),
                    node.at("/status/daemonEndpoints/kubeletEndpoint/Port").asInt());
        } catch (IllegalArgumentException _) {
            throw unavailable(Metadata.name(node), "it has no address. Only nodes of `althing agent --node` have logs");
        }
    }

    private static ApiStatusException unavailable(String node, String why) {
        return new ApiStatusException(503, "ServiceUnavailable", "cannot get logs from the node " + node + ": " + why);
    }

    private LogRequest requestOf(KubernetesCall call, JsonNode pod) {
        long sinceMillis = Timestamps.millis(TextNode.valueOf(call.parameter("sinceTime")));
        if (!call.parameter("sinceTime").isEmpty()
                && (sinceMillis == 0 || !call.parameter("sinceSeconds").isEmpty())) {
            throw ApiStatusException.badRequest(
                    "sinceTime must be an RFC 3339 time, and cannot be used with sinceSeconds");
        }
        if (!List.of("", "All").contains(call.parameter("stream"))) {
            throw ApiStatusException.badRequest(
                    "stream must be All: nodes store standard output and standard error together");
        }
        if (!call.parameter("sinceSeconds").isEmpty()) {
            sinceMillis = context.member().majorityClock().millis()
                    - 1000 * Math.min(limit(call, "sinceSeconds", 1), Integer.MAX_VALUE);
        }
        return new LogRequest(
                Metadata.uid(pod),
                containerOf(pod, call.parameter("container")),
                call.flag("follow"),
                call.flag("previous"),
                call.flag("timestamps"),
                Math.max(0, sinceMillis),
                limit(call, "tailLines", 0),
                limit(call, "limitBytes", 1));
    }

    private static long limit(KubernetesCall call, String name, long min) {
        long value = call.parameter(name).isEmpty() ? Long.MAX_VALUE : call.number(name);
        if (value < min) {
            throw ApiStatusException.badRequest(name + " must be greater than or equal to " + min);
        }
        return value;
    }

    private static String containerOf(JsonNode pod, String given) {
        List<String> names = Stream.of("/spec/containers", "/spec/initContainers")
                .flatMap(list -> ObjectJson.stream(pod.at(list)))
                .map(each -> each.path("name").asText())
                .toList();
        if (given.isEmpty() && pod.at("/spec/containers").size() != 1) {
            throw ApiStatusException.badRequest("a container name must be specified for pod " + Metadata.name(pod)
                    + ", choose one of: [" + String.join(" ", names) + "]");
        }
        if (!given.isEmpty() && !names.contains(given)) {
            throw ApiStatusException.badRequest("container " + given + " is not valid for pod " + Metadata.name(pod));
        }
        return given.isEmpty() ? names.getFirst() : given;
    }
}
