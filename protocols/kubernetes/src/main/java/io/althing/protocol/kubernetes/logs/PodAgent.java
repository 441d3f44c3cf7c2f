package io.althing.protocol.kubernetes.logs;

import static io.althing.feature.kubernetes.object.ApiResource.NODES;
import static io.althing.feature.kubernetes.object.ApiResource.SECRETS;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.logs.AgentAddress;
import io.althing.feature.kubernetes.logs.LogCipher;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.IOException;
import java.net.Socket;

/// Connects a member to the agent that runs a pod. Its methods block.
///
/// @param purpose what the member wants to do with the node, for error messages
record PodAgent(ObjectApi api, JsonNode pod, String purpose) {
    private String node() {
        return pod.at("/spec/nodeName").asText();
    }

    /// Sends a request, and returns the connection if the agent has accepted the request.
    ///
    /// @param socket a socket that is not connected yet; the caller must close it
    NodeLogConnection connect(Socket socket, byte[] request) throws IOException {
        if (node().isEmpty()) {
            throw ApiStatusException.badRequest(
                    "pod " + Metadata.name(pod) + " does not have a host assigned; `kubectl describe pod` shows why");
        }
        AgentAddress agent = address();
        var connection = new NodeLogConnection(socket, agent.address(), agent.key(), request);
        byte[] refusal = connection.next();
        if (refusal.length > 0) {
            throw ApiStatusException.badRequest(new String(refusal, UTF_8));
        }
        return connection;
    }

    private AgentAddress address() {
        JsonNode node = api.get(NODES, "", node(), "").join();
        JsonNode secret = api.get(SECRETS, LogCipher.NAMESPACE, node(), "")
                .exceptionally(_ -> ObjectJson.object())
                .join();
        try {
            return AgentAddress.of(node, secret);
        } catch (IOException e) {
            throw unavailable(String.valueOf(e.getMessage()));
        }
    }

    ApiStatusException unavailable(String why) {
        return new ApiStatusException(
                503, "ServiceUnavailable", "cannot " + purpose + " the node " + node() + ": " + why);
    }
}
