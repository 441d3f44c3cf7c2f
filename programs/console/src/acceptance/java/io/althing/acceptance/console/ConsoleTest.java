package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.althing.acceptance.console.ConsoleBrowser.button;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The web console in a real browser, with a real cluster of three members.
class ConsoleTest {
    private static final int MANY_KEYS = 5_000 * Integer.getInteger("althing.effort", 1);

    /// The Cluster page refreshes every 300 ms, so these are two seconds on an idle machine. A busy
    /// machine delays the refreshes, but does not need more of them.
    private static final int REFRESHES_MAX = 6;

    private static ConsoleBrowser browser;
    private static TestCluster cluster;
    private static GatewayClient gateway;

    @BeforeAll
    static void start() throws IOException {
        browser = ConsoleBrowser.open();
        cluster = TestCluster.start(3);
        gateway = new GatewayClient(cluster.url(0));
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (cluster != null) {
            gateway.close();
            cluster.close();
        }
    }

    @BeforeEach
    void clearErrors() {
        browser.errors.clear();
    }

    @AfterEach
    void assertNoErrors() {
        assertThat(browser.errors).isEmpty();
    }

    private static Page open(int member, String page) {
        return browser.page(cluster.url(member) + "/ui/#/" + page);
    }

    @Test
    void theDocumentationIsSearchedInBothLanguages() {
        Page page = browser.page(cluster.url(0) + "/ui/docs/");
        Locator results = page.locator("#results a");
        page.getByRole(AriaRole.SEARCHBOX).fill("althing_apply_stuck");
        results.filter(new Locator.FilterOptions().setHasText("Find a metric"))
                .first()
                .click();
        page.waitForURL("**/reference/metrics.html#find-a-metric");
        page.getByRole(AriaRole.SEARCHBOX).fill("集群");
        page.locator("#results a[href*='.zh.html']").first().click();
        page.locator("html[lang=zh] article").waitFor();
    }

    private static Locator key(Page page, String label) {
        return page.getByRole(AriaRole.TREEITEM)
                .filter(new Locator.FilterOptions()
                        .setHas(page.getByText(label, new Page.GetByTextOptions().setExact(true))));
    }

    /// Waits until the page has requested the state of the cluster three times within two seconds.
    private static void awaitFastRefreshes(Page page) {
        page.evaluate("performance.clearResourceTimings()");
        Polling.await("the page refreshes fast", () -> (Boolean) page.evaluate("""
            () => performance.getEntriesByName(location.origin + '/ui/cluster')
              .some((each, i, all) => i >= 2 && each.startTime - all[i - 2].startTime < 2000)"""));
    }

    /// Waits for an element, and fails if it is still missing after [#REFRESHES_MAX] refreshes.
    private static void awaitWithinFewRefreshes(Page page, String selector) {
        page.evaluate("performance.clearResourceTimings()");
        Polling.await(selector + " is shown", () -> {
            // The count is read first, so that all counted refreshes precede the search for the element.
            int refreshes = (Integer) page.evaluate("performance.getEntriesByName(origin + '/ui/cluster').length");
            if (page.locator(selector).isVisible()) {
                return true;
            }
            assertThat(refreshes).as("refreshes without " + selector).isLessThan(REFRESHES_MAX);
            return false;
        });
    }

    /// Counts the CPU time of the page's main thread, which does not depend on what else runs.
    private static CDPSession countCpuTime(Page page) {
        JsonObject cpuTime = new JsonObject();
        cpuTime.addProperty("timeDomain", "threadTicks");
        CDPSession session = page.context().newCDPSession(page);
        session.send("Performance.enable", cpuTime);
        return session;
    }

    private static double cpuSeconds(CDPSession session) {
        for (JsonElement metric : session.send("Performance.getMetrics").getAsJsonArray("metrics")) {
            JsonObject each = metric.getAsJsonObject();
            if (each.get("name").getAsString().equals("TaskDuration")) {
                return each.get("value").getAsDouble();
            }
        }
        throw new AssertionError("the browser reports no TaskDuration");
    }

    @Test
    void theFirstPageNeedsLittleTimeAndFewBytes() {
        CDPSession[] session = new CDPSession[1];
        try (Page page = browser.page(cluster.url(0) + "/ui/", fresh -> session[0] = countCpuTime(fresh))) {
            assertThat(page.locator(".tiles .members a")).hasCount(3);
            Number bytes = (Number) page.evaluate("() => performance.getEntriesByType('resource')"
                    + ".reduce((sum, each) => sum + each.encodedBodySize, 0)");
            assertThat(bytes.longValue()).isPositive().isLessThan(400_000);
            assertThat(cpuSeconds(session[0])).isPositive().isLessThan(1);
        }
    }

    @Test
    void theFirstPageShowsTheProtocolsAndClientsOfOtherMembers() throws Exception {
        try (Page page = open(1, "overview")) {
            gateway.putMany("traffic/", 500);
            Locator etcd = page.locator("[data-protocol=etcd]");
            assertThat(etcd.locator("[data-figure^=rate]")).not().hasText("0");
            assertThat(etcd).containsText(cluster.url(1));
            assertThat(page.locator("[data-protocol=nacos]")).containsText("--protocols nacos");

            etcd.getByRole(AriaRole.BUTTON).click();
            assertThat(page.locator(".details")).containsText(cluster.url(2));
            assertThat(page.locator("[data-test=clients]")).containsText(Pattern.compile("127.0.0.1.*m0"));
        }
    }

    private static void call(String path, String request) throws Exception {
        gateway.post("/althing/v1/" + path, new Gson().<Map<String, ?>>fromJson(request, Map.class));
    }

    @Test
    void theSearchFindsNamesOfAllFeaturesAndOpensThem() throws Exception {
        gateway.put("found/Needle", "in a haystack");
        gateway.post("/v3/auth/role/add", Map.of("name", "needle-role"));
        call("znodes/write", "{operations:[{create:{path:'/a-needle'}}]}");
        call("services/register", "{instance:{id:{name:one},service:needle-service,host:'10.0.0.7',port:80}}");
        call("configs/publish", "{configs:[{namespace:{application:needle,name:app},file:{text:'a=1'}}]}");
        call("messaging/save-topic", "{topic:{name:needle-topic,queues:1}}");
        call("messaging/save-group", "{group:{name:needle-group}}");
        call("counters/change", "{name:needle-counter,request:'1',change:ADD,operand:'1'}");
        call("transactions/begin", "{id:needle-17,kind:TCC,application:shop,timeout_millis:'600000'}");
        try (Page page = open(0, "keys")) {
            button(page, "Search").click();
            page.getByRole(AriaRole.COMBOBOX).fill("needle");
            assertThat(page.getByRole(AriaRole.OPTION)).hasText(new String[] {
                "needle-service",
                "default/needle/default/default/app",
                "needle-topic",
                "needle-group",
                "found/Needle",
                "/a-needle",
                "needle-counter",
                "needle-17",
                "needle-role"
            });
            page.getByText("found/Needle").click();
            assertThat(page.locator("[data-test=value]")).hasText("in a haystack");

            page.keyboard().press("Control+k");
            page.getByRole(AriaRole.COMBOBOX).fill("needle-");
            assertThat(page.getByRole(AriaRole.OPTION).first()).hasText("needle-service");
            page.keyboard().press("Enter");
            assertThat(page.locator("main.services")).containsText("10.0.0.7");
        }
    }

    @Test
    void aSearchAmongTooManyKeysSaysSoAndStillFindsByTheBeginning() throws Exception {
        gateway.putMany("many/", 20_001);
        gateway.put("zebra/last", "1");
        try {
            assertThat(gateway.post("/althing/v1/search/find", Map.of("text", "zebra"))
                            .toString())
                    .contains(GatewayClient.base64("zebra/last"), "\"is_partial\":true");
            assertThat(gateway.post("/althing/v1/search/find", Map.of("text", "many/"))
                            .toString())
                    .contains("\"has_more\":true");
        } finally {
            gateway.post(
                    "/v3/kv/deleterange",
                    Map.of("key", GatewayClient.base64("many/"), "range_end", GatewayClient.base64("many0")));
        }
    }

    @Test
    void onAPhoneTheNavigationIsAMenuThatTheKeyboardCanUse() {
        try (Page page = browser.page(cluster.url(0) + "/ui/", fresh -> fresh.setViewportSize(390, 800))) {
            assertThat(page.locator("[data-protocol=etcd]")).isVisible();
            assertThat(page.locator("#side")).isHidden();
            assertThat(page.evaluate(
                            "() => { const m = document.querySelector('main'); return m.scrollWidth - m.clientWidth }"))
                    .isEqualTo(0);

            button(page, "Menu").press("Enter");
            assertThat(page.locator("#side [aria-current]")).isFocused();
            page.keyboard().press("ArrowDown");
            page.keyboard().press("Enter");
            assertThat(page.locator("h1")).hasText("Changes");
            assertThat(page.locator("#side")).isHidden();
        }
    }

    @Test
    void aStoppedLeaderIsShownWithinFewRefreshesAndThenItsSuccessor() throws Exception {
        int leader = cluster.leader();
        int other = (leader + 1) % 3;
        try (Page page = open(other, "cluster")) {
            assertThat(page.locator("[data-test=leader]")).hasText("m" + leader);
            assertThat(page.locator("svg.ring .link.up")).hasCount(3);
            ConsoleBrowser.picture(page, "cluster");
            awaitFastRefreshes(page);

            cluster.stop(leader);
            awaitWithinFewRefreshes(page, "svg.ring .silent[data-member=m" + leader + "]");
            assertThat(page.locator("tr[data-member=m" + leader + "]")).containsText("no response since");

            int next = cluster.leader();
            assertThat(page.locator("svg.ring .leader[data-member=m" + next + "]"))
                    .isVisible();
            assertThat(page.locator("[data-test=leader]")).hasText("m" + next);
            assertThat(page.locator(".happenings")).containsText("m" + leader + " does not respond");
            assertThat(page.locator(".happenings")).containsText(Pattern.compile("m" + next + " leads in term \\d+"));
            ConsoleBrowser.picture(page, "failover");

            cluster.restart(leader);
            assertThat(page.locator("svg.ring .silent")).hasCount(0);
            assertThat(page.locator(".happenings")).containsText("m" + leader + " responds again");
        }
    }

    @Test
    void leadershipIsTransferredAfterAConfirmation() {
        int leader = cluster.leader();
        String next = "m" + (leader + 1) % 3;
        try (Page page = open((leader + 2) % 3, "cluster")) {
            page.locator("tr[data-member=" + next + "]")
                    .getByText("Make leader")
                    .click();
            Locator dialog = page.getByRole(AriaRole.DIALOG);
            assertThat(dialog).containsText("Make " + next + " the leader?");
            dialog.getByText("Make leader", new Locator.GetByTextOptions().setExact(true))
                    .click();
            assertThat(dialog).isHidden();
            assertThat(page.locator("[data-test=leader]")).hasText(next);
        }
        Polling.await(next + " leads", () -> next.equals("m" + cluster.leader()));
    }

    @Test
    void aMemberIsNotRemovedBeforeItsNameIsTyped() {
        try (Page page = open(0, "cluster")) {
            page.locator("tr[data-member=m1]").getByText("Remove").click();
            Locator dialog = page.getByRole(AriaRole.DIALOG);
            assertThat(dialog.getByText("Remove", new Locator.GetByTextOptions().setExact(true)))
                    .isDisabled();
            dialog.getByRole(AriaRole.TEXTBOX).fill("m1");
            assertThat(dialog.getByText("Remove", new Locator.GetByTextOptions().setExact(true)))
                    .isEnabled();
            page.keyboard().press("Escape");
            assertThat(dialog).isHidden();
        }
    }

    @Test
    void concurrentEditsAreMerged() throws Exception {
        gateway.put("merge/config", "{\"image\":\"web:1\",\"replicas\":3,\"limits\":{\"cpu\":1},\"debug\":false}");
        try (Page page = open(1, "keys?prefix=merge/")) {
            key(page, "config").click();
            assertThat(page.locator("[data-test=value]")).containsText("\"replicas\": 3");
            button(page, "Edit").click();
            Locator text = page.locator(".editor textarea");
            text.fill(text.inputValue().replace("\"debug\": false", "\"debug\": true"));

            gateway.put("merge/config", "{\"image\":\"web:1\",\"replicas\":5,\"limits\":{\"cpu\":1},\"debug\":false}");
            button(page, "Save").click();
            assertThat(page.locator("[data-test=merge]")).containsText("The key was changed by another client.");
            assertThat(gateway.get("merge/config")).contains("\"replicas\":5").contains("\"debug\":false");
            ConsoleBrowser.picture(page, "merge");

            button(page, "Save merged").click();
            assertThat(page.locator("[data-test=value]")).containsText("\"debug\": true");
            assertThat(gateway.get("merge/config"))
                    .isEqualTo("{\"image\":\"web:1\",\"replicas\":5,\"limits\":{\"cpu\":1},\"debug\":true}");

            page.getByRole(AriaRole.TAB, new Page.GetByRoleOptions().setName("History"))
                    .click();
            assertThat(page.locator(".history tbody tr")).hasCount(3);
            assertThat(page.locator(".history .diff")).containsText("+   \"debug\": true");
        }
    }

    @Test
    void theHistoryReachesBackToTheCompaction() throws Exception {
        for (String value : new String[] {"one", "two", "three"}) {
            gateway.put("past/key", value);
        }
        String revision = gateway.post("/v3/kv/range", Map.of("key", GatewayClient.base64("past/key")))
                .getAsJsonObject("header")
                .get("revision")
                .getAsString();
        gateway.delete("past/key");
        gateway.put("past/key", "four");
        gateway.post("/v3/kv/compaction", Map.of("revision", revision));
        try (Page page = open(0, "keys?prefix=past/")) {
            key(page, "key").click();
            page.getByRole(AriaRole.TAB, new Page.GetByRoleOptions().setName("History"))
                    .click();
            assertThat(page.locator(".history tbody tr")).hasText(new Pattern[] {
                Pattern.compile("created"), Pattern.compile("deleted"), Pattern.compile("changed")
            });
            assertThat(page.locator(".history")).containsText("Changes before revision " + revision);
        }
    }

    @Test
    void aWatchResumesAfterAnInterruption() throws Exception {
        gateway.put("resume/a", "1");
        try (Page page = open(1, "keys?prefix=resume/")) {
            button(page, "Watch live").click();
            assertThat(page.locator("[data-test=watch]")).containsText("Waiting for changes");
            gateway.put("resume/b", "2");
            assertThat(page.locator("[data-test=watch] li")).containsText("resume/b");
            cluster.stop(1);
            gateway.put("resume/c", "3");
            assertThat(page.locator(".trouble")).containsText("This member has not responded since");
            cluster.restart(1);
            gateway.put("resume/d", "4");
            assertThat(page.locator("[data-test=watch] li")).hasCount(3);
            assertThat(key(page, "d")).isVisible();
            assertThat(page.locator(".trouble")).isHidden();
        }
        // The browser itself reports refused connections.
        browser.errors.removeIf(error -> error.contains("net::ERR_"));
    }

    @Test
    void conflictingEditsNeedADecision() throws Exception {
        gateway.put("merge/text", "one\ntwo\nthree");
        try (Page page = open(2, "keys?prefix=merge/")) {
            key(page, "text").click();
            button(page, "Edit").click();
            page.locator(".editor textarea").fill("one\nmine\nthree");
            gateway.put("merge/text", "one\ntheirs\nthree");
            button(page, "Save").click();
            Locator merged = page.locator("[data-test=merge] textarea");
            assertThat(merged).hasValue("one\n<<<<<<<\nmine\n=======\ntheirs\n>>>>>>>\nthree");
            assertThat(button(page, "Save merged")).isDisabled();
            merged.fill("one\nboth\nthree");
            button(page, "Save merged").click();
            assertThat(page.locator("[data-test=value]")).hasText("one\nboth\nthree");
            assertThat(gateway.get("merge/text")).isEqualTo("one\nboth\nthree");
        }
    }

    @Test
    void keysAndValuesAreEscaped() throws Exception {
        String attack = "<img src=x onerror=\"window.broken=1\"><script>window.broken=1</script>";
        String turned = "a\u202Eb\u0007";
        gateway.put("xss/" + attack, attack);
        gateway.put("xss/" + turned, "{\"" + attack.replace("\"", "'") + "\":\"</script><svg onload=alert(1)>\"}");
        try (Page page = open(0, "keys?prefix=xss/&view=list")) {
            button(page, "Watch live").click();
            assertThat(page.locator("[data-test=watch]")).containsText("Waiting for changes");
            key(page, attack).click();
            assertThat(page.locator("[data-test=value]")).hasText(attack);
            assertThat(page.locator("[data-test=key]")).hasText("xss/" + attack);
            page.getByRole(AriaRole.TAB, new Page.GetByRoleOptions().setName("History"))
                    .click();
            assertThat(page.locator(".history .diff")).containsText(attack);
            // Characters that change the direction of text, and control characters, are shown as
            // codes.
            key(page, "a\\xe2\\x80\\xaeb\\x07").click();
            assertThat(page.locator("[data-test=value]")).containsText("</script><svg onload=alert(1)>");
            gateway.put("xss/" + attack, attack + attack);
            assertThat(page.locator("[data-test=watch] ol")).containsText(attack);
            assertThat(page.evaluate("() => window.broken === undefined")).isEqualTo(true);
            assertThat(page.locator("main img, main script, main svg")).hasCount(0);
        }
    }

    @Test
    void manyKeysCanBeScrolled() throws Exception {
        gateway.putMany("many/", MANY_KEYS);
        try (Page page = open(0, "keys?prefix=many/")) {
            assertThat(page.locator("[data-test=count]")).hasText(String.format(Locale.US, "Keys: %,d", MANY_KEYS));
            Locator tree = page.getByRole(AriaRole.TREE);
            tree.focus();
            page.waitForCondition(
                    () -> {
                        page.keyboard().press("End");
                        return key(page, "%06d".formatted(MANY_KEYS - 1)).isVisible();
                    },
                    new Page.WaitForConditionOptions().setTimeout(90_000));
            CDPSession session = countCpuTime(page);
            page.evaluate("""
                async () => {
                    const rows = document.querySelector('.rows');
                    for (let i = 0; i < 60; i++) {
                        rows.scrollTop = rows.scrollHeight * ((i * 37) % 60) / 60;
                        await new Promise(requestAnimationFrame);
                    }
                }\
                """);
            assertThat(cpuSeconds(session))
                    .as("seconds for 60 jumps")
                    .isPositive()
                    .isLessThan(6);
            // Only visible rows are in the page, also after jumps.
            assertThat(page.getByRole(AriaRole.TREEITEM).count()).isLessThan(100);
            page.keyboard().press("Home");
            key(page, "000000").click();
            assertThat(page.locator("[data-test=value]")).hasText("0");
        }
    }

    @Test
    void theTreeSupportsTheKeyboard() throws Exception {
        gateway.put("walk/a/b/c", "deep");
        gateway.put("walk/z", "flat");
        try (Page page = open(0, "keys?prefix=walk/")) {
            assertThat(key(page, "z")).isVisible();
            page.keyboard().press("/");
            assertThat(page.getByLabel("Prefix")).isFocused();
            page.getByRole(AriaRole.TREE).focus();
            page.keyboard().press("ArrowRight");
            assertThat(key(page, "b/")).isVisible();
            page.keyboard().press("ArrowDown");
            page.keyboard().press("ArrowRight");
            assertThat(key(page, "c")).isVisible();
            page.keyboard().press("ArrowDown");
            page.keyboard().press("Enter");
            assertThat(page.locator("[data-test=value]")).hasText("deep");
        }
    }

    @Test
    void keysAreCreatedWatchedAndDeleted() throws Exception {
        gateway.put("life/there", "1");
        try (Page page = open(1, "keys?prefix=life/")) {
            button(page, "Watch live").click();
            assertThat(page.locator("[data-test=watch]")).containsText("Waiting for changes");
            button(page, "New key").click();
            Locator dialog = page.getByRole(AriaRole.DIALOG);
            dialog.getByLabel("Key").fill("life/there");
            button(page, "Create").click();
            assertThat(dialog).containsText("This key exists already.");
            dialog.getByLabel("Key").fill("life/made");
            dialog.getByLabel("Value").fill("by hand");
            button(page, "Create").click();
            assertThat(page.locator("[data-test=value]")).hasText("by hand");
            assertThat(page.locator("[data-test=watch] ol")).containsText("life/made");
            // Keys that other clients create and delete appear and disappear without a reload.
            gateway.put("life/other", "2");
            assertThat(key(page, "other")).isVisible();
            gateway.delete("life/other");
            assertThat(key(page, "other")).hasCount(0);

            button(page, "Delete").click();
            dialog.getByText("Delete", new Locator.GetByTextOptions().setExact(true))
                    .click();
            assertThat(key(page, "made")).hasCount(0);
            assertThat(gateway.get("life/made")).isEmpty();
        }
    }

    @Test
    void aLeaseCountsDownAndDeletesItsKeys() throws Exception {
        gateway.post("/v3/lease/grant", Map.of("TTL", "600", "ID", "291"));
        gateway.post("/v3/kv/put", Map.of("key", GatewayClient.base64("lease/key"), "value", "", "lease", "291"));
        try (Page page = open(2, "leases")) {
            Locator row = page.getByRole(AriaRole.ROW).filter(new Locator.FilterOptions().setHasText("lease/key"));
            assertThat(row).containsText("123");
            assertThat(row).containsText(Pattern.compile("9 min \\d+ s"));
            row.getByText("Revoke").click();
            page.getByRole(AriaRole.DIALOG)
                    .getByText("Revoke", new Locator.GetByTextOptions().setExact(true))
                    .click();
            assertThat(row).hasCount(0);
            assertThat(gateway.get("lease/key")).isEmpty();
        }
    }

    @Test
    void metricsOfEveryMemberAreChartedLive() throws Exception {
        try (Page page = open(0, "health")) {
            page.getByRole(AriaRole.RADIO, new Page.GetByRoleOptions().setName("m2"))
                    .click();
            assertThat(page.locator(".chart canvas")).hasCount(9);
            Locator throughput = page.locator(".chart").nth(3);
            assertThat(page.locator(".chart .now").first()).containsText(Pattern.compile("etcd \\d.*Althing SDK \\d"));
            // A rate needs a sample from before the writes.
            assertThat(throughput.locator(".now")).containsText(Pattern.compile("puts \\d"));
            for (int i = 0; i < 3; i++) {
                gateway.putMany("load/" + i, 1_000);
                assertThat(throughput.locator(".now")).containsText(Pattern.compile("puts [1-9]"));
            }
            assertThat(page.locator("main")).containsText("No alarms.");
            assertThat(page.locator("[data-test=space] [data-feature=etcd]")).containsText(Pattern.compile("\\d %"));
            ConsoleBrowser.picture(page, "health");
        }
    }

    @Test
    void theConsoleSupportsChineseAndDarkMode() throws Exception {
        try (Page page = open(0, "cluster")) {
            button(page, "中文").click();
            assertThat(page.locator("nav")).containsText("集群");
            assertThat(page.locator("table")).containsText("领导者");
            button(page, "自动").click();
            button(page, "浅色").click();
            assertThat(page.locator("html")).hasAttribute("data-theme", "dark");
            ConsoleBrowser.picture(page, "dark");
            page.reload();
            assertThat(page.locator("nav")).containsText("集群");
        }
    }
}
