package io.althing.bench.migration;

import io.althing.bench.client.LeanHttpClient;
import io.althing.bench.load.HttpTraffic;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Keeps a copy of the ConfigMaps as the informers of Kubernetes do. It lists them once, watches
/// them, and lists them again only if the server says that its watch is too old. Thread-safe.
final class ConfigMapInformer implements AutoCloseable {
    static final Pattern VERSION = Pattern.compile("\"resourceVersion\":\"(\\d+)\"");
    private static final Pattern OBJECT = Pattern.compile(
            "\"metadata\":\\{\"name\":\"(m\\d+)\".*?" + VERSION.pattern() + ".*?\"data\":\\{\"value\":\"(\\d+)\"");

    /// What the informer knows of a ConfigMap.
    record Entry(String version, String value) {}

    /// Opens a connection to the API server.
    interface Connector {
        LeanHttpClient connect() throws IOException;
    }

    private final AtomicInteger lists = new AtomicInteger();
    private final AtomicInteger events = new AtomicInteger();
    private volatile Map<String, Entry> objects = Map.of();
    private volatile boolean isClosed;

    /// Where the watch continues; empty if a list is needed. Only the informer's thread uses it.
    private String version = "";

    ConfigMapInformer(Connector connector) {
        Thread.ofPlatform().daemon().start(() -> {
            while (!isClosed) {
                try (LeanHttpClient client = connector.connect()) {
                    follow(client);
                } catch (IOException _) {
                    // The next watch continues from the same version.
                }
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            }
        });
    }

    /// Returns the ConfigMaps in a list or in an event, by their names.
    static Map<String, Entry> parse(String json) {
        Map<String, Entry> found = new TreeMap<>();
        OBJECT.matcher(json)
                .results()
                .forEach(each -> found.put(each.group(1), new Entry(each.group(2), each.group(3))));
        return found;
    }

    private void follow(LeanHttpClient client) throws IOException {
        if (version.isEmpty()) {
            String list = client.call("GET", HttpTraffic.CONFIG_MAPS + "?resourceVersion=0", "");
            objects = parse(list);
            lists.incrementAndGet();
            continueAfter(list);
        }
        var text = new StringBuilder();
        long length = client.begin("GET", HttpTraffic.CONFIG_MAPS + "?watch=1&resourceVersion=" + version, "");
        client.read(length, (bytes, count) -> {
            text.append(new String(bytes, 0, count, StandardCharsets.ISO_8859_1));
            for (int end = text.indexOf("\n"); end >= 0; end = text.indexOf("\n")) {
                apply(text.substring(0, end));
                text.delete(0, end + 1);
            }
        });
    }

    private void continueAfter(String json) {
        Matcher found = VERSION.matcher(json);
        version = found.find() ? found.group(1) : "";
    }

    private void apply(String event) {
        if (event.startsWith("{\"type\":\"ERROR\"")) {
            version = event.contains("\"code\":410") ? "" : version;
            return;
        }
        Map<String, Entry> next = new TreeMap<>(objects);
        if (event.startsWith("{\"type\":\"DELETED\"")) {
            next.keySet().removeAll(parse(event).keySet());
        } else {
            next.putAll(parse(event));
        }
        objects = next;
        events.incrementAndGet();
        continueAfter(event);
    }

    Map<String, Entry> objects() {
        return objects;
    }

    /// Describes how the informer got its objects.
    String work() {
        return events + " events and " + lists + " lists";
    }

    /// The thread ends when the API server has ended its watch.
    @Override
    public void close() {
        isClosed = true;
    }
}
