package io.althing.protocol.nacos.config;

import com.alibaba.nacos.api.config.remote.request.ConfigBatchListenRequest;
import com.alibaba.nacos.api.config.remote.request.ConfigBatchListenRequest.ConfigListenContext;
import com.alibaba.nacos.api.config.remote.request.ConfigChangeNotifyRequest;
import com.alibaba.nacos.api.config.remote.response.ConfigChangeBatchListenResponse;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.error.ErrorKind;
import io.althing.protocol.nacos.connection.ChangeNotifier;
import io.althing.protocol.nacos.connection.Connection;
import io.althing.protocol.nacos.connection.RequestHandler.Call;
import io.althing.protocol.nacos.connection.Subscriptions;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Tells clients of changes of the files that they listen to. A client that is told compares the
/// MD5 sums by listening once more, and then reads the file.
final class ConfigListeners {
    private final NacosConfigs configs;
    private final Executor executor;
    private final Subscriptions<NamespaceId> subscriptions = new Subscriptions<>();

    ConfigListeners(NacosConfigs configs, Executor executor) {
        this.configs = configs;
        this.executor = executor;
    }

    /// @param client who listens
    /// @return the files that the client has in another version
    CompletableFuture<ConfigChangeBatchListenResponse> listen(
            Call<ConfigBatchListenRequest> call, ConfigClient client) {
        // Each file is read for it.
        if (call.request().getConfigListenContexts().size() > Subscriptions.MAX) {
            throw Subscriptions.tooMany();
        }
        var response = new ConfigChangeBatchListenResponse();
        var result = CompletableFuture.completedFuture(response);
        for (ConfigListenContext file : call.request().getConfigListenContexts()) {
            NamespaceId namespace = configs.namespace(file.getTenant(), file.getGroup(), file.getDataId());
            if (!call.request().isListen()) {
                subscriptions.remove(call.connection(), namespace);
                continue;
            }
            result = result.thenCombine(isChanged(call, client, namespace, file), (changed, isChanged) -> {
                if (isChanged) {
                    changed.addChangeConfig(file.getDataId(), file.getGroup(), file.getTenant());
                }
                return changed;
            });
        }
        return result;
    }

    /// Whether the client has another version of a file, which it follows from now on. If it may
    /// not read the file, it still hears of its others.
    private CompletableFuture<Boolean> isChanged(
            Call<ConfigBatchListenRequest> call, ConfigClient client, NamespaceId namespace, ConfigListenContext file) {
        String known = Objects.requireNonNullElse(file.getMd5(), "");
        return configs.find(call.caller(), namespace, client, "")
                .thenApply(found -> {
                    follow(call, client, namespace, file, found);
                    return !found.map(NacosConfigFile::md5).orElse("").equals(known);
                })
                .exceptionally(error -> NacosConfigs.valueIf(ErrorKind.PERMISSION_DENIED, error, false));
    }

    private void follow(
            Call<ConfigBatchListenRequest> call,
            ConfigClient client,
            NamespaceId namespace,
            ConfigListenContext file,
            Optional<NacosConfigFile> found) {
        Connection connection = call.connection();
        subscriptions.add(connection, namespace, () -> {
            var notifier = new ChangeNotifier(
                    connection,
                    executor,
                    () -> ConfigChangeNotifyRequest.build(file.getDataId(), file.getGroup(), file.getTenant()));
            long known = found.map(NacosConfigFile::revision).orElse(0L);
            // A client that is told listens again, and follows the file then if it still may.
            Runnable onEnd = () -> {
                subscriptions.remove(connection, namespace);
                notifier.changed();
            };
            return configs.subscribe(call.caller(), namespace, client, known, notifier::changed, onEnd)::close;
        });
    }

    int count() {
        return subscriptions.count();
    }
}
