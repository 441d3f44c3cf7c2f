package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.althing.acceptance.console.ConsoleBrowser.button;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import io.althing.client.Althing;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Target;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.RespClient;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// What an operator does with instances, messages and the keys of Redis in the web console, and how
/// its pages look while they load.
class ConsoleDailyWorkTest {
    private static ConsoleBrowser browser;
    private static TestCluster cluster;
    private static Althing althing;
    private static Page page;

    @BeforeAll
    static void start() {
        browser = ConsoleBrowser.open();
        cluster = TestCluster.inJvm(1).withProtocols("redis").startAll();
        althing = cluster.connect();
        page = browser.page(cluster.endpoint(0) + "/ui/#/leases");
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (cluster != null) {
            althing.close();
            cluster.close();
        }
    }

    @AfterEach
    void assertNoErrors() {
        Assertions.assertThat(browser.errors).isEmpty();
    }

    private static void show(String route) {
        page.evaluate("route => { location.hash = '#/' + route; }", route);
    }

    private static Locator part(String name) {
        return page.locator("[data-test=" + name + "]");
    }

    private static void submitDialog() {
        page.locator("dialog button[type=submit]").click();
        assertThat(page.locator("dialog")).hasCount(0);
    }

    @Test
    void theWeightAndTheLabelsOfAnInstanceOutlastARegistrationUntilTheyAreReset() {
        var own = InstanceOptions.of("pay", "10.0.0.7", 80).id("pay-1").zone("north");
        althing.serviceAdmin().register(own).await();
        show("services?name=pay");
        Locator row = page.locator("[data-instance=pay-1]");

        button(page, "Edit").click();
        page.locator("dialog").getByLabel("Weight").fill("25");
        page.getByLabel("Value of the label").fill("south");
        submitDialog();
        althing.serviceAdmin().register(own.version("2")).await();

        assertThat(row).containsText("version=2");
        assertThat(row).containsText("zone=south");
        assertThat(row.locator(".number")).hasText("25");
        button(page, "Reset").click();
        submitDialog();
        assertThat(row).containsText("zone=north");
        assertThat(row.locator(".number")).hasText("1");
    }

    @Test
    void aMessageIsFoundAndAGroupIsMovedAndGetsItsDeadLetterAgain() {
        var admin = althing.messagingAdmin();
        admin.create(TopicSettings.of("orders")).await();
        admin.create(GroupSettings.of("mail").maxAttempts(1)).await();
        var topic = althing.topic("orders");
        topic.publish(NewMessage.of("first").id("m-1").keys("order-7")).await();
        topic.publish(NewMessage.of("second").id("m-2")).await();
        topic.reject("mail", topic.take("mail", 1, Duration.ZERO).await()).await();
        show("topics?name=orders");
        Locator bodies = part("found").locator("td.mono");

        page.getByLabel("Key or id of the message").fill("order-7");
        button(page, "Find").click();
        assertThat(bodies).hasText(new String[] {"first"});
        page.getByLabel("Search by").selectOption("id");
        page.getByLabel("Key or id of the message").fill("m-2");
        button(page, "Find").click();
        assertThat(bodies).hasText(new String[] {"second"});

        button(page, "Add queues").click();
        submitDialog();
        Assertions.assertThat(admin.topic("orders").await().queues()).hasSize(2);

        button(page, "Reset position").click();
        page.getByLabel("Continue with").selectOption("end");
        submitDialog();
        button(page, "Deliver again").click();
        submitDialog();
        Assertions.assertThat(topic.take("mail", 10, Duration.ofSeconds(30)).await())
                .extracting(each -> each.text())
                .containsExactly("first");
    }

    @Test
    void theKeysOfRedisAreShownWithTheirElements() throws IOException {
        try (var redis = new RespClient(cluster.protocolPort(0, "redis"))) {
            redis.run("SET shop:motto fresh");
            redis.run("HSET shop:cart apples 3");
            redis.run("RPUSH shop:queue b a");
            redis.run("ZADD shop:top 2.5 ann 1 bob");
            redis.run("SADD shop:tags tea organic");
            redis.run("SET other x");
        }
        show("keys?view=redis");
        page.getByLabel("Prefix").fill("shop:");
        assertThat(part("redis-keys").locator("button.link"))
                .hasText(new String[] {"shop:cart", "shop:motto", "shop:queue", "shop:tags", "shop:top"});

        Map.of(
                        "shop:tags",
                        "organic",
                        "shop:motto",
                        "fresh",
                        "shop:cart",
                        "apples3",
                        "shop:queue",
                        "0b1a",
                        "shop:top",
                        "bob1ann2.5")
                .forEach((key, shown) -> {
                    button(page, key).click();
                    assertThat(part("redis-value")).containsText(shown);
                });
    }

    @Test
    void theNewestTransactionComesFirstAfterThePageHasShownThatItLoads() {
        for (String id : List.of("order-2", "order-10", "order-3")) {
            var transactions = althing.transactions();
            transactions.tcc(id, Branch.of("pay", Target.worker("bank", "debit")));
            Instant began = transactions.describe(id).await().summary().began();
            // Transactions of one millisecond have no order.
            Polling.await(
                    "a later time", Duration.ofSeconds(60), () -> Instant.now().isAfter(began.plusMillis(50)));
        }
        List<Route> held = new ArrayList<>();
        page.route("**/transactions/list", held::add);
        show("transactions");
        assertThat(part("loading")).hasText("Loading …");
        page.waitForCondition(() -> !held.isEmpty());
        assertThat(page.locator("main")).hasAttribute("aria-busy", "true");

        Assertions.assertThat(held.getFirst().request().postData()).containsIgnoringCase("newest");
        held.getFirst().resume();
        page.unroute("**/transactions/list");

        assertThat(page.locator("[data-transaction] button")).hasText(new String[] {"order-3", "order-10", "order-2"});
        assertThat(part("loading")).hasText("");
    }

    @Test
    void theLabShowsNoMemberAsDownWhileItLoads() {
        try (Page lab =
                browser.page(cluster.endpoint(0) + "/ui/#/lab", fresh -> fresh.routeWebSocket(_ -> true, _ -> {}))) {
            assertThat(lab.locator("[data-member]")).hasCount(5);
            assertThat(lab.locator("[data-test=loading]")).hasText("Loading …");
            assertThat(lab.locator("[data-member].silent")).hasCount(0);
        }
    }

    @Test
    void findingsAreInChineseOnAChinesePage() {
        try (Page chinese = browser.page(
                cluster.endpoint(0) + "/ui/",
                fresh -> fresh.addInitScript("localStorage.setItem('althing.language', 'zh')"))) {
            // On a busy machine, other warnings come first and fold this one away.
            chinese.waitForCondition(() -> (Boolean) chinese.evaluate("""
                    () => {
                      document.querySelector('.attention > button[aria-expanded=false]')?.click();
                      return document.querySelector('[data-check=members]') !== null;
                    }"""));
            assertThat(chinese.locator("[data-check=members]")).containsText("集群：只有 1 个投票成员");
        }
    }
}
