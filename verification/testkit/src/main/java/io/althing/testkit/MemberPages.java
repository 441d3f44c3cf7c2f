package io.althing.testkit;

import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the HTTP pages of a member, such as `/health` and `/metrics`. Each `url` is the member's
/// address for clients, such as `http://127.0.0.1:2379`.
public final class MemberPages {
    private static final Pattern STATE_HASH = Pattern.compile("althing_state_hash\\{hash=\"([^\"]+)\"}");
    private static final HttpClient HTTP =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build();

    private MemberPages() {}

    /// Returns the body of a page, or an empty string if the request fails.
    public static String page(String url, String path) {
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                    .timeout(Duration.ofSeconds(3))
                    .build();
            return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
        } catch (IOException _) {
            return "";
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Returns the value of the named metric in the text of a metrics page, or -1 if the metric is
    /// missing or its value is not an integer.
    public static long metric(String page, String name) {
        Matcher found = Pattern.compile("(?m)^" + name + " (-?\\d+)$").matcher(page);
        return found.find() ? Long.parseLong(found.group(1)) : -1;
    }

    /// Returns the metrics page of a running member. Failed requests are retried, because a busy
    /// member may stall for longer than the timeout of one request.
    static String awaitMetrics(String url) {
        String[] page = {""};
        Polling.await("the metrics of " + url, () -> {
            page[0] = page(url, "/metrics");
            return !page[0].isEmpty();
        });
        return page[0];
    }

    static void awaitEqualStates(List<String> urls) {
        Polling.await("equal state hashes on all members", () -> {
            List<String> hashes =
                    urls.stream().map(MemberPages::stateHash).distinct().toList();
            return hashes.size() == 1 && !hashes.getFirst().isEmpty();
        });
    }

    /// Waits until a member of a new cluster uses its highest feature level, which happens a moment
    /// after it is healthy. Returns after 10 s if another member keeps the level down.
    static void awaitFeatureLevel(String url) {
        var _ = Polling.isTrueWithin(Duration.ofSeconds(10), Duration.ofMillis(100), () -> {
            String metrics = page(url, "/metrics");
            return metric(metrics, "althing_feature_level") >= metric(metrics, "althing_feature_level_max");
        });
    }

    public static boolean isHealthy(String url) {
        return page(url, "/health").contains("\"true\"");
    }

    /// Returns whether the member considers itself the leader. It reads `/debug/vars`, which takes
    /// far less CPU time than the metrics page.
    public static boolean isLeader(String url) {
        return page(url, "/debug/vars").contains("\"StateLeader\"");
    }

    /// Returns the member's applied index and state hash as `INDEX/HASH`, or an empty string if the
    /// member does not respond.
    public static String stateHash(String url) {
        Matcher found = STATE_HASH.matcher(page(url, "/metrics"));
        return found.find() ? found.group(1) : "";
    }
}
