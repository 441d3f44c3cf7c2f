package io.althing.feature.config.service.nativeapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloServer;
import io.althing.platform.endpoint.HttpEndpoint;
import io.althing.store.auth.Caller;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SpringCloudConfigTest {
    private final SoloServer server = new SoloServer();
    private final ProtocolContext context = server.context;
    private final ConfigAccess access = new ConfigAccess(context);
    private final String url = server.listen(new HttpEndpoint(
            null, 1 << 20, new SpringCloudConfig(context, access).route().handler(), List.of()));
    private final HttpClient client = HttpClient.newHttpClient();

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    private void publish(String application, String environment, FileFormat format, String text) {
        var id = new NamespaceId("default", application, environment, "default", "application");
        var file = new NamespaceFile(format, text);
        access.write(Caller.ANONYMOUS, "", new ConfigOperation.Publish(id, file, ConfigOperation.ANY, 0))
                .join();
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(URI.create(url + path)).build(), BodyHandlers.ofString());
    }

    @Test
    void sourcesAreOrderedByProfileAndApplication() throws Exception {
        publish("application", "default", FileFormat.PROPERTIES, "a=shared");
        publish("orders", "default", FileFormat.PROPERTIES, "a=default");
        publish("orders", "test", FileFormat.YAML, "a: test\nservers:\n  - port: 80\n");
        JsonObject body =
                JsonParser.parseString(get("/config/orders/test").body()).getAsJsonObject();
        assertThat(body.get("name").getAsString()).isEqualTo("orders");
        assertThat(body.getAsJsonArray("propertySources"))
                .extracting(
                        each -> each.getAsJsonObject().getAsJsonObject("source").toString())
                .containsExactly(
                        "{\"a\":\"test\",\"servers[0].port\":\"80\"}", "{\"a\":\"default\"}", "{\"a\":\"shared\"}");
        // An application without values of its own has the shared ones, here in each cluster.
        assertThat(JsonParser.parseString(get("/config/none/default/main").body())
                        .getAsJsonObject()
                        .getAsJsonArray("propertySources"))
                .hasSize(1);
    }

    @Test
    void badRequestsAreExplained() throws Exception {
        var response = get("/config/orders");
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("/config/{application}/{profile}");
    }

    @Test
    void aSmallFileThatStandsForManyValuesIsRefused() throws Exception {
        var text = new StringBuilder("a0: &a0 [1, 1]\n");
        for (int i = 1; i < 25; i++) {
            text.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
        }
        publish("orders", "default", FileFormat.YAML, text.toString());
        var response = get("/config/orders/default");
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("too many values");
    }

    private String firstSource(String path) throws Exception {
        var sources = JsonParser.parseString(get(path).body()).getAsJsonObject().getAsJsonArray("propertySources");
        return sources.get(0).getAsJsonObject().get("source").toString();
    }

    @Test
    void yamlHasTheValuesThatSpringFindsInIt() throws Exception {
        publish("orders", "default", FileFormat.YAML, "a: &a {x: 1.10}\nb: {<<: *a, y: ~, '[k.1]': 2}\nc: []\n");
        assertThat(firstSource("/config/orders/default"))
                .isEqualTo("{\"a.x\":\"1.10\",\"b.x\":\"1.10\",\"b.y\":\"\",\"b[k.1]\":\"2\",\"c\":\"\"}");
    }

    @Test
    void aProfileIsPreferredToTheDefaultInAnyOrder() throws Exception {
        publish("orders", "default", FileFormat.PROPERTIES, "a=default");
        publish("orders", "test", FileFormat.PROPERTIES, "a=test");
        assertThat(firstSource("/config/orders/test,default")).isEqualTo("{\"a\":\"test\"}");
    }

    @Test
    void whatIsNotServedIsRefused() throws Exception {
        publish("orders", "default", FileFormat.PROPERTIES, "a=1");
        for (String path :
                List.of("main/orders-test.yml", "orders/default/a.conf?useDefaultLabel", "orders/default/a,b")) {
            assertThat(get("/config/" + path).statusCode()).as(path).isEqualTo(400);
        }
        publish("orders", "default", FileFormat.PROPERTIES, "a=1\n#---\nspring.config.activate.on-profile=prod\na=2");
        assertThat(get("/config/orders/default").body()).contains("spring.config.activate", "environment");
    }
}
