package io.althing.client.config;

import io.althing.api.v1.ClientConfig;
import io.althing.api.v1.ConfigStatus;
import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.GetConfigRequest;
import io.althing.api.v1.ReportConfigRequest;
import io.althing.api.v1.ReportedRelease;
import io.althing.api.v1.WatchConfigRequest;
import io.althing.api.v1.WatchConfigResponse;
import io.althing.api.v1.WatchedConfig;
import io.althing.client.error.AlthingException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnavailableException;
import io.althing.client.log.UserCode;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.ReconnectingStream;
import io.althing.client.rpc.Rpc;
import io.althing.client.rpc.SequentialExecutor;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A local copy of one namespace's configuration, which the cluster keeps up to date. Reading it
/// sends no request.
///
/// **The view keeps the last good value** if a release cannot be parsed or the file is removed. A
/// release that cannot be parsed is reported to the cluster, where operators see the failure and it
/// can halt a canary.
///
/// All methods are thread-safe.
///
/// @param <T> the type of the parsed value
public final class ConfigView<T> implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ConfigView.class.getName());
    private static final int REASON_LENGTH_MAX = 500;

    private final Rpc rpc;
    private final ConfigName name;
    private final ConfigParser<T> parser;
    private final ConfigOptions options;
    private final ConfigReports reports;
    private final Consumer<ConfigView<?>> onClose;
    private final @Nullable SnapshotStore snapshots;
    private final ReconnectingStream<WatchConfigRequest, WatchConfigResponse> stream;
    private final CompletableFuture<ConfigView<T>> started = new CompletableFuture<>();
    private final Set<Consumer<ConfigChange<T>>> listeners = ConcurrentHashMap.newKeySet();

    /// Runs the parser, the listeners and the snapshot writes, one at a time.
    private final SequentialExecutor worker;

    private record Current<T>(ClientConfig wire, ConfigFile file, T value) {}

    // Only the worker writes the next three fields.
    private volatile @Nullable Current<T> current;
    private volatile @Nullable Throwable refusal;
    private volatile boolean isFromSnapshot;

    /// The last response of the cluster, accepted or not.
    private volatile ClientConfig received = ClientConfig.getDefaultInstance();

    ConfigView(
            Rpc rpc,
            ConfigName name,
            ConfigParser<T> parser,
            ConfigOptions options,
            ConfigReports reports,
            Consumer<ConfigView<?>> onClose) {
        this.rpc = rpc;
        this.name = name;
        this.parser = parser;
        this.options = options;
        this.reports = reports;
        this.onClose = onClose;
        this.worker = new SequentialExecutor(rpc.callbacks());
        this.stream = new ReconnectingStream<>(rpc, ConfigsGrpc.getWatchMethod(), new Responses());
        Path folder = options.snapshots();
        this.snapshots = folder == null ? null : new SnapshotStore(folder, name, options.snapshotSecret());
    }

    ConfigView<T> start() {
        stream.start();
        if (snapshots != null) {
            rpc.after(
                    options.snapshotAfter().toNanos(),
                    () -> worker.execute(() -> {
                        if (!started.isDone()) {
                            useSnapshot("the cluster does not respond");
                        }
                    }));
        }
        return this;
    }

    public ConfigName name() {
        return name;
    }

    /// Completes when the cluster has responded, whether or not there is an acceptable file, or
    /// when a snapshot is used instead. Fails if the cluster refuses to send the file, such as with
    /// [io.althing.client.error.AccessDeniedException].
    public Answer<ConfigView<T>> started() {
        return new Answer<>(started, rpc.callbacks());
    }

    /// Returns the current value. Until the cluster's first response arrives, this method blocks
    /// for up to the request timeout.
    ///
    /// @throws NotFoundException if the view has never received a file
    /// @throws RefusedException if the parser has rejected every file so far; the cause is the
    ///     parser's exception
    /// @throws UnavailableException if the cluster cannot be reached and there is no snapshot
    public T get() {
        Current<T> now = current;
        if (now == null) {
            awaitStart();
            now = current;
        }
        if (now != null) {
            return now.value();
        }
        Throwable why = refusal;
        if (why != null) {
            throw new RefusedException("the configuration " + name + " cannot be used: " + why.getMessage(), why);
        }
        throw new NotFoundException("the namespace " + name + " has no release", null);
    }

    private void awaitStart() {
        try {
            started().await(rpc.timeout());
        } catch (TimeoutException e) {
            throw new UnavailableException("the configuration " + name + " is not known: no member has responded", e);
        }
    }

    /// Returns the revision of the release that the current value comes from, or 0 if there is
    /// none.
    public long release() {
        Current<T> now = current;
        return now == null || now.wire().getSourcesCount() == 0
                ? 0
                : now.wire().getSources(0).getRelease();
    }

    /// Returns whether the value comes from the snapshot that an earlier run saved. This happens if
    /// the cluster has not responded, or if the parser rejected its current release.
    public boolean isFromSnapshot() {
        return isFromSnapshot;
    }

    /// Registers a listener. It is called with the current value, if there is one, and then after
    /// each change. Calls never overlap. If the listener throws, the view reports a problem with
    /// the release to the cluster.
    ///
    /// @return an action that unregisters the listener
    public Runnable onChange(Consumer<ConfigChange<T>> listener) {
        worker.execute(() -> {
            listeners.add(listener);
            Current<T> now = current;
            if (now != null) {
                call(listener, new ConfigChange<>(null, now.value(), difference(null, now), release()));
            }
        });
        return () -> worker.execute(() -> listeners.remove(listener));
    }

    /// Reports to the cluster that this instance has had a problem since it applied the current
    /// release. Enough such reports halt a canary.
    ///
    /// @param reason a description for operators, which must not contain secrets
    public void reportProblem(String reason) {
        worker.execute(() -> {
            Current<T> now = current;
            if (now != null) {
                report(now.wire(), ConfigStatus.UNHEALTHY, reason);
            }
        });
    }

    /// Ends the subscription. The value stays. If there is a folder for snapshots, the value is
    /// saved before this returns, and nothing is written afterwards.
    @Override
    public void close() {
        stream.close();
        started.completeExceptionally(new ClientClosedException("the subscription was closed", null));
        onClose.accept(this);
        if (snapshots != null) {
            snapshots.close(() -> {
                Current<T> now = current;
                return now == null ? null : now.wire();
            });
        }
    }

    private void apply(ClientConfig wire) {
        if (!wire.hasFile()) {
            if (current != null) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "the configuration " + name + " was removed: the last value stays in use");
            }
            started.complete(this);
            return;
        }
        Current<T> before = current;
        if (accept(wire)) {
            refusal = null;
            isFromSnapshot = false;
            started.complete(this);
            report(wire, ConfigStatus.APPLIED, "");
            notifyListeners(before);
            if (snapshots != null) {
                snapshots.write(wire);
            }
        } else if (before == null) {
            useSnapshot("the current release cannot be used");
            started.complete(this);
        }
    }

    /// Parses a received file, and makes it the current configuration if the parser accepts it.
    private boolean accept(ClientConfig wire) {
        ConfigFile file = ConfigFile.of(wire.getFile());
        Current<T> before = current;
        try {
            T value = before != null && before.file().equals(file) ? before.value() : parser.parse(file);
            if (value == null) {
                throw new IllegalArgumentException("the parser returned null");
            }
            current = new Current<>(wire, file, value);
            return true;
        } catch (Throwable thrown) {
            Throwable e = UserCode.printable(thrown);
            refusal = e;
            LOG.log(
                    System.Logger.Level.ERROR,
                    "a release of the configuration " + name + " is refused"
                            + (before == null ? "" : ", the last value stays in use"),
                    e);
            report(wire, ConfigStatus.REFUSED, String.valueOf(e.getMessage()));
            return false;
        }
    }

    private void useSnapshot(String why) {
        SnapshotStore.Saved saved = snapshots == null ? null : snapshots.read();
        Throwable before = refusal;
        if (saved != null && accept(saved.config())) {
            refusal = before;
            isFromSnapshot = true;
            LOG.log(
                    System.Logger.Level.WARNING,
                    why + ": the configuration " + name + " is the one that was saved at " + saved.savedAt());
            started.complete(this);
            notifyListeners(null);
        }
    }

    private void notifyListeners(@Nullable Current<T> before) {
        Current<T> now = current;
        if (now != null && (before == null || !before.file().equals(now.file()))) {
            T old = before == null ? null : before.value();
            ConfigChange<T> change = new ConfigChange<>(old, now.value(), difference(before, now), release());
            listeners.forEach(each -> call(each, change));
        }
    }

    /// Returns the items that differ. Both files are parsed only if a listener reads the items.
    private SortedMap<String, ConfigChange.Item> difference(@Nullable Current<T> before, Current<T> now) {
        return new LazySortedMap<>(
                () -> ItemChanges.between(before == null ? Map.of() : items(before.file()), items(now.file())));
    }

    /// Returns the keys and values of a file, or an empty map if the file is malformed. A malformed
    /// file is no error here, because the application's own parser may have accepted it.
    private Map<String, String> items(ConfigFile file) {
        try {
            return file.hasItems() ? file.items() : Map.of();
        } catch (IllegalArgumentException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot parse " + name + " into items, so listeners get no items for this file",
                    e);
            return Map.of();
        }
    }

    private void call(Consumer<ConfigChange<T>> listener, ConfigChange<T> change) {
        try {
            listener.accept(change);
        } catch (Throwable thrown) {
            Throwable e = UserCode.printable(thrown);
            LOG.log(System.Logger.Level.ERROR, "a listener of the configuration " + name + " failed", e);
            reportProblem("a listener failed: " + e);
        }
    }

    private void report(ClientConfig wire, ConfigStatus status, String message) {
        if (wire.getSourcesCount() == 0 || rpc.isClosed()) {
            return;
        }
        reports.report(
                name,
                ReportConfigRequest.newBuilder()
                        .setClient(options.toWire())
                        .addReleases(ReportedRelease.newBuilder()
                                .setSource(wire.getSources(0))
                                .setStatus(status)
                                .setMessage(message.substring(0, Math.min(message.length(), REASON_LENGTH_MAX))))
                        .build());
    }

    private final class Responses implements ReconnectingStream.Receiver<WatchConfigRequest, WatchConfigResponse> {
        private volatile boolean isRefused;

        @Override
        public WatchConfigRequest first() {
            return WatchConfigRequest.newBuilder()
                    .setClient(options.toWire())
                    .setReportsItself(true)
                    .addAdd(WatchedConfig.newBuilder()
                            .setNamespace(name.toWire())
                            .setKnownVersion(received.getVersion())
                            .setKnownRevision(received.getRevision()))
                    .build();
        }

        @Override
        public void received(WatchConfigResponse response) {
            isRefused = false;
            for (ClientConfig each : response.getConfigsList()) {
                received = each;
                worker.execute(() -> apply(each));
            }
        }

        /// Handles a rejected subscription: fails [#started] if the view has not started yet, and
        /// otherwise logs the error. The stream is reopened anyway, because the permission may be
        /// granted later.
        @Override
        public void refused(AlthingException why) {
            if (!started.completeExceptionally(why) && !isRefused) {
                LOG.log(System.Logger.Level.ERROR, "the cluster refuses to send changes of " + name, why);
            }
            isRefused = true;
        }

        /// Falls back to a single read if the view has not started yet. Without a leader, members
        /// reject streams but still answer such a read.
        @Override
        public void interrupted(AlthingException why) {
            if (started.isDone()) {
                return;
            }
            GetConfigRequest request = GetConfigRequest.newBuilder()
                    .setNamespace(name.toWire())
                    .setClient(options.toWire())
                    .build();
            rpc.read(ConfigsGrpc.getGetMethod(), request, config -> config)
                    .directly((config, failure) -> worker.execute(() -> {
                        if (config != null && received.getRevision() == 0 && !started.isDone()) {
                            apply(config);
                        }
                    }));
        }
    }
}
