package io.althing.feature.coordination.service;

import io.althing.api.v1.ResourceState;
import io.althing.feature.coordination.state.CoordinationKeys;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.node.Member;
import io.althing.platform.waiting.CallbackExecutor;
import io.althing.platform.waiting.WatchSubscription;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends the state of a resource, and again each time that its holders change. A client that does
/// not read for a while gets the latest state when it reads again.
final class ResourceObserver {
    private final Member member;
    private final CallbackExecutor executor;
    private final ResourceRequest resource;
    private final Supplier<ResourceState> state;
    private final ServerCallStreamObserver<ResourceState> out;
    private @Nullable WatchSubscription subscription;
    private boolean isDue;
    private boolean isOver;

    ResourceObserver(
            Member member,
            CallbackExecutor executor,
            ResourceRequest resource,
            Supplier<ResourceState> state,
            ServerCallStreamObserver<ResourceState> out) {
        this.member = member;
        this.executor = executor;
        this.resource = resource;
        this.state = state;
        this.out = out;
        out.setOnCancelHandler(this::stop);
        // An interceptor can end the call, too: when this member has lost its leader.
        out.setOnCloseHandler(this::stop);
        out.setOnReadyHandler(this::sendState);
    }

    /// Must be called after the caller's permission was checked. Nothing is sent before.
    synchronized void start() {
        if (isOver) {
            return;
        }
        long from = member.store().keys(CoordinationModule.NUMBER).revision() + 1;
        isDue = true;
        sendState();
        subscription = new WatchSubscription(
                member.store().watches(CoordinationModule.NUMBER),
                executor,
                CoordinationKeys.allHolds(resource),
                from,
                true,
                this::onEvents);
    }

    private synchronized void onEvents(PollResult result) {
        isDue = true;
        sendState();
        if (result instanceof PollResult.Compacted && subscription != null) {
            subscription.close();
            start();
        }
    }

    private synchronized void sendState() {
        if (!isOver && isDue && out.isReady()) {
            isDue = false;
            out.onNext(state.get());
        }
    }

    private synchronized void stop() {
        isOver = true;
        if (subscription != null) {
            subscription.close();
        }
    }
}
