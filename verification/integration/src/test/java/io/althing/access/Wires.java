package io.althing.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The connections to all protocols of a cluster.
final class Wires implements AutoCloseable {
    static final Pattern HTTP = Pattern.compile("(GET|PUT|POST|PATCH|DELETE|LOCK|UNLOCK) /");
    private static final Pattern VARIABLE = Pattern.compile("\\$(\\w+)");
    private static final Pattern PLAIN_TEXT = Pattern.compile("<([^>]*)>");

    final NacosWire nacos;
    final ZooKeeperWire zooKeeper;

    private final SecuredCluster cluster;
    private final GrpcWire grpc;
    private final GrpcWire rocketMq;
    private final SubscriberWire subscriber;

    Wires(SecuredCluster cluster) {
        this.cluster = cluster;
        grpc = new GrpcWire(cluster, cluster.clientPort());
        rocketMq = new GrpcWire(cluster, cluster.grpcPort("rocketmq"));
        subscriber = new SubscriberWire(cluster.port("redis"));
        nacos = new NacosWire(cluster);
        zooKeeper = new ZooKeeperWire(cluster.port("zookeeper"));
    }

    /// Returns the wire that can send a request of a protocol.
    Wire of(String protocol, String request) {
        if (HTTP.matcher(request).lookingAt() && !protocol.equals("zookeeper")
                || request.startsWith("GET /commands/")) {
            boolean hasOwnPort =
                    Set.of("consul", "apollo", "nacos", "kubernetes").contains(protocol)
                            && !request.contains(" /kubernetes/");
            return new HttpWire(cluster, hasOwnPort ? cluster.port(protocol) : cluster.clientPort());
        }
        return switch (protocol) {
            case "rocketmq" -> request.startsWith("classic ") ? new ClassicWire(cluster) : rocketMq;
            case "nacos" -> nacos;
            case "seata" -> new SeataWire(cluster.port("seata"));
            case "redis" -> new RedisWire(cluster.port("redis"));
            case "subscriber" -> subscriber;
            case "dns" -> new DnsWire(cluster.dnsPort);
            case "zookeeper" ->
                request.matches("[a-z]{4}") ? new ZooKeeperWire.Words(cluster.port("zookeeper")) : zooKeeper;
            default -> grpc;
        };
    }

    /// Replaces `$NAME` by the value of a variable, and `<text>` by that text in Base64.
    static String expand(String request, Map<String, String> variables) {
        String filled =
                VARIABLE.matcher(request).replaceAll(name -> Matcher.quoteReplacement(variables.get(name.group(1))));
        return PLAIN_TEXT
                .matcher(filled)
                .replaceAll(text ->
                        '"' + Base64.getEncoder().encodeToString(text.group(1).getBytes(UTF_8)) + '"');
    }

    @Override
    public void close() throws IOException {
        zooKeeper.close();
        subscriber.close();
        nacos.close();
        rocketMq.close();
        grpc.close();
    }
}
