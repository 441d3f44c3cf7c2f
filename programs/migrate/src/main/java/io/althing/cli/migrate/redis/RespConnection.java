package io.althing.cli.migrate.redis;

import io.althing.client.kv.Bytes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/// A Redis connection in the protocol RESP2. It pipelines commands: it sends several, and then
/// reads their replies.
final class RespConnection implements AutoCloseable {
    private static final int LINE_BYTES_MAX = 64 << 10;

    private final URI address;
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    /// Connects and logs in.
    ///
    /// @param user the user's name; empty for the default user
    /// @param password the user's password; empty to skip the login
    RespConnection(URI address, SSLContext tls, String user, String password, Duration timeout) throws IOException {
        this.address = address;
        this.socket = address.getScheme().equals("rediss") ? secure(tls) : new Socket();
        try {
            socket.connect(new InetSocketAddress(address.getHost(), address.getPort()), (int) timeout.toMillis());
            socket.setSoTimeout((int) timeout.toMillis());
            this.in = new BufferedInputStream(socket.getInputStream());
            this.out = new BufferedOutputStream(socket.getOutputStream());
            if (!password.isEmpty()) {
                ask(user.isEmpty() ? command("AUTH", password) : command("AUTH", user, password));
            }
        } catch (IOException e) {
            socket.close();
            throw new IOException("cannot connect to " + address + ": " + e.getMessage(), e);
        }
    }

    private static Socket secure(SSLContext tls) throws IOException {
        var socket = (SSLSocket) tls.getSocketFactory().createSocket();
        var parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        return socket;
    }

    /// Builds a command from its words.
    ///
    /// @param words the words; a [Bytes] value is used as it is, and any other value is converted
    ///     to a string
    static List<Bytes> command(Object... words) {
        return Stream.of(words)
                .map(word -> word instanceof Bytes bytes ? bytes : Bytes.of(word.toString()))
                .toList();
    }

    List<Bytes> ask(List<Bytes> command) throws IOException {
        return askAll(List.of(command)).getFirst();
    }

    /// Sends the commands and returns their replies. Each reply is flattened into a list of its
    /// strings and numbers.
    ///
    /// @throws IOException if the connection fails or a reply is an error
    List<List<Bytes>> askAll(List<List<Bytes>> commands) throws IOException {
        for (List<Bytes> command : commands) {
            out.write(("*" + command.size() + "\r\n").getBytes(StandardCharsets.UTF_8));
            for (Bytes word : command) {
                out.write(("$" + word.size() + "\r\n").getBytes(StandardCharsets.UTF_8));
                out.write(word.toArray());
                out.write(new byte[] {'\r', '\n'});
            }
        }
        out.flush();
        List<List<Bytes>> replies = new ArrayList<>();
        for (List<Bytes> command : commands) {
            List<Bytes> reply = new ArrayList<>();
            read(command.getFirst(), reply);
            replies.add(reply);
        }
        return replies;
    }

    private void read(Bytes command, List<Bytes> reply) throws IOException {
        for (long left = 1; left > 0; left--) {
            int kind = in.read();
            String line = line();
            if (kind == '-') {
                throw new IOException(address + " refuses " + command.utf8() + ": " + line
                        + (line.startsWith("NOAUTH")
                                ? " Give $ALTHING_FROM_PASSWORD for Redis, and --user for the cluster"
                                : ""));
            } else if (kind == '+' || kind == ':') {
                reply.add(Bytes.of(line));
            } else if (kind != '*' && kind != '$' || !line.matches("-1|\\d{1,9}")) {
                throw new IOException(address + " does not speak the protocol of Redis");
            } else if (kind == '*') {
                left += Math.max(0, Integer.parseInt(line));
            } else if (!line.equals("-1")) {
                reply.add(Bytes.of(in.readNBytes(Integer.parseInt(line))));
                line();
            }
        }
    }

    private String line() throws IOException {
        var line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0 || line.size() > LINE_BYTES_MAX) {
                throw new IOException(address + " has closed the connection, or does not speak the protocol of Redis");
            }
            line.write(next);
        }
        return line.toString(StandardCharsets.UTF_8).stripTrailing();
    }

    /// Reads the given keys with their values, and omits keys that do not exist. The value of an
    /// unsupported type is not read.
    Map<Bytes, RedisEntry> entries(int database, List<Bytes> keys) throws IOException {
        ask(command("SELECT", database));
        List<String> types = askAll(
                        keys.stream().map(key -> command("TYPE", key)).toList())
                .stream()
                .map(reply -> reply.getFirst().utf8())
                .toList();
        List<List<Bytes>> reads = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            reads.add(command("PTTL", keys.get(i)));
            reads.add(
                    switch (types.get(i)) {
                        case "string" -> command("GET", keys.get(i));
                        case "list" -> command("LRANGE", keys.get(i), 0, -1);
                        case "hash" -> command("HGETALL", keys.get(i));
                        case "set" -> command("SMEMBERS", keys.get(i));
                        case "zset" -> command("ZRANGE", keys.get(i), 0, -1, "WITHSCORES");
                        default -> command("PING");
                    });
        }
        long nowMillis = System.currentTimeMillis();
        List<List<Bytes>> replies = askAll(reads);
        Map<Bytes, RedisEntry> entries = new LinkedHashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            long leftMillis = Long.parseLong(replies.get(2 * i).getFirst().utf8());
            List<Bytes> content = replies.get(2 * i + 1);
            if (!types.get(i).equals("none") && leftMillis != -2 && !content.isEmpty()) {
                long expires = leftMillis < 0 ? 0 : nowMillis + leftMillis;
                entries.put(keys.get(i), RedisEntry.of(database, keys.get(i), types.get(i), content, expires));
            }
        }
        return entries;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
