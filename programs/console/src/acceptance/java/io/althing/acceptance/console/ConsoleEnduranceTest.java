package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import io.althing.testkit.TestCluster;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// An open tab that shows another page each minute must not use more and more memory. The browser's
/// clock runs faster, so that the tab sends in seconds the requests of minutes.
/// `-Dconsole.minutes=60` sets the simulated time, and `-Dconsole.clock=real` turns the faster clock
/// off.
class ConsoleEnduranceTest {
    private static final List<String> PAGES =
            List.of("overview", "cluster", "health", "coordination", "services", "keys?prefix=live/");
    private static final int MINUTES = Integer.getInteger("console.minutes", 15);
    private static final boolean IS_REAL =
            System.getProperty("console.clock", "").equals("real");

    /// By then a recording of ten minutes is full.
    private static final int WARM_MINUTES = Math.max(1, Math.min(11, MINUTES - 2));

    private static final long STEP_MILLIS = IS_REAL ? 1_000 : 4_000;
    private static final double GROWTH_MAX_MIB = 1.0;

    private ConsoleBrowser browser;
    private TestCluster cluster;
    private GatewayClient gateway;

    @BeforeEach
    void start() {
        browser = ConsoleBrowser.open();
        cluster = TestCluster.start(1);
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

    @Test
    @Tag("thorough")
    void anOpenTabDoesNotLeakMemory() throws Exception {
        assertNoLeak(PAGES);
    }

    /// Also finds memory that a page holds only until another one is shown.
    @ParameterizedTest
    @FieldSource("PAGES")
    @Tag("thorough")
    void aTabThatStaysOnOnePageDoesNotLeakMemory(String address) throws Exception {
        assertNoLeak(List.of(address));
    }

    private void assertNoLeak(List<String> pages) throws Exception {
        gateway.put("live/first", "0");
        try (Page page = browser.page(cluster.url(0) + "/ui/")) {
            if (!IS_REAL) {
                page.clock().install();
                page.reload();
            }
            assertThat(page.locator("header")).containsText("leader m0");
            show(page, pages.getFirst());
            advance(page, pages, 0, WARM_MINUTES);
            double before = heapMib(page);
            advance(page, pages, WARM_MINUTES, MINUTES);
            double after = heapMib(page);
            System.getLogger("console")
                    .log(
                            System.Logger.Level.INFO,
                            "heap after {0} and {1} minutes: {2} and {3} MiB",
                            WARM_MINUTES,
                            MINUTES,
                            before,
                            after);
            assertThat(after - before).isLessThan(GROWTH_MAX_MIB);
            assertThat(browser.errors).isEmpty();
        }
    }

    /// Goes there without loading the console again.
    private static void show(Page page, String address) {
        page.evaluate("address => { location.hash = '#/' + address }", address);
        if (address.startsWith("keys")) {
            page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName("Watch live"))
                    .click();
        }
    }

    private void advance(Page page, List<String> pages, int fromMinute, int toMinute) throws Exception {
        for (int minute = fromMinute; minute < toMinute; minute++) {
            if (pages.size() > 1) {
                show(page, pages.get(minute % pages.size()));
            }
            for (long millis = 0; millis < 60_000; millis += STEP_MILLIS) {
                gateway.put("live/" + millis / STEP_MILLIS, "" + minute);
                if (IS_REAL) {
                    page.waitForTimeout(STEP_MILLIS);
                } else {
                    page.clock().runFor(STEP_MILLIS);
                }
            }
        }
        if (pages.size() > 1) {
            show(page, pages.getFirst());
        }
    }

    /// After a garbage collection.
    private static double heapMib(Page page) {
        CDPSession session = page.context().newCDPSession(page);
        session.send("HeapProfiler.enable");
        session.send("HeapProfiler.collectGarbage");
        session.send("HeapProfiler.collectGarbage");
        double bytes = session.send("Runtime.getHeapUsage").get("usedSize").getAsDouble();
        session.detach();
        return Math.round(bytes / (1 << 20) * 100) / 100.0;
    }
}
