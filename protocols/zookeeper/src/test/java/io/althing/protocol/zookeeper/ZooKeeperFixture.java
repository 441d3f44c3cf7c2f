package io.althing.protocol.zookeeper;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.althing.platform.Protocol;
import io.althing.platform.SoloServer;
import io.althing.platform.TestOptions;
import io.althing.platform.endpoint.HttpEndpoint;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.store.index.StoreOptions;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;

/// The protocol over one member on a free port, and ZooKeeper's own clients for it.
final class ZooKeeperFixture extends SoloServer {
    static final int SESSION_MILLIS = 30_000;

    final Protocol protocol;
    private final int port;
    private final List<Client> clients = new ArrayList<>();

    ZooKeeperFixture() throws IOException {
        this(Map.of());
    }

    ZooKeeperFixture(Map<ProtocolSetting<?>, String> given) throws IOException {
        this(given, StoreOptions.DEFAULT);
    }

    ZooKeeperFixture(Map<ProtocolSetting<?>, String> given, StoreOptions storeOptions) throws IOException {
        super(TestOptions.DEFAULT, storeOptions);
        protocol = start(new ZooKeeperProtocolModule(), given);
        port = listen(protocol.tcpEndpoints().getFirst()).getPort();
    }

    int port() {
        return port;
    }

    /// Returns the response to a word of four letters.
    String ask(String word) throws IOException {
        try (var client = new RawClient(port())) {
            client.sendBytes(word.getBytes(StandardCharsets.US_ASCII));
            return client.rest();
        }
    }

    /// @param name as `mntr` prints it
    long figure(String name) throws IOException {
        String figure = ask("mntr")
                .lines()
                .filter(line -> line.startsWith(name + "\t"))
                .findFirst()
                .orElseThrow();
        return Long.parseLong(figure.substring(name.length() + 1));
    }

    /// The response to a command of the admin server.
    record AdminResponse(int status, JsonObject json) {}

    AdminResponse get(String path) throws IOException, InterruptedException {
        var handler = protocol.httpRoutes().getFirst().handler();
        String url = listen(new HttpEndpoint(ZooKeeperProtocolModule.LISTEN_URLS, 1 << 10, handler, List.of()));
        try (var client = HttpClient.newHttpClient()) {
            var response = client.send(
                    HttpRequest.newBuilder(URI.create(url + path)).build(), HttpResponse.BodyHandlers.ofString());
            return new AdminResponse(
                    response.statusCode(),
                    JsonParser.parseString(response.body()).getAsJsonObject());
        }
    }

    /// A client of ZooKeeper, and the events that it received.
    static final class Client extends ZooKeeper implements AutoCloseable {
        final BlockingQueue<WatchedEvent> events;
        private final CountDownLatch connected;

        private Client(String address, BlockingQueue<WatchedEvent> events, CountDownLatch connected)
                throws IOException {
            super(address, SESSION_MILLIS, event -> {
                if (event.getType() != Watcher.Event.EventType.None) {
                    events.add(event);
                } else if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
                    connected.countDown();
                }
            });
            this.events = events;
            this.connected = connected;
        }

        /// The next event, as `NodeCreated /a`.
        String event() throws InterruptedException {
            WatchedEvent event = events.poll(10, TimeUnit.SECONDS);
            return event == null ? "none" : event.getType() + " " + event.getPath();
        }

        @Override
        public void close() {
            try {
                super.close();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }

    Client client() throws IOException, InterruptedException {
        var client = new Client("127.0.0.1:" + port(), new LinkedBlockingQueue<>(), new CountDownLatch(1));
        clients.add(client);
        if (!client.connected.await(10, TimeUnit.SECONDS)) {
            throw new IOException("the client is not connected");
        }
        return client;
    }

    @Override
    public void close() {
        for (Client client : clients) {
            client.close();
        }
        super.close();
    }
}
