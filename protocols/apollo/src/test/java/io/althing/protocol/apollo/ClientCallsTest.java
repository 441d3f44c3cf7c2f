package io.althing.protocol.apollo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.platform.feature.Features;
import io.althing.platform.metrics.PrometheusText;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.MembershipChange;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClientCallsTest {
    private static final long WAIT_NANOS = 60_000_000_000L;
    private static final NamespaceId COMMON = NamespaceId.of("orders", "common");

    /// No request for notifications times out during a test.
    private final ApolloFixture apollo = new ApolloFixture(Map.of(ApolloProtocolModule.NOTIFICATION_TIMEOUT, "10m"));

    @AfterEach
    void close() {
        apollo.close();
    }

    private static void await(BooleanSupplier condition) {
        long begin = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - begin).isLessThan(WAIT_NANOS);
            LockSupport.parkNanos(5_000_000);
        }
    }

    private boolean isWaiting() {
        var page = new PrometheusText();
        apollo.context.waitingCalls().writeMetrics(page);
        return page.toString().contains("althing_waiting_calls{kind=\"apollo_notification\"} 1");
    }

    @Test
    void aClientGetsItsItemsOnce() throws Exception {
        assertThat(apollo.get("/configs/orders/default/application").statusCode())
                .isEqualTo(404);
        apollo.publish(ApolloFixture.ORDERS, "b=2\na=ü\n");
        JsonObject config =
                apollo.json("/configs/orders/default/application.properties").getAsJsonObject();
        assertThat(config.get("configurations")).hasToString("{\"a\":\"ü\",\"b\":\"2\"}");
        assertThat(config.get("appId").getAsString()).isEqualTo("orders");
        assertThat(config.get("cluster").getAsString()).isEqualTo("default");
        assertThat(config.get("namespaceName").getAsString()).isEqualTo("application.properties");
        String again = "/configs/orders/default/application?releaseKey="
                + config.get("releaseKey").getAsString().replace("+", "%2B");
        assertThat(apollo.get(again).statusCode()).isEqualTo(304);
        apollo.publish(ApolloFixture.ORDERS, "a=2");
        assertThat(apollo.get(again).statusCode()).isEqualTo(200);
    }

    @Test
    void theUrlNamesTheEnvironment() throws Exception {
        apollo.publish(new NamespaceId("default", "orders", "prod", "default", "application"), "a=1");
        assertThat(apollo.get("/configs/orders/default/application").statusCode())
                .isEqualTo(404);
        assertThat(apollo.get("/PROD/configs/orders/default/application").statusCode())
                .isEqualTo(200);
        assertThat(apollo.json("/prod/services/config").toString())
                .contains("\"homepageUrl\":\"" + apollo.uri("/prod/") + "\"");
    }

    @Test
    void otherFilesAreOneItemOrText() throws Exception {
        var file = new NamespaceFile(FileFormat.YAML, "a:\n  b: 1\n");
        apollo.write(new ConfigOperation.Publish(NamespaceId.of("orders", "limits.yml"), file, -1, 0));
        assertThat(apollo.json("/configs/orders/default/limits.yml")
                        .getAsJsonObject()
                        .getAsJsonObject("configurations")
                        .get("content")
                        .getAsString())
                .isEqualTo(file.text());
        var raw = apollo.get("/configfiles/raw/orders/default/limits.yml");
        assertThat(raw.body()).isEqualTo(file.text());
        assertThat(raw.headers().firstValue("Content-Type")).contains("application/yaml;charset=UTF-8");
        apollo.publish(ApolloFixture.ORDERS, "# first\na=1\n");
        assertThat(apollo.get("/configfiles/orders/default/application").body()).isEqualTo("a=1\n");
        assertThat(apollo.get("/configfiles/json/orders/default/application").body())
                .isEqualTo("{\"a\":\"1\"}");
    }

    @Test
    void oneResponseNamesAllNamespacesThatChangedTogether() throws Exception {
        long first = apollo.publish(Map.of(ApolloFixture.ORDERS, "a=1", COMMON, "b=1"));
        String known = ApolloFixture.await(apollo.poll("[{\"namespaceName\":\"application\",\"notificationId\":-1},"
                        + "{\"namespaceName\":\"common\",\"notificationId\":-1}]"))
                .body();
        assertThat(known)
                .isEqualTo("[{\"namespaceName\":\"application\",\"notificationId\":" + first
                        + ",\"messages\":{\"details\":{\"orders+default+application\":" + first + "}}},"
                        + "{\"namespaceName\":\"common\",\"notificationId\":" + first
                        + ",\"messages\":{\"details\":{\"orders+default+common\":" + first + "}}}]");
        var next = apollo.poll(known);
        await(this::isWaiting);
        long second = apollo.publish(Map.of(ApolloFixture.ORDERS, "a=2", COMMON, "b=2"));
        assertThat(ApolloFixture.await(next).body()).isEqualTo(known.replace("" + first, "" + second));
    }

    @Test
    void aRequestWithoutResultEndsInTime() throws Exception {
        try (var hasty = new ApolloFixture(Map.of(ApolloProtocolModule.NOTIFICATION_TIMEOUT, "50ms"))) {
            var response = hasty.poll("[{\"namespaceName\":\"application\",\"notificationId\":-1}]");
            assertThat(ApolloFixture.await(response).statusCode()).isEqualTo(304);
        }
        assertThat(ApolloFixture.await(apollo.poll("[]")).statusCode()).isEqualTo(400);
        assertThat(ApolloFixture.await(apollo.poll("[null]")).statusCode()).isEqualTo(400);
    }

    @Test
    void aClientThatWaitsIsReferredToAnotherMemberBeforeAStop() throws Exception {
        var response = apollo.poll("[{\"namespaceName\":\"application\",\"notificationId\":-1}]");
        await(this::isWaiting);
        apollo.context.drain();
        assertThat(ApolloFixture.await(response).statusCode()).isEqualTo(503);
    }

    @Test
    void aClientThatDisconnectsWaitsNoLonger() throws Exception {
        var port = apollo.uri("/");
        try (var socket = new Socket(port.getHost(), port.getPort())) {
            String request = "GET /notifications/v2?appId=orders&cluster=default&notifications="
                    + "%5B%7B%22namespaceName%22%3A%22application%22%7D%5D HTTP/1.1\r\nHost: localhost\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            await(this::isWaiting);
        }
        await(() -> !isWaiting());
    }

    @Test
    void operatorsSeeWhichReleaseAClientWasSent() throws Exception {
        long release = apollo.publish(ApolloFixture.ORDERS, "a=1");
        apollo.json("/configs/orders/default/application?ip=10.0.0.7&label=blue");
        await(() -> !apollo.reader().reports(ApolloFixture.ORDERS).isEmpty());
        var report = apollo.reader().reports(ApolloFixture.ORDERS).getFirst();
        assertThat(report.client().ip()).isEqualTo("10.0.0.7");
        assertThat(report.client().labels()).containsExactly("blue");
        assertThat(report.release()).isEqualTo(release);
        assertThat(report.status()).isEqualTo(ReportStatus.SENT);
    }

    @Test
    void aMemberThatDoesNotRespondIsNotAmongTheServices() throws Exception {
        addSilentMember(apollo);
        var port = apollo.uri("/");
        try (var socket = new Socket(port.getHost(), port.getPort())) {
            // The client uses the host that this member advertises.
            String request = "GET /services/config HTTP/1.1\r\nHost: 10.1.2.3:8080\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            var response = new Scanner(socket.getInputStream(), StandardCharsets.UTF_8).useDelimiter("]");
            assertThat(response.next()).contains("http://10.1.2.3:8080/").doesNotContain("silent");
        }
    }

    @Test
    void aGivenAddressIsLeftOutWhileItsMemberDoesNotRespond() throws Exception {
        String addresses = apollo.member.members().getFirst().name() + "=alive:1,silent=silent:2,unnamed:3";
        try (var listing = new ApolloFixture(Map.of(ApolloProtocolModule.SERVICE_ADDRESSES, addresses))) {
            addSilentMember(listing);
            assertThat(listing.json("/services/config").toString())
                    .contains("http://alive:1/", "http://unnamed:3/")
                    .doesNotContain("silent");
        }
    }

    private static void addSilentMember(ApolloFixture apollo) throws Exception {
        var joined = new CompletableFuture<Object>();
        var modules = Features.stateMachines().numbers();
        apollo.member.write(
                new MembershipChange.Publish(
                        9,
                        "silent",
                        List.of("http://silent:1"),
                        List.of("http://silent:2"),
                        "directory",
                        FeatureLevel.NEWEST,
                        modules,
                        AuditRecord.RETENTION_MILLIS_DEFAULT),
                joined::complete);
        joined.get(60, TimeUnit.SECONDS);
        assertThat(apollo.member.members()).hasSize(2);
    }
}
