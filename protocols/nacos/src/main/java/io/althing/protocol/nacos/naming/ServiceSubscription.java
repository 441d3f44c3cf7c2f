package io.althing.protocol.nacos.naming;

import com.alibaba.nacos.api.naming.remote.request.NotifySubscriberRequest;
import com.alibaba.nacos.api.remote.request.ServerRequest;
import io.althing.feature.registry.state.InstanceChange;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.platform.ProtocolContext;
import io.althing.platform.waiting.WatchSubscription;
import io.althing.protocol.nacos.connection.ChangeNotifier;
import io.althing.protocol.nacos.connection.Connection;
import io.althing.store.watch.StoreWatcher.PollResult;
import org.jspecify.annotations.Nullable;

/// Sends the instances of a service to a client whenever they change.
///
/// Its lock guards the watch.
final class ServiceSubscription {
    /// @param clusters as [ServiceReader#read] takes them
    record Key(ServiceId service, String clusters) {}

    private final ProtocolContext context;
    private final ServiceReader reader;
    private final Key key;
    private final ChangeNotifier notifier;
    private @Nullable WatchSubscription watch;
    private boolean isOver;

    ServiceSubscription(ProtocolContext context, ServiceReader reader, Connection connection, Key key) {
        this.context = context;
        this.reader = reader;
        this.key = key;
        this.notifier = new ChangeNotifier(connection, context.watchExecutor(), this::request);
    }

    private ServerRequest request() {
        var request =
                NotifySubscriberRequest.buildNotifySubscriberRequest(reader.read(key.service, key.clusters, false));
        request.setNamespace(key.service.namespace());
        request.setGroupName(key.service.group());
        request.setServiceName(key.service.name());
        return request;
    }

    /// Follows the service from now on, and sends its instances: a client that subscribes once more
    /// on a new connection ignores the response.
    synchronized void follow() {
        if (isOver) {
            return;
        }
        var store = context.member().store();
        watch = context.watch(
                store.watches(RegistryModule.NUMBER),
                InstanceChange.range(key.service.registryName()),
                store.keys(RegistryModule.NUMBER).revision() + 1,
                this::changed);
        notifier.changed();
    }

    private void changed(PollResult events) {
        if (events instanceof PollResult.Compacted) {
            closeWatch();
            follow();
        } else {
            notifier.changed();
        }
    }

    private synchronized void closeWatch() {
        if (watch != null) {
            watch.close();
        }
    }

    synchronized void end() {
        isOver = true;
        closeWatch();
    }
}
