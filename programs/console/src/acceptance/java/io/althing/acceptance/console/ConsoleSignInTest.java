package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.althing.acceptance.console.ConsoleBrowser.button;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.testkit.TestCluster;
import io.althing.testkit.sso.VaultProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Single sign-on in the console, and the page for one's own password and tokens.
@Tag("thorough")
class ConsoleSignInTest {
    private static void submit(Page page, Map<String, String> values) {
        Locator dialog = page.getByRole(AriaRole.DIALOG);
        values.forEach((label, value) -> dialog.getByLabel(label, new Locator.GetByLabelOptions().setExact(true))
                .fill(value));
        dialog.locator("button[type=submit]").click();
    }

    @Test
    void peopleSignInAndManageTheirTokensAndPasswords(@TempDir Path folder) throws IOException {
        try (var browser = ConsoleBrowser.open();
                var provider = new VaultProvider(folder, true);
                var cluster = TestCluster.inJvm(1, "--bcrypt-cost=4")
                        .withFlags(provider.flags("readers=reader"))
                        .startAll()
                        .enableAuthentication("root");
                Althing root = cluster.connect(AlthingOptions.defaults().login("root", "root"))) {
            root.access().addRole("reader").await();
            root.access().addUser("bob", "old").await();
            provider.setGroups("ann", "readers");
            String account = cluster.url(0) + "/ui/#/account";

            Page page = ConsoleSignIn.open(browser, provider, account, "ann");

            assertThat(page).hasURL(account);
            manageAToken(page);
            keepADraftAcrossASignIn(page, root);
            button(page, "Log out sso.ann").click();
            assertThat(button(page, "Use single sign-on")).isVisible();
            assertThat(root.logins().tokensOf("sso.ann").await())
                    .as("the session has ended")
                    .isEmpty();

            page.navigate(cluster.url(0) + "/ui/?code=of-an-attacker&state=any#/account");
            assertThat(page.getByRole(AriaRole.ALERT)).containsText("not started in this tab");
            assertThat(provider.requests("/token")).isEqualTo(2);
            ConsoleBrowser.picture(page, "sign-in");

            changeThePassword(page, account);
            try (Althing bob = cluster.connect(AlthingOptions.defaults().login("bob", "new"))) {
                assertThat(bob.logins().tokensOf("").await())
                        .as("only the session of the new password")
                        .hasSize(1);
            }
            assertThat(browser.errors).allMatch(error -> error.matches("Failed to load resource: .* 40[0-3] .*"));
        }
    }

    private static void keepADraftAcrossASignIn(Page page, Althing root) {
        button(page, "Create token").click();
        Locator name = page.getByRole(AriaRole.DIALOG).getByLabel("Name");
        name.fill("draft");
        root.logins()
                .tokensOf("sso.ann")
                .await()
                .forEach(session ->
                        root.logins().revokeToken("sso.ann", session.name()).await());
        button(page, "Use single sign-on").click();
        assertThat(button(page, "Use single sign-on")).isHidden();
        assertThat(name).hasValue("draft");
        button(page, "Cancel").click();
    }

    private static void manageAToken(Page page) throws IOException {
        Locator row = page.getByRole(AriaRole.ROW).filter(new Locator.FilterOptions().setHasText("for a program"));
        Locator secret = page.getByRole(AriaRole.DIALOG).locator("input[readonly]");
        button(page, "Create token").click();
        submit(page, Map.of("Name", "script"));
        String first = secret.inputValue();
        assertThat(first).startsWith("althing_");
        button(page, "I have saved it").click();
        button(page, "Rotate").click();
        submit(page, Map.of());
        assertThat(secret.inputValue()).startsWith("althing_").isNotEqualTo(first);
        button(page, "I have saved it").click();
        assertThat(page.locator("main")).containsText("old secret");
        ConsoleBrowser.picture(page, "account");

        button(page, "中文").click();
        assertThat(page.locator("main")).containsText("轮换前的旧密钥");
        ConsoleBrowser.picture(page, "account-zh");
        button(page, "English").click();

        row.getByText("Revoke").click();
        submit(page, Map.of());
        assertThat(row).hasCount(0);
    }

    private static void changeThePassword(Page page, String account) {
        page.getByLabel("Password").fill("old");
        page.getByLabel("User").fill("bob");
        button(page, "Log in").click();
        assertThat(button(page, "Log out bob")).isVisible();
        page.navigate(account);
        button(page, "Change password").click();
        submit(page, Map.of("Current password", "wrong", "New password", "new", "Type it again", "new"));
        assertThat(page.getByRole(AriaRole.DIALOG)).containsText("the current password is wrong");
        submit(page, Map.of("Current password", "old"));
        assertThat(page.locator("main")).containsText("Your password was changed.");
    }
}
