package io.althing.feature.kubernetes.logs;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.kubernetes.api.LocalObjects;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;

/// Where a member reaches the agent of a node, and the key that [LogCipher] needs for that.
///
/// @param encodedKey the key in Base64
public record AgentAddress(InetSocketAddress address, String encodedKey) {
    /// Finds the agent of a node in this member's own state.
    ///
    /// @throws IOException if the node has no agent of Althing; the message says why
    public static AgentAddress of(LocalObjects objects, String node) throws IOException {
        return of(
                objects.find(ApiResource.NODES, "", node).orElseGet(ObjectJson::object),
                objects.find(ApiResource.SECRETS, LogCipher.NAMESPACE, node).orElseGet(ObjectJson::object));
    }

    /// @param secret the Secret with the node's key; an empty object if it does not exist
    /// @throws IOException if the node has no agent of Althing; the message says why
    public static AgentAddress of(JsonNode node, JsonNode secret) throws IOException {
        InetSocketAddress address;
        try {
            String host = ObjectJson.stream(node.at("/status/addresses"))
                    .filter(each -> each.path("type").asText().equals("InternalIP"))
                    .map(each -> each.path("address").asText())
                    .findFirst()
                    .orElse("");
            address = new InetSocketAddress(
                    InetAddress.ofLiteral(host),
                    node.at("/status/daemonEndpoints/kubeletEndpoint/Port").asInt());
        } catch (IllegalArgumentException e) {
            throw new IOException("it has no address. Only nodes of `althing agent --node` support this", e);
        }
        String key = secret.path("data").path(LogCipher.ENTRY).asText();
        if (key.isEmpty()) {
            throw new IOException("its agent has not stored its log key in the Secret " + LogCipher.NAMESPACE + "/"
                    + Metadata.name(node) + "; restart the agent");
        }
        return new AgentAddress(address, key);
    }

    public byte[] key() {
        return Base64.getMimeDecoder().decode(encodedKey);
    }

    /// Returns only the address, so that the key is never printed.
    @Override
    public String toString() {
        return address.toString();
    }
}
