package io.althing.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonParser;
import io.althing.platform.permission.DeclaredRoute;
import io.althing.protocol.rocketmq.client.SigningSecrets;
import io.althing.protocol.rocketmq.remoting.RemotingCodec;
import io.althing.protocol.rocketmq.remoting.RemotingFrame;
import io.althing.protocol.rocketmq.remoting.RemotingJson;
import io.althing.protocol.rocketmq.remoting.RemotingRequest;
import io.althing.store.data.Bytes;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.DataInputStream;
import java.net.Socket;
import java.util.Base64;
import java.util.List;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Requests of RocketMQ's classic protocol such as `classic SEND FIELDS BODY`, with the fields in
/// JSON, each on a new connection.
record ClassicWire(SecuredCluster cluster) implements Wire {
    @Override
    public DeclaredRoute route(String request, List<DeclaredRoute> routes) {
        return Wire.named("classic " + request.split(" ", 3)[1], routes);
    }

    @Override
    public Reply send(String request, Client client) throws Exception {
        String[] words = (request + " ").split(" ", 4);
        var given =
                RemotingJson.read(JsonParser.parseString(words[2]).toString().getBytes(UTF_8));
        var fields = new TreeMap<String, String>();
        given.fieldNames().forEachRemaining(name -> fields.put(name, RemotingJson.text(given, name)));
        var body = Bytes.utf8(words[3].strip());
        if (client != Client.ANONYMOUS) {
            fields.put("AccessKey", client.user);
            var mac = Mac.getInstance("HmacSHA1");
            mac.init(new SecretKeySpec(
                    cluster.secrets
                            .getOrDefault(client, SigningSecrets.secretOf(cluster.user(client)))
                            .getBytes(UTF_8),
                    "HmacSHA1"));
            mac.update(String.join("", fields.values()).getBytes(UTF_8));
            fields.put("Signature", Base64.getEncoder().encodeToString(mac.doFinal(body.array())));
        }
        var frame = new RemotingFrame(RemotingRequest.valueOf(words[1]).code, "JAVA", 0, 1, 0, "", fields, body, false);
        return exchange(cluster.port("rocketmq"), frame);
    }

    static Reply exchange(int port, RemotingFrame request) throws Exception {
        RemotingFrame frame = request;
        try (var socket = new Socket("127.0.0.1", port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(ByteBufUtil.getBytes(RemotingCodec.encode(frame)));
            var in = new DataInputStream(socket.getInputStream());
            var decoder = new EmbeddedChannel(new RemotingCodec());
            do {
                int length = in.readInt();
                decoder.writeInbound(Unpooled.buffer().writeInt(length).writeBytes(in.readNBytes(length)));
                frame = decoder.readInbound();
            } while (!frame.isResponse());
            return new Reply(
                    frame.code() == 0,
                    frame.remark() + " " + frame.fields() + " "
                            + new String(frame.body().array(), ISO_8859_1));
        }
    }
}
