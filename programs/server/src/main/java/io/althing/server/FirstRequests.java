package io.althing.server;

import static io.althing.server.TrainingConnection.framed;
import static io.althing.server.TrainingConnection.hex;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.regex.Pattern;

/// One small request for each protocol, which needs no client library. [AotTraining] sends them, so that
/// the ahead-of-time cache has the classes of all protocols. The benchmark of the start waits for their
/// responses.
public final class FirstRequests {
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int RESPONSE_BYTES_MAX = 4_096;

    /// A member that is not ready responds with a status from 500 on.
    private static final String HTTP_RESPONSE = "HTTP/1.1 [24]";

    /// The requests of all protocols. `FirstRequestsTest` compares them with the server's protocols.
    public static final List<Request> ALL = List.of(
            http("etcd", "", "POST /v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"Yg==\"}"),
            http("terraform", "", "GET /terraform/first", ""),
            http("apollo", "apollo-listen-urls", "GET /configs/first/default/application", ""),
            http("consul", "consul-listen-urls", "PUT /v1/kv/first", "a"),
            http("nacos", "nacos-listen-urls", "POST /nacos/v1/cs/configs?dataId=first&group=first&content=a", ""),
            http("kubernetes", "kubernetes-listen-urls", "GET /api/v1/namespaces/default/configmaps", ""),
            new Request("redis", "redis-listen-urls", "*3\r\n$3\r\nSET\r\n$5\r\nfirst\r\n$1\r\na\r\n", "\\+OK"),
            // The length, a header with one question, and the question for the address of first.service.consul.
            new Request(
                    "dns",
                    "dns-listen-tcp",
                    hex("0026" + "000100000001000000000000") + "\5first\7service\6consul\0" + hex("00010001"),
                    "..\\x00\\x01"),
            // The request for a new session: the version, the last zxid, the timeout, the session and the password.
            new Request(
                    "zookeeper",
                    "zookeeper-listen-urls",
                    framed(hex(
                            "00000000" + "00".repeat(8) + "00002710" + "00".repeat(8) + "00000010" + "00".repeat(17))),
                    ".{20}"),
            // A heartbeat: the magic number, the version, two lengths, the type, the codec, no compression, the id.
            new Request(
                    "seata",
                    "seata-listen-urls",
                    hex("dada01" + "00000010" + "0010" + "030100" + "00000001"),
                    "\\xda\\xda"),
            // The classic request for the brokers of the cluster, with a header in JSON.
            new Request(
                    "rocketmq",
                    "rocketmq-classic-listen-urls",
                    framed(framed("{\"code\":106,\"language\":\"JAVA\",\"version\":0,\"opaque\":1,\"flag\":0}")),
                    ".*\"code\":0"));

    private FirstRequests() {}

    /// A request, with one character for each byte.
    ///
    /// @param flag the flag for the port of the request; empty for the client port
    /// @param success a regular expression for the beginning of a successful response
    public record Request(String protocol, String flag, String bytes, String success) {
        /// Sends the request to a port on loopback, on a new connection, and waits for its response.
        ///
        /// @throws IOException if the port is closed, or if the response is not a success
        public void send(int port) throws IOException {
            Pattern expected = Pattern.compile(success, Pattern.DOTALL);
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoTimeout(TIMEOUT_MILLIS);
                socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
                var response = new StringBuilder();
                var buffer = new byte[RESPONSE_BYTES_MAX];
                for (var matcher = expected.matcher(response); !matcher.reset().lookingAt(); ) {
                    boolean mayMatch = matcher.hitEnd() && response.length() < RESPONSE_BYTES_MAX;
                    int count = mayMatch ? socket.getInputStream().read(buffer) : -1;
                    if (count < 0) {
                        throw new IOException("the first request of " + protocol + " has failed: " + response);
                    }
                    response.append(new String(buffer, 0, count, ISO_8859_1));
                }
            }
        }
    }

    private static Request http(String protocol, String flag, String target, String body) {
        String head = target + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: " + body.length();
        return new Request(protocol, flag, head + "\r\n\r\n" + body, HTTP_RESPONSE);
    }
}
