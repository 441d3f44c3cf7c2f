package io.althing.protocol.kubernetes.logs;

import static io.althing.feature.kubernetes.object.ApiResource.PODS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.ObjectApis;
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
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Serves `kubectl logs`.
public record PodLogs(ProtocolContext context, Authorization authorization) {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    public ResourceHandler handler() {
        return new ResourceHandler(PODS, "log", PODS, List.of("get"), this::serve);
    }

    private void serve(KubernetesCall call, ResourcePath path) {
        ObjectApi api = ObjectApis.of(context).forUser(call.user());
        JsonNode pod = api.get(PODS, path.namespace(), path.name(), "").join();
        LogRequest request = requestOf(call, pod);
        var agent = new PodAgent(api, pod, "get logs from");
        try (WatchCounter counter = context.userMeters().watchCounter();
                var socket = new Socket()) {
            counter.add(call.user().caller());
            copy(
                    agent.connect(socket, request.bytes()),
                    call,
                    new AccessRequest("get", "", PODS.plural(), "log", path.namespace(), path.name()));
        } catch (IOException e) {
            throw agent.unavailable(e + "; is its agent running?");
        }
    }

    /// Copies the log from the agent to the client. It checks the user's permission repeatedly, and
    /// aborts if the permission is lost.
    private void copy(NodeLogConnection connection, KubernetesCall call, AccessRequest access) throws IOException {
        String subprotocol = PodSessions.subprotocolOf(call, List.of("binary.k8s.io"));
        HttpStream stream = !subprotocol.isEmpty()
                ? call.webSocket(subprotocol)
                : call.flag("follow") ? call.follow("text/plain", false, HttpStream::end) : call.stream("text/plain");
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

    static String containerOf(JsonNode pod, String given) {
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
