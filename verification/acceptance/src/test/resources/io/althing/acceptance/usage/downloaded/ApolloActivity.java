package io.althing.acceptance.usage.client;

import com.ctrip.framework.apollo.ConfigService;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.Callable;

/// Uses Apollo's client, which only reads. A script writes with the open API.
public final class ApolloActivity implements KnownActivity {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private Callable<?> useAgain = () -> false;

    @Override
    public void play(Player player) throws Exception {
        String base = "http://" + player.address("apollo");
        String namespace = "/apps/apollo/clusters/default/namespaces/application";
        String own = base + "/openapi/v1/envs/shop" + namespace;
        send(player, "PUT", own + "/items/key?createIfNotExists=true", "{\"key\": \"key\", \"value\": \"v\"}");
        send(player, "POST", own + "/releases", "{\"releaseTitle\": \"first\"}");

        System.setProperty("app.id", "apollo");
        System.setProperty("apollo.meta", base + "/shop");
        System.setProperty("apollo.access-key.secret", player.token());
        System.setProperty("apollo.cache-dir", player.folder().toString());
        System.setProperty("apollo.longPollingInitialDelayInMills", "0");
        ConfigService.getAppConfig();
        useAgain = () -> send(player, "GET", own + "/releases/latest", "");
        Player.expectRefusal(() -> send(player, "GET", base + "/openapi/v1/envs/bank" + namespace, ""));
    }

    @Override
    public void causeLoad() throws Exception {
        useAgain.call();
    }

    private String send(Player player, String method, String url, String body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url))
                .header("Authorization", player.token())
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(url + " responds with " + response.statusCode() + ": " + response.body());
        }
        return response.body();
    }
}
