package io.althing.fuzz.ports;

import static io.althing.fuzz.ports.Wire.bytes;
import static io.althing.fuzz.ports.Wire.shortSized;
import static io.althing.fuzz.ports.Wire.sized;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.gson.Gson;
import com.google.gson.JsonParser;
import io.althing.protocol.rocketmq.remoting.RemotingCodec;
import io.althing.protocol.rocketmq.remoting.RemotingFrame;
import io.althing.protocol.rocketmq.remoting.RemotingJson;
import io.althing.protocol.rocketmq.remoting.RemotingRequest;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import io.althing.protocol.seata.wire.Frame;
import io.althing.protocol.seata.wire.ManagerRegistration;
import io.althing.protocol.seata.wire.MessageReader;
import io.althing.protocol.seata.wire.ResourceUnregistration;
import io.althing.protocol.zookeeper.wire.OpCode;
import io.althing.store.data.Bytes;
import io.althing.testkit.redis.RespClient;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.seata.core.protocol.AbstractMessage;
import org.apache.seata.core.protocol.MessageType;
import org.apache.seata.core.protocol.RegisterRMRequest;
import org.xbill.DNS.Type;

/// Requests of ZooKeeper, Seata, Redis, DNS and classic RocketMQ. Their handshakes and frames are
/// valid.
record BinaryRequests(FuzzedMember member, Values values) {
    static final byte[] ZOOKEEPER_SESSION = sized(0, 0L, 4_000, 0L, sized(new byte[16]), (byte) 0);
    static final byte[] ZOOKEEPER_LOGIN =
            sized(-4, OpCode.AUTH, 0, sized("digest"), sized(FuzzedMember.USER + ":" + FuzzedMember.PASSWORD));
    private static final int XID = 7;
    private static final int NO_AUTH = -102;
    private static final int MARSHALLING_ERROR = -5;
    private static final int SEATA_HEAD_BYTES = 16;
    private static final Gson GSON = new Gson();

    private static String describe(String example, byte[] bytes) {
        return example + " as " + HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, 200));
    }

    /// @param example such as `GET_DATA /path false`, or a word of four letters
    Request ofZooKeeper(String example, boolean isDamaged, boolean logsIn) throws ReflectiveOperationException {
        var port = member.port("zookeeper-listen-urls");
        if (example.matches("[a-z]{4}")) {
            return Request.overTcp("zookeeper words", port, example, bytes(example), socket -> {
                String text = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
                return text.isEmpty() ? Reply.NONE : Reply.of(!text.contains("is not executed"), true, text);
            });
        }
        String[] fields = zooKeeperFields(example);
        boolean changesField = isDamaged && fields.length > 1 && !values.oneIn(4);
        int changed = changesField ? 1 + values.random().nextInt(fields.length - 1) : 0;
        byte[] record = zooKeeperRecord(fields, changed);
        byte[] request = isDamaged && !changesField ? Mutations.of(values.random(), record) : record;
        byte[] all = bytes(ZOOKEEPER_SESSION, logsIn ? ZOOKEEPER_LOGIN : "", sized(XID, request));
        return Request.overTcp("zookeeper", port, describe(example, request), all, socket -> {
            var in = new DataInputStream(socket.getInputStream());
            in.readNBytes(in.readInt());
            if (logsIn) {
                in.readNBytes(in.readInt());
            }
            var response = ByteBuffer.wrap(in.readNBytes(in.readInt()));
            int error = response.getInt(12);
            return error == MARSHALLING_ERROR ? Reply.NONE : Reply.of(error == 0, error == NO_AUTH, "error " + error);
        });
    }

    static String[] zooKeeperFields(String example) {
        return example.replace(" acl", " 1 31 world anyone").split(" ", -1);
    }

    /// @param changed the index of the field that gets another value; 0 for none
    byte[] zooKeeperRecord(String[] fields, int changed) throws ReflectiveOperationException {
        var record = new ByteArrayOutputStream();
        record.writeBytes(bytes(OpCode.class.getField(fields[0]).getInt(null)));
        for (int i = 1; i < fields.length; i++) {
            record.writeBytes(field(fields[i], i == changed));
        }
        return record.toByteArray();
    }

    private byte[] field(String valid, boolean isChanged) {
        if (valid.matches("-?\\d+")) {
            return bytes(isChanged ? (int) values.number() : Integer.parseInt(valid));
        }
        if (valid.matches("\\d+L")) {
            return bytes(isChanged ? values.number() : Long.parseLong(valid.replace("L", "")));
        }
        if (valid.matches("true|false")) {
            return bytes((byte) (valid.equals("true") != isChanged ? 1 : 0));
        }
        if (isChanged) {
            return values.oneIn(6) ? bytes(-1) : sized(values.oneIn(2) ? valid + "/" : "", values.text());
        }
        return sized(valid);
    }

    /// @param example commands with spaces between their words, separated by ` ; `
    Request ofRedis(String example, boolean isDamaged, boolean logsIn) {
        List<List<String>> commands = new ArrayList<>();
        commands.add(logsIn ? List.of("AUTH", FuzzedMember.USER, FuzzedMember.PASSWORD) : List.of("PING"));
        Stream.of(example.split(" ; ", -1))
                .forEach(line -> commands.add(new ArrayList<>(List.of(line.split(" ", -1)))));
        List<String> last = commands.getLast();
        if (isDamaged) {
            int at = 1 + values.random().nextInt(last.size());
            String word = values.oneIn(2) ? Long.toString(values.number()) : values.text();
            if (at < last.size() && !values.oneIn(4)) {
                last.remove(at);
            }
            last.add(at, word);
        }
        byte[] valid = bytes(commands.stream().map(RespClient::encode).toArray());
        byte[] all = isDamaged && values.oneIn(8) ? Mutations.of(values.random(), valid) : valid;
        return Request.overTcp("redis", member.port("redis-listen-urls"), describe(example, all), all, socket -> {
            var replies = new RespClient(socket);
            String reply = "";
            for (int i = 0; i < commands.size(); i++) {
                reply = replies.read();
            }
            return Reply.of(!reply.startsWith("-"), reply.matches("(?s)-NO(AUTH|PERM).*"), reply);
        });
    }

    /// @param example such as `classic SEND FIELDS BODY`, with the fields in JSON
    Request ofClassicRocketMq(String example, boolean isDamaged, boolean logsIn) throws GeneralSecurityException {
        String[] words = (example + " ").split(" ", 4);
        var given = RemotingJson.read(bytes(JsonParser.parseString(words[2]).toString()));
        var fields = new TreeMap<String, String>();
        given.fieldNames().forEachRemaining(name -> fields.put(name, RemotingJson.text(given, name)));
        byte[] body = bytes(words[3].strip());
        if (isDamaged && body.length > 0 && (fields.isEmpty() || values.oneIn(3))) {
            body = values.changeText(words[3].strip());
        } else if (isDamaged) {
            var names = Stream.concat(fields.keySet().stream(), Stream.of("sysFlag"))
                    .toList();
            fields.put(
                    names.get(values.random().nextInt(names.size())),
                    values.oneIn(2) ? Long.toString(values.number()) : values.text());
        }
        if (logsIn) {
            fields.put("AccessKey", FuzzedMember.USER);
            var mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(bytes(member.rocketMqSecret()), "HmacSHA1"));
            mac.update(String.join("", fields.values()).getBytes(StandardCharsets.UTF_8));
            fields.put("Signature", Base64.getEncoder().encodeToString(mac.doFinal(body)));
        }
        int code = RemotingRequest.valueOf(words[1]).code;
        var frame = new RemotingFrame(code, "GO", 0, XID, 0, "", fields, Bytes.wrap(body), values.oneIn(2));
        byte[] valid = ByteBufUtil.getBytes(RemotingCodec.encode(frame));
        byte[] all = isDamaged && values.oneIn(8) ? Mutations.of(values.random(), valid) : valid;
        var port = member.port("rocketmq-classic-listen-urls");
        return Request.overTcp("rocketmq classic", port, describe(example, all), all, BinaryRequests::readClassic);
    }

    private static Reply readClassic(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        var decoder = new EmbeddedChannel(new RemotingCodec());
        RemotingFrame frame;
        do {
            decoder.writeInbound(Unpooled.wrappedBuffer(sized(in.readNBytes(in.readInt()))));
            frame = decoder.readInbound();
        } while (frame == null || !frame.isResponse());
        return Reply.of(frame.code() == 0, frame.code() == RemotingResult.FORBIDDEN.code, frame.remark());
    }

    /// @param example such as `GLOBAL_BEGIN JSON`
    Request ofSeata(String example, boolean isDamaged) throws ReflectiveOperationException {
        String[] words = example.split(" ", 2);
        // Seata's library does not have this type yet.
        short type = words[0].equals("UNREG_RM")
                ? new ResourceUnregistration().getTypeCode()
                : MessageType.class.getField("TYPE_" + words[0]).getShort(null);
        Class<? extends AbstractMessage> kind = type == MessageType.TYPE_REG_CLT
                ? ManagerRegistration.class
                : MessageReader.emptyMessage(type).getClass();
        byte[] message = encode(GSON.fromJson(words[1], kind));
        if (isDamaged) {
            try {
                message = values.oneIn(4)
                        ? Mutations.of(values.random(), message)
                        : encode(GSON.fromJson(new String(values.changeText(words[1]), ISO_8859_1), kind));
            } catch (RuntimeException _) {
                // Seata's classes cannot express the change.
                message = Mutations.of(values.random(), message);
            }
        }
        boolean isResult = words[0].endsWith("_RESULT");
        if (!isResult && !words[0].startsWith("REG") && isDamaged && values.oneIn(8)) {
            message = bytes(MessageType.TYPE_SEATA_MERGE, sized((short) 2, message, message));
        }
        byte[] registration = encode(new RegisterRMRequest(values.names().getFirst(), "group"));
        byte[] all = bytes(
                seataHead(Frame.Type.REQUEST, registration.length),
                registration,
                seataHead(isResult ? Frame.Type.RESPONSE : Frame.Type.REQUEST, message.length),
                message);
        return Request.overTcp("seata", member.port("seata-listen-urls"), describe(example, message), all, socket -> {
            readSeata(socket);
            // The result of a call has no response.
            return isResult ? Reply.NONE : readSeata(socket);
        });
    }

    private static byte[] encode(AbstractMessage message) {
        byte[] frame = ByteBufUtil.getBytes(new Frame(Frame.Type.REQUEST, 1, message).encode());
        return Arrays.copyOfRange(frame, SEATA_HEAD_BYTES, frame.length);
    }

    static byte[] seataHead(Frame.Type type, int length) {
        return bytes(
                (short) 0xdada,
                (byte) 1,
                SEATA_HEAD_BYTES + length,
                (short) SEATA_HEAD_BYTES,
                (byte) type.ordinal(),
                (byte) 1,
                (byte) 0,
                XID);
    }

    private static Reply readSeata(Socket socket) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        byte[] head = new byte[SEATA_HEAD_BYTES];
        in.readFully(head);
        var body = ByteBuffer.wrap(in.readNBytes(ByteBuffer.wrap(head).getInt(3) - SEATA_HEAD_BYTES));
        short type = body.getShort();
        AbstractMessage message = MessageReader.emptyMessage(type);
        Frame.codec(type).decode(message, body);
        String json = GSON.toJson(message);
        return Reply.of(
                json.contains("\"Success\"") || json.contains("\"identified\":true"),
                json.contains("permission"),
                json);
    }

    /// @param example such as `SRV web.service.consul.`
    Request ofDns(String example, boolean isDamaged) {
        String[] words = example.split(" ", 2);
        String[] labels = words[1].split("\\.", -1);
        // Changes a label, the bytes, or only the size of the response that the client accepts.
        int change = isDamaged ? values.random().nextInt(3) : -1;
        if (change == 0) {
            String text = values.text();
            labels[values.random().nextInt(labels.length - 1)] = text.substring(0, Math.min(text.length(), 63));
        }
        var name = new ByteArrayOutputStream();
        Arrays.stream(labels).forEach(label -> name.writeBytes(bytes((byte) label.length(), label)));
        short size = isDamaged ? (short) values.number() : 4_096;
        byte[] valid = bytes(
                0x10100,
                0x10000,
                1,
                name.toByteArray(),
                (short) Type.value(words[0]),
                (short) 1,
                "\0\0)",
                size,
                0,
                "\0\0");
        byte[] changed = change == 1 ? Mutations.of(values.random(), valid) : valid;
        byte[] query = Arrays.copyOf(changed, Math.min(changed.length, 8_000));
        if (values.oneIn(2)) {
            var port = member.port("dns-listen-tcp");
            return Request.overTcp("dns tcp", port, describe(example, query), shortSized(query), socket -> {
                var in = new DataInputStream(socket.getInputStream());
                return replyOfDns(in.readNBytes(in.readUnsignedShort()));
            });
        }
        var port = member.port("dns-listen-udp");
        return new Request("dns udp", port.name(), () -> describe(example, query), query, () -> {
            try (var socket = new DatagramSocket()) {
                socket.send(new DatagramPacket(query, query.length, port.address()));
                var response = new DatagramPacket(new byte[512], 512);
                socket.receive(response);
                return replyOfDns(response.getData());
            }
        });
    }

    /// The code 1 means that the query could not be parsed, and 5 that it is refused.
    private static Reply replyOfDns(byte[] response) {
        int code = response[3] & 15;
        return code == 1 ? Reply.NONE : Reply.of(code == 0, code == 5, "code " + code);
    }
}
