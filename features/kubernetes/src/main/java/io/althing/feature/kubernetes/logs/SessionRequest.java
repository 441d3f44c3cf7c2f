package io.althing.feature.kubernetes.logs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.util.List;
import java.util.Optional;

/// A request to run a command in a container, or to forward ports of a pod.
///
/// @param subprotocol the subprotocol of the client's WebSocket, whose messages the agent
///     interprets
/// @param command the command to run; empty to forward ports
/// @param streams the names among `stdin`, `stdout`, `stderr` and `tty` that the client wants
/// @param ports the ports to forward; empty with [#TUNNEL], which names them later
public record SessionRequest(
        String podUid,
        String container,
        String subprotocol,
        List<String> command,
        List<String> streams,
        List<Integer> ports) {
    /// The subprotocol of `kubectl port-forward`, whose messages are one stream of SPDY frames. In
    /// the other subprotocols, the first byte of each message is the number of a channel.
    public static final String TUNNEL = "SPDY/3.1+portforward.k8s.io";

    /// With this subprotocol, the agent connects to the only port. Once the agent has accepted the
    /// request, the connection carries the bytes of that port unchanged, and not encrypted.
    public static final String PROXY = "proxy";

    /// Works like [#PROXY], but has its own limit, so that users cannot keep members from webhooks.
    public static final String WEBHOOK = "webhook";

    /// The first version of the subprotocol for commands, which reports no exit code.
    public static final String FIRST_CHANNELS = "channel.k8s.io";

    /// @param subprotocol [#PROXY] or [#WEBHOOK]
    public static SessionRequest toPort(String podUid, String subprotocol, int containerPort) {
        return new SessionRequest(podUid, "", subprotocol, List.of(), List.of(), List.of(containerPort));
    }

    /// Parses the first frame of a connection. The result is empty if the frame is a [LogRequest].
    public static Optional<SessionRequest> parse(byte[] bytes) {
        JsonNode json = ObjectJson.parse(bytes);
        return !json.has("subprotocol")
                ? Optional.empty()
                : Optional.of(new SessionRequest(
                        json.path("uid").asText(),
                        json.path("container").asText(),
                        json.path("subprotocol").asText(),
                        ObjectJson.texts(json.path("command")),
                        ObjectJson.texts(json.path("streams")),
                        ObjectJson.stream(json.path("ports"))
                                .map(JsonNode::asInt)
                                .toList()));
    }

    public byte[] bytes() {
        ObjectNode json = ObjectJson.object()
                .put("uid", podUid)
                .put("container", container)
                .put("subprotocol", subprotocol);
        command.forEach(json.putArray("command")::add);
        streams.forEach(json.putArray("streams")::add);
        ports.forEach(json.putArray("ports")::add);
        return ObjectJson.bytes(json);
    }
}
