package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.althing.acceptance.console.ConsoleBrowser.button;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The web console while access control is enabled, or is being enabled.
class ConsoleAccessTest {
    private static final Pattern REFUSED_CALL = Pattern.compile("Failed to load resource: .* status of 40[0-3] .*");

    private ConsoleBrowser browser;
    private TestCluster cluster;
    private GatewayClient gateway;

    @BeforeEach
    void start() throws IOException {
        browser = ConsoleBrowser.open();
        cluster = TestCluster.start(1, "--bcrypt-cost=4");
        gateway = new GatewayClient(cluster.url(0));
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            browser.close();
            gateway.close();
            cluster.close();
        }
    }

    private Page open(String page) {
        return browser.page(cluster.url(0) + "/ui/#/" + page);
    }

    /// Fills in the fields of a dialog and submits it.
    private static void submit(Page page, Map<String, String> values) {
        Locator dialog = page.getByRole(AriaRole.DIALOG);
        values.forEach((label, value) -> {
            Locator field = dialog.getByLabel(label);
            if (field.evaluate("each => each.tagName").equals("SELECT")) {
                field.selectOption(value);
            } else {
                field.fill(value);
            }
        });
        dialog.locator("button[type=submit]").click();
        assertThat(dialog).isHidden();
    }

    private static void login(Page page, String name, String password) {
        page.getByLabel("Password").fill(password);
        page.getByLabel("User").fill(name);
        button(page, "Log in").click();
    }

    private void letAnnReadApps() throws Exception {
        for (String name : new String[] {"root", "ann"}) {
            gateway.post("/v3/auth/user/add", Map.of("name", name, "password", name));
            gateway.post("/v3/auth/role/add", Map.of("name", name));
            gateway.post("/v3/auth/user/grant", Map.of("user", name, "role", name));
        }
        Map<String, String> apps = Map.of(
                "permType",
                "READWRITE",
                "key",
                GatewayClient.base64("app/"),
                "range_end",
                GatewayClient.base64("app0"));
        gateway.post("/v3/auth/role/grant", Map.of("name", "ann", "perm", apps));
        gateway.put("app/a", "first");
        gateway.put("secret", "hidden");
    }

    @Test
    void accessControlIsSetUpCheckedAndEnabled() {
        try (Page page = open("access")) {
            assertThat(page.locator("main")).containsText("every client has all permissions");
            button(page, "Add user").click();
            submit(page, Map.of("User", "root", "Password", "r"));
            button(page, "Add user").click();
            submit(page, Map.of("User", "ann", "Password", "a"));
            for (String role : new String[] {"root", "reader"}) {
                button(page, "Add role").click();
                submit(page, Map.of("Role", role));
            }
            row(page, "reader").getByText("Grant permission").click();
            submit(page, Map.of("Operation", "READ", "Key or prefix", "app/", "Range", "prefix", "Features", "keys"));
            assertThat(row(page, "reader")).containsText("read app/… keys");
            row(page, "root").first().getByText("Grant role").click();
            submit(page, Map.of("Role", "root"));
            row(page, "ann").getByText("Grant role").click();
            submit(page, Map.of("Role", "reader"));

            Locator probe = page.locator("[data-test=probe]");
            probe.getByLabel("User").selectOption("ann");
            probe.getByLabel("Key").fill("app/x");
            assertThat(probe).containsText("ann may read it");
            assertThat(probe).containsText("ann may not write it");
            probe.getByLabel("Feature").selectOption("coordination");
            assertThat(probe).containsText("ann may not read it");
            probe.getByLabel("Feature").selectOption("keys");
            probe.getByLabel("Key").fill("ap");
            probe.getByLabel("use as prefix").check();
            assertThat(probe).containsText("ann may not read it");

            button(page, "Check access").click();
            page.getByRole(AriaRole.DIALOG).locator("button[type=submit]").click();
            assertThat(page.getByLabel("Password")).isVisible();
            login(page, "root", "r");
            assertThat(page.locator("main")).containsText("Access is checked");
        }
        assertNoOtherErrors();
    }

    private static Locator row(Page page, String text) {
        return page.getByRole(AriaRole.ROW)
                .filter(new Locator.FilterOptions()
                        .setHas(page.locator("strong", new Page.LocatorOptions().setHasText(text))));
    }

    @Test
    void usersLogInAndSeeWhatTheirRolesAllow() throws Exception {
        letAnnReadApps();
        gateway.post("/v3/auth/enable", Map.of());
        try (Page page = open("keys")) {
            login(page, "ann", "wrong");
            assertThat(page.getByRole(AriaRole.ALERT)).containsText("invalid user ID or password");
            login(page, "ann", "ann");
            assertThat(page.locator(".browser")).containsText("permission denied");
            page.getByLabel("Prefix").fill("app/");
            page.getByRole(AriaRole.TREEITEM).click();
            assertThat(page.locator("[data-test=value]")).hasText("first");
            ConsoleBrowser.visit(page, "Access");
            assertThat(page.getByRole(AriaRole.ALERT)).containsText("ann may not see users and roles");
            assertThat(page.locator("header")).containsText("leader m0");
            page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName("Overview"))
                    .click();
            button(page, "etcd").click();
            assertThat(page.locator(".details")).containsText("Only the role root sees who is connected.");

            assertThat(page.url()).doesNotContain("token").doesNotContain(token(page));
            assertThat(page.evaluate("() => JSON.stringify(localStorage)").toString())
                    .doesNotContain(token(page));
            Page next = page.context().newPage();
            next.navigate(cluster.url(0) + "/ui/");
            assertThat(next.getByLabel("Password")).isVisible();
        }
        assertNoOtherErrors();
    }

    private static String token(Page page) {
        return (String) page.evaluate("() => sessionStorage.getItem('althing.token')");
    }

    @Test
    void anEditSurvivesALogin() throws Exception {
        letAnnReadApps();
        gateway.post("/v3/auth/enable", Map.of());
        try (Page page = open("keys?prefix=app/")) {
            login(page, "ann", "ann");
            page.getByRole(AriaRole.TREEITEM).click();
            button(page, "Edit").click();
            page.locator(".editor textarea").fill("second");
            // An invalid token, like an expired one.
            page.evaluate("""
                    () => {
                        const real = window.fetch;
                        window.fetch = (path, options) => {
                            window.isRenewed ||= path.includes('authenticate');
                            if (!window.isRenewed) options.headers.authorization = 'old';
                            return real(path, options);
                        };
                    }""");
            Locator dialog = page.getByRole(AriaRole.DIALOG);
            assertThat(dialog).containsText("Your login has expired.");
            assertThat(dialog.getByLabel("User")).hasValue("ann");
            dialog.getByLabel("Password").fill("ann");
            button(page, "Log in").click();
            assertThat(dialog).isHidden();
            button(page, "Save").click();
            assertThat(page.locator("[data-test=value]")).hasText("second");
        }
        assertNoOtherErrors();
    }

    @Test
    void aLimitIsSetAndTheUserThatItSlowsIsShown() throws Exception {
        letAnnReadApps();
        gateway.post("/v3/auth/enable", Map.of());
        try (Page page = open("access");
                Althing ann = Althing.connect(
                        List.of(cluster.url(0).toString()),
                        AlthingOptions.defaults().login("ann", "ann"))) {
            login(page, "root", "root");
            button(page, "Set a limit").click();
            Locator dialog = page.getByRole(AriaRole.DIALOG);
            dialog.locator("select").first().selectOption("role ann");
            dialog.locator("select").last().selectOption("stored-bytes");
            submit(page, Map.of("Value", "10"));
            assertThat(page.locator("[data-test=limits] tbody tr")).containsText(new String[] {"role ann", "user ann"});

            assertThatThrownBy(() -> ann.kv().put("app/b", "too much").await()).hasMessageContaining("stored-bytes");

            assertThat(page.locator("[data-test=usage]")).containsText("stored-bytes: 0 delayed, 1 refused");
        }
        assertNoOtherErrors();
    }

    /// The browser itself reports refused requests.
    private void assertNoOtherErrors() {
        assertThat(browser.errors).allSatisfy(complaint -> assertThat(complaint).matches(REFUSED_CALL));
    }

    @Test
    @Tag("thorough")
    void aLoginOutlastsItsFirstTokenButNotItsPassword() throws Exception {
        gateway.close();
        cluster.close();
        cluster = TestCluster.start(1, "--bcrypt-cost=4", "--auth-token-ttl=10");
        gateway = new GatewayClient(cluster.url(0));
        letAnnReadApps();
        gateway.post("/v3/auth/enable", Map.of());
        try (Page usual = open("keys?prefix=app/");
                Page withoutSession = open("keys?prefix=app/");
                Althing root = cluster.connect(AlthingOptions.defaults().login("root", "root"))) {
            // A cluster that takes no writes refuses this request.
            withoutSession.route(
                    "**/logins/create-token", route -> route.fulfill(new Route.FulfillOptions().setStatus(400)));
            List<Page> pages = List.of(usual, withoutSession);
            for (Page page : pages) {
                login(page, "ann", "ann");
                page.getByRole(AriaRole.TREEITEM).click();
                button(page, "Edit").click();
                page.locator(".editor textarea").fill("draft");
            }
            String first = token(withoutSession);
            Polling.await(
                    "the first tokens expire",
                    Duration.ofMinutes(1),
                    () -> !token(withoutSession).equals(first));
            button(usual, "Save").click();
            assertThat(usual.locator("[data-test=value]")).hasText("draft");
            assertThat(withoutSession.getByRole(AriaRole.DIALOG)).isHidden();

            root.access().changePassword("ann", "new").await();
            for (Page page : pages) {
                assertThat(page.getByRole(AriaRole.DIALOG)).containsText("Your login has expired.");
            }
            assertThat(withoutSession.locator(".editor textarea")).hasValue("draft");
        }
        assertNoOtherErrors();
    }
}
