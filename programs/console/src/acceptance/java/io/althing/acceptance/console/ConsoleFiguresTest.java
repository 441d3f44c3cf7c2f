package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import io.althing.client.Althing;
import io.althing.client.watch.Watch;
import io.althing.platform.ProtocolModules;
import io.althing.server.tls.TestAuthority;
import io.althing.server.tls.TestAuthority.Issued;
import io.althing.server.tls.TestAuthority.Wanted;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.RespClient;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares each figure on the pages Overview and Health with a known truth.
///
/// The test plays a known activity on a real cluster. It then lets the page read the members' real
/// responses of fixed moments, under a fixed clock, so that no figure depends on timing. For what a
/// test cannot dictate, such as memory and latency, the truth is the member's own sample.
@Tag("thorough")
class ConsoleFiguresTest {
    private static final int PINGS = 600;
    private static final int FAILURES = 3;
    private static final int PUTS = 70;
    private static final int READS = 30;
    private static final int DELETES = 20;
    private static final int LEASES = 4;

    /// The time between the two samples of Health, by the clock of the page.
    private static final int SECONDS = 10;

    private static final List<String> ON = List.of("etcd", "redis", "native");
    private static final List<String> TITLES = List.of("etcd", "Redis", "Althing SDK");

    private static final List<AutoCloseable> opened = new ArrayList<>();
    private static ConsoleBrowser browser;
    private static TestCluster cluster;
    private static GatewayClient gateway;
    private static Issued certificate;
    private static String before;
    private static String after;
    private static JsonObject traffic;

    private static <T extends AutoCloseable> T open(T resource) {
        opened.addFirst(resource);
        return resource;
    }

    @BeforeAll
    static void play(@TempDir Path folder) throws Exception {
        browser = open(ConsoleBrowser.open());
        // The certificates for peers last a year, so the member reports two different ends.
        certificate = TestAuthority.in(folder, "ours")
                .issue("member", Wanted.of("member", "127.0.0.1").valid(Duration.ofHours(-1), Duration.ofDays(200)));
        cluster = open(TestCluster.inJvm(3)
                .withProtocols("redis")
                .withTls("--cert-file=" + certificate.certificate(), "--key-file=" + certificate.key())
                .withFlags("--peer-auto-tls"));
        cluster.startAll();
        gateway = open(new GatewayClient(cluster.url(0)));
        Althing althing = open(Althing.connect(cluster.url(0)));
        var watch = open(althing.watches().read(Watch.key("watched")));
        watch.started();
        for (int i = 0; i < LEASES; i++) {
            gateway.post("/v3/lease/grant", Map.of("TTL", "3600"));
        }
        List<RespClient> redis = new ArrayList<>();
        for (int member : new int[] {0, 0, 1}) {
            redis.add(open(new RespClient(cluster.protocolPort(member, "redis"))));
        }
        moveLeader(redis.getFirst());

        before = cluster.metrics(0);
        for (int i = 0; i < PUTS; i++) {
            gateway.put(i < 5 ? "watched" : "key/" + i, "value");
        }
        for (int i = 0; i < READS; i++) {
            gateway.get("watched");
        }
        for (int i = 0; i < DELETES; i++) {
            gateway.delete("key/" + (5 + i));
        }
        for (int i = 0; i < FAILURES; i++) {
            assertThatThrownBy(() -> gateway.post("/v3/election/leader", Map.of("name", GatewayClient.base64("none"))));
        }
        for (int i = 0; i < PINGS; i++) {
            redis.get(i % 3).run("PING");
        }
        for (int events = 0; events < 5; ) {
            events += watch.next(Duration.ofMinutes(1)).size();
        }
        Polling.await("the members have counted the activity", () -> {
            traffic = gateway.console("protocols");
            return recent("redis", "recentRequests").sum() == 1 + PINGS
                    && cluster.metric(0, "etcd_debugging_mvcc_events_total") >= 5
                    && recent("etcd", "recentErrors").sum() == FAILURES
                    && traffic.getAsJsonArray("silent").isEmpty()
                    && !traffic.getAsJsonArray("leaderChanges").isEmpty();
        });
        after = cluster.metrics(0);
    }

    private static void moveLeader(RespClient redis) throws Exception {
        int leader = (cluster.leader() + 1) % 3;
        // A member notices a change only if it has seen the old leader, which it looks at once a second.
        redis.run("PING");
        Polling.await("the member has sampled its traffic", () -> {
            traffic = gateway.console("protocols");
            return recent("redis", "recentRequests").sum() == 1;
        });
        String id = Long.toUnsignedString(cluster.member(leader).status().memberId());
        gateway.post("/althing/v1/members/move-leader", Map.of("member", id));
        Polling.await("the leader has changed", () -> cluster.leader() == leader);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private static JsonObject protocol(String name) {
        return traffic.getAsJsonArray("protocols").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(each -> each.get("name").getAsString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /// Returns the counts of the last seconds, the newest first.
    private static LongStream recent(String protocol, String counts) {
        return protocol(protocol).getAsJsonArray(counts).asList().reversed().stream()
                .mapToLong(JsonElement::getAsLong);
    }

    private static String time(String pattern, long millis) {
        return DateTimeFormatter.ofPattern(pattern)
                .format(Instant.ofEpochMilli(millis).atZone(ZoneOffset.UTC));
    }

    private static void fulfil(Route route, Object body) {
        route.fulfill(new Route.FulfillOptions().setBody(body.toString()));
    }

    private static long passedChecks(JsonObject attention, String subject) {
        return attention.getAsJsonArray("findings").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(each -> each.get("grade").getAsString().equals("OK"))
                .filter(each ->
                        subject.isEmpty() || each.get("subject").getAsString().equals(subject))
                .count();
    }

    @Test
    void eachFigureOfOverviewIsTrue() {
        JsonObject attention = gateway.console("attention");
        Page page = browser.page(cluster.url(0) + "/ui/", fresh -> {
            fresh.route("**/ui/protocols", route -> fulfil(route, traffic));
            fresh.route("**/ui/attention", route -> fulfil(route, attention));
        });
        assertThat(page.locator("[data-figure=passed]")).isVisible();
        assertThat(page.locator(".members a:not(.silent)")).hasCount(3);
        assertThat(page.locator(".members .leader")).hasAttribute("data-member", "m" + cluster.leader());
        assertThat(page.locator("[data-figure='address redis']")).containsText(":" + cluster.protocolPort(0, "redis"));
        var shown = new ShownFigures(page);
        page.close();

        shown.is("protocols", ON.size() + " / " + ProtocolModules.installed().size());
        shown.is("passed", passedChecks(attention, "") + " checks passed");
        shown.is("errors", FAILURES);
        double total = 0;
        for (String name : ON) {
            double rate = recent(name, "recentRequests").limit(5).sum() / 5.0;
            total += rate;
            shown.isAmount("rate " + name, rate);
            shown.is("errors " + name, name.equals("etcd") ? FAILURES : 0);
            shown.is(
                    "connections " + name,
                    name.equals("redis") ? 3 : protocol(name).get("connections"));
            shown.is(
                    "address " + name,
                    name.equals("redis")
                            ? "127.0.0.1:" + cluster.protocolPort(0, "redis")
                            : cluster.tlsUrls().getFirst());
        }
        shown.isAmount("rate", total);
        compareChart(shown);
        shown.assertAllCompared();
    }

    private static void compareChart(ShownFigures shown) {
        long now = traffic.get("now").getAsLong();
        long[] totals = new long[300];
        for (String name : ON) {
            long[] counts = recent(name, "recentRequests").toArray();
            Arrays.setAll(totals, i -> totals[i] + counts[i]);
        }
        double peak = 0;
        int span = 60;
        for (int i = 0; i + 2 < totals.length; i++) {
            peak = Math.max(peak, (totals[i] + totals[i + 1] + totals[i + 2]) / 3.0);
            span = totals[i] > 0 ? Math.max(span, i + 1) : span;
        }
        // The axis ends at a round number above the highest mean of three seconds.
        shown.isBetween("axis 1", peak, 2.5 * peak);
        shown.isBetween("axis 0.5", peak / 2, 1.25 * peak);
        shown.is("axis 0", 0);
        shown.is("time 0", time("HH:mm:ss", now));
        shown.is("time 0.5", time("HH:mm:ss", now - span * 500L));
        shown.is("time 1", time("HH:mm:ss", now - span * 1_000L));

        JsonObject change =
                traffic.getAsJsonArray("leaderChanges").asList().getLast().getAsJsonObject();
        long at = change.get("atMillis").getAsLong();
        long age = Math.max(0, Math.round((now - at) / 1e3));
        long from = Math.max(0, age - 30);
        long errors = recent("etcd", "recentErrors").limit(age + 10).skip(from).sum();
        shown.is(
                "failover",
                "m%d took over from m%d as the leader at %s. %s"
                        .formatted(
                                numberOf(change.get("to")),
                                numberOf(change.get("from")),
                                time("yyyy-MM-dd HH:mm:ss", at),
                                errors == 0 ? "No request failed." : "Requests that failed: " + errors + "."));
        shown.is(
                "failover requests",
                String.format(
                        Locale.US,
                        "The members counted %,d requests from 10 s before to 30 s after.",
                        LongStream.of(totals).limit(age + 10).skip(from).sum()));
    }

    private static int numberOf(JsonElement memberId) {
        return IntStream.range(0, cluster.size())
                .filter(i ->
                        Long.toHexString(cluster.member(i).status().memberId()).equals(memberId.getAsString()))
                .findFirst()
                .orElseThrow();
    }

    /// Returns the one sample of a metric that has exactly these labels; NaN if there is none.
    private static double sample(String page, String series) {
        return page.lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length() + 1)))
                .findFirst()
                .orElse(Double.NaN);
    }

    private static double perSecond(String series) {
        return (sample(after, series) - sample(before, series)) / SECONDS;
    }

    @Test
    void eachFigureOfHealthIsTrue() {
        JsonObject attention = gateway.console("attention");
        long now = System.currentTimeMillis();
        List<Route> requests = new ArrayList<>();
        Page page = browser.page(cluster.url(0) + "/ui/#/health", fresh -> {
            fresh.clock().setFixedTime(now - SECONDS * 1_000);
            fresh.route("**/ui/history", route -> fulfil(route, ""));
            fresh.route("**/ui/metrics", requests::add);
            fresh.route("**/ui/attention", route -> fulfil(route, attention));
        });
        page.waitForCondition(() -> requests.size() == 1);
        fulfil(requests.getFirst(), before);
        page.waitForCondition(() -> requests.size() == 2);
        page.clock().setFixedTime(now);
        fulfil(requests.getLast(), after);
        page.waitForCondition(() -> requests.size() == 3);
        assertThat(page.locator("[data-figure=passed]")).isVisible();
        var shown = new ShownFigures(page);
        page.close();

        shown.is("passed", passedChecks(attention, "m0") + " checks passed");
        compareFacts(shown, now);
        compareSpace(shown);
        compareRates(shown);
        comparePercentiles(shown);
        shown.assertAllCompared();
    }

    private static void compareFacts(ShownFigures shown, long now) {
        shown.isAmount("fact.certificate", (certificate.x509().getNotAfter().getTime() - now) / 1e3);
        shown.is("fact.keys", PUTS - 4 - DELETES);
        shown.is("fact.watchers", 1);
        shown.is("fact.slowWatchers", 0);
        shown.is("fact.leases", LEASES);
        shown.isAmount("fact.connections", sample(after, "althing_client_connections"));
        shown.isAmount("fact.leaderChanges", sample(after, "etcd_server_leader_changes_seen_total"));
        shown.isAmount("fact.failedWrites", sample(after, "etcd_server_proposals_failed_total"));
        shown.isAmount("fact.slowApplies", sample(after, "etcd_server_slow_apply_total"));
        shown.is("fact.refused", 0);
        double memory = sample(after, "process_resident_memory_bytes");
        if (Double.isNaN(memory)) {
            shown.is("fact.memory", "unknown");
        } else {
            shown.isAmount("fact.memory", memory);
        }
        shown.isAmount("fact.disk", sample(after, "althing_disk_free_bytes{directory=\"data\"}"));
        double upSeconds = (now - ManagementFactory.getRuntimeMXBean().getStartTime()) / 1e3;
        // The member reports its start in whole seconds.
        shown.isBetween("fact.up", upSeconds - 1, upSeconds + 1);
    }

    private static void compareSpace(ShownFigures shown) {
        List<String> features = Pattern.compile("althing_feature_rows\\{feature=\"(\\w+)\"}")
                .matcher(after)
                .results()
                .map(each -> each.group(1))
                .toList();
        assertThat(sample(after, "althing_feature_rows{feature=\"etcd\"}")).isEqualTo(PUTS - 4 - DELETES);
        for (String name : features) {
            String of = "{feature=\"" + name + "\"}";
            double stored = sample(after, "althing_feature_stored_bytes" + of);
            double old = sample(after, "althing_feature_old_bytes" + of);
            double quota = sample(after, "althing_feature_quota_bytes" + of);
            if (stored + old > 0) {
                shown.isAmount("rows " + name, sample(after, "althing_feature_rows" + of));
                shown.isAmount("stored " + name, stored);
                shown.isAmount("old " + name, old);
                shown.isAmount("quota " + name, quota);
                shown.isAmount("used " + name, sample(after, "althing_feature_quota_used_bytes" + of) / quota);
                shown.isAmount("fullIn " + name, sample(after, "althing_feature_until_full_seconds" + of));
            }
        }
        double diskSeconds = sample(after, "althing_disk_until_full_seconds{directory=\"data\"}");
        if (!Double.isNaN(diskSeconds)) {
            shown.isAmount("disk full", diskSeconds);
        }
    }

    private static void compareRates(ShownFigures shown) {
        shown.isAmount("health.puts", 1.0 * PUTS / SECONDS);
        // A request for the leader of an election is a read too.
        shown.isAmount("health.ranges", 1.0 * (READS + FAILURES) / SECONDS);
        shown.isAmount("health.deletes", 1.0 * DELETES / SECONDS);
        shown.isAmount("health.events", 5.0 / SECONDS);
        for (int i = 0; i < ON.size(); i++) {
            String of = "{protocol=\"" + ON.get(i) + "\"}";
            boolean isRedis = ON.get(i).equals("redis");
            shown.isAmount(
                    "health.requests " + TITLES.get(i),
                    isRedis ? PINGS * 2.0 / 3 / SECONDS : perSecond("althing_protocol_requests_total" + of));
            shown.isAmount("health.errors " + TITLES.get(i), ON.get(i).equals("etcd") ? 1.0 * FAILURES / SECONDS : 0);
            shown.isAmount(
                    "health.connections " + TITLES.get(i),
                    isRedis ? 2 : sample(after, "althing_protocol_connections" + of));
        }
        shown.isAmount("health.applyLag", sample(after, "althing_apply_lag_entries"));
        shown.isAmount("health.pending", sample(after, "etcd_server_proposals_pending"));
        shown.isAmount("health.inUse", sample(after, "etcd_mvcc_db_total_size_in_use_in_bytes"));
        shown.isAmount("health.files", sample(after, "etcd_mvcc_db_total_size_in_bytes"));
    }

    private static void comparePercentiles(ShownFigures shown) {
        for (String stage : List.of("queued", "journal", "commit", "apply")) {
            isInBucket(shown, "health." + stage, "althing_write_stage_seconds_bucket{stage=\"" + stage + "\",", 0.99);
        }
        for (int percent : new int[] {50, 90, 99}) {
            isInBucket(shown, "health.p" + percent, "etcd_disk_wal_fsync_duration_seconds_bucket{", percent / 100.0);
        }
        isInBucket(shown, "health.range99", "etcd_server_range_duration_seconds_bucket{success=\"true\",", 0.99);
        isInBucket(shown, "health.readIndex99", "althing_read_index_seconds_bucket{", 0.99);
    }

    /// Compares a percentile with the bounds of the bucket that holds its rank.
    private static void isInBucket(ShownFigures shown, String name, String buckets, double share) {
        double rank = share * Math.round(SECONDS * perSecond(buckets + "le=\"+Inf\"}"));
        if (rank == 0) {
            shown.isAmount(name, Double.NaN);
            return;
        }
        double least = 0;
        for (String line :
                after.lines().filter(each -> each.startsWith(buckets)).toList()) {
            String series = line.substring(0, line.lastIndexOf(' '));
            double bound = Double.parseDouble(series.substring(buckets.length())
                    .replaceAll("le=|[\"}]", "")
                    .replace("Inf", "Infinity"));
            if (Math.round(SECONDS * perSecond(series)) >= rank) {
                shown.isBetween(name, least, bound);
                return;
            }
            least = bound;
        }
    }
}
