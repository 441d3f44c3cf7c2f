package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.althing.acceptance.console.ConsoleBrowser.button;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.FilePayload;
import io.althing.client.Althing;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Empty pages, Consul's keys, new configuration and charts in the web console, with one member
/// that serves no other protocol than etcd's. The first test needs it without data.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleViewsTest {
    private static ConsoleBrowser browser;
    private static TestCluster cluster;
    private static ShownCommands shell;
    private static Page page;

    @BeforeAll
    static void start() {
        browser = ConsoleBrowser.open();
        cluster = TestCluster.start(1, "--bcrypt-cost=4");
        shell = new ShownCommands(cluster.endpoint(0));
        page = browser.page(cluster.endpoint(0) + "/ui/#/keys");
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (browser != null) {
            browser.close();
        }
        if (cluster != null) {
            shell.stop();
            cluster.close();
        }
    }

    /// Browsers report each request that is refused for a conflict or a missing key.
    @AfterEach
    void assertNoErrors() {
        browser.errors.removeIf(error -> error.matches(".*status of (400|404|409).*"));
        assertThat(browser.errors).isEmpty();
    }

    private static void show(String route) {
        ConsoleBrowser.show(page, route);
    }

    private static Locator part(String name) {
        return page.locator("[data-test=" + name + "]");
    }

    @Test
    @Order(1)
    @Tag("thorough")
    void eachEmptyListShowsACommandThatFillsIt() throws Exception {
        // The route, and what shows that the list has an entry, by the name of the list.
        Map<String, List<String>> lists = new LinkedHashMap<>();
        lists.put("audit", List.of("audit", "auditors"));
        lists.put("consul", List.of("keys?view=consul", "shop/"));
        lists.put("keys", List.of("keys", "Keys: 1"));
        lists.put("znodes", List.of("keys?view=znodes", "shop05"));
        lists.put("leases", List.of("leases", "Revoke"));
        lists.put("sessions", List.of("coordination", "jobs/hourly"));
        lists.put("locks", List.of("coordination", "jobs/nightly"));
        lists.put("counters", List.of("coordination", "orders"));
        lists.put("services", List.of("services", "1 of 1"));
        lists.put("configs", List.of("configs", "Release "));
        lists.put("topics", List.of("topics", "all messages"));
        lists.put("groups", List.of("topics", "billing"));
        lists.put("transactions", List.of("transactions", "order-1sagacommitted"));
        lists.put("users", List.of("access", "Grant role"));
        lists.put("roles", List.of("access", "apps"));
        lists.put("limits", List.of("access", "500"));
        var commands = new ArrayList<String>();
        for (var each : lists.entrySet()) {
            show(each.getValue().getFirst());
            commands.add(page.locator("[data-empty=" + each.getKey() + "] pre").textContent());
        }
        page.context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
        page.locator("[data-empty=limits] button").click();
        assertThat(page.locator("[data-empty=limits] button")).hasText("Copied");
        assertThat(page.evaluate("() => navigator.clipboard.readText()")).isEqualTo(commands.getLast());

        shell.run(commands.remove(1));
        show("keys");
        assertThat(part("other-spaces")).containsText("etcd has no keys");
        ConsoleBrowser.picture(page, "empty");
        assertThat(part("other-spaces").getByRole(AriaRole.LINK)).hasText(new String[] {"Consul"});
        for (String each : commands) {
            shell.run(each);
        }
        // A page that is open shows the first key by itself.
        assertThat(part("count")).hasText("Keys: 1");
        assertThat(part("other-spaces")).hasCount(0);

        for (var each : lists.entrySet()) {
            show(each.getValue().getFirst());
            assertThat(page.locator("main")).containsText(each.getValue().getLast());
            assertThat(page.locator("[data-empty]")).hasCount(0);
        }
        show("topics?name=orders");
        shell.run(page.locator("[data-empty=messages] pre").textContent());
        show("topics?name=orders");
        assertThat(part("messages").locator("table")).containsText("hello");
    }

    @Test
    void aKeyOfConsulIsCreatedEditedWithoutLosingAChangeAndDeleted() throws Exception {
        shell.ctl("consul put billing/db/host db-1");
        show("keys?view=consul");
        part("consul-keys").getByText("billing/").click();
        button(page, "New key").click();
        Locator dialog = page.getByRole(AriaRole.DIALOG);
        dialog.getByLabel("Key").fill("billing/db/host");
        dialog.getByLabel("Value").fill("size=1\n\n# limits\ntimeout=1\n");
        button(page, "Create").click();
        assertThat(dialog).containsText("This key exists already");
        dialog.getByLabel("Key").fill("billing/<pool>");
        dialog.getByLabel("Flags").fill("18446744073709551615");
        button(page, "Create").click();
        assertThat(part("consul-key")).containsText("Flags18446744073709551615");
        assertThat(part("consul-keys")).containsText("<pool>");

        button(page, "Edit").click();
        page.locator("textarea").fill("size=2\n\n# limits\ntimeout=1\n");
        shell.ctl("consul put --escaped --flags 7 billing/<pool> size=1\\n\\n#\\x20limits\\ntimeout=9\\n");
        button(page, "Save").click();
        assertThat(part("consul-key")).containsText("timeout=9");
        assertThat(shell.ctl("consul get --raw billing/<pool>")).startsWith("size=1");
        button(page, "Save merged").click();
        assertThat(part("value")).hasText("size=2\n\n# limits\ntimeout=9\n");
        assertThat(shell.ctl("consul get billing/<pool> -o json")).contains("\"flags\":7,");
        ConsoleBrowser.picture(page, "consul");

        button(page, "Delete").click();
        shell.ctl("consul put billing/<pool> other");
        dialog.locator("button[type=submit]").click();
        assertThat(dialog.getByRole(AriaRole.ALERT)).isVisible();
        assertThat(shell.ctl("consul list billing/")).contains("<pool>");
        button(page, "Cancel").click();
        show("keys?view=consul&key=billing/<pool>");
        button(page, "Delete").click();
        dialog.locator("button[type=submit]").click();
        assertThat(part("consul-keys")).not().containsText("<pool>");
        assertThat(shell.ctl("consul list -r billing/")).contains("db/host").doesNotContain("<pool>");
    }

    private static FilePayload file(String name, String text) {
        return new FilePayload(name, "text/plain", text.getBytes(UTF_8));
    }

    private static Locator preview(String file) {
        return page.locator("[data-file='" + file + "']");
    }

    @Test
    void filesAreImportedAfterAPreviewAndReplaceOnlyWhatIsMarked() throws Exception {
        show("configs");
        button(page, "New").click();
        Locator dialog = page.getByRole(AriaRole.DIALOG);
        dialog.getByLabel("Application").fill("billing");
        dialog.getByLabel("Environment").fill("prod");
        ConsoleBrowser.write(dialog, "pool.size=5\n");
        button(page, "Release").click();
        Locator environment = page.locator("[data-application=billing] [data-environment=prod]");
        assertThat(environment.locator("li button")).hasText(new String[] {"application"});
        button(page, "New").click();
        button(page, "Release").click();
        assertThat(dialog).containsText("has a release already");
        button(page, "Cancel").click();

        button(page, "Import").click();
        dialog.locator("input[type=file]").setInputFiles(new FilePayload[] {
            file("application.properties", "pool.size=8\n"),
            file("routes.yaml", "routes:\n  - /pay\n"),
            file("broken.yml", "a: 1\n  b: 2\n"),
            file("flags.json", "{\"beta\": true}"),
            file("broken.json", "{beta}"),
            file("logo.png", "PNG"),
            new FilePayload("old.properties", "text/plain", "name=Jos\u00e9\n".getBytes(ISO_8859_1))
        });
        assertThat(preview("application.properties")).containsText("− pool.size=5");
        assertThat(preview("broken.yml")).containsText("not valid YAML in line 2");
        assertThat(preview("broken.json")).containsText("not valid JSON in line 1");
        assertThat(preview("logo.png")).containsText("must end with .properties");
        assertThat(preview("old.properties")).containsText("not text in UTF-8");
        assertThat(button(page, "Release 2 files")).isEnabled();
        dialog.getByRole(AriaRole.CHECKBOX).check();
        ConsoleBrowser.picture(page, "import");

        // A release that comes after the preview is not replaced, and no other file is released.
        shell.run("echo pool.size=6 | ./althing ctl config publish --app billing --env prod -");
        button(page, "Release 3 files").click();
        assertThat(dialog.getByRole(AriaRole.ALERT)).containsText("was changed by another client");
        assertThat(preview("application.properties")).containsText("− pool.size=6");
        assertThat(preview("routes.yaml").locator(".mark")).hasText("new");
        assertThat(dialog.getByRole(AriaRole.CHECKBOX)).not().isChecked();
        dialog.getByRole(AriaRole.CHECKBOX).check();
        button(page, "Release 3 files").click();

        assertThat(environment.locator("li button")).hasText(new String[] {"application", "flags.json", "routes.yaml"});
        assertThat(part("config-text").locator(".cm-content")).hasText("pool.size=8");
        assertThat(shell.ctl("config get --app billing --env prod -n routes.yaml"))
                .contains("- /pay");
    }

    @Test
    void outcomesOfTransactionsAreCounted() throws IOException {
        try (Althing althing = cluster.connect()) {
            for (int i = 0; i < 3; i++) {
                althing.transactions().tcc("cancelled-" + i).rollback("sold out");
            }
            althing.transactions().tcc("paid").commit();
            long committed = althing.transactionAdmin()
                            .list(null, false, "", 0)
                            .await()
                            .transactions()
                            .size()
                    - 3;
            show("transactions");
            assertThat(part("outcomes")).containsText("committed " + committed + "rolled back 3");
            assertThat(part("outcomes").locator(".bars .backward").first()).isVisible();
            part("outcomes").getByText("24 hours").click();
            assertThat(part("outcomes")).containsText("rolled back 3One bar is 24 minutes");
        }
    }
}
