package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.althing.acceptance.console.ConsoleBrowser.button;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.althing.api.mapping.LocalProcess;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.coordination.SessionOptions;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.discovery.ServiceInstance.Health;
import io.althing.client.kv.Bytes;
import io.althing.client.messaging.GroupSettings;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.RetryPolicy;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionOptions;
import io.althing.client.watch.Watch;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Solves incidents from the alert to the repair. The SDK only plays the applications: the operator
/// uses the console alone.
class ConsoleIncidentsTest {
    private static final String PASSWORD = "on-call";

    private static ConsoleBrowser browser;
    private static TestCluster cluster;
    private static Althing althing;
    private static Page page;

    @BeforeAll
    static void start() {
        browser = ConsoleBrowser.open();
        cluster = TestCluster.inJvm(1).startAll();
        cluster.enableAuthentication(PASSWORD);
        althing = Althing.connect(
                List.of(cluster.url(0)),
                AlthingOptions.defaults()
                        .login("root", PASSWORD)
                        .session(SessionOptions.defaults().application("shop")));
        page = browser.page(cluster.endpoint(0) + "/ui/");
        page.getByLabel("User").fill("root");
        page.getByLabel("Password").fill(PASSWORD);
        button(page, "Log in").click();
        assertThat(page.locator("[data-figure=passed]")).isVisible();
        // The browser reports the requests that were refused before the login.
        browser.errors.removeIf(error -> error.contains("status of 40"));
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

    /// Opens the overview, waits for its findings, and returns the last link of one check.
    private static Locator alert(String check) {
        show("overview");
        assertThat(page.locator("[data-figure=passed]")).isVisible();
        return page.locator("[data-check=" + check + "] a").last();
    }

    private static Locator message(String text) {
        return part("messages").locator("tbody tr").filter(new Locator.FilterOptions().setHasText(text));
    }

    @Test
    void aWrongValueIsTracedToTheScriptThatWroteItAndRestored() throws IOException {
        String good = "host=db1\npool=20";
        althing.kv().put("shop/database", good).await();
        althing.access().addUser("nightly-sync", PASSWORD).await();
        althing.access().grantRole("nightly-sync", "root").await();
        var login = AlthingOptions.defaults().login("nightly-sync", PASSWORD);
        try (Althing script = Althing.connect(List.of(cluster.url(0)), login);
                var checkout = althing.services().register(InstanceOptions.of("checkout", "10.0.0.7", 8080));
                var settings = althing.watches().read(Watch.key("shop/database"))) {
            Runnable applyNextSettings = () -> {
                boolean isGood = settings.next(Duration.ofMinutes(1))
                        .getLast()
                        .entry()
                        .value()
                        .equals(Bytes.of(good));
                checkout.report(isGood ? Health.PASSING : Health.CRITICAL, isGood ? "" : "no connection is free")
                        .await();
            };
            settings.started();
            script.kv().put("shop/database", "host=db1\npool=0").await();
            script.kv().put("shop/last-sync", "today").await();
            applyNextSettings.run();

            alert("instances").click();
            assertThat(page.locator("main")).containsText("no connection is free");
            page.locator("summary").getByText("History").click();
            assertThat(page.locator(".history .diff")).containsText("+ health: CRITICAL");
            page.locator("nav").getByText("Changes").click();
            assertThat(change("checkout")).containsText("CRITICAL");
            assertThat(change("shop/database")).containsText("nightly-sync via etcd");
            change("shop/database").getByText("History").click();
            assertThat(page.locator(".history .diff")).containsText("− pool=20 + pool=0");
            ConsoleBrowser.picture(page, "changes");
            button(page, "Restore").click();
            submitDialog();
            assertThat(change("shop/database")).containsText("root via native");

            applyNextSettings.run();
            assertThat(alert("instances")).hasCount(0);
        }
    }

    /// Returns the newest change of a name.
    private static Locator change(String name) {
        return part("change")
                .filter(new Locator.FilterOptions().setHasText(name))
                .first();
    }

    @Test
    void aPoisonedMessageIsDiscardedAndTheOneThatFailedByChanceIsDeliveredAgain() throws IOException {
        althing.messagingAdmin().create(TopicSettings.of("orders")).await();
        althing.messagingAdmin()
                .create(GroupSettings.of("billing").maxAttempts(1))
                .await();
        var orders = althing.topic("orders");
        orders.publish(
                        NewMessage.of("12,50").keys("order-7"),
                        NewMessage.of("30").keys("order-8"),
                        NewMessage.of("test"))
                .await();
        orders.acknowledge("shipping", orders.take("shipping", 3, Duration.ZERO).await())
                .await();
        Set<Integer> tried = ConcurrentHashMap.newKeySet();
        Set<Integer> billed = ConcurrentHashMap.newKeySet();
        try (var _ = orders.subscribe("billing", order -> {
            int amount = Integer.parseInt(order.text());
            if (tried.add(amount)) {
                throw new IllegalStateException("cannot bill", new IOException("the database restarts"));
            }
            billed.add(amount);
        })) {
            alert("dead-letters").click();
            assertThat(message("shop on " + LocalProcess.host())).hasCount(3);
            assertThat(message("order-7")).containsText("NumberFormatException: For input string: \"12,50\"");
            assertThat(part("messages")).isInViewport();
            message("the database restarts").locator("input").check();
            ConsoleBrowser.picture(page, "dead-letters");
            button(page, "Deliver selected again").click();
            submitDialog();
            assertThat(message("order-8")).hasCount(0);
            Assertions.assertThat(billed).containsExactly(30);

            message("order-7").locator("input").check();
            button(page, "Discard selected").click();
            submitDialog();
            assertThat(message("NumberFormatException")).hasCount(1);
            button(page, "Discard all").click();
            page.locator("dialog input").fill("billing");
            submitDialog();
            assertThat(part("messages")).containsText("The group has no dead letters.");
        }
        button(page, "orders").click();
        page.getByLabel("Key or id of the message").fill("order-7");
        button(page, "Find").click();
        assertThat(page.locator("[data-progress=shipping]")).hasText("shipping consumed");
        assertThat(page.locator("[data-progress=billing]")).containsText("billing discarded");
        ConsoleBrowser.picture(page, "trace");
        assertThat(alert("dead-letters")).hasCount(0);
    }

    @Test
    void aSagaWhoseParticipantIsGoneIsFinishedByHand() throws IOException {
        var sagas = althing.transactions()
                .with(TransactionOptions.of("shop")
                        .timeout(Duration.ofHours(1))
                        .retryPolicy(new RetryPolicy(Duration.ofSeconds(1), Duration.ofMinutes(1), 1, 0)));
        try (var _ = sagas.participate("bank", call -> Reply.done("receipt-4711"))) {
            sagas.start(Saga.of("order-9")
                            .step(Branch.of("pay", Target.worker("bank", "debit"))
                                    .undoneBy(Target.worker("bank", "refund")))
                            .step(Branch.of(
                                            "ship",
                                            Target.worker("warehouse", "send").timeout(Duration.ofMillis(100)))
                                    .undoneBy(Target.worker("warehouse", "recall"))
                                    .input("{\"item\": \"teapot\", \"to\": \"Harbour Road 3\"}")))
                    .await();

            alert("transactions").click();
            button(page, "order-9").click();
            Locator ship = page.locator("[data-branch=ship]");
            assertThat(ship).containsText("stuck");
            ConsoleBrowser.picture(page, "stuck");
            ship.getByText("Finish by hand").click();
            Locator dialog = page.locator("dialog");
            assertThat(dialog).containsText("Do the work of ship: worker:warehouse send");
            assertThat(dialog).containsText("Harbour Road 3");
            dialog.getByText("Result of pay").click();
            assertThat(dialog).containsText("receipt-4711");
            dialog.getByLabel("Reason").fill("sent by post");
            ConsoleBrowser.picture(page, "finish-by-hand");
            submitDialog();

            assertThat(ship).containsText("finished by hand by root: sent by post");
            assertThat(part("course")).containsText("committed");
        }
        assertThat(alert("transactions")).hasCount(0);
    }

    @Test
    void aSagaThatRollsBackWhileThePersonWorksAsksToUndoTheWork() {
        var step = Branch.of("book", Target.worker("hotel", "book")).undoneBy(Target.worker("hotel", "cancel"));
        althing.transactions()
                .with(TransactionOptions.of("shop").timeout(Duration.ofHours(1)))
                .start(Saga.of("trip-1").step(step))
                .await();
        alert("transactions");
        show("transactions?id=trip-1");
        button(page, "Finish by hand").click();
        Locator dialog = page.locator("dialog");
        dialog.getByLabel("Reason").fill("booked by phone");

        althing.transactionAdmin()
                .decide("trip-1", false, "the guest has cancelled")
                .await();

        assertThat(dialog).containsText("Undo the work of book: worker:hotel cancel");
        assertThat(dialog.getByLabel("Reason")).isEmpty();
        dialog.getByLabel("Reason").fill("cancelled by phone");
        submitDialog();
        assertThat(part("course")).containsText("rolled back");
    }

    @Test
    void theHolderOfALockCanBeFound() throws IOException {
        try (var _ = althing.locks().lock("report").acquire().await()) {
            show("coordination");
            assertThat(part("client").first())
                    .hasText("application shop host " + LocalProcess.host() + " address 127.0.0.1 user root");
            ConsoleBrowser.picture(page, "holder");
        }
    }
}
