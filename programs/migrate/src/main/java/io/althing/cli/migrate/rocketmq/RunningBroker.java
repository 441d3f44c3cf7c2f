package io.althing.cli.migrate.rocketmq;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.cli.migrate.rocketmq.SourceBroker.Settings;
import io.althing.format.json.JsonTrees;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// A read-only connection to a RocketMQ broker or name server.
final class RunningBroker implements SourceBroker {
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int FRAME_BYTES_MAX = 64 << 20;
    private static final int PULL = 11;
    private static final int LAST_OFFSET = 30;
    private static final int FIRST_OFFSET = 31;
    private static final int TIMER_CHECKPOINT = 60;
    private static final int CLUSTERS = 106;

    /// The client version that requests claim, which stands for RocketMQ 4.9.4. Brokers send
    /// strictly valid JSON to clients of that version or later.
    private static final int VERSION = 401;

    /// The credentials for RocketMQ.
    ///
    /// @param accessKey the access key; empty if no login is needed
    record Login(String accessKey, String secret) {}

    private record Response(ObjectNode fields, byte[] body) {}

    private final String name;
    private final String origin;
    private final Login login;
    private final Socket socket = new Socket();

    private RunningBroker(String name, String address, Login login) throws IOException {
        this.name = name;
        this.origin = name + " at " + address;
        this.login = login;
        int colon = address.lastIndexOf(':');
        try {
            int port = Integer.parseInt(address.substring(colon + 1));
            socket.connect(new InetSocketAddress(address.substring(0, Math.max(0, colon)), port), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
        } catch (IOException | IllegalArgumentException e) {
            socket.close();
            throw new IOException("cannot connect to " + origin + ": " + e.getMessage(), e);
        }
    }

    /// Connects to the master of each broker that a name server knows, in the order of their names,
    /// and passes each connection to the consumer.
    static void connectAll(String nameServer, Login login, Consumer<SourceBroker> each) throws IOException {
        try (var asked = new RunningBroker("the name server", nameServer, login)) {
            var clusters = SourceBroker.parse(asked.call(CLUSTERS, Map.of()).body(), asked.origin);
            ObjectNode brokers = SourceBroker.table(clusters, "brokerAddrTable", asked.origin);
            if (brokers.isEmpty()) {
                throw new IOException(asked.origin + " knows no broker");
            }
            for (String name : new TreeSet<>(JsonTrees.names(brokers))) {
                var master = SourceBroker.table(JsonTrees.asObject(brokers.get(name)), "brokerAddrs", asked.origin)
                        .get("0");
                if (master == null) {
                    throw new IOException("the broker " + name + " has no master: start it");
                }
                each.accept(new RunningBroker(name, JsonTrees.asText(master), login));
            }
        }
    }

    private Response call(int code, Map<String, Object> given) throws IOException {
        var fields = new TreeMap<String, String>();
        given.forEach((field, value) -> fields.put(field, value.toString()));
        if (!login.accessKey().isEmpty()) {
            fields.put("AccessKey", login.accessKey());
            fields.put("Signature", sign(String.join("", fields.values())));
        }
        byte[] header = JsonTrees.write(
                        Map.of("code", code, "language", "JAVA", "version", VERSION, "extFields", fields))
                .getBytes(StandardCharsets.UTF_8);
        var request = ByteBuffer.allocate(2 * Integer.BYTES + header.length);
        socket.getOutputStream()
                .write(request.putInt(Integer.BYTES + header.length)
                        .putInt(header.length)
                        .put(header)
                        .array());
        var in = new DataInputStream(socket.getInputStream());
        byte[] body;
        try {
            int length = in.readInt();
            int headerBytes = in.readInt();
            if (length > FRAME_BYTES_MAX || headerBytes < 0 || headerBytes > (long) length - Integer.BYTES) {
                throw new IOException("the response is no frame with JSON");
            }
            header = in.readNBytes(headerBytes);
            body = new byte[length - Integer.BYTES - headerBytes];
            in.readFully(body);
        } catch (IOException e) {
            throw new IOException(origin + " does not respond in RocketMQ's classic protocol: " + e, e);
        }
        ObjectNode response = SourceBroker.parse(header, origin);
        if (!JsonTrees.write(response.get("code")).equals("0")) {
            throw new IOException(origin + " has refused the request " + code + " " + given + " with the code "
                    + JsonTrees.write(response.get("code")) + ": " + JsonTrees.write(response.get("remark")));
        }
        return new Response(response.get("extFields") instanceof ObjectNode all ? all : JsonTrees.object(), body);
    }

    private String sign(String text) throws IOException {
        try {
            var mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(login.secret().getBytes(StandardCharsets.UTF_8), "HmacSHA1"));
            return Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("--access-key needs its secret in $ALTHING_FROM_PASSWORD", e);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public ObjectNode settings(Settings kind) throws IOException {
        return SourceBroker.table(
                SourceBroker.parse(call(kind.request, Map.of()).body(), origin), kind.table, origin);
    }

    @Override
    public Ends ends(String topic, int queue) throws IOException {
        Map<String, Object> fields = Map.of("topic", topic, "queueId", queue);
        return new Ends(
                Math.max(0, JsonTrees.asLong(call(FIRST_OFFSET, fields).fields().get("offset"))),
                JsonTrees.asLong(call(LAST_OFFSET, fields).fields().get("offset")));
    }

    @Override
    public List<BrokerMessage> messages(String topic, int queue, long offset) throws IOException {
        Map<String, Object> fields = new HashMap<>(Map.of("topic", topic, "queueId", queue, "queueOffset", offset));
        // These fields make the request carry its own filter, and keep the broker from storing a consumer offset.
        fields.putAll(
                Map.of("consumerGroup", "TOOLS_CONSUMER", "sysFlag", 4, "subscription", "*", "expressionType", "TAG"));
        fields.putAll(Map.of("maxMsgNums", 32, "commitOffset", 0, "suspendTimeoutMillis", 0, "subVersion", 0));
        var in = ByteBuffer.wrap(call(PULL, fields).body());
        var messages = new ArrayList<BrokerMessage>();
        while (in.hasRemaining()) {
            messages.add(BrokerMessage.read(in));
        }
        return messages;
    }

    /// Requests the broker's timer checkpoint, because its timers can lag behind the clock. Returns
    /// 0 if it has no timed messages, as in RocketMQ 4.
    @Override
    public long timersDoneMillis() throws IOException {
        if (ends(TIMERS, 0).next() <= 0) {
            return 0;
        }
        var checkpoint = ByteBuffer.wrap(call(TIMER_CHECKPOINT, Map.of()).body());
        if (checkpoint.remaining() < Long.BYTES) {
            throw new IOException(origin + " does not tell which of its delayed messages it has delivered");
        }
        return checkpoint.getLong();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
