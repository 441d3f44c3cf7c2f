package io.althing.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.althing.testkit.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The page Kubernetes, with the real controllers. The test reports the pods' status, as a node
/// would.
@Tag("thorough")
class ConsoleKubernetesTest {
    private static final String DEPLOYMENT = """
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 3,
             selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web}},
             spec: {containers: [{name: web, image: 'web:%d', command: [serve]}]}}}}""";
    private static final String READY =
            "{apiVersion: v1, kind: Pod, status: {phase: Running, conditions: [{type: Ready, status: 'True'}]}}";

    /// A write of the controller can move the oldest row to the next page at any time, so one script finds
    /// the row and clicks it.
    private static final String RESTORE_OLDEST = """
            () => {
              const history = document.querySelector('[data-test=history]');
              history.querySelector(':scope > button')?.click();
              const oldest = [...history.querySelectorAll('tr')].find((row) => row.innerText.includes('created'));
              oldest?.cells[4].querySelector('button').click();
              return Boolean(oldest);
            }""";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static LocatorAssertions expect(Locator locator) {
        return PlaywrightAssertions.assertThat(locator);
    }

    private void apply(TestCluster cluster, String api, String path, String yaml) throws Exception {
        var address = URI.create("http://127.0.0.1:" + cluster.protocolPort(0, "kubernetes") + api
                + "/namespaces/default/" + path + "?fieldManager=test&force=true");
        var response = http.send(
                HttpRequest.newBuilder(address)
                        .header("Content-Type", "application/apply-patch+yaml")
                        .method("PATCH", HttpRequest.BodyPublishers.ofString("---\n" + yaml))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
    }

    @Test
    void aRolloutIsFollowedAndTakenBackFromTheHistory() throws Exception {
        try (http;
                var browser = ConsoleBrowser.open();
                var cluster = TestCluster.inJvm(1).withProtocols("kubernetes").startAll();
                Page page = browser.page(cluster.endpoints().getFirst() + "/ui/#/kubernetes")) {
            expect(page.locator("[data-empty=kubernetes]")).containsText("create configmap");
            apply(cluster, "/apis/apps/v1", "deployments/web", DEPLOYMENT.formatted(1));
            expect(page.locator("[data-test=objects]")).containsText("0/3");
            ConsoleBrowser.picture(page, "kubernetes-objects");
            page.locator("[data-test=objects] a").click();
            expect(page.locator(".pod.warn")).hasCount(3);
            for (Locator pod : page.locator(".pod").all()) {
                apply(cluster, "/api/v1", "pods/" + pod.getAttribute("title") + "/status", READY);
            }
            expect(page.locator("[data-test=rollout]")).containsText("complete");

            apply(cluster, "/apis/apps/v1", "deployments/web", DEPLOYMENT.formatted(2));
            expect(page.locator(".replica-set"))
                    .containsText(new String[] {"web:2 · 0 of 1 ready", "web:1 · 3 of 3 ready"});
            expect(page.locator("[data-test=events]")).containsText("Scaled up");
            ConsoleBrowser.picture(page, "kubernetes-rollout");

            expect(page.locator("[data-test=rollout]")).containsText("Up to date1");
            page.waitForCondition(() -> (boolean) page.evaluate(RESTORE_OLDEST));
            page.locator("dialog button[type=submit]").click();
            expect(page.locator(".replica-set").first()).containsText("web:1 · 3 of 3 ready");
            expect(page.locator("[data-test=rollout]")).containsText("complete");
            assertThat(browser.errors).isEmpty();
        }
    }
}
