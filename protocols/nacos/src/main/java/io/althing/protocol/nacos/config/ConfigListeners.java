package io.althing.protocol.nacos.config;

import com.alibaba.nacos.api.config.remote.request.ConfigBatchListenRequest;
import com.alibaba.nacos.api.config.remote.request.ConfigBatchListenRequest.ConfigListenContext;
import com.alibaba.nacos.api.config.remote.request.ConfigChangeNotifyRequest;
import com.alibaba.nacos.api.config.remote.response.ConfigChangeBatchListenResponse;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.activity.NameKind;
import io.althing.platform.error.ErrorKind;
import io.althing.protocol.nacos.connection.ChangeNotifier;
import io.althing.protocol.nacos.connection.Connection;
import io.althing.protocol.nacos.connection.RequestHandler.Call;
import io.althing.protocol.nacos.connection.Subscriptions;
import io.althing.store.memory.MemoryPool;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Notifies gRPC clients when files that they listen to change. A notified client sends its listen
/// request again to compare the MD5 sums, and then reads the file.
final class ConfigListeners {
    private final NacosConfigs configs;
    private final Executor executor;
    private final Subscriptions<NamespaceId> subscriptions;

    ConfigListeners(NacosConfigs configs, Executor executor, MemoryPool memory) {
        this.configs = configs;
        this.executor = executor;
        this.subscriptions = new Subscriptions<>(memory, NameKind.CONFIG);
    }

    /// Subscribes the client to the files of the request, or unsubscribes it.
    ///
    /// @param client the identity of the listening client, which decides which canary release it
    ///     gets
    /// @return a response that lists the files whose MD5 sum differs from the client's
    CompletableFuture<ConfigChangeBatchListenResponse> listen(
            Call<ConfigBatchListenRequest> call, ConfigClient client) {
        // Check the limit first, because each listed file costs a read.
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

    /// Subscribes the client to a file, and returns whether the client's version differs from the
    /// current version. If the client may not read the file, the result is false instead of an
    /// error, so that the client still learns of changes to its other files.
    private CompletableFuture<Boolean> isChanged(
            Call<ConfigBatchListenRequest> call, ConfigClient client, NamespaceId namespace, ConfigListenContext file) {
        String known = Objects.requireNonNullElse(file.getMd5(), "");
        return configs.find(call.caller(), namespace, client, "", call.activity())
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
        String dataId = file.getDataId();
        String group = file.getGroup();
        String tenant = file.getTenant();
        subscriptions.add(call, namespace, dataId + group + tenant, namespace.path(), () -> {
            var notifier = new ChangeNotifier(
                    connection, executor, () -> ConfigChangeNotifyRequest.build(dataId, group, tenant));
            long known = found.map(NacosConfigFile::revision).orElse(0L);
            // When the subscription ends, notify the client. It then listens again, which subscribes it anew if it
            // still has the permission.
            Runnable onEnd = () -> {
                subscriptions.remove(connection, namespace);
                notifier.changed();
            };
            return configs.subscribe(call.caller(), namespace, client, known, notifier::changed, onEnd);
        });
    }

    int count() {
        return subscriptions.count();
    }
}
