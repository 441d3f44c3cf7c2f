package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.althing.acceptance.console.ConsoleBrowser.button;
import static io.althing.acceptance.console.ConsoleBrowser.tab;
import static io.althing.acceptance.console.ConsoleBrowser.write;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.FilePayload;
import io.althing.client.Althing;
import io.althing.client.nacos.NacosArchive;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.althing.testkit.sso.VaultProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// A day's work of a user of Nacos' console. Ann edits the configuration of the team shop, Bob
/// reviews it, and an application with Nacos' Java client receives the results. Both sign in
/// through an OpenID provider, whose groups make Ann an administrator of the team and Bob a writer.
@Tag("thorough")
class ConsoleNacosDayTest {
    private static final String GROUP = "PAY_GROUP";
    private static final String FILE = "pay.properties";
    private static final String FIRST = "# Connections to the database\npool.size=5\ndb.host=db-dev\n";

    /// The text that the application has in `shop-prod`.
    private final AtomicReference<String> received = new AtomicReference<>("");

    private ConsoleBrowser browser;
    private VaultProvider provider;
    private TestCluster cluster;
    private Page page;

    @Test
    @Timeout(300)
    void aNacosUserDoesTheWorkOfADay(@TempDir(cleanup = CleanupMode.NEVER) Path files) throws Exception {
        try (var opened = ConsoleBrowser.open();
                var vault = new VaultProvider(Files.createDirectory(files.resolve("vault")), false);
                var started = TestCluster.inJvm(1)
                        .withProtocols("nacos")
                        .withFlags("--bcrypt-cost=4")
                        .withFlags(vault.flags("*-leads=*:admin,*-devs=*:writer"))
                        .startAll()) {
            browser = opened;
            provider = vault;
            cluster = started;
            setUpTeams();
            var settings = new Properties();
            settings.putAll(Map.of(
                    "serverAddr", cluster.protocolAddresses("nacos").getFirst(),
                    "namespace", "shop-prod",
                    "username", "shop-app",
                    "password", "app",
                    "nacos.app.conn.labels", "ring=beta"));
            try (var _ = NacosApplication.start(files, settings, GROUP, FILE, received::set)) {
                page = signIn("ann");
                selectTheTeam();
                createInDevelopment();
                cloneToProduction();
                editInTheTable();
                compareAndSearch();
                releaseToSomeClients();
                rollBack();
                exportDeleteAndImport();
                requireASchemaAndAReview();
                findTheService();
                addAUserAsTheAdministrator();
            }
            assertThat(browser.errors)
                    .allMatch(error -> error.matches("Failed to load resource: .* status of 40[013] .*"));
        }
    }

    private void setUpTeams() throws Exception {
        try (var gateway = new GatewayClient(cluster.url(0));
                Althing anonymous = cluster.connect()) {
            for (String service :
                    List.of("shop-dev@@PAY_GROUP@@pay-beta", "shop-prod@@PAY_GROUP@@pay", "bank@@PAY_GROUP@@vault")) {
                var id = Map.of("name", service.replace("@", ""));
                var instance = Map.of("id", id, "service", service, "host", "10.0.0.1", "port", 80);
                gateway.post("/althing/v1/services/register", Map.of("instance", instance));
            }
            gateway.put("shop/greeting", "hello");
            for (String team : List.of("bank", "mail", "shop")) {
                anonymous.teams().add(team).await();
            }
            anonymous.access().addUser("shop-app", "app").await();
            anonymous.access().grantRole("shop-app", "shop:reader").await();
        }
        cluster.enableAuthentication("root");
        provider.setGroups("ann", "shop-leads", "mail-devs");
        provider.setGroups("bob", "shop-devs");
    }

    /// Opens the page Configuration in a new browser context, as a person of the provider.
    private Page signIn(String person) {
        return ConsoleSignIn.open(browser, provider, cluster.url(0) + "/ui/#/configs", person);
    }

    /// Ann is in two of the three teams, and the console has selected the first of them.
    private void selectTheTeam() {
        assertThat(part("scope")).containsText("mail");
        part("scope").click();
        Locator teams = dialog().getByRole(AriaRole.GROUP).first();
        assertThat(teams.getByRole(AriaRole.BUTTON)).hasText(new String[] {"All teams", "mail", "shop"});
        buttonIn(teams, "shop").click();
        confirm("Close");
        assertThat(part("scope")).containsText("shop");
    }

    /// Shows a page, and returns when it has loaded its data.
    private void show(String route) {
        page.evaluate("""
                async route => {
                  const frame = () => new Promise(next => requestAnimationFrame(() => setTimeout(next)));
                  // The previous page may still rewrite the address.
                  do {
                    location.hash = '#/' + route;
                    await frame();
                  } while (!document.querySelector('main.' + route.split('?')[0]));
                  await frame();
                  await frame();
                }""", route);
        assertThat(page.locator("main")).hasAttribute("aria-busy", "false");
    }

    /// Bob is a writer, who may do nothing outside of his team.
    private void lookAroundAsAWriter() throws IOException {
        List<String> routes = List.of(("overview keys keys?view=znodes keys?view=consul keys?view=redis leases"
                        + " coordination shards services topics transactions kubernetes tasks stacks cluster health"
                        + " recovery migrations account audit teams")
                .split(" "));
        List<String> failures = new ArrayList<>();
        for (String route : routes) {
            show(route);
            page.locator("main .failure").allTextContents().forEach(text -> failures.add(route + ": " + text));
            ConsoleBrowser.picture(page, "writer-" + route.replaceAll("\\W", "-"));
        }
        assertThat(failures).isEmpty();

        assertThat(page.locator("[data-team] a")).hasText(new String[] {"shop"});
        assertThat(part("team-users").locator("tr"))
                .hasText(new String[] {"shop-appshop:reader", "sso.annshop:admin", "sso.bobshop:writer"});
        assertThat(part("team-usage")).containsText(Pattern.compile("Stored[1-9]"));
        assertThat(part("team-audit")).containsText("request.refused");
        assertThat(part("team-names").last()).containsText("Set namespace to shop");
        button(page, "中文").click();
        assertThat(part("team-names").locator("tr").filter(new Locator.FilterOptions().setHasNotText("。")))
                .hasCount(0);
        button(page, "English").click();
        pictures("teams");
    }

    private void addAUserAsTheAdministrator() throws IOException {
        show("access");
        button(page, "Add user").click();
        dialog().getByLabel("User").fill("shop-batch");
        dialog().getByLabel("Password").fill("batch");
        dialog().locator("button[type=submit]").click();
        assertThat(page.locator("main")).containsText("shop-batch");
        assertThat(page.locator("main")).not().containsText("bank:");
        pictures("team-access");
    }

    private Locator part(String name) {
        return page.locator("[data-test=" + name + "]");
    }

    private Locator dialog() {
        return page.getByRole(AriaRole.DIALOG);
    }

    private static Locator buttonIn(Locator area, String name) {
        return area.getByRole(
                AriaRole.BUTTON, new Locator.GetByRoleOptions().setName(name).setExact(true));
    }

    private void confirm(String name) {
        buttonIn(dialog(), name).click();
        assertThat(dialog()).hasCount(0);
    }

    private void switchTo(String environment) {
        part("scope").click();
        confirm(environment);
    }

    private void open(String environment, String name) {
        page.locator("[data-namespace='default/%s/%s/default/%s'] button".formatted(GROUP, environment, name))
                .click();
    }

    private void awaitText(String text) {
        Polling.await("Nacos' client has " + text, () -> received.get().equals(text));
    }

    /// Saves a picture in each language, if the run requests pictures.
    private void pictures(String name) throws IOException {
        if (System.getProperty("console.pictures", "").isBlank()) {
            return;
        }
        for (String suffix : List.of("", "-zh")) {
            ConsoleBrowser.picture(page, name + suffix);
            page.locator(".preferences button").first().dispatchEvent("click");
        }
    }

    private void createInDevelopment() throws IOException {
        part("scope").click();
        dialog().getByRole(AriaRole.SEARCHBOX).fill("shop-dev");
        confirm("shop-dev");

        button(page, "New").click();
        assertThat(dialog().getByLabel("Environment")).hasValue("shop-dev");
        dialog().getByLabel("Application").fill(GROUP);
        dialog().getByLabel("data id").fill("routes.yaml");
        write(dialog(), "routes:\n  pay: /pay # public\n   refund: /refund\n");
        assertThat(part("check")).containsText("not valid YAML in line 3");
        assertThat(dialog().locator(".cm-line.wrong")).containsText("refund");
        assertThat(dialog().locator(".cm-line span").getByText("# public")).hasCSS("font-style", "italic");
        pictures("config-new");
        write(dialog(), "routes:\n  pay: /pay\n");
        confirm("Release");

        button(page, "New").click();
        dialog().getByLabel("data id").fill(FILE);
        write(dialog(), FIRST);
        confirm("Release");
        assertThat(part("configs").locator("li")).hasCount(2);
    }

    private void cloneToProduction() throws IOException {
        page.getByLabel("Select all").check();
        buttonIn(part("selection"), "Clone").click();
        dialog().getByLabel("Target environment").fill("shop-prod");
        assertThat(dialog().locator("[data-copy] .mark.aside")).hasText(new String[] {"new", "new"});
        pictures("config-clone");
        confirm("Release 2 files");
        awaitText(FIRST);

        part("scope").click();
        assertThat(buttonIn(dialog(), "shop-prod")).isVisible();
        pictures("scope");
        confirm("shop-prod");
        open("shop-prod", FILE);
        assertThat(part("configs").locator("li")).hasCount(2);
    }

    private void editInTheTable() throws IOException {
        button(page, "Edit").click();
        buttonIn(part("config-editor"), "Table").click();
        page.locator("[data-key='db.host']").getByLabel("Value").fill("db-prod");
        button(page, "Add a key").click();
        page.locator("[data-key='']").getByLabel("Key").fill("greeting");
        page.locator("[data-key=greeting]").getByLabel("Value").fill("你好");
        pictures("config-table");
        button(page, "Text").click();
        button(page, "Release").click();
        assertThat(dialog().locator(".removed")).containsText("db.host=db-dev");
        assertThat(received).hasValue(FIRST);
        dialog().getByLabel("Reason").fill("use the real database");
        pictures("config-release");
        confirm("Confirm");
        awaitText(production(5));
    }

    private static String production(int poolSize) {
        return "# Connections to the database\npool.size=" + poolSize + "\ndb.host=db-prod\ngreeting=你好\n";
    }

    private void compareAndSearch() throws IOException {
        tab(page, "Other environments").click();
        assertThat(page.locator("[data-key='db.host'] td")).hasText(new String[] {"db.host", "db-prod", "db-dev"});

        page.getByText("Compare environments").click();
        assertThat(part("comparison")).containsText("1 of 2 files differs");
        button(page, GROUP + " / " + FILE).click();
        assertThat(page.locator("[data-key=greeting] td")).hasText(new String[] {"greeting", "你好", "missing"});
        pictures("config-comparison");

        page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName("Files"))
                .click();
        page.getByLabel("Search in keys and values").fill("DB-");
        assertThat(part("configs").locator(".found")).hasText("3 db.host=db-prod");
        open("shop-prod", FILE);
        assertThat(part("config-text")).containsText("db-prod");
        pictures("config-search");
        page.getByLabel("Search in keys and values").fill("");
    }

    private void releaseToSomeClients() throws IOException {
        button(page, "Edit").click();
        write(part("config-editor"), production(50));
        button(page, "Release to some").click();
        // The dialog offers the address of the connected client.
        dialog().locator(".offers").first().getByRole(AriaRole.BUTTON).first().click();
        pictures("config-canary-start");
        confirm("Confirm");
        awaitText(production(50));
        assertThat(part("progress")).containsText("1 of 1 client has it");
        pictures("configuration");

        button(page, "Change clients").click();
        dialog().getByLabel("IP addresses").fill("203.0.113.254");
        confirm("Confirm");
        assertThat(part("progress")).containsText("no such client yet");
        awaitText(production(5));

        button(page, "Change clients").click();
        buttonIn(dialog(), "+ ring=beta").click();
        confirm("Confirm");
        awaitText(production(50));
        button(page, "Release for all").click();
        confirm("Confirm");
        assertThat(part("config-text")).containsText("pool.size=50");
        tab(page, "Clients").click();
        assertThat(part("config-clients")).containsText("ring=beta");
        pictures("config-clients");
    }

    private void rollBack() throws IOException {
        tab(page, "History").click();
        Locator release =
                page.locator("[data-release]").filter(new Locator.FilterOptions().setHasText("real database"));
        assertThat(release).containsText("sso.ann");
        buttonIn(release, "Compare").click();
        pictures("config-history");
        buttonIn(release, "Roll back").click();
        confirm("Confirm");
        awaitText(production(5));
    }

    private void exportDeleteAndImport() throws IOException {
        page.getByLabel("Select all").check();
        var download =
                page.waitForDownload(() -> buttonIn(part("selection"), "Export").click());
        var entries = NacosArchive.unpack(Files.readAllBytes(download.path()), 1 << 20);
        assertThat(entries)
                .hasSize(2)
                .contains(new NacosArchive.Entry(GROUP, FILE, production(5), "properties", "", ""));

        // The list must know the release of the rollback, or the deletion is refused.
        assertThat(part("configs"))
                .containsText("Release "
                        + page.locator("[data-release]:has-text('rollback')").getAttribute("data-release"));
        buttonIn(part("selection"), "Delete").click();
        dialog().getByLabel("although clients use").check();
        pictures("config-delete");
        confirm("Delete");
        awaitText("");
        assertThat(part("configs").locator("li")).hasCount(0);

        button(page, "Import").click();
        dialog().locator("input[type=file]")
                .setInputFiles(new FilePayload("export.zip", "application/zip", NacosArchive.pack(entries)));
        confirm("Release 2 files");
        awaitText(production(5));
        open("shop-prod", FILE);
    }

    private void requireASchemaAndAReview() throws IOException {
        tab(page, "Schema and settings").click();
        button(page, "Derive from the file").click();
        page.getByLabel("Approvals").fill("1");
        button(page, "Save settings").click();
        assertThat(part("config-settings")).containsText("The settings are saved");
        pictures("config-settings");

        tab(page, "Content").click();
        button(page, "Edit").click();
        write(part("config-editor"), production(8).replace("=8", "=many"));
        assertThat(part("check")).containsText("does not comply with its JSON Schema: /pool.size");
        pictures("config-editor");
        write(part("config-editor"), production(8));
        button(page, "Save as draft").click();
        assertThat(button(page, "Release draft")).isDisabled();

        Page ofAnn = page;
        page = signIn("bob");
        open("shop-prod", FILE);
        page.getByLabel("Comment").fill("checked with the DBA");
        button(page, "Approve").click();
        assertThat(part("draft")).containsText("1 of 1 approval");
        pictures("config-review");
        lookAroundAsAWriter();
        page.close();

        page = ofAnn;
        assertThat(part("draft")).containsText("by sso.bob: checked with the DBA");
        button(page, "Release draft").click();
        confirm("Confirm");
        awaitText(production(8));
    }

    private void findTheService() throws IOException {
        ConsoleBrowser.visit(page, "Services");
        assertThat(page.locator("[data-service]")).containsText(new String[] {"payPAY_GROUPshop-prod"});
        assertThat(page.locator("[data-service]")).hasCount(1);
        assertThat(part("services")).not().containsText("@@");
        pictures("scope-services");
        switchTo("shop-dev");
        assertThat(page.locator("[data-service] button")).hasText("pay-beta");
    }
}
