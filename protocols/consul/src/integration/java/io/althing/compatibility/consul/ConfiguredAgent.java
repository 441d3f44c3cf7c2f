package io.althing.compatibility.consul;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.althing.server.AlthingServer;
import io.althing.testkit.process.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// A member that takes the place of `consul agent -config-file FILE`.
final class ConfiguredAgent implements AutoCloseable {
    private final Path data = Files.createTempDirectory("althing-consul-agent");
    private final AlthingServer member;
    private final HttpFront front;

    /// @param file a configuration file of Consul in JSON
    ConfiguredAgent(PreparedCluster cluster, Path file) throws IOException {
        JsonObject config = JsonParser.parseString(Files.readString(file)).getAsJsonObject();
        List<String> flags = new ArrayList<>(List.of("--protocols=consul", "--consul-listen-urls=tcp://127.0.0.1:0"));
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
        member = cluster.startCopy(data, config.get("node_name").getAsString(), flags);
        JsonObject mesh = config.getAsJsonObject("connect");
        front = new HttpFront(
                config.getAsJsonObject("ports").get("http").getAsInt(),
                member.protocolAddresses("consul").getFirst().getPort(),
                mesh != null && mesh.get("enabled").getAsBoolean());
    }

    @Override
    public void close() throws IOException {
        front.close();
        member.stop();
        FileTrees.delete(data);
    }
}
