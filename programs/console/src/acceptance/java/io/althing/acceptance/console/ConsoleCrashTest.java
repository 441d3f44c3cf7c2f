package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.althing.acceptance.console.ConsoleBrowser.button;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import io.althing.testkit.TestCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The console while a member's process is killed. Unlike a stopped member, it neither transfers its
/// leadership nor ends its streams.
@Tag("thorough")
class ConsoleCrashTest {
    @TempDir
    Path root;

    @Test
    void pagesShowAKilledLeaderAndContinueAfterItsRestart() throws Exception {
        try (ConsoleBrowser browser = ConsoleBrowser.open();
                TestCluster cluster = TestCluster.ofProcesses(root, 3).startAll()) {
            int leader = cluster.leader();
            String other = cluster.url((leader + 1) % 3);
            try (GatewayClient gateway = new GatewayClient(other);
                    Page overview = browser.page(other + "/ui/#/cluster");
                    Page first = browser.page(other + "/ui/");
                    Page keys = browser.page(cluster.url(leader) + "/ui/#/keys?prefix=crash/");
                    Page lab = browser.page(cluster.url(leader) + "/ui/#/lab")) {
                button(lab, "Pause").click();
                button(keys, "Watch live").click();
                assertThat(keys.locator("[data-test=watch]")).containsText("Waiting for changes");
                gateway.put("crash/before", "1");
                assertThat(keys.locator("[data-test=watch] li")).containsText("crash/before");
                assertThat(overview.locator("svg.ring .link.up")).hasCount(3);

                cluster.kill(leader);
                assertThat(overview.locator("svg.ring .silent[data-member=m" + leader + "]"))
                        .isVisible();
                assertThat(overview.locator("svg.ring .leader:not([data-member=m" + leader + "])"))
                        .isVisible();
                assertThat(keys.locator(".trouble")).containsText("This member does not respond since");
                assertThat(lab.locator(".failure")).containsText("connection to the member is broken");
                gateway.put("crash/meanwhile", "2");
                assertThat(first.locator(".failover")).containsText("took over from m" + leader);
                assertThat(first.locator(".failover")).containsText("No request failed.");
                assertThat(first.locator(".members .silent")).containsText("m" + leader);
                assertThat(first.locator("[data-check=answers]")).containsText("check its log and restart it");

                cluster.restart(leader);
                cluster.awaitServing(leader);
                gateway.put("crash/after", "3");
                assertThat(overview.locator(".happenings")).containsText("m" + leader + " responds again");
                assertThat(keys.locator("[data-test=watch] li")).hasCount(3);
                assertThat(keys.locator(".trouble")).isHidden();
                assertThat(first.locator("[data-check=answers]")).hasCount(0);
                assertThat(lab.locator(".failure")).hasCount(0);
            }
            // The browser itself reports refused connections.
            assertThat(browser.errors).allMatch(error -> error.contains("ERR_") || error.contains("WebSocket"));
        }
    }
}
