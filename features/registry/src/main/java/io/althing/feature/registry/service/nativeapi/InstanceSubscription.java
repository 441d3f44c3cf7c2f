package io.althing.feature.registry.service.nativeapi;

import io.althing.api.v1.SubscribeRequest;
import io.althing.api.v1.SubscribeResponse;
import io.althing.feature.registry.state.InstanceChange;
import io.althing.feature.registry.state.RegistryResponse.Reason;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.RequestLimits;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.platform.Datacenters;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.read.ChangeFeed;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.read.Subscription;
import io.althing.platform.scope.ScopeMemory;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.watch.KeyEvent;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Serves one `Subscribe` stream: it sends the instances of a service, and then their changes.
/// While the client does not read, only the latest change of each instance is kept for it.
final class InstanceSubscription implements StreamObserver<SubscribeRequest>, ChangeFeed.Listener {
    /// The estimated memory overhead of one buffered change.
    private static final long EVENT_BYTES = 256;

    private final ProtocolContext context;
    private final InstanceMessages messages;
    private final Subscribers subscribers;
    private final Caller caller;
    private final ServerCallStreamObserver<SubscribeResponse> out;

    /// The changes that have not been sent yet, at most one for each instance.
    private final Map<Bytes, KeyEvent> changes = new LinkedHashMap<>();

    private volatile String service = "";
    private volatile RegistryLocation registry = RegistryLocation.LOCAL;
    private volatile long confirmedRevision;
    private @Nullable Subscription watch;
    private final RequestActivity activity = UsageInterceptor.currentActivity();
    private final ScopeMemory memory = ScopeMemory.current();
    private long changesBytes;
    private long sentRevision;
    /// The last known state of the data centre, if [#registry] is a copy.
    private volatile Datacenter source = Datacenter.unknown("");

    private boolean isListDue;
    private boolean isListing;
    private boolean isIdle;
    private boolean isOver;

    InstanceSubscription(
            ProtocolContext context,
            InstanceMessages messages,
            Subscribers subscribers,
            Caller caller,
            ServerCallStreamObserver<SubscribeResponse> out) {
        this.context = context;
        this.messages = messages;
        this.subscribers = subscribers;
        this.caller = caller;
        this.out = out;
        out.setOnCancelHandler(() -> end(true));
        // Clean up on close too, because an interceptor ends the call when this member loses its leader.
        out.setOnCloseHandler(() -> end(true));
        out.setOnReadyHandler(this::send);
    }

    /// Returns the key under which [Subscribers] groups this subscription. For a local service, it
    /// is the service's name. A subscription to another data centre has a different key, so that it
    /// does not delay a local drain.
    String group() {
        return registry.isCopy() ? service + '\0' + registry.datacenter() : service;
    }

    /// Returns the highest revision that the client has confirmed. The client uses the state of
    /// this revision or a later one.
    long confirmedRevision() {
        return confirmedRevision;
    }

    @Override
    public void onNext(SubscribeRequest request) {
        if (!service.isEmpty()) {
            confirmedRevision = Math.max(confirmedRevision, request.getConfirmedRevision());
            subscribers.confirmed(group());
            return;
        }
        if (!RequestLimits.isName(request.getService())) {
            fail(Reason.INVALID.because("the first request of a subscription must name a service, with 1 to 512"
                    + " characters and no control characters"));
            return;
        }
        String datacenter = request.getDatacenter().toLowerCase(Locale.ROOT);
        if (!datacenter.matches("[a-z0-9_-]{0,63}")) {
            fail(Reason.INVALID.because("'" + datacenter + "' is not the name of a data centre"));
            return;
        }
        // A data centre that has not been copied yet has no instances. They are sent when they arrive.
        registry = datacenter.isEmpty()
                        || datacenter.equals(Datacenters.of(context).local())
                ? RegistryLocation.LOCAL
                : RegistryLocation.copyOf(datacenter);

        service = request.getService();
        // Register before reading the instances, so that no drain is confirmed without this subscriber.
        subscribers.add(this);
        var permission = permission();
        access().read(caller, permission, consistencyOf(registry), keys -> first(keys, request))
                .thenAccept(first -> {
                    activity.open(UseType.FOLLOW, NameKind.SERVICE, Bytes.utf8(service), false);
                    start(first, permission);
                })
                .exceptionally(this::failed);
    }

    private ReadPermission permission() {
        return ReadPermission.of(RegistryView.serviceName(service));
    }

    private @Nullable Void failed(Throwable cause) {
        fail(cause);
        return null;
    }

    /// Returns the consistency for reading a registry. A copy of another data centre lags behind
    /// anyway, so it is read locally, which also works without a leader.
    static Consistency consistencyOf(RegistryLocation location) {
        return location.isCopy() ? Consistency.SERIALIZABLE : Consistency.LINEARIZABLE;
    }

    private StateAccess<?> access() {
        return context.access(registry.stateMachine());
    }

    private SubscribeResponse first(KeyspaceView keys, SubscribeRequest request) {
        long cluster = context.member().status().clusterId();
        long known = request.getKnownRevision();
        // A cluster that was restored from a backup may be behind the client's revision.
        boolean isKnown = known > 0 && known <= keys.revision() && request.getKnownCluster() == cluster;
        return (isKnown ? response().setRevision(known) : list(keys))
                .setCluster(cluster)
                .build();
    }

    private SubscribeResponse.Builder list(KeyspaceView keys) {
        if (registry.isCopy()) {
            source = registry.source(context.member().store());
        }
        var response = response().setComplete(true).setRevision(keys.revision());
        registry.view(keys).instances(service).forEach(each -> response.addInstances(messages.message(each)));
        return response;
    }

    private synchronized void start(SubscribeResponse first, ReadPermission permission) {
        if (!isOver) {
            sentRevision = first.getRevision();
            out.onNext(first);
            KeyRange range = registry.range(InstanceChange.range(service));
            watch = access().follow(caller, permission, range, sentRevision + 1, this, this::fail);
        }
    }

    @Override
    public synchronized void changed(List<KeyEvent> events) {
        long addedBytes = 0;
        for (KeyEvent event : events) {
            // Skip changes that the list already contains: it may be newer than the watch.
            if (event.pair().modRevision() > sentRevision) {
                addedBytes +=
                        sizeBytes(event) - sizeBytes(changes.put(event.pair().key(), event));
            }
        }
        send();
        if (!changes.isEmpty()) {
            changesBytes += addedBytes;
            memory.hold(addedBytes);
        }
    }

    private static long sizeBytes(@Nullable KeyEvent event) {
        if (event == null) {
            return 0;
        }
        long previousBytes =
                event.previous() == null ? 0 : event.previous().value().length();
        return EVENT_BYTES + event.pair().key().length() + event.pair().value().length() + previousBytes;
    }

    @Override
    public synchronized long restart() {
        long revision = access().readNow(KeyspaceView::revision);
        isListDue = true;
        send();
        return revision;
    }

    private synchronized void send() {
        if (isOver || isListing || service.isEmpty() || !out.isReady()) {
            return;
        }
        if (isListDue) {
            isListDue = false;
            isListing = true;
            access().read(caller, permission(), Consistency.SERIALIZABLE, this::list)
                    .thenAccept(this::sendList)
                    .exceptionally(this::failed);
        } else if (!changes.isEmpty()) {
            sendChanges();
        }
    }

    /// Sends the complete list, and then the changes that arrived during the read and are newer
    /// than the list.
    private synchronized void sendList(SubscribeResponse.Builder list) {
        isListing = false;
        if (!isOver) {
            sentRevision = list.getRevision();
            changes.values().removeIf(event -> event.pair().modRevision() <= sentRevision);
            if (changes.isEmpty()) {
                forgetChanges();
            }
            isIdle = false;
            out.onNext(list.build());
            send();
        }
    }

    private void forgetChanges() {
        changes.clear();
        memory.hold(-changesBytes);
        changesBytes = 0;
    }

    private void sendChanges() {
        var response = response();
        for (KeyEvent event : changes.values()) {
            InstanceChange change = InstanceChange.of(registry.event(event));
            sentRevision = Math.max(sentRevision, change.revision());
            if (change.instance() == null) {
                response.addRemoved(InstanceMessages.message(change.id()));
            } else {
                response.addInstances(
                        messages.message(change.instance(), event.pair().createRevision()));
            }
        }
        isIdle = false;
        forgetChanges();
        out.onNext(response.setRevision(sentRevision).build());
    }

    private SubscribeResponse.Builder response() {
        return SubscribeResponse.newBuilder().setStaleMillis(registry.isCopy() ? ageOfCopyMillis() : 0);
    }

    /// Returns the age of the copy that is subscribed to. If the latest confirmation of the copy is
    /// not cached, this response uses the previous one, which can only overstate the age.
    private long ageOfCopyMillis() {
        Background.logFailure(context.cacheFirstReads()
                .read(caller, () -> registry.source(context.member().store()))
                .thenAccept(latest -> source = latest));
        return source.ageMillis(context.member().clusterClock().millis());
    }

    /// Sends the current revision again if nothing was sent since the previous call of this method.
    /// This tells the client that its list is still current.
    synchronized void sendProgress() {
        if (isIdle && !isOver && !isListing && sentRevision > 0 && out.isReady()) {
            out.onNext(response().setRevision(sentRevision).build());
        }
        isIdle = true;
    }

    @Override
    public void onError(Throwable cause) {
        end(true);
    }

    /// Ends the subscription normally: the client no longer uses the list.
    @Override
    public void onCompleted() {
        if (end(false)) {
            out.onCompleted();
        }
    }

    /// Ends the call with an error.
    private void fail(Throwable cause) {
        if (end(true)) {
            out.onError(RequestErrors.of(cause));
        }
    }

    /// Ends the subscription, and returns false if it had already ended.
    ///
    /// @param isLost whether the client may still be using the list
    private boolean end(boolean isLost) {
        synchronized (this) {
            if (isOver) {
                return false;
            }
            isOver = true;
            if (watch != null) {
                watch.close();
            }
        }
        subscribers.remove(this, isLost);
        return true;
    }
}
