package io.althing.protocol.apollo;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.althing.feature.config.ConfigFeature;
import io.althing.feature.config.service.ConfigPeriods;
import io.althing.feature.config.service.SentReleases;
import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigChanged;
import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.Protocol;
import io.althing.platform.SoloServer;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The protocol over one member on a free port, and a client for it.
final class ApolloFixture extends SoloServer {
    private static final int SECONDS_MAX = 60;
    static final NamespaceId ORDERS = NamespaceId.of("orders", "application");

    final Protocol protocol;
    private final String url;
    final HttpClient client = HttpClient.newHttpClient();

    ApolloFixture(Map<ProtocolSetting<?>, String> settings) {
        context.provide(Secrets.class, new Secrets(null, new SecureRandom()));
        context.provide(ConfigPeriods.class, ConfigPeriods.DEFAULT);
        context.provide(SentReleases.class, new SentReleases());
        context.controllers().start("config", new ConfigFeature().controllers());
        protocol = start(new ApolloProtocolModule(), settings);
        url = listen(protocol.httpEndpoints().getFirst());
    }

    /// Releases files of properties together.
    long publish(Map<NamespaceId, String> texts) throws Exception {
        return write(texts.entrySet().stream()
                .map(text -> new ConfigOperation.Publish(
                        text.getKey(), new NamespaceFile(FileFormat.PROPERTIES, text.getValue()), -1, 0))
                .toArray(ConfigOperation[]::new));
    }

    long publish(NamespaceId namespace, String text) throws Exception {
        return publish(Map.of(namespace, text));
    }

    long write(ConfigOperation... operations) throws Exception {
        var request = new ConfigRequest(User.ROOT, "a test", 0, List.of(operations));
        return context.access(ConfigModule.MACHINE)
                .write(Caller.of(User.ROOT), request, ConfigChanged.class)
                .get(SECONDS_MAX, TimeUnit.SECONDS)
                .revision();
    }

    URI uri(String path) {
        return URI.create(url + path);
    }

    ConfigReader reader() {
        return new ConfigReader(member.store().keys(ConfigModule.NUMBER));
    }

    HttpResponse<String> send(String method, String path, String body, String... headers) throws Exception {
        var request = HttpRequest.newBuilder(uri(path)).method(method, HttpRequest.BodyPublishers.ofString(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> get(String path, String... headers) throws Exception {
        return send("GET", path, "", headers);
    }

    /// The body of a successful response.
    JsonElement json(String path) throws Exception {
        return json(get(path));
    }

    static JsonElement json(HttpResponse<String> response) {
        if (response.statusCode() != 200) {
            throw new AssertionError(response.statusCode() + " " + response.body());
        }
        return JsonParser.parseString(response.body());
    }

    /// @param notifications in JSON
    CompletableFuture<HttpResponse<String>> poll(String notifications) {
        String path = "/notifications/v2?appId=orders&cluster=default&notifications="
                + URLEncoder.encode(notifications, StandardCharsets.UTF_8);
        return client.sendAsync(HttpRequest.newBuilder(uri(path)).build(), HttpResponse.BodyHandlers.ofString());
    }

    static HttpResponse<String> await(CompletableFuture<HttpResponse<String>> response) throws Exception {
        return response.get(SECONDS_MAX, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        client.close();
        super.close();
    }
}
