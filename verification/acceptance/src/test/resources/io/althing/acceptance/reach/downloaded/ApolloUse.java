package io.althing.acceptance.reach.client;

import com.ctrip.framework.apollo.ConfigService;
import com.ctrip.framework.apollo.build.ApolloInjector;
import com.ctrip.framework.apollo.core.schedule.ExponentialSchedulePolicy;
import com.ctrip.framework.apollo.internals.RemoteConfigLongPollService;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.regex.Pattern;

/// Uses Apollo's client. It asks the configured address only for the list of servers, and reads the
/// configuration from these.
public final class ApolloUse implements ClientUse {
    private static final Pattern SERVER = Pattern.compile("\"homepageUrl\":\"([^\"]*)\"");

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private boolean isConfigured;
    private int attempts;

    @Override
    public void run(Target target, String value) throws Exception {
        var urls = target.urls(8080, "/apollo");
        if (!isConfigured) {
            System.setProperty("app.id", target.name());
            System.setProperty("apollo.meta", String.join(",", urls));
            System.setProperty("apollo.cache-dir", target.folder().toString());
            System.setProperty("apollo.longPollingInitialDelayInMills", "0");
            retryEverySecond();
            isConfigured = true;
        }
        String base = urls.get(attempts++ % urls.size());
        String namespace =
                base + "/openapi/v1/envs/default/apps/" + target.name() + "/clusters/default/namespaces/application";
        String item = "{\"key\": \"key\", \"value\": \"" + value + "\"}";
        send("PUT", namespace + "/items/key?createIfNotExists=true", item);
        send("POST", namespace + "/releases", "{\"releaseTitle\": \"" + value + "\"}");
        Target.expect(value, () -> ConfigService.getAppConfig().getProperty("key", "its default value"));
        target.dial(
                SERVER.matcher(send("GET", base + "/services/config", ""))
                        .results()
                        .map(found -> URI.create(found.group(1)))
                        .map(url -> new InetSocketAddress(url.getHost(), url.getPort() < 0 ? 443 : url.getPort()))
                        .toList(),
                false);
    }

    private String send(String method, String url, String body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(Duration.ofMillis(Target.TIMEOUT_MILLIS));
        var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(url + " responds with " + response.statusCode() + ": " + response.body());
        }
        return response.body();
    }

    /// After a failed long poll, the client picks a server at random, which may be the stopped one
    /// again, and doubles its pause up to two minutes. It has no setting for the pause.
    private static void retryEverySecond() throws ReflectiveOperationException {
        var pause = RemoteConfigLongPollService.class.getDeclaredField("m_longPollFailSchedulePolicyInSecond");
        pause.setAccessible(true);
        pause.set(ApolloInjector.getInstance(RemoteConfigLongPollService.class), new ExponentialSchedulePolicy(1, 1));
    }
}
