package io.althing.feature.config.service.nativeapi;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.ClientConfig;
import io.althing.api.v1.ConfigSource;
import io.althing.api.v1.WatchConfigRequest;
import io.althing.api.v1.WatchConfigResponse;
import io.althing.api.v1.WatchedConfig;
import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.service.ConfigUse;
import io.althing.feature.config.service.SentReleases;
import io.althing.feature.config.state.ConfigRefusal;
import io.althing.feature.config.state.EffectiveConfig;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.OpenUse;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.read.Subscription;
import io.althing.platform.scope.ScopeMemory;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves one `Configs.Watch` stream: it sends the client each watched configuration that differs
/// from the one that the client has. It reads one configuration at a time, and only when the stream
/// is ready. So nothing is buffered for a slow client, which receives the latest state when it
/// reads again.
final class ConfigWatch implements StreamObserver<WatchConfigRequest> {
    @Limit(of = "namespaces in one watch", per = Limit.Per.REQUEST)
    private static final int NAMESPACES_MAX = 100;

    private final ConfigAccess access;
    private final CommonResponses common;
    private final Caller caller;
    private final ServerCallStreamObserver<WatchConfigResponse> out;
    private final Consumer<ConfigWatch> onEnd;

    // This object's lock guards all fields below.
    @GuardedBy("this")
    private final Map<NamespaceId, Watched> all = new LinkedHashMap<>();

    @GuardedBy("this")
    private ConfigClient client = ConfigClient.NONE;

    @GuardedBy("this")
    private boolean isDescribed;

    @GuardedBy("this")
    private boolean isListed;

    @GuardedBy("this")
    private boolean isReading;

    @GuardedBy("this")
    private boolean isIdle;

    @GuardedBy("this")
    private boolean isOver;

    private final RequestActivity activity = UsageInterceptor.currentActivity();
    private final ScopeMemory memory = ScopeMemory.current();

    /// A watched namespace, with the version and the revision that the client has.
    private static final class Watched {
        /// The estimated memory of a subscription, not counting the client's texts.
        private static final int SUBSCRIPTION_BYTES = 1_024;

        final NamespaceId id;
        final long sizeBytes;
        String version;
        long revision;

        /// Whether the client already knows a state of this namespace, even if only that it has no
        /// file.
        boolean isKnown;

        boolean isDue = true;

        /// The release that the client has; null if there is no file, or if it is not read yet.
        @Nullable
        ConfigSource release;

        @Nullable
        Subscription subscription;

        /// The namespace and those that it has inherited from, as the views of who uses what see them.
        final Map<String, OpenUse> uses = new HashMap<>(2);

        Watched(NamespaceId id, WatchedConfig client) {
            this.id = id;
            this.sizeBytes = SUBSCRIPTION_BYTES + 2L * client.getSerializedSize();
            this.version = client.getKnownVersion();
            this.revision = client.getKnownRevision();
            this.isKnown = revision > 0;
        }

        void close() {
            uses.values().forEach(OpenUse::close);
            if (subscription != null) {
                subscription.close();
            }
        }
    }

    ConfigWatch(
            ConfigAccess access,
            CommonResponses common,
            Caller caller,
            ServerCallStreamObserver<WatchConfigResponse> out,
            Consumer<ConfigWatch> onEnd) {
        this.access = access;
        this.common = common;
        this.caller = caller;
        this.out = out;
        this.onEnd = onEnd;
        out.setOnCancelHandler(this::end);
        // Clean up on close too, because an interceptor ends the call when this member loses its leader.
        out.setOnCloseHandler(this::end);
        out.setOnReadyHandler(this::readNext);
    }

    @Override
    public void onNext(WatchConfigRequest request) {
        try {
            accept(request);
        } catch (IllegalArgumentException e) {
            fail(RequestErrors.of(e));
        }
        readNext();
    }

    private synchronized void accept(WatchConfigRequest request) {
        if (isOver) {
            return;
        }
        if (!isDescribed) {
            client = ConfigMessages.client(request.getClient(), caller);
            isDescribed = true;
            isListed = !request.getReportsItself() && !client.id().isEmpty();
        }
        request.getRemoveList().forEach(each -> remove(ConfigMessages.namespace(each)));
        for (WatchedConfig each : request.getAddList()) {
            var id = ConfigMessages.namespace(each.getNamespace());
            remove(id);
            if (all.size() >= NAMESPACES_MAX) {
                throw new IllegalArgumentException(
                        "a call can watch " + NAMESPACES_MAX + " namespaces: watch the others with another call");
            }
            var watched = new Watched(id, each);
            memory.hold(watched.sizeBytes);
            all.put(id, watched);
        }
    }

    @GuardedBy("this")
    private void remove(NamespaceId id) {
        var removed = all.remove(id);
        if (removed != null) {
            removed.close();
            memory.hold(-removed.sizeBytes);
        }
    }

    private void changed(Watched watched, ConfigClient described, long revision) {
        WatchConfigResponse response = common.get(watched.id, described, revision);
        synchronized (this) {
            if (revision <= watched.revision) {
                return;
            }
            watched.revision = revision;
            // A read that found no file has no revision, and may have seen a later state than this response.
            boolean hasFile = !watched.version.isEmpty();
            if (response != null && hasFile && !isReading && out.isReady() && watched.equals(all.get(watched.id))) {
                watched.release = response.getConfigs(0).getSources(0);
                send(watched, response.getConfigs(0).getVersion(), () -> response);
                return;
            }
            watched.isDue = true;
        }
        readNext();
    }

    private synchronized void readNext() {
        if (isOver || isReading || !out.isReady()) {
            return;
        }
        var next = all.values().stream().filter(each -> each.isDue).findFirst().orElse(null);
        if (next != null) {
            isReading = true;
            next.isDue = false;
            var read = next.subscription == null
                    ? access.read(caller, next.id, client, next.revision)
                    : access.readChanged(caller, next.id, client);
            Background.logFailure(read.whenComplete((config, failure) -> received(next, config, failure)));
        }
    }

    private void received(Watched watched, @Nullable EffectiveConfig config, @Nullable Throwable failure) {
        if (failure != null && !RequestErrors.hasReason(failure, ConfigRefusal.NO_SUCH_RELEASE)) {
            fail(RequestErrors.of(failure));
            return;
        }
        try {
            synchronized (this) {
                isReading = false;
                // The client may have stopped watching this namespace in the meantime.
                if (!isOver && watched.equals(all.get(watched.id))) {
                    send(watched, config);
                }
            }
        } catch (IllegalArgumentException e) {
            // The file is too long once the inherited items are added.
            fail(RequestErrors.of(e));
        }
        readNext();
    }

    /// Subscribes to the namespace after its first read, and sends the configuration unless the
    /// client already has this version.
    ///
    /// @param config the configuration; null if the namespace has no file
    @GuardedBy("this")
    private void send(Watched watched, @Nullable EffectiveConfig config) {
        if (watched.subscription == null) {
            // Do not keep the client's revision: a cluster that was restored from a backup may be behind it.
            watched.revision = config == null ? 0 : config.revision();
            ConfigClient described = client;
            reportFollowing(watched, watched.id.path());
            if (config != null) {
                // A client that resumes with the current version gets no response, but follows the sources too.
                config.sourcePaths().forEach(path -> reportFollowing(watched, path));
            }
            watched.subscription = access.subscribe(
                    caller,
                    watched.id,
                    client,
                    watched.revision,
                    revision -> changed(watched, described, revision),
                    this::fail);
        } else if (config != null) {
            // The read may have seen later changes than the reported one. Their responses must not follow it.
            watched.revision = Math.max(watched.revision, config.revision());
        }
        watched.release = config == null
                ? null
                : ConfigSource.newBuilder()
                        .setNamespace(ConfigMessages.message(config.release().namespace()))
                        .setRelease(config.release().revision())
                        .build();
        send(
                watched,
                config == null ? "" : config.version(),
                () -> WatchConfigResponse.newBuilder()
                        .addConfigs(
                                config == null
                                        ? ClientConfig.newBuilder()
                                                .setNamespace(ConfigMessages.message(watched.id))
                                                .setRevision(watched.revision)
                                                .build()
                                        : ConfigMessages.message(watched.id, config))
                        .build());
    }

    @GuardedBy("this")
    private void send(Watched watched, String version, Supplier<WatchConfigResponse> response) {
        if (isOver || watched.isKnown && version.equals(watched.version)) {
            return;
        }
        watched.isKnown = true;
        watched.version = version;
        isIdle = false;
        WatchConfigResponse sent = response.get();
        Set<String> paths = ConfigUse.pathsOf(sent.getConfigs(0));
        watched.uses.entrySet().removeIf(each -> {
            boolean isGone = !paths.contains(each.getKey());
            if (isGone) {
                each.getValue().close();
            }
            return isGone;
        });
        for (String path : paths) {
            activity.read(NameKind.CONFIG, path);
            reportFollowing(watched, path);
        }
        out.onNext(sent);
    }

    private void reportFollowing(Watched watched, String path) {
        watched.uses.computeIfAbsent(
                path, _ -> activity.open(UseType.FOLLOW, NameKind.CONFIG, Bytes.utf8(path), false));
    }

    /// Lists the client among the clients of each watched namespace.
    synchronized void recordReleases(SentReleases sent) {
        for (Watched each : all.values()) {
            if (isListed && each.release != null) {
                sent.add(client, ConfigMessages.namespace(each.release.getNamespace()), each.release.getRelease());
            }
        }
    }

    /// Sends an empty response as a heartbeat, if nothing was sent since the previous call of this
    /// method.
    synchronized void sendProgress() {
        if (isIdle && !isOver && out.isReady()) {
            out.onNext(WatchConfigResponse.getDefaultInstance());
        }
        isIdle = true;
    }

    @Override
    public void onError(Throwable cause) {
        end();
    }

    @Override
    public void onCompleted() {
        if (end()) {
            out.onCompleted();
        }
    }

    void fail(Throwable cause) {
        if (end()) {
            out.onError(cause);
        }
    }

    private boolean end() {
        synchronized (this) {
            if (isOver) {
                return false;
            }
            isOver = true;
            all.values().forEach(Watched::close);
            all.clear();
        }
        onEnd.accept(this);
        return true;
    }
}
