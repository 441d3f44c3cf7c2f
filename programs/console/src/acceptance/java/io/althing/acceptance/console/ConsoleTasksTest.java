package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;

import com.microsoft.playwright.Page;
import io.althing.client.Althing;
import io.althing.testkit.TestCluster;
import java.time.Duration;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;

/// The page Tasks. The test makes the calls of a node and a driver.
class ConsoleTasksTest {
    private static final String REPORT = """
            {job: 1, process: 'driver:1/a', finished: 1, failed: 1, object_count: 1, object_bytes: 2048,
             calls: [{id: '1', name: 'Shop.price', state: 'FINISHED', worker: 'worker:1/b', start_micros: 1000,
                      duration_micros: 5000, call_site: 'Shop.java:11'},
                     {id: '2', name: 'Shop.order', state: 'FAILED', worker: 'worker:2/c', start_micros: 4000,
                      duration_micros: 1000, call_site: 'Shop.java:12', error: 'no such item'}],
             objects: [{id: 'a-1', size_bytes: 2048, call_site: 'Shop.java:9', holders: ['worker:1/b']}]}""";

    private static void call(Page page, String method, String request) {
        Object answer = page.evaluate(
                "fetch('/althing/v1/tasks/%s', {method: 'POST', body: JSON.stringify(%s)})".formatted(method, request)
                        + ".then(response => response.ok ? '' : response.text())");
        Assertions.assertThat(answer).isEqualTo("");
    }

    @Test
    void callsActorsAndTheHoldersOfObjectsAreShown() throws Exception {
        try (var browser = ConsoleBrowser.open();
                var cluster = TestCluster.start(1);
                Althing althing = cluster.connect();
                Page page = browser.page(cluster.endpoints().getFirst() + "/ui/#/tasks")) {
            assertThat(page.locator("[data-empty=tasks]")).containsText("agent --workers");

            String session = "session: '"
                    + althing.leases().grant(Duration.ofHours(1)).await().id() + "'";
            call(page, "open", "{" + session + ", ttl_millis: 3600000}");
            call(page, "register-node", "{" + session + ", node: {id: 'a', name: 'rack-1', resources: {CPU: 2}}}");
            call(page, "start-job", "{" + session + "}");
            call(page, "create-actor", "{definition: {id: 'a', job: 1, name: 'trainer', resources: {GPU: 1}}}");
            call(page, "report", REPORT);

            assertThat(page.locator("[data-test=task-objects] tbody"))
                    .containsText("Shop.java:92.0 KiBits ownerdriver:1worker:1");
            assertThat(page.locator("[data-test=task-nodes]")).containsText("rack-1CPU=2");
            assertThat(page.locator("[data-test=actors]")).containsText("waits for resources");
            assertThat(page.locator(".task-lane")).hasCount(2);
            assertThat(page.locator("[data-test=task-timeline] p.bad")).containsText("Shop.java:12. no such item");
            page.locator(".task-lane span").first().click();
            assertThat(page.locator("[data-test=task-timeline]")).containsText("Shop.price: FINISHED after 5.00 ms");
            Assertions.assertThat(browser.errors).isEmpty();
        }
    }
}
