package io.althing.compatibility.consul;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// A member that takes the place of `consul agent -config-file FILE`.
final class ConfiguredAgent implements AutoCloseable {
    private final TestCluster member;
    private final HttpFront front;

    /// @param file a configuration file of Consul in JSON
    ConfiguredAgent(Path file) throws IOException {
        JsonObject config = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
        List<String> flags =
                new ArrayList<>(List.of("--name=" + config.get("node_name").getAsString()));
        flags.add("--consul-node-id=" + config.get("node_id").getAsString());
        if (config.has("datacenter")) {
            flags.add("--datacenter=" + config.get("datacenter").getAsString());
        }
        if (config.has("node_meta")) {
            flags.add("--consul-node-meta="
                    + config.getAsJsonObject("node_meta").entrySet().stream()
                            .map(entry ->
                                    entry.getKey() + "=" + entry.getValue().getAsString())
                            .collect(Collectors.joining(",")));
        }
        member = TestCluster.inJvm(1).withPreparedData().withProtocols("consul").withFlags(_ -> flags);
        member.restart(0);
        JsonObject mesh = config.getAsJsonObject("connect");
        front = new HttpFront(
                config.getAsJsonObject("ports").get("http").getAsInt(),
                member.protocolPort(0, "consul"),
                mesh != null && mesh.get("enabled").getAsBoolean());
    }

    @Override
    public void close() throws IOException {
        front.close();
        member.close();
    }
}
