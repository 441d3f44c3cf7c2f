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
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.ReconnectingStream;
import io.althing.client.rpc.RetryMode;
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

/// The configuration of one namespace, kept up to date by the cluster. Reading it costs no request.
///
/// **It keeps what works.** If a release cannot be parsed, and if the file is removed, the last
/// accepted value stays. The cluster is told, so that operators see it and a canary is halted.
///
/// All methods are thread-safe.
///
/// @param <T> type of the value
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

    /// Parses, calls listeners and writes files, one after the other.
    private final SequentialExecutor worker;

    private record Current<T>(ClientConfig wire, ConfigFile file, T value) {}

    // Only the worker writes the next three fields.
    private volatile @Nullable Current<T> current;
    private volatile @Nullable Exception refusal;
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

    /// Returns the value. Before the first response has arrived, this waits for it, at most for the
    /// timeout of a request.
    ///
    /// @throws NotFoundException if there never was a file
    /// @throws RefusedException if there is no acceptable one; the cause is the exception of the
    ///     parser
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
        Exception why = refusal;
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

    /// Returns the release of the value; 0 if there is none.
    public long release() {
        Current<T> now = current;
        return now == null || now.wire().getSourcesCount() == 0
                ? 0
                : now.wire().getSources(0).getRelease();
    }

    /// Whether the program runs on the file of its last run, because the cluster has not responded.
    public boolean isFromSnapshot() {
        return isFromSnapshot;
    }

    /// Calls a listener with the value, now if there is one and after each change. Calls come one
    /// at a time. If a listener throws an exception, the cluster is told that this instance has a
    /// problem with the release. Returns a task that removes the listener.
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

    /// Tells the cluster that this instance has a problem since it has applied the release. Enough
    /// of these reports halt a canary.
    ///
    /// @param reason for operators, without secrets
    public void reportProblem(String reason) {
        worker.execute(() -> {
            Current<T> now = current;
            if (now != null) {
                report(now.wire(), ConfigStatus.UNHEALTHY, reason);
            }
        });
    }

    /// Ends the subscription. The value stays. If there is a folder for snapshots, the value is saved
    /// before this returns, and nothing is written afterwards.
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
            tellListeners(before);
            if (snapshots != null) {
                snapshots.write(wire);
            }
        } else if (before == null) {
            useSnapshot("the current release cannot be used");
            started.complete(this);
        }
    }

    /// Makes a file the current one if it can be parsed.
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
        } catch (Exception e) {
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
        Exception before = refusal;
        if (saved != null && accept(saved.config())) {
            refusal = before;
            isFromSnapshot = true;
            LOG.log(
                    System.Logger.Level.WARNING,
                    why + ": the configuration " + name + " is the one that was saved at " + saved.savedAt());
            started.complete(this);
            tellListeners(null);
        }
    }

    private void tellListeners(@Nullable Current<T> before) {
        Current<T> now = current;
        if (now != null && (before == null || !before.file().equals(now.file()))) {
            T old = before == null ? null : before.value();
            ConfigChange<T> change = new ConfigChange<>(old, now.value(), difference(before, now), release());
            listeners.forEach(each -> call(each, change));
        }
    }

    private SortedMap<String, ConfigChange.Item> difference(@Nullable Current<T> before, Current<T> now) {
        return ItemChanges.between(before == null ? Map.of() : items(before.file()), items(now.file()));
    }

    /// The program's parser may accept a file that is malformed by the rules of its format.
    private Map<String, String> items(ConfigFile file) {
        try {
            return file.hasItems() ? file.items() : Map.of();
        } catch (IllegalArgumentException e) {
            LOG.log(System.Logger.Level.WARNING, "listeners of " + name + " see a file without items", e);
            return Map.of();
        }
    }

    private void call(Consumer<ConfigChange<T>> listener, ConfigChange<T> change) {
        try {
            listener.accept(change);
        } catch (RuntimeException e) {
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

        /// Permissions can be granted later, so the stream is opened again.
        @Override
        public void refused(AlthingException why) {
            if (!started.completeExceptionally(why) && !isRefused) {
                LOG.log(System.Logger.Level.ERROR, "the cluster refuses to send changes of " + name, why);
            }
            isRefused = true;
        }

        /// Members refuse streams while there is no leader, but respond to a single request.
        @Override
        public void interrupted(AlthingException why) {
            if (started.isDone()) {
                return;
            }
            GetConfigRequest request = GetConfigRequest.newBuilder()
                    .setNamespace(name.toWire())
                    .setClient(options.toWire())
                    .build();
            rpc.ask(ConfigsGrpc.getGetMethod(), request, RetryMode.READ, config -> config)
                    .directly((config, failure) -> worker.execute(() -> {
                        if (config != null && received.getRevision() == 0 && !started.isDone()) {
                            apply(config);
                        }
                    }));
        }
    }
}
