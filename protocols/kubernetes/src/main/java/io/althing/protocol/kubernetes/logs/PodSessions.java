package io.althing.protocol.kubernetes.logs;

import static io.althing.feature.kubernetes.object.ApiResource.PODS;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.logs.LogCipher;
import io.althing.feature.kubernetes.logs.SessionLink;
import io.althing.feature.kubernetes.logs.SessionRequest;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.rbac.AccessRequest;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.feature.kubernetes.resource.Resource;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.HttpStream;
import io.althing.platform.usage.WatchCounter;
import io.althing.protocol.kubernetes.http.KubernetesCall;
import io.althing.protocol.kubernetes.http.ResourceHandler;
import io.althing.protocol.kubernetes.http.ResourcePath;
import io.althing.store.data.Limit;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// Serves `kubectl exec`, `cp` and `port-forward`. The member authorizes a session, and relays the
/// messages of the client's WebSocket to the agent of the pod, which interprets them.
public record PodSessions(ProtocolContext context, Authorization authorization) {
    private static final System.Logger LOG = System.getLogger(PodSessions.class.getName());
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final String ADMISSION = "admissionregistration.k8s.io";
    private static final List<String> CHANNELS = List.of("v5.channel.k8s.io", "v4.channel.k8s.io");

    @Limit(of = "ports in one request of port-forward", per = Limit.Per.REQUEST, beyond = "refused")
    private static final int PORTS_MAX = 32;

    public List<ResourceHandler> handlers() {
        return Stream.of("exec", "portforward")
                .map(each -> new ResourceHandler(PODS, each, PODS, List.of("create"), this::serve))
                .toList();
    }

    private void serve(KubernetesCall call, ResourcePath path) {
        ObjectApi api = ObjectApis.of(context).forUser(call.user());
        JsonNode pod = api.get(PODS, path.namespace(), path.name(), "").join();
        if (pod.at("/spec/nodeName").asText().isEmpty()) {
            throw ApiStatusException.badRequest(
                    "pod " + path.name() + " does not have a host assigned; `kubectl describe pod` shows why");
        }
        requireNoAdmission(context, path);
        SessionRequest request = path.subresource().equals("exec") ? execOf(call, pod) : forwardOf(call, pod);
        if (request.bytes().length > LogCipher.TEXT_BYTES_MAX) {
            throw ApiStatusException.badRequest("the command is too long: send it as standard input");
        }
        var agent = new PodAgent(api, pod, "open a session on");
        try (WatchCounter counter = context.userMeters().watchCounter();
                var socket = new Socket()) {
            counter.add(call.user().caller());
            NodeLogConnection connection = agent.connect(socket, request.bytes());
            LOG.log(
                    System.Logger.Level.INFO,
                    "event=pod_session kind={0} pod={1}/{2} user={3}",
                    path.subresource(),
                    path.namespace(),
                    path.name(),
                    call.user().name());
            relay(
                    connection,
                    call,
                    request.subprotocol(),
                    new AccessRequest("create", "", PODS.plural(), path.subresource(), path.namespace(), path.name()));
        } catch (IOException e) {
            throw agent.unavailable(e + "; is its agent running?");
        }
    }

    /// Refuses a session that a webhook or a policy wants to judge. They are not asked about
    /// sessions, so allowing it would bypass them.
    static void requireNoAdmission(ProtocolContext context, ResourcePath path) {
        String resource = path.plural() + "/" + path.subresource();
        LocalObjects objects = ObjectApis.of(context).local();
        List<String> patterns = List.of(resource, path.plural() + "/*", "*/" + path.subresource(), "*/*");
        objects.resources().stream()
                .map(Resource::type)
                .filter(type -> type.group().equals(ADMISSION) && !type.kind().endsWith("Binding"))
                .flatMap(type -> objects.list(type, "").stream())
                .forEach(object -> {
                    if (Stream.concat(
                                    ObjectJson.stream(object.path("webhooks")).map(each -> each.path("rules")),
                                    Stream.of(object.at("/spec/matchConstraints/resourceRules")))
                            .flatMap(ObjectJson::stream)
                            .anyMatch(rule -> namesAny(rule, "operations", List.of("CONNECT", "*"))
                                    && namesAny(rule, "apiGroups", List.of("", "*"))
                                    && namesAny(rule, "resources", patterns))) {
                        throw new ApiStatusException(
                                403,
                                "Forbidden",
                                "the " + object.path("kind").asText() + " " + Metadata.name(object)
                                        + " has a rule for CONNECT on " + resource
                                        + ", which Althing does not enforce. Remove that rule,"
                                        + " and restrict the access with roles");
                    }
                });
    }

    private static boolean namesAny(JsonNode rule, String field, List<String> values) {
        return !Collections.disjoint(ObjectJson.texts(rule.path(field)), values);
    }

    /// Returns the chosen subprotocol, or the empty string if there is none. The agent refuses
    /// that, but only after its other checks. After any refusal, kubectl tries again with plain
    /// SPDY and prints only the second error, which must therefore name the same cause.
    static String subprotocolOf(KubernetesCall call, List<String> supported) {
        boolean isWebSocket = call.header("Upgrade").equalsIgnoreCase("websocket")
                && !call.header("Sec-WebSocket-Key").isEmpty();
        return Stream.of(call.header("Sec-WebSocket-Protocol").split(","))
                .map(String::strip)
                .filter(each -> isWebSocket && supported.contains(each))
                .findFirst()
                .orElse("");
    }

    private static SessionRequest execOf(KubernetesCall call, JsonNode pod) {
        List<String> streams =
                Stream.of("stdin", "stdout", "stderr", "tty").filter(call::flag).toList();
        if (call.parameters("command").isEmpty()) {
            throw ApiStatusException.badRequest("you must specify a command");
        }
        return new SessionRequest(
                Metadata.uid(pod),
                PodLogs.containerOf(pod, call.parameter("container")),
                subprotocolOf(
                        call,
                        Stream.concat(CHANNELS.stream(), Stream.of(SessionRequest.FIRST_CHANNELS))
                                .toList()),
                call.parameters("command"),
                streams,
                List.of());
    }

    private static SessionRequest forwardOf(KubernetesCall call, JsonNode pod) {
        String subprotocol = subprotocolOf(call, List.of(SessionRequest.TUNNEL, CHANNELS.getLast()));
        List<String> ports = !CHANNELS.contains(subprotocol)
                ? List.of()
                : List.of(String.join(",", call.parameters("ports")).split(",", -1));
        if (ports.size() > PORTS_MAX || !ports.stream().allMatch(each -> each.matches("\\d{1,5}"))) {
            throw ApiStatusException.badRequest("the parameter ports must have 1 to " + PORTS_MAX + " port numbers");
        }
        return new SessionRequest(
                Metadata.uid(pod),
                "",
                subprotocol,
                List.of(),
                List.of(),
                ports.stream().map(Integer::valueOf).toList());
    }

    /// Relays messages until one side ends the session. The permission is checked again every
    /// second.
    private void relay(NodeLogConnection connection, KubernetesCall call, String subprotocol, AccessRequest access)
            throws IOException {
        SessionLink link = connection.link();
        HttpStream stream = call.webSocket(subprotocol);
        var checkedNanos = new AtomicLong(System.nanoTime());
        Runnable check = () -> {
            if (System.nanoTime() - checkedNanos.get() >= CHECK_INTERVAL.toNanos()) {
                authorization.require(call.currentUser(), access);
                checkedNanos.set(System.nanoTime());
            }
        };
        context.blockingExecutor()
                .execute(() -> relayInput(stream, link, !subprotocol.equals(SessionRequest.TUNNEL), check));
        try {
            while (!stream.closed().isDone()) {
                byte[] message = connection.awaitFrame(CHECK_INTERVAL) ? link.receive() : new byte[0];
                check.run();
                if (message.length > 0) {
                    stream.send(List.of(message)).join();
                }
            }
        } catch (EOFException _) {
            stream.end();
        }
    }

    /// Relays the client's messages, and divides those that are too large for the link.
    private static void relayInput(HttpStream stream, SessionLink link, boolean hasChannels, Runnable check) {
        int start = hasChannels ? 1 : 0;
        int step = SessionLink.MESSAGE_BYTES_MAX - start;
        try {
            while (true) {
                byte[] message = stream.receive().join();
                check.run();
                for (int from = start; from < message.length; from += step) {
                    byte[] part = Arrays.copyOfRange(message, from - start, Math.min(message.length, from + step));
                    System.arraycopy(message, 0, part, 0, start);
                    link.send(part);
                }
            }
        } catch (ApiStatusException _) {
            stream.abort();
        } catch (IOException | CompletionException _) {
            // One side has ended the session. The other direction may still have messages to deliver.
        }
    }
}
