package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// Takes the screenshots for `./althing screenshots` that need real traffic, while the demo runs: the
/// console's first page after the leader was killed and has returned, and the charts of a topic.
@Tag("thorough")
@EnabledIfSystemProperty(named = "console.pictures", matches = ".+")
class DemoScreenshotTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @Test
    void theFirstPageShowsAFailover(@TempDir Path folder) throws IOException {
        ChildProgram command = ChildProgram.of(
                        Path.of("../../althing").toAbsolutePath(), "demo", "--seconds", "95", "--kill-every", "50")
                .environment("XDG_STATE_HOME", folder.toString())
                .in(folder)
                .limit(LIMIT);
        try (ConsoleBrowser browser = ConsoleBrowser.open();
                RunningProgram demo = command.start()) {
            demo.awaitOutput("Killed the leader");
            // The console of the killed member is down.
            int port = demo.output().contains("Killed the leader m1") ? 22379 : 2379;
            Page page = browser.page("http://127.0.0.1:" + port + "/ui/");
            page.setViewportSize(1280, 960);
            // This page is opened early, so that its charts collect samples meanwhile.
            Page topics = browser.page("http://127.0.0.1:" + port + "/ui/#/topics?name=app-orders");
            var patiently = new LocatorAssertions.ContainsTextOptions().setTimeout(60_000);
            assertThat(page.locator("main")).containsText("as the leader at", patiently);
            demo.awaitOutput(" is back");
            assertThat(page.locator("main")).not().containsText("Loading", patiently);
            assertThat(page.locator("main")).not().containsText("does not respond", patiently);

            ConsoleBrowser.picture(page, "overview");

            assertThat(topics.locator("[data-test=traffic]")).containsText("app-warehouse", patiently);
            topics.locator("[data-test=traffic]").scrollIntoViewIfNeeded();
            ConsoleBrowser.picture(topics, "topics");

            demo.awaitResult().orThrow();
        }
    }
}
