package io.althing.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigAdmin.Publication;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.messaging.TopicSettings;
import io.althing.platform.ProtocolModule;
import io.althing.platform.ProtocolModules;
import io.althing.protocol.rocketmq.remoting.RemotingFrame;
import io.althing.protocol.rocketmq.remoting.RemotingRequest;
import io.althing.store.data.Bytes;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Writes data over each protocol, and later checks over the same protocol that the data is still
/// there. It sends the requests with the wires of the access matrix, and those of etcd and the
/// native API with the SDK. Thread-safe.
///
/// The cluster needs all protocols and a master key, and must let anonymous clients write.
public final class ProtocolWrites implements AutoCloseable {
    private static final String TOPIC = "written";
    private static final String SECRETS = "/api/v1/namespaces/default/secrets";

    /// Each protocol has one kind of write. `NATIVE` and `KUBERNETES` write encrypted secrets.
    public enum Protocol {
        APOLLO,
        CONSUL,
        DNS,
        ETCD,
        KUBERNETES,
        NACOS,
        NATIVE,
        REDIS,
        ROCKETMQ,
        SEATA,
        TERRAFORM,
        ZOOKEEPER;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// A write that the cluster has acknowledged.
    ///
    /// @param id finds the data again: the name, or what the cluster has assigned to the data
    public record Receipt(Protocol protocol, String name, String id) {
        /// Parses the result of [#toString].
        public static Receipt parse(String line) {
            String[] words = line.split(" ", 3);
            return new Receipt(Protocol.valueOf(words[0].toUpperCase(Locale.ROOT)), words[1], words[2]);
        }

        @Override
        public String toString() {
            return protocol + " " + name + " " + id;
        }
    }

    private final TestCluster cluster;
    private final Althing althing;
    private volatile boolean hasTopic;

    public ProtocolWrites(TestCluster cluster) {
        assertThat(List.of(Protocol.values()))
                .as("add a write and a read for each new protocol")
                .map(Protocol::toString)
                .containsAll(ProtocolModules.installed().stream()
                        .filter(module -> module.getClass().getName().startsWith("io.althing.protocol."))
                        .map(ProtocolModule::name)
                        .toList());
        this.cluster = cluster;
        this.althing = cluster.connect();
    }

    private static String valueOf(String name) {
        return "value-of-" + name + "-end";
    }

    /// Writes new data, and throws if the cluster does not acknowledge the write.
    ///
    /// @param member gets the request, unless the SDK sends it and chooses a member
    /// @param name lower-case letters and digits that no other write of this protocol has
    public Receipt write(Protocol protocol, int member, String name) throws Exception {
        String value = valueOf(name);
        String response = switch (protocol) {
            case APOLLO -> release(member, name);
            case CONSUL -> http(protocol, member, "PUT", "/v1/kv/" + name, value);
            // DNS has no writes, so the name is registered over Consul's API.
            case DNS -> http(Protocol.CONSUL, member, "PUT", "/v1/catalog/register", """
                    {"Node": "%s", "Address": "%s.example"}""".formatted(name, value));
            case ETCD -> althing.kv().put(name, value).await().toString();
            case KUBERNETES -> http(protocol, member, "POST", SECRETS, """
                    {"metadata": {"name": "%s"}, "stringData": {"key": "%s"}}""".formatted(name, value));
            case NACOS -> http(protocol, member, "POST", nacosFile(name) + "&content=" + value, "");
            case NATIVE -> publishSecret(name);
            case REDIS -> send(new RedisWire(port(protocol, member)), "SET " + name + " " + value);
            case ROCKETMQ -> sendMessage(member, value);
            case SEATA ->
                send(new SeataWire(port(protocol, member)), "GLOBAL_BEGIN {transactionName:a,timeout:3600000}");
            case TERRAFORM -> http(protocol, member, "POST", "/terraform/state/" + name, """
                    {"version": 4, "serial": 1, "lineage": "%s"}""".formatted(value));
            case ZOOKEEPER -> zooKeeper(member, "CREATE /" + name + " " + value + " acl 0");
        };
        return new Receipt(
                protocol,
                name,
                switch (protocol) {
                    case ROCKETMQ -> find("queueOffset=(\\d+)", response);
                    case SEATA -> find("\"xid\":\"([^\"]+)", response);
                    default -> name;
                });
    }

    /// Reads the data of each write, and returns a message for each write whose data is missing or
    /// wrong. Some protocols read the state of the member, so all members must have applied the
    /// writes. The members take turns.
    public List<String> lost(Collection<Receipt> receipts) {
        List<String> lost = new ArrayList<>();
        int turn = 0;
        for (Receipt receipt : receipts) {
            try {
                String found = read(receipt, turn++ % cluster.size());
                if (!found.contains(expected(receipt))) {
                    lost.add(receipt + ": found " + found);
                }
            } catch (Exception e) {
                lost.add(receipt + ": " + e);
            }
        }
        return lost;
    }

    private static String expected(Receipt receipt) {
        String value = valueOf(receipt.name);
        return switch (receipt.protocol) {
            case KUBERNETES -> Base64.getEncoder().encodeToString(value.getBytes(UTF_8));
            case SEATA -> "\"globalStatus\":\"Begin\"";
            default -> value;
        };
    }

    private String read(Receipt receipt, int member) throws Exception {
        Protocol protocol = receipt.protocol;
        String id = receipt.id;
        return switch (protocol) {
            case APOLLO -> http(protocol, member, "GET", "/configs/apollo" + id + "/default/application", "");
            case CONSUL -> http(protocol, member, "GET", "/v1/kv/" + id + "?raw", "");
            case DNS -> send(new DnsWire(port(protocol, member)), "A " + id + ".node.consul.");
            case ETCD -> althing.kv().get(id).await().orElseThrow().value().toString();
            case KUBERNETES -> http(protocol, member, "GET", SECRETS + "/" + id, "");
            case NACOS -> http(protocol, member, "GET", nacosFile(id), "");
            case NATIVE ->
                althing.configs().read(ConfigName.of("native", id)).await().text();
            case REDIS -> send(new RedisWire(port(protocol, member)), "GET " + id);
            case ROCKETMQ ->
                classic(
                        member,
                        RemotingRequest.PULL,
                        Map.of(
                                "consumerGroup",
                                "readers",
                                "queueOffset",
                                id,
                                "maxMsgNums",
                                "1",
                                "sysFlag",
                                "4",
                                "subscription",
                                "*"),
                        "");
            case SEATA -> send(new SeataWire(port(protocol, member)), "GLOBAL_STATUS {xid:\"" + id + "\"}");
            case TERRAFORM -> http(protocol, member, "GET", "/terraform/state/" + id, "");
            case ZOOKEEPER -> zooKeeper(member, "GET_DATA /" + id + " false");
        };
    }

    private String release(int member, String name) throws IOException {
        String namespace = "/openapi/v1/envs/default/apps/apollo" + name + "/clusters/default/namespaces/application";
        http(Protocol.APOLLO, member, "POST", "/openapi/v1/apps", "{\"app\": {\"appId\": \"apollo" + name + "\"}}");
        String item = "{\"key\": \"key\", \"value\": \"" + valueOf(name) + "\"}";
        http(Protocol.APOLLO, member, "POST", namespace + "/items", item);
        return http(Protocol.APOLLO, member, "POST", namespace + "/releases", "{\"releaseTitle\": \"first\"}");
    }

    private String publishSecret(String name) {
        String text = "key={althing-encrypt}" + valueOf(name) + "{/althing-encrypt}";
        var file = new ConfigFile(ConfigFile.Format.PROPERTIES, text);
        var publication = new Publication(ConfigName.of("native", name), file, ConfigAdmin.ANY);
        return althing.configAdmin().publish(List.of(publication), "").await().toString();
    }

    private String sendMessage(int member, String body) throws Exception {
        if (!hasTopic) {
            althing.messagingAdmin().save(TopicSettings.of(TOPIC)).await();
            hasTopic = true;
        }
        return classic(member, RemotingRequest.SEND, Map.of("producerGroup", "senders"), body);
    }

    private static String nacosFile(String name) {
        return "/nacos/v1/cs/configs?group=nacos&dataId=" + name;
    }

    private String zooKeeper(int member, String request) throws Exception {
        try (var session = new ZooKeeperWire(port(Protocol.ZOOKEEPER, member))) {
            String response = send(session, request);
            session.send("CLOSE_SESSION", Client.ANONYMOUS);
            return response;
        }
    }

    private String classic(int member, RemotingRequest request, Map<String, String> more, String body)
            throws Exception {
        var fields = new TreeMap<>(Map.of("topic", TOPIC, "queueId", "0", "sysFlag", "0"));
        fields.putAll(more);
        var frame = new RemotingFrame(request.code, "JAVA", 0, 1, 0, "", fields, Bytes.utf8(body), false);
        return textOf(ClassicWire.exchange(cluster.protocolPort(member, "rocketmq-classic-listen-urls"), frame));
    }

    private String http(Protocol protocol, int member, String method, String target, String body) throws IOException {
        return textOf(SecuredCluster.http(port(protocol, member), method, target, Map.of(), body));
    }

    private int port(Protocol protocol, int member) {
        return protocol == Protocol.TERRAFORM
                ? cluster.clientPort(member)
                : cluster.protocolPort(member, protocol.toString());
    }

    private static String send(Wire wire, String request) throws Exception {
        return textOf(wire.send(request, Client.ANONYMOUS));
    }

    private static String textOf(Wire.Reply reply) throws IOException {
        if (!reply.isOk()) {
            throw new IOException("the request has failed: " + reply.text());
        }
        return reply.text();
    }

    private static String find(String pattern, String response) {
        Matcher found = Pattern.compile(pattern).matcher(response);
        assertThat(found.find()).as("%s in %s", pattern, response).isTrue();
        return found.group(1);
    }

    @Override
    public void close() {
        althing.close();
    }
}
