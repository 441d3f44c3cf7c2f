package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.TestCluster;
import org.junit.jupiter.api.Test;

class ApiCommandTest {
    @Test
    void unaryCallsNeedNoWrapperAndOtherRequestsAreRefused() {
        try (var cluster = TestCluster.start(1)) {
            var ctl = CliRunner.of(cluster);
            ctl.run("services", "register", "orders", "a:80");

            var adjusted = ctl.run(
                    "api",
                    "Services.Adjust",
                    "{\"id\":{\"node\":\"sdk-orders\",\"name\":\"a:80\"},\"weight\":7}",
                    "-o",
                    "json");

            assertThat(adjusted.out()).as(adjusted.err()).matches("\\{\"revision\":\"\\d+\"}\n");
            assertThat(ctl.run("services", "show", "orders", "-o", "json").out())
                    .contains("\"weight\":7");
            assertThat(ctl.run("api", "Services.List", "{\"prefx\":\"a\"}").err())
                    .contains("nothing was sent", "prefx");
            assertThat(ctl.run("api", "Services").err()).contains("has no call Services");
            assertThat(ctl.run("api", "Locks.Observe").err()).contains("is a stream");
        }
    }
}
