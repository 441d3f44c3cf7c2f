package io.althing.feature.registry.service.nativeapi;

import io.althing.api.v1.ServiceSubscriber;
import io.althing.api.v1.SubscribeRequest;
import io.althing.api.v1.SubscribeResponse;
import io.althing.feature.registry.state.InstanceChange;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.node.Member;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.waiting.CallbackExecutor;
import io.althing.platform.waiting.WatchSubscription;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One subscription: sends the instances of a service, then what changes. A client that does not read
/// for a while gets the last change of each instance when it reads again.
final class InstanceSubscription implements StreamObserver<SubscribeRequest> {
    private final Member member;
    private final String localDatacenter;
    private final CallbackExecutor executor;
    private final InstanceMessages messages;
    private final Subscribers subscribers;
    private final Caller caller;
    private final ServerCallStreamObserver<SubscribeResponse> out;

    /// Not sent yet, at most one per instance.
    private final Map<Bytes, KeyEvent> changes = new LinkedHashMap<>();

    private volatile String service = "";
    private volatile RegistryLocation registry = RegistryLocation.LOCAL;
    private volatile long confirmedRevision;
    private @Nullable WatchSubscription watch;
    private long sentRevision;
    private boolean isListDue;
    private boolean isIdle;
    private boolean isOver;

    /// @param localDatacenter the name of this cluster's data centre
    InstanceSubscription(
            Member member,
            String localDatacenter,
            CallbackExecutor executor,
            InstanceMessages messages,
            Subscribers subscribers,
            Caller caller,
            ServerCallStreamObserver<SubscribeResponse> out) {
        this.member = member;
        this.localDatacenter = localDatacenter;
        this.executor = executor;
        this.messages = messages;
        this.subscribers = subscribers;
        this.caller = caller;
        this.out = out;
        out.setOnCancelHandler(() -> end(true));
        // An interceptor can end the call, too: when this member has lost its leader.
        out.setOnCloseHandler(() -> end(true));
        out.setOnReadyHandler(this::send);
    }

    /// Equal for subscriptions that wait for the same confirmations. Only those of this data centre
    /// delay a drain here.
    String group() {
        return registry.isCopy() ? service + '\0' + registry.datacenter() : service;
    }

    ServiceSubscriber describe() {
        var message = ServiceSubscriber.newBuilder().setService(service);
        String user = caller.user();
        if (user != null) {
            message.setUser(user);
        }
        RequestOrigin origin = caller.origin();
        if (origin != null) {
            message.setClient(origin.address()).setSinceMillis(origin.atMillis());
        }
        return message.build();
    }

    /// The client uses the state of this revision, or a later one.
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
        if (request.getService().isEmpty()) {
            fail(RegistryErrors.invalid("the first request of a subscription names a service"));
            return;
        }
        String datacenter = request.getDatacenter().toLowerCase(Locale.ROOT);
        if (!datacenter.matches("[a-z0-9_-]{0,63}")) {
            fail(RegistryErrors.invalid("'" + datacenter + "' is not the name of a data centre"));
            return;
        }
        // One that was not copied yet has no instances. They follow once they are here.
        RegistryLocation location = datacenter.isEmpty() || datacenter.equals(localDatacenter)
                ? RegistryLocation.LOCAL
                : RegistryLocation.copyOf(datacenter);
        registry = location;
        service = request.getService();
        // Before it reads the instances: from now on it delays the confirmation that one is draining.
        subscribers.add(this);
        Consumer<StoreView> begin = store -> {
            KeyRange name = KeyRange.single(RegistryView.serviceName(service));
            GrpcErrors.throwIfFailed(store.authorizer().checkRead(caller, name));
            try {
                // Not on the thread that applies entries: after a restart, thousands of clients get lists.
                executor.executor().execute(() -> start(store, request));
            } catch (RejectedExecutionException _) {
                throw GrpcErrors.serverStopped();
            }
        };
        if (location.isCopy()) {
            // It is old anyway, and can be read without a leader.
            UnaryResponses.checked(new Failures(), () -> begin.accept(member.store()));
        } else {
            UnaryResponses.whenLinearizable(member, new Failures(), begin);
        }
    }

    private synchronized void start(StoreView store, SubscribeRequest request) {
        if (isOver) {
            return;
        }
        long cluster = member.status().clusterId();
        long known = request.getKnownRevision();
        // A cluster that was restored from a backup may not have reached the revision again.
        isListDue =
                known <= 0 || known > store.keys(registry.module()).revision() || request.getKnownCluster() != cluster;
        var first = response().setCluster(cluster);
        if (isListDue) {
            addList(first);
        } else {
            sentRevision = known;
        }
        out.onNext(first.setRevision(sentRevision).build());
        follow(sentRevision + 1);
    }

    private void addList(SubscribeResponse.Builder response) {
        var keys = member.store().keys(registry.module());
        sentRevision = keys.revision();
        isListDue = false;
        response.setComplete(true);
        registry.view(keys).instances(service).forEach(each -> response.addInstances(messages.message(each)));
    }

    private void follow(long from) {
        watch = new WatchSubscription(
                member.store().watches(registry.module()),
                executor,
                registry.range(InstanceChange.range(service)),
                from,
                true,
                this::onEvents);
    }

    private synchronized void onEvents(PollResult result) {
        if (isOver) {
            return;
        }
        if (result instanceof PollResult.Events events) {
            for (KeyEvent event : events.keyEvents()) {
                // The list may be newer than the watch.
                if (event.pair().modRevision() > sentRevision) {
                    changes.put(event.pair().key(), event);
                }
            }
        } else {
            isListDue = true;
            if (watch != null) {
                watch.close();
            }
            follow(member.store().keys(registry.module()).revision() + 1);
        }
        send();
    }

    private synchronized void send() {
        if (isOver || service.isEmpty() || !out.isReady()) {
            return;
        }
        var response = response();
        if (isListDue) {
            addList(response);
        } else if (changes.isEmpty()) {
            return;
        } else {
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
        }
        isIdle = false;
        changes.clear();
        out.onNext(response.setRevision(sentRevision).build());
    }

    private SubscribeResponse.Builder response() {
        return SubscribeResponse.newBuilder()
                .setStaleMillis(registry.ageMillis(member.store(), System.currentTimeMillis()));
    }

    /// Repeats the revision if nothing was sent since the last call, so that the client knows that its
    /// list is current.
    synchronized void sendProgress() {
        if (isIdle && !isOver && sentRevision > 0 && out.isReady()) {
            out.onNext(response().setRevision(sentRevision).build());
        }
        isIdle = true;
    }

    @Override
    public void onError(Throwable cause) {
        end(true);
    }

    /// The client needs the list no more.
    @Override
    public void onCompleted() {
        if (end(false)) {
            out.onCompleted();
        }
    }

    /// Ends the call with an error.
    void fail(Throwable cause) {
        if (end(true)) {
            out.onError(cause);
        }
    }

    /// @param isLost whether the client may still use the list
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

    /// Takes the error of the first read.
    private final class Failures implements StreamObserver<SubscribeResponse> {
        @Override
        public void onNext(SubscribeResponse response) {
            out.onNext(response);
        }

        @Override
        public void onError(Throwable cause) {
            fail(cause);
        }

        @Override
        public void onCompleted() {
            out.onCompleted();
        }
    }
}
