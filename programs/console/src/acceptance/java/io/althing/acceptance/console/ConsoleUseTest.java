package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.althing.acceptance.console.ConsoleBrowser.button;
import static io.althing.acceptance.console.GatewayClient.base64;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.RespClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// The console's views of who uses what, its actions on locks, topics and instances, and how it
/// keeps its pages short. The first test needs the member without data.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleUseTest {
    private static ConsoleBrowser browser;
    private static TestCluster cluster;
    private static GatewayClient gateway;
    private static Page page;

    @BeforeAll
    static void start() {
        browser = ConsoleBrowser.open();
        cluster = TestCluster.inJvm(1).withProtocols("redis").startAll();
        gateway = new GatewayClient(cluster.url(0));
        page = browser.page(cluster.url(0) + "/ui/#/cluster");
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            browser.close();
            gateway.close();
            cluster.close();
        }
    }

    @AfterEach
    void assertNoErrors() {
        assertThat(browser.errors).isEmpty();
    }

    private static void show(String route) {
        ConsoleBrowser.show(page, route);
    }

    private static Locator part(String name) {
        return page.locator("[data-test=" + name + "]");
    }

    private static Locator row(Locator area, String text) {
        return area.locator("tbody tr").filter(new Locator.FilterOptions().setHasText(text));
    }

    private static JsonObject call(String path, String request) throws Exception {
        return gateway.post("/althing/v1/" + path, new Gson().<Map<String, ?>>fromJson(request, Map.class));
    }

    /// Confirms the open dialog, and types its word first unless that is empty.
    private static void confirm(String word) {
        Locator dialog = page.getByRole(AriaRole.DIALOG);
        if (!word.isEmpty()) {
            dialog.getByRole(AriaRole.TEXTBOX).fill(word);
        }
        dialog.locator("button[type=submit]").click();
        assertThat(dialog).isHidden();
    }

    private static RespClient redis(String application) throws Exception {
        var client = new RespClient(cluster.protocolPort(0, "redis"));
        client.run("CLIENT SETNAME " + application);
        return client;
    }

    @Test
    @Order(1)
    void theNavigationShowsAFeatureOnceItIsUsed() throws Exception {
        assertThat(part("leader")).hasText("m0");
        Locator links = page.locator("#side nav a");
        assertThat(links).hasText(new String[] {
            "Overview", "Changes", "Load", "Map", "Cluster", "Health", "Space", "Documentation"
        });

        call("messaging/save-topic", "{topic:{name:first,queues:1}}");

        assertThat(links.getByText("Topics")).isVisible();
        ConsoleBrowser.visit(page, "Stacks");
        assertThat(page.locator("h1")).hasText("Stacks");
    }

    @Test
    void aKeyOfRedisIsInEachView() throws Exception {
        try (var checkout = redis("checkout")) {
            checkout.run("SET cart:17 " + "x".repeat(5_000));
            for (int i = 0; i < 200; i++) {
                checkout.run("GET cart:17");
            }
            checkout.run("LPUSH cart:17 wrong");

            show("load");
            assertThat(row(part("hot"), "cart:17")).containsText(Pattern.compile("200.*checkout"));
            assertThat(row(part("busiest"), "checkout")).containsText("127.0.0.1 · Redis");
            assertThat(row(part("errors"), "WRONGTYPE")).containsText("checkout");
            assertThat(part("coverage")).containsText("without sampling");
            ConsoleBrowser.picture(page, "load");

            part("hot").getByText("cart:17").click();
            page.getByText("Who uses it").click();
            assertThat(row(part("use"), "reads")).hasText(new Pattern[] {Pattern.compile("^checkout.*200$")});

            show("map");
            assertThat(page.locator("[data-application=checkout]")).containsText("cart:17readswrites");
            assertThat(part("diagram")).containsText("cart:17");

            show("space");
            page.locator("[data-kind=redis-key]").getByText("cart:…").click();
            assertThat(row(page.locator("main"), "cart:17")).containsText(Pattern.compile("(4.9|5.0) KiB"));
        }
    }

    @Test
    void aDeletionWarnsOnlyIfAnApplicationHasUsedTheKey() throws Exception {
        page.evaluate("""
                () => fetch('/v3/kv/put', { method: 'POST', headers: { 'althing-application': 'althing-ctl' },
                  body: JSON.stringify({ key: btoa('unused') }) })""");
        gateway.put("used", "1");
        for (var each : Map.of("unused", "No application has used it", "used", "127.0.0.1 writes")
                .entrySet()) {
            show("keys?key=" + base64(each.getKey()));
            button(page, "Delete").click();
            assertThat(part("recent-use")).containsText(each.getValue());
            confirm("");
        }
    }

    @Test
    void theRemovalOfAnInstanceDoesNotClaimThatItsServiceIsUnused() throws Exception {
        page.evaluate("""
                () => fetch('/althing/v1/services/register', {
                  method: 'POST', headers: { 'althing-application': 'althing-ctl' },
                  body: JSON.stringify({
                    instance: { id: { name: 'one' }, service: 'quiet', host: 'h', port: 80 } }) })""");
        show("services?name=quiet");
        button(page, "Remove").click();
        assertThat(part("recent-use")).containsText("only a session or a health check keeps alive");
        confirm("");
    }

    @Test
    void theLocksOfEtcdAndRedisAreInOneListAndAreReleasedByForce() throws Exception {
        String lease =
                gateway.post("/v3/lease/grant", Map.of("TTL", "3600")).get("ID").getAsString();
        gateway.post("/v3/lock/lock", Map.of("name", base64("jobs/import"), "lease", lease));
        try (var billing = redis("billing")) {
            billing.run("SET lock:invoices owner-7 NX PX 3600000");
            show("coordination");
            assertThat(row(part("resources"), "jobs/import")).containsText("etcd");
            assertThat(row(part("resources"), "lock:invoices")).containsText("owner-7");

            for (String name : List.of("lock:invoices", "jobs/import")) {
                button(page, name).click();
                assertThat(part("name")).hasText(name);
                button(page, "Release by force").click();
                confirm(name);
                assertThat(part("detail")).containsText("Not held.");
            }

            assertThat(billing.run("EXISTS lock:invoices")).endsWith("0");
        }
    }

    @Test
    @Tag("thorough")
    void aTopicGetsTestMessagesAndIsDeleted() throws Exception {
        call("messaging/save-topic", "{topic:{name:orders,queues:1}}");
        call("messaging/publish", "{topic:orders,messages:[{tag:real}]}");
        show("topics?name=orders");
        for (String delay : List.of("", "86400")) {
            button(page, "Send a test message").click();
            page.getByLabel("Body").fill("test " + delay);
            page.getByLabel("Delay in seconds").fill(delay);
            confirm("");
        }
        assertThat(row(part("messages"), "test")).hasCount(1);
        assertThat(part("use")).containsText("sends");

        row(part("delayed"), "test 86400").getByText("Discard").click();
        confirm("");
        assertThat(part("delayed")).containsText("No message waits");

        button(page, "Delete topic").click();
        assertThat(part("recent-use")).containsText("127.0.0.1 sends");
        confirm("orders");
        assertThat(page.locator("[data-topic=orders]")).hasCount(0);
    }

    @Test
    @Tag("thorough")
    void aServiceShowsItsSubscriberAndGetsARemovedInstanceBack() throws Exception {
        call("services/register", "{instance:{id:{name:one},service:pay,host:'10.0.0.7',port:80}}");
        try (var althing = cluster.connect();
                var _ = althing.services().subscribe("pay")) {
            show("services?name=pay");
            assertThat(row(part("use"), "subscribes")).containsText("now");

            button(page, "Remove").click();
            assertThat(part("recent-use")).containsText("subscribes: now");
            confirm("");
            assertThat(part("instances")).containsText("This service has no instances.");

            part("removed").getByText("Restore").click();
            confirm("");
            assertThat(page.locator("[data-instance=one]")).containsText("10.0.0.7:80");
        }
    }

    @Test
    void aFloodOfWritesHidesNoReleaseAndAFilterFindsTheKeyBehindIt() throws Exception {
        call("configs/publish", "{configs:[{namespace:{application:quiet,name:app},file:{text:'a=1'}}]}");
        gateway.put("settings/Database", "1");
        gateway.putMany("flood/", 1_200);

        show("changes");
        assertThat(row(part("changes"), "quiet")).containsText("released");
        assertThat(row(part("routines"), "flood/")).hasCount(1);
        assertThat(row(part("changes"), "flood/")).hasCount(0);
        assertThat(part("unread")).containsText("Key back to");

        page.getByLabel("Name contains").fill("database");
        assertThat(part("change")).hasText(new Pattern[] {Pattern.compile("settings/Database")});
    }

    @Test
    @Tag("thorough")
    void aChartShowsThePastAsSoonAsItOpens() throws Exception {
        String member = Long.toHexString(cluster.member(0).status().memberId());
        String readHistory = """
                member => fetch('/ui/history', { method: 'POST', headers: { 'content-type': 'application/json' },
                  body: JSON.stringify({ member }) }).then((response) => response.text())""";
        Polling.await(
                "the member has kept two samples",
                Duration.ofMinutes(2),
                () -> page.evaluate(readHistory, member).toString().matches("(?s)# ages \\d+,.*"));
        // Only the first request for the metrics is answered, and one sample alone gives no rate.
        int[] requests = {0};
        try (Page fresh = browser.page(
                cluster.url(0) + "/ui/#/health",
                tab -> tab.route("**/ui/metrics", route -> {
                    if (requests[0]++ == 0) {
                        route.resume();
                    }
                }))) {
            assertThat(fresh.locator("[data-figure='health.puts']")).hasText(Pattern.compile("\\d"));
        }
    }

    @Test
    void onAPhoneANameIsNotBrokenAfterAFewLetters() throws Exception {
        String name = "inventory-reservations";
        call("services/register", "{instance:{id:{name:a},service:" + name + ",host:'10.0.0.7',port:80}}");
        page.setViewportSize(390, 800);
        try {
            for (String route : List.of("services", "changes?name=" + name)) {
                show(route);
                Locator shown = page.locator("td").getByText(name).first();
                assertThat(shown.boundingBox().height).as(route).isLessThan(25);
                assertThat(page.locator("main .wide-table").first().evaluate("it => it.scrollWidth - it.clientWidth"))
                        .as("what " + route + " hides beside the window")
                        .isEqualTo(0);
            }
        } finally {
            page.setViewportSize(1280, 800);
        }
    }
}
