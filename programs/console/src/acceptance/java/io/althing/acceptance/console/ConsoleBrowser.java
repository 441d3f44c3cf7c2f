package io.althing.acceptance.console;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Assumptions;

/// A real browser: the installed Chromium, driven by Playwright. No browser is downloaded.
final class ConsoleBrowser implements AutoCloseable {
    private static final int WIDTH = 1280;
    private static final int HEIGHT = 800;

    /// For actions and assertions. With less, they fail while many other processes run.
    private static final double TIMEOUT_MILLIS = 20_000;

    /// Starting a browser takes seconds, so all test classes of a JVM use the same one. Its driver
    /// ends it when the JVM ends.
    private static Browser shared;

    private final Browser browser;
    private final List<BrowserContext> contexts = new ArrayList<>();

    /// Errors that pages have reported.
    final List<String> errors = Collections.synchronizedList(new ArrayList<>());

    private ConsoleBrowser(Browser browser) {
        this.browser = browser;
    }

    /// Skips the test without a browser, and names the package to install.
    static ConsoleBrowser open() {
        // The shell has the same engine, but does not build a browser's window for each context.
        Optional<Path> chromium =
                ForeignPrograms.lookUp("chromium-headless-shell", "chromium", "chromium-browser", "google-chrome");
        Assumptions.assumeTrue(
                chromium.isPresent(), "no browser to test the console with: install the package chromium");
        if (shared == null) {
            PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
            shared = launch(chromium.orElseThrow());
        }
        return new ConsoleBrowser(shared);
    }

    private static Browser launch(Path chromium) {
        Playwright playwright = Playwright.create(
                new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        return playwright
                .chromium()
                .launch(new BrowserType.LaunchOptions()
                        .setExecutablePath(chromium)
                        .setChromiumSandbox(false)
                        .setArgs(List.of("--disable-gpu"))
                        .setTimeout(60_000));
    }

    /// Opens a tab in a new browser context.
    Page page(String address) {
        return page(address, fresh -> {});
    }

    /// @param before called with the tab before it loads the page
    Page page(String address, Consumer<Page> before) {
        BrowserContext context = browser.newContext(new Browser.NewContextOptions()
                .setViewportSize(WIDTH, HEIGHT)
                .setLocale("en-US")
                .setTimezoneId("UTC"));
        contexts.add(context);
        Page page = context.newPage();
        page.setDefaultTimeout(TIMEOUT_MILLIS);
        page.onConsoleMessage(message -> {
            if (message.type().equals("error") || message.type().equals("warning")) {
                errors.add(message.text());
            }
        });
        page.onPageError(errors::add);
        page.onDialog(dialog -> {
            errors.add("a dialog opened: " + dialog.message());
            dialog.dismiss();
        });
        before.accept(page);
        page.navigate(address);
        return page;
    }

    static Locator button(Page page, String name) {
        return page.getByRole(
                AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
    }

    /// Shows a page anew, so that a test does not wait for its next refresh.
    static void show(Page page, String route) {
        page.evaluate("""
                async ([route, limit]) => {
                  for (const each of [route.startsWith('leases') ? 'audit' : 'leases', route]) {
                    location.hash = '#/' + each;
                    const main = 'main.' + each.split('?')[0];
                    const end = Date.now() + limit;
                    while (!document.querySelector(main)) {
                      if (Date.now() > end) throw new Error(`${each} did not open: the address is ${location.hash}`);
                      await new Promise(requestAnimationFrame);
                    }
                  }
                }""", List.of(route, TIMEOUT_MILLIS));
    }

    /// Opens a page by its link in the navigation, which may be folded away.
    static void visit(Page page, String title) {
        Locator more = page.locator("#side button.group");
        if ("false".equals(more.getAttribute("aria-expanded"))) {
            more.click();
        }
        page.locator("#side nav")
                .getByText(title, new Locator.GetByTextOptions().setExact(true))
                .click();
    }

    static Locator tab(Page page, String name) {
        return page.getByRole(AriaRole.TAB, new Page.GetByRoleOptions().setName(name));
    }

    /// Replaces the text of the code editor in an area of a page, by selecting all and pasting.
    static void write(Locator area, String text) {
        Locator editor = area.locator(".cm-content");
        editor.press("ControlOrMeta+a");
        editor.evaluate("""
                (editor, text) => {
                  const clipboardData = new DataTransfer();
                  clipboardData.setData('text/plain', text);
                  editor.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true }));
                }""", text);
    }

    /// Saves a screenshot if the run requests it with `-Dconsole.pictures=FOLDER`, an absolute
    /// path.
    static void picture(Page page, String name) throws IOException {
        String folder = System.getProperty("console.pictures", "");
        if (!folder.isBlank()) {
            Path file = Path.of(folder, "console-" + name + ".png");
            Files.createDirectories(file.getParent());
            page.screenshot(new Page.ScreenshotOptions().setPath(file));
        }
    }

    @Override
    public void close() {
        contexts.forEach(BrowserContext::close);
    }
}
