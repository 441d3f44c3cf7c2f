package io.althing.fuzz.ports;

import static io.althing.fuzz.ports.Mutations.any;
import static io.althing.fuzz.ports.Wire.bytes;
import static io.althing.fuzz.ports.Wire.field;
import static io.althing.fuzz.ports.Wire.shortSized;
import static io.althing.fuzz.ports.Wire.sized;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/// Valid requests for each port. A port that has none here gets
/// those of all others, and the methods of gRPC
/// are those that the member reports.
final class Requests {
    private static final Pattern METHOD = Pattern.compile("grpc_method=\"(\\w+)\",grpc_service=\"([\\w.]+)\"");

    /// With these, a client that may call them is meant to stop a cluster or to lock others out.
    private static final Pattern ADMINISTRATION =
            Pattern.compile(".*\\.(Cluster|Maintenance|Members|Datacenters)/.*|.*\\.Auth/(?!Authenticate).*");

    private static final byte[] ZOOKEEPER_SESSION = sized(0, 0L, 4_000, 0L, sized(new byte[16]), (byte) 0);
    private static final byte[] OPEN_ACL = bytes(1, 31, sized("world"), sized("anyone"));

    /// What a client sends on a new connection.
    interface Request {
        /// @param change is applied to the parts that a frame or a length surrounds
        byte[] build(RandomGenerator random, UnaryOperator<byte[]> change);
    }

    private final Map<String, List<Request>> byPort = new TreeMap<>();

    /// @param metrics the member's page, which names all methods of gRPC
    Requests(String metrics) throws IOException {
        var methods = METHOD.matcher(metrics)
                .results()
                .map(method -> method.group(2) + "/" + method.group(1))
                .filter(method -> !ADMINISTRATION.matcher(method).matches())
                .distinct()
                .toList();
        if (methods.isEmpty()) {
            throw new AssertionError("the metrics name no method of gRPC");
        }
        methods.forEach(this::addGrpc);
        addHttp();
        addNacos();
        addZooKeeper();
        addSeata();
        for (short type : new short[] {1, 12, 33, 255}) {
            byte[] query = bytes(
                    0x10100,
                    0x10000,
                    1,
                    "\u0006consul\u0007service\u0006consul\0",
                    type,
                    (short) 1,
                    "\0\0)\u0010\0",
                    0,
                    "\0\0");
            add("dns-listen-udp", (_, change) -> change.apply(query));
            add("dns-listen-tcp", (_, change) -> shortSized(change.apply(query)));
        }
        add(
                "client",
                (random, change) -> bytes(
                        "GET /ui/lab HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n",
                        "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n",
                        (short) 0x81fe,
                        webSocketText(change.apply(bytes("{\"token\":\"\",\"seed\":1,\"members\":3,\"until\":100}")))));
    }

    private static byte[] webSocketText(byte[] text) {
        return bytes((short) text.length, 0, text);
    }

    Set<String> ports() {
        return byPort.keySet();
    }

    /// Returns a request for a port; sometimes one of another protocol.
    Request forPort(RandomGenerator random, String port) {
        boolean isOwn = byPort.containsKey(port) && random.nextInt(20) > 0;
        return any(random, byPort.get(isOwn ? port : any(random, List.copyOf(byPort.keySet()))));
    }

    private void add(String port, Request request) {
        byPort.computeIfAbsent(port, _ -> new ArrayList<>()).add(request);
    }

    private void addGrpc(String method) {
        String port = method.startsWith("apache.rocketmq") ? "rocketmq-listen-urls" : "client";
        add(
                port,
                (random, change) -> bytes(
                        Wire.http2(1 << 20),
                        Wire.call(1, method),
                        Wire.message(1, change.apply(Mutations.protobuf(random, 2)), random.nextInt(8) > 0)));
        add(
                "client",
                (random, change) -> Wire.http(
                        bytes("POST /" + method),
                        "application/grpc-web",
                        bytes((byte) 0, sized(change.apply(Mutations.protobuf(random, 2))))));
    }

    /// Each line of the file has a port, a method, a path, and perhaps a body.
    private void addHttp() throws IOException {
        try (var file = Requests.class.getResourceAsStream("http-requests.txt")) {
            new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(line -> {
                String[] words = line.split(" ", 4);
                byte[] body = bytes(words.length > 3 ? words[3] : "");
                String type = line.endsWith("}") ? "application/json" : "application/x-www-form-urlencoded";
                add(
                        words[0],
                        (random, change) -> body.length > 0 && random.nextInt(4) > 0
                                ? Wire.http(bytes(words[1], " ", words[2]), type, change.apply(body))
                                : Wire.http(bytes(words[1], " ", change.apply(bytes(words[2]))), type, body));
            });
        }
    }

    private void addNacos() {
        String names = "\"namespace\":\"\",\"serviceName\":\"a\",\"groupName\":\"g\"";
        new TreeMap<>(Map.of(
                        "ConfigPublishRequest",
                        "{\"dataId\":\"a\",\"group\":\"g\",\"tenant\":\"\",\"content\":\"x\"}",
                        "ConfigQueryRequest",
                        "{\"dataId\":\"a\",\"group\":\"g\",\"tenant\":\"\"}",
                        "ConfigBatchListenRequest",
                        "{\"listen\":true,\"configListenContexts\":[{\"dataId\":\"a\",\"group\":\"g\",\"md5\":\"\"}]}",
                        "InstanceRequest",
                        "{" + names + ",\"type\":\"registerInstance\",\"instance\":{\"ip\":\"10.0.0.1\",\"port\":1,"
                                + "\"weight\":1.0,\"metadata\":{\"k\":\"v\"}}}",
                        "SubscribeServiceRequest",
                        "{" + names + ",\"subscribe\":true,\"clusters\":\"\"}",
                        "ServiceListRequest",
                        "{" + names + ",\"pageNo\":1,\"pageSize\":10}"))
                .forEach((type, json) -> add("nacos-grpc-listen-urls", (random, change) -> {
                    byte[] setup = bytes("{\"labels\":{\"module\":\"naming\"},\"abilityTable\":{}}");
                    return bytes(
                            Wire.http2(1 << 20),
                            Wire.call(1, "BiRequestStream/requestBiStream"),
                            nacos(1, "ConnectionSetupRequest", random.nextInt(8) == 0 ? change.apply(setup) : setup),
                            Wire.call(3, "Request/request"),
                            nacos(3, type, change.apply(bytes(json))));
                }));
    }

    private static byte[] nacos(int stream, String type, byte[] json) {
        return Wire.message(stream, bytes(field(2, field(3, type)), field(3, field(2, json))), stream > 1);
    }

    private void addZooKeeper() {
        byte[] create = bytes(sized("/a"), sized("data"), OPEN_ACL, 0);
        List<byte[]> requests = List.of(
                bytes(1, 1, create),
                bytes(1, 21, sized("/t"), sized(""), OPEN_ACL, 5, 1_000L),
                bytes(1, 2, sized("/a"), -1),
                bytes(1, 4, sized("/a"), (byte) 1),
                bytes(1, 5, sized("/a"), sized("data"), -1),
                bytes(1, 7, sized("/a"), OPEN_ACL, -1),
                bytes(1, 12, sized("/"), (byte) 1),
                bytes(1, 14, 1, (byte) 0, -1, create, 13, (byte) 0, -1, sized("/a"), -1, -1, (byte) 1, -1),
                bytes(1, 22, 4, (byte) 0, -1, sized("/a"), (byte) 0, -1, (byte) 1, -1),
                bytes(-4, 100, 0, sized("digest"), sized("ann:secret")),
                bytes(-8, 101, 0L, 1, sized("/a"), 1, sized("/b"), 1, sized("/")),
                bytes(1, 102, sized("token")),
                bytes(1, 106, sized("/"), 1));
        requests.forEach(request ->
                add("zookeeper-listen-urls", (_, change) -> bytes(ZOOKEEPER_SESSION, sized(change.apply(request)))));
        add("zookeeper-listen-urls", (random, _) -> bytes(any(random, List.of("ruok", "mntr", "srvr", "dump"))));
    }

    private void addSeata() {
        byte[] client = bytes(shortSized("2.5.0"), shortSized("app"), shortSized("group"), shortSized(""));
        byte[] xid = shortSized("127.0.0.1:8091:1");
        byte[] begin = bytes((short) 1, 1_000, shortSized("name"));
        List<byte[]> requests = List.of(
                bytes((short) 103, client, sized("jdbc:a")),
                begin,
                bytes((short) 7, xid, shortSized("")),
                bytes((short) 9, xid, shortSized("")),
                bytes((short) 11, xid, (byte) 0, shortSized("jdbc:a"), sized("t:1,2"), sized("{}")),
                bytes((short) 13, xid, 1L, (byte) 2, shortSized("jdbc:a"), sized("{}"), (byte) 0),
                bytes((short) 59, sized((short) 2, begin, begin)));
        requests.forEach(request -> add(
                "seata-listen-urls",
                (_, change) -> bytes(seata(bytes((short) 101, client)), seata(change.apply(request)))));
    }

    private static byte[] seata(byte[] message) {
        return bytes(seataHead(message.length), message);
    }

    private static byte[] seataHead(int length) {
        return bytes((short) 0xdada, (byte) 1, 16 + length, (short) 16, (byte) 0, (byte) 1, (byte) 0, 1);
    }

    /// Returns the beginnings of requests with about 1 MB, in each format that announces a length.
    static List<byte[]> longBeginnings() {
        return List.of(
                bytes("POST /v1/txn HTTP/1.1\r\nContent-Length: 1000000\r\n\r\n"),
                bytes(1_000_000),
                seataHead(1_000_000));
    }
}
