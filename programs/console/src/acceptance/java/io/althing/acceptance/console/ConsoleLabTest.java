package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.althing.acceptance.console.ConsoleBrowser.button;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.WebSocketRoute;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The console's Raft lab in a real browser. A member runs the consensus core step by step.
@Tag("thorough")
class ConsoleLabTest {
    private static ConsoleBrowser browser;
    private static TestCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        browser = ConsoleBrowser.open();
        cluster = TestCluster.start(1);
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (cluster != null) {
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

    private static Page open() {
        return browser.page(cluster.url(0) + "/ui/#/lab");
    }

    @Test
    void twoModelsGetTheSameFaultFromTheKeyboardAtAPhonesWidth() {
        String address;
        try (Page page = browser.page(cluster.url(0) + "/ui/#/lab?scenario=quorum-overlap")) {
            page.setViewportSize(375, 700);
            Locator verdicts = page.locator(".verdict");
            assertThat(verdicts).hasCount(2);
            button(page, "1.7 s").click();
            assertThat(page.locator("[data-test=moment]")).hasText("1.70 s");
            assertThat(page.locator(".lab-notes").first()).containsText("1–3 cut");
            assertThat(verdicts.first()).containsText("No invariant is broken");
            assertThat(verdicts.last()).containsText("A read returns ∅");
            assertThat(page.locator("[data-test=counts]").first()).containsText("Messages 6 · rounds 2");

            button(page, "Cut / reconnect link").press("Enter");
            page.locator("[data-side='0'] [data-node='1']").focus();
            List.of("Enter", "Tab", "Enter").forEach(page.keyboard()::press);
            assertThat(page.locator("[data-side='1'] .wire.cut")).hasCount(2);
            assertThat(page.evaluate("document.documentElement.scrollWidth <= innerWidth"))
                    .isEqualTo(true);

            page.getByLabel("Second model").selectOption("zab");
            page.getByLabel("mistake: do not fence an old epoch").check();
            assertThat(page.locator("[data-side='1'] .node.leader")).isVisible();
            address = page.url();
        }
        try (Page page = browser.page(address)) {
            assertThat(page.getByLabel("mistake: do not fence an old epoch")).isChecked();
            page.navigate(cluster.url(0) + "/ui/#/lab?scenario=redlock-pause");
            assertThat(page.getByLabel("First model")).hasValue("redlock");
            page.locator(".scenario select").selectOption("zab-epoch");
            assertThat(page.getByLabel("First model")).hasValue("zab");
            page.goBack();
            assertThat(page.getByLabel("First model")).hasValue("redlock");
            page.navigate(cluster.url(0) + "/ui/#/lab?scenario=zab-epoch&models=zab&run=1_100.5");
            assertThat(page.locator(".failure")).containsText("1_100.5");
        }
    }

    @Test
    void theLabPausesRewindsAndInjectsFaults() throws Exception {
        String address;
        try (Page page = open()) {
            page.getByLabel("Speed").selectOption("2");
            assertThat(page.locator("svg.lab .leader[data-member='1']")).isVisible();
            button(page, "Propose a value to 1").click();
            assertThat(page.locator(".lab-log .cell.committed:has-text('v1')")).hasCount(5);
            page.locator("svg.lab [data-member='1']").click();
            assertThat(page.locator("svg.lab .silent[data-member='1']")).isVisible();
            assertThat(page.locator("svg.lab .leader:not([data-member='1'])")).isVisible();
            button(page, "Pause").click();
            address = page.url();
        }
        // The same address shows the same scenario from its start.
        try (Page page = browser.page(address)) {
            assertThat(page.locator("[data-test=moment]")).hasText("0.00 s");
            Locator moment = page.getByLabel("Moment");
            page.waitForCondition(() -> Integer.parseInt(moment.getAttribute("max")) > 7_000);
            moment.fill("7000");
            assertThat(page.locator("svg.lab .silent[data-member='1']")).isVisible();
            assertThat(page.locator(".lab-log .cell.committed:has-text('v1')").first())
                    .isVisible();
            moment.fill("10");
            assertThat(page.locator("svg.lab .leader")).hasCount(0);
            button(page, "Split vote").click();
            page.getByLabel("Speed").selectOption("2");
            assertThat(page.locator("svg.lab .leader[data-member='2']")).isVisible();
            assertThat(page.locator(".lab-notes")).containsText("CANDIDATE in term 1");
            assertThat(page.locator(".lab-notes")).containsText("LEADER in term 2");
            button(page, "Stale leader").click();
            assertThat(page.locator("svg.lab .wire.cut")).hasCount(6);
            assertThat(page.locator("svg.lab .leader[data-member='5']")).isVisible();
            ConsoleBrowser.picture(page, "lab");
        }
    }

    @Test
    void everyScenarioRunsToItsEnd() {
        List<String> received = new ArrayList<>();
        try (Page page = browser.page(
                cluster.url(0) + "/ui/#/lab",
                fresh -> fresh.onWebSocket(socket -> socket.onFrameReceived(frame -> received.add(frame.text()))))) {
            for (String name : List.of(
                    "Split vote",
                    "Leader crash",
                    "Stale leader",
                    "One-way partition",
                    "Slow follower",
                    "Figure 8",
                    "Membership change",
                    "Election")) {
                page.waitForCondition(() -> isComplete(received));
                received.clear();
                button(page, name).click();
                page.waitForCondition(() -> isComplete(received));
                Locator moment = page.getByLabel("Moment");
                page.waitForCondition(() -> Integer.parseInt(moment.getAttribute("max")) >= 8_000);
                moment.fill(moment.getAttribute("max"));
                assertThat(page.locator("svg.lab .leader")).not().hasCount(0);
                assertThat(page.locator(".failure")).hasCount(0);
            }
        }
    }

    /// Whether the member has sent the whole scenario.
    private static boolean isComplete(List<String> received) {
        return received.stream().anyMatch(each -> each.contains("\"isLast\":true"));
    }

    @Test
    void stepsAndActionsContinueFromTheCurrentTime() {
        List<String> said = new ArrayList<>();
        try (Page page = browser.page(
                cluster.url(0) + "/ui/#/lab",
                fresh -> fresh.onWebSocket(socket -> socket.onFrameSent(frame -> said.add(frame.text()))))) {
            page.getByLabel("Speed").selectOption("2");
            assertThat(page.locator("svg.lab .leader[data-member='1']")).isVisible();
            button(page, "Pause").click();
            Locator moment = page.getByLabel("Moment");
            page.waitForCondition(() -> Integer.parseInt(moment.getAttribute("max")) >= 8_000);
            moment.fill("8000");
            button(page, "Propose a value to 1").click();
            assertThat(page.locator(".lab-log .cell:has-text('v1')")).hasCount(1);
            stepUntil(page, page.locator(".lab-log .cell.committed:has-text('v1')"), 5);
            assertThat(said)
                    .filteredOn(text -> text.contains("\"kind\":\"start\""))
                    .hasSize(1);
            assertThat(said).anyMatch(text -> text.contains("\"toChange\":true"));
            // A change in the past takes effect there, and is visible while the time is stopped.
            moment.fill("6000");
            assertThat(page.locator(".lab-log .cell:has-text('v1')")).hasCount(0);
            button(page, "Propose a value to 1").click();
            assertThat(page.locator(".lab-log .cell:has-text('v1')")).hasCount(1);
        }
    }

    /// Steps until `count` elements are visible.
    private static void stepUntil(Page page, Locator seen, int count) {
        while (seen.count() < count) {
            Locator moment = page.getByLabel("Moment");
            String before = moment.inputValue();
            button(page, "▸").click();
            assertThat(moment).not().hasValue(before);
        }
    }

    @Test
    void aBrokenConnectionIsReportedAndTheScenarioContinues() throws IOException {
        try (Page page = open()) {
            page.getByLabel("Speed").selectOption("2");
            button(page, "Propose a value to 1").click();
            assertThat(page.locator(".lab-log .cell.committed:has-text('v1')")).hasCount(5);
            button(page, "Pause").click();
            cluster.stop(0);
            assertThat(page.locator(".failure")).containsText("connection to the member is broken");
            // Until then, responses from before the pause can arrive.
            String moment = page.locator("[data-test=moment]").textContent();
            cluster.restart(0);
            assertThat(page.locator(".failure")).hasCount(0);
            assertThat(page.locator("[data-test=moment]")).hasText(moment);
            button(page, "Propose a value to 1").click();
            button(page, "Play").click();
            assertThat(page.locator(".lab-log .cell.committed:has-text('v2')")).hasCount(5);
        } finally {
            // The browser itself reports the refused connection.
            browser.errors.removeIf(text -> text.contains("ERR_") || text.contains("WebSocket"));
        }
    }

    @Test
    void lateMessagesOfAnEarlierScenarioAreIgnored() {
        Held held = new Held();
        try (Page page =
                browser.page(cluster.url(0) + "/ui/#/lab", fresh -> fresh.routeWebSocket("**/ui/lab", held::between))) {
            page.getByLabel("Speed").selectOption("2");
            assertThat(page.locator("svg.lab .leader[data-member='1']")).isVisible();
            held.isHolding = true;
            button(page, "Stale leader").click();
            page.waitForCondition(() -> !held.answers.isEmpty());
            String left = held.answers.getFirst().split(",")[0] + ",";
            button(page, "Split vote").click();
            page.waitForCondition(() -> held.answers.stream().anyMatch(each -> !each.startsWith(left)));
            held.release();
            assertThat(page.locator("svg.lab .leader[data-member='2']")).isVisible();
        }
    }

    /// Holds back what the member sends to the page.
    private static final class Held {
        private final List<String> answers = new ArrayList<>();
        private WebSocketRoute page;
        private boolean isHolding;

        void between(WebSocketRoute opened) {
            page = opened;
            WebSocketRoute member = opened.connectToServer();
            member.onMessage(frame -> {
                if (isHolding) {
                    answers.add(frame.text());
                } else {
                    opened.send(frame.text());
                }
            });
        }

        void release() {
            isHolding = false;
            answers.forEach(page::send);
        }
    }
}
