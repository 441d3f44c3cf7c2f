package io.althing.client.config;

import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.GetConfigRequest;
import io.althing.client.lease.Leases;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Reads configuration, and follows its changes.
///
/// ```java
/// record Limits(int perSecond, Duration timeout) {}
///
/// ConfigName name = ConfigName.of("orders", "limits");
/// ConfigView<Limits> limits =
///         althing.configs().subscribe(name, ConfigParser.record(Limits.class));
/// limits.get().perSecond();
/// limits.onChange(change -> pool.resize(change.now().perSecond()));
/// ```
public final class Configs implements AutoCloseable {
    private final Rpc rpc;
    private final ConfigReports reports;
    private final Set<ConfigView<?>> views = ConcurrentHashMap.newKeySet();

    public Configs(Rpc rpc, Leases leases) {
        this.rpc = rpc;
        this.reports = new ConfigReports(rpc, leases);
    }

    /// Subscribes with [ConfigOptions#defaults()].
    public <T> ConfigView<T> subscribe(ConfigName name, ConfigParser<T> parser) {
        return subscribe(name, parser, ConfigOptions.defaults());
    }

    /// Keeps a configuration up to date in this process until the view is closed. Returns at once.
    /// One view per namespace is enough for a program.
    public <T> ConfigView<T> subscribe(ConfigName name, ConfigParser<T> parser, ConfigOptions options) {
        ConfigView<T> view = new ConfigView<>(rpc, name, parser, options, reports, views::remove);
        views.add(view);
        return view.start();
    }

    /// Reads a file once, including inherited items and ignoring canaries.
    ///
    /// Fails with [io.althing.client.error.NotFoundException] if the namespace has no file.
    public Answer<ConfigFile> read(ConfigName name) {
        GetConfigRequest request =
                GetConfigRequest.newBuilder().setNamespace(name.toWire()).build();
        return rpc.read(ConfigsGrpc.getGetMethod(), request, config -> ConfigFile.of(config.getFile()));
    }

    /// Ends the subscriptions of this client.
    @Override
    public void close() {
        views.forEach(ConfigView::close);
        reports.close();
    }
}
