package io.althing.example.demo.scene;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Registers two instances of a service, and checks that a caller always discovers both.
public final class ServicesScene extends Scene {
    public static final String HOST = "127.0.0.1";

    private static final int INSTANCES = 2;

    /// A client that registers and discovers the instances of one service.
    public interface Discovery {
        void register(int port, String zone) throws Exception;

        /// Returns the ports of the instances that may be called.
        List<Integer> ports() throws Exception;
    }

    private final Discovery discovery;
    private final List<Integer> ports = new ArrayList<>();
    private final AtomicLong calls = new AtomicLong();
    private int registered;
    private volatile int listed;

    public ServicesScene(Discovery discovery) throws IOException {
        this.discovery = discovery;
        for (int i = 0; i < INSTANCES; i++) {
            ports.add(startInstance());
        }
    }

    @SuppressWarnings("AddressSelection") // The host is a literal loopback address.
    private static int startInstance() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(HOST, 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, -1);
            }
        });
        server.start();
        return server.getAddress().getPort();
    }

    @Override
    public void step() throws Exception {
        for (; registered < INSTANCES; registered++) {
            discovery.register(ports.get(registered), "zone-" + (char) ('a' + registered));
        }
        if (calls.get() == 0) {
            Waiting.until("all instances are listed", () -> discovery.ports().containsAll(ports));
        }
        List<Integer> found = discovery.ports();
        listed = (int) ports.stream().filter(found::contains).count();
        check(listed == INSTANCES, "only " + listed + " of " + INSTANCES + " instances were listed");
        int port = ports.get((int) (calls.get() % INSTANCES));
        URI.create("http://" + HOST + ":" + port + "/").toURL().openStream().close();
        calls.incrementAndGet();
    }

    @Override
    public String counts() {
        return calls + " calls, " + listed + " of " + INSTANCES + " instances listed";
    }
}
