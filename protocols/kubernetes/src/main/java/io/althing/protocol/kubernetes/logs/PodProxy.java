package io.althing.protocol.kubernetes.logs;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.logs.ServiceBackend;
import io.althing.feature.kubernetes.logs.SessionRequest;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.AssignedPorts;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.rbac.AccessRequest;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.platform.ProtocolContext;
import io.althing.platform.usage.WatchCounter;
import io.althing.protocol.kubernetes.http.KubernetesCall;
import io.althing.protocol.kubernetes.http.ResourceHandler;
import io.althing.protocol.kubernetes.http.ResourcePath;
import io.althing.protocol.kubernetes.http.StatusResponses;
import io.althing.protocol.kubernetes.objects.ResourceRoutes;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Serves the subresource `proxy` of pods and Services, which passes one HTTP request to a pod. The
/// request goes through the agent of the pod's node, so it can reach nothing but that pod.
public record PodProxy(ProtocolContext context, Authorization authorization) {
    private static final Pattern PATH = Pattern.compile("(/api/v1/namespaces/[^/]+/[^/]+/[^/]+/proxy)(/.*)?");
    private static final int DEFAULT_PORT = 80;

    /// The name in the path, which has the form `[SCHEME:]NAME[:PORT]`.
    ///
    /// @param port a number or a name; empty for the default
    private record Destination(boolean hasTls, String name, String port) {
        static Destination parse(String text) {
            List<String> parts = List.of(text.split(":", -1));
            if (parts.size() == 3 && parts.getFirst().matches("(https?)?")) {
                return new Destination(parts.getFirst().equals("https"), parts.get(1), parts.get(2));
            } else if (parts.size() > 2) {
                throw ApiStatusException.badRequest("the name must have the form [http: or https:]NAME[:PORT]");
            }
            return new Destination(false, parts.getFirst(), parts.size() == 2 ? parts.get(1) : "");
        }
    }

    private record PodPort(JsonNode pod, int containerPort) {}

    public List<ResourceHandler> handlers() {
        return Stream.of(ApiResource.PODS, ApiResource.SERVICES)
                .map(type -> new ResourceHandler(
                        type, "proxy", type, List.of("create", "delete", "get", "patch", "update"), this::serve))
                .toList();
    }

    private void serve(KubernetesCall call, ResourcePath path) {
        Matcher parts = PATH.matcher(call.path());
        if (!parts.matches()) {
            throw StatusResponses.unknownPath();
        } else if (!call.header("Upgrade").isEmpty()) {
            throw ApiStatusException.badRequest("the proxy does not switch protocols: use `kubectl port-forward`");
        }
        PodSessions.requireNoAdmission(context, path);
        String query = call.query().isEmpty() ? "" : "?" + call.query();
        if (parts.group(2) == null && call.method().equals("GET")) {
            // Relative links in the page work only if its address ends with a slash.
            call.setResponseHeader("Location", call.path() + "/" + query);
            call.respond(301, "");
            return;
        }
        ObjectApi api = ObjectApis.of(context).forUser(call.user());
        Destination destination = Destination.parse(path.name());
        boolean isPod = path.isOf(ApiResource.PODS);
        JsonNode object = api.get(
                        isPod ? ApiResource.PODS : ApiResource.SERVICES, path.namespace(), destination.name, "")
                .join();
        PodPort target = isPod ? portOfPod(object, destination.port) : portOfService(object, destination.port);
        var agent = new PodAgent(api, target.pod, "reach the pod on");
        AccessRequest access = ResourceRoutes.accessOf(call, path);
        try (WatchCounter counter = context.userMeters().watchCounter();
                var socket = new Socket()) {
            counter.add(call.user().caller());
            agent.connect(
                    socket,
                    SessionRequest.toPort(Metadata.uid(target.pod), SessionRequest.PROXY, target.containerPort)
                            .bytes());
            new ProxiedRequest(call, parts.group(1), () -> authorization.require(call.currentUser(), access))
                    .send(
                            socket,
                            destination.hasTls,
                            target.pod.at("/status/podIP").asText() + ":" + target.containerPort,
                            Objects.requireNonNullElse(parts.group(2), "/") + query);
        } catch (IOException e) {
            throw agent.unavailable(e.toString());
        }
    }

    private static PodPort portOfPod(JsonNode pod, String port) {
        if (port.isEmpty()) {
            JsonNode first = pod.at("/spec/containers").findPath("containerPort");
            return new PodPort(pod, first.asInt(DEFAULT_PORT));
        } else if (!port.matches("\\d{1,5}") || Integer.parseInt(port) > 0xffff) {
            throw ApiStatusException.badRequest("the port of a pod must be a number, not \"" + port + "\"");
        }
        return new PodPort(pod, Integer.parseInt(port));
    }

    private PodPort portOfService(JsonNode service, String wanted) {
        LocalObjects objects = ObjectApis.of(context).local();
        JsonNode port = ObjectJson.stream(service.at("/spec/ports"))
                .filter(each -> each.path("name").asText("").equals(wanted)
                        || each.path("port").asText().equals(wanted))
                .findFirst()
                .orElseThrow(() -> unavailable(
                        "no service port \"" + wanted + "\" found for service \"" + Metadata.name(service) + "\""));
        List<ServiceBackend> backends = new ArrayList<>(ServiceBackend.of(objects, service, port));
        Collections.shuffle(backends);
        for (ServiceBackend backend : backends) {
            if (backend.pod(objects).orElse(null) instanceof JsonNode pod) {
                return new PodPort(pod, AssignedPorts.declared(pod, backend.port()));
            }
        }
        throw unavailable("no endpoints available for service \"" + Metadata.name(service) + "\"");
    }

    private static ApiStatusException unavailable(String message) {
        return new ApiStatusException(503, "ServiceUnavailable", message);
    }
}
