package io.althing.acceptance.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import io.althing.client.Althing;
import io.althing.client.stack.HeldStackLock;
import io.althing.client.stack.RemoteStack;
import io.althing.client.stack.RunReporter;
import io.althing.client.stack.RunReporter.Step;
import io.althing.client.stack.StackPlan;
import io.althing.client.stack.StackRun.StepStatus;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The page Stacks in a real browser.
class ConsoleStacksTest {
    private static final String PLAN = """
          # local_file.motd will be created
          + resource "local_file" "motd" {
              + content = "welcome"
            }
        """;

    private static byte[] state(int serial) {
        return """
            {"version": 4, "terraform_version": "1.11.5", "serial": %d, "lineage": "x", "resources": [
              {"type": "random_password", "name": "db", "instances": [
                {"attributes": {"length": %d, "result": "hunter%d"},
                 "sensitive_attributes": [[{"type": "get_attr", "value": "result"}]]}]}]}
            """.formatted(serial, serial, serial).getBytes(UTF_8);
    }

    @Test
    void aPlanIsApprovedItsGraphIsFollowedAndAVersionIsRestored() throws IOException {
        try (var browser = ConsoleBrowser.open();
                var cluster = TestCluster.start(1);
                Althing althing = cluster.connect()) {
            RemoteStack stack = althing.stack("shop/prod");
            stack.push(state(1), Duration.ZERO);
            long plan = stack.submitPlan("digest", 1, "Plan: 5 to add.", PLAN).number();
            stack.reportDrift("build-7", List.of("local_file.motd"), PLAN, plan);
            Page page = browser.page(cluster.endpoint(0) + "/ui/#/stacks");

            assertThat(part(page, "stacks")).containsText("1 resource differs");
            page.getByText("shop/prod").click();
            assertThat(part(page, "plans")).containsText("+ content = \"welcome\"");
            confirm(page, part(page, "plans").locator("button.primary"));
            assertThat(stack.plan(plan).status()).isEqualTo(StackPlan.Status.APPROVED);

            try (HeldStackLock lock = stack.lock("apply", Duration.ZERO)) {
                lock.write(state(2), true);
                followRun(page, lock);
                confirm(page, part(page, "state-lock").locator("button"));
            }
            assertThat(step(page, "tls_private_key.web")).hasAttribute("data-status", "INTERRUPTED");
            assertThat(part(page, "lock-events")).containsText("released by force");

            page.locator("[data-version='2']").getByText("Changes").click();
            assertThat(part(page, "versions").locator("pre")).containsText("~ length = 1 -> 2");
            assertThat(page.content()).contains("result = (sensitive value)").doesNotContain("hunter");
            confirm(page, page.locator("[data-version='1']").getByText("Restore"));
            assertThat(part(page, "versions")).containsText("restore of version 1");
            assertThat(browser.errors).isEmpty();
        }
    }

    private static void followRun(Page page, HeldStackLock lock) throws IOException {
        RunReporter run = lock.startRun(
                "apply",
                "digest",
                PLAN,
                List.of(
                        new Step("1", "random_pet.name", "create", List.of()),
                        new Step("2", "local_file.motd", "create", List.of("1")),
                        new Step("3", "null_resource.reload", "create", List.of("2")),
                        new Step("4", "tls_private_key.web", "create", List.of("1")),
                        new Step("5", "tls_self_signed_cert.web", "create", List.of("1", "4"))));
        assertThat(step(page, "local_file.motd")).hasAttribute("data-status", "WAITING");
        run.update("1", StepStatus.DONE, "");
        run.update("4", StepStatus.RUNNING, "");
        run.update("2", StepStatus.FAILED, "the disk is full");
        run.update("3", StepStatus.SKIPPED, "local_file.motd");
        assertThat(part(page, "step-counts")).hasText("waiting1running1done1failed1skipped1");
        assertThat(part(page, "run")).containsText("null_resource.reload skipped because of local_file.motd");
        assertThat(part(page, "run").locator("svg path")).hasCount(5);
        ConsoleBrowser.picture(page, "stacks");
    }

    private static Locator part(Page page, String name) {
        return page.locator("[data-test=" + name + "]");
    }

    private static Locator step(Page page, String address) {
        return page.locator("[data-step='" + address + "']");
    }

    private static void confirm(Page page, Locator button) {
        button.click();
        page.locator("dialog button[type=submit]").click();
        assertThat(page.locator("dialog")).hasCount(0);
    }
}
