package io.althing.protocol.nacos.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alibaba.nacos.api.config.remote.request.ConfigBatchListenRequest;
import com.alibaba.nacos.api.config.remote.request.ConfigPublishRequest;
import com.alibaba.nacos.api.config.remote.request.ConfigQueryRequest;
import com.alibaba.nacos.api.config.remote.request.ConfigRemoveRequest;
import com.alibaba.nacos.api.config.remote.response.ConfigChangeBatchListenResponse;
import com.alibaba.nacos.api.config.remote.response.ConfigPublishResponse;
import com.alibaba.nacos.api.config.remote.response.ConfigQueryResponse;
import com.alibaba.nacos.api.config.remote.response.ConfigRemoveResponse;
import com.alibaba.nacos.api.remote.request.Request;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.NameKind;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.nacos.connection.Connection;
import io.althing.protocol.nacos.connection.RequestHandler;
import io.althing.protocol.nacos.connection.RequestHandler.Call;
import io.althing.store.memory.HeapShare;
import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Handles the gRPC requests of Nacos' `ConfigService`: query, publish, remove and listen.
public final class ConfigRequests {
    /// The name of the request header, and of the connection label, that carries the tag of a
    /// client.
    public static final String TAG_HEADER = "Vipserver-Tag";

    private static final String APP_LABEL = "AppName";
    private static final String LABEL_PREFIX = "app_";
    private static final String ZONE_LABEL = "zone";

    private final NacosConfigs configs;
    private final ConfigListeners listeners;

    public ConfigRequests(ProtocolContext context, NacosConfigs configs) {
        this.configs = configs;
        this.listeners = new ConfigListeners(
                configs, context.watchExecutor(), context.member().memory(HeapShare.WATCHES));
    }

    public List<RequestHandler<?, ?>> handlers() {
        return List.of(
                new RequestHandler<>(ConfigQueryRequest.class, RouteAccess.USER, ConfigQueryResponse::new, this::query),
                new RequestHandler<>(
                        ConfigPublishRequest.class, RouteAccess.USER, ConfigPublishResponse::new, this::publish),
                new RequestHandler<>(
                        ConfigRemoveRequest.class, RouteAccess.USER, ConfigRemoveResponse::new, this::remove),
                new RequestHandler<>(
                        ConfigBatchListenRequest.class,
                        RouteAccess.USER,
                        ConfigChangeBatchListenResponse::new,
                        call -> listeners.listen(call, client(call, null))));
    }

    /// Returns the number of subscriptions to files, summed over all connections.
    public int listenerCount() {
        return listeners.count();
    }

    /// Builds the identity of the client from what it reports about itself. Its labels are its tag,
    /// and `name=value` for each label that is configured in the client.
    private static ConfigClient client(Call<? extends Request> call, @Nullable String requestedTag) {
        Connection.Description client = call.connection().description();
        var labels = new TreeSet<String>();
        for (Map.Entry<String, String> label : client.labels().entrySet()) {
            if (label.getKey().startsWith(LABEL_PREFIX)) {
                labels.add(label.getKey().substring(LABEL_PREFIX.length()) + "=" + label.getValue());
            }
        }
        labels.add(text(requestedTag));
        labels.add(text(call.request().getHeader(TAG_HEADER)));
        labels.add(client.labels().getOrDefault(TAG_HEADER, ""));
        labels.remove("");
        return ConfigClient.checked(
                client.ip() + "/" + client.labels().getOrDefault(APP_LABEL, ""),
                client.ip(),
                client.labels().getOrDefault(LABEL_PREFIX + ZONE_LABEL, ""),
                labels);
    }

    private static String text(@Nullable String text) {
        return Objects.requireNonNullElse(text, "");
    }

    private CompletableFuture<ConfigQueryResponse> query(Call<ConfigQueryRequest> call) {
        ConfigQueryRequest request = call.request();
        var namespace = configs.namespace(request.getTenant(), request.getGroup(), request.getDataId());
        configs.countRead();
        call.activity().read(NameKind.CONFIG, namespace.path());
        return configs.find(
                        call.caller(),
                        namespace,
                        client(call, request.getTag()),
                        text(request.getTag()),
                        call.activity())
                .thenApply(found -> found.map(file -> response(file, text(request.getTag())))
                        .orElseGet(() -> ConfigQueryResponse.buildFailResponse(
                                ConfigQueryResponse.CONFIG_NOT_FOUND, "config data not exist")));
    }

    /// Converts a file into the response to a query for a tag, which can be empty.
    public static ConfigQueryResponse response(NacosConfigFile file, String tag) {
        var response = ConfigQueryResponse.buildSuccessResponse(file.text());
        response.setMd5(file.md5());
        response.setContentType(file.type());
        response.setEncryptedDataKey(file.dataKey());
        response.setLastModified(file.lastModified());
        response.setBeta(file.isBeta() && tag.isBlank());
        response.setTag(tag.isBlank() ? null : URLEncoder.encode(tag, UTF_8));
        return response;
    }

    private CompletableFuture<ConfigPublishResponse> publish(Call<ConfigPublishRequest> call) {
        ConfigPublishRequest request = call.request();
        var publication = new Publication(
                text(request.getContent()),
                text(request.getAdditionParam("type")),
                request.getAdditionParam("appName"),
                text(request.getAdditionParam("encryptedDataKey")),
                text(request.getAdditionParam("betaIps")),
                text(request.getAdditionParam("tag")),
                text(request.getCasMd5()),
                text(request.getAdditionParam("desc")));
        var namespace = configs.namespace(request.getTenant(), request.getGroup(), request.getDataId());
        call.activity().write(NameKind.CONFIG, namespace.path());
        return configs.publish(call.caller(), namespace, publication).thenApply(_ -> new ConfigPublishResponse());
    }

    private CompletableFuture<ConfigRemoveResponse> remove(Call<ConfigRemoveRequest> call) {
        ConfigRemoveRequest request = call.request();
        var namespace = configs.namespace(request.getTenant(), request.getGroup(), request.getDataId());
        call.activity().write(NameKind.CONFIG, namespace.path());
        return configs.remove(call.caller(), namespace, text(request.getTag()), "")
                .thenApply(_ -> new ConfigRemoveResponse());
    }
}
