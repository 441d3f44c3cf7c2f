package io.althing.feature.messaging.service;

import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation.StopWaiting;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.node.Member;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.ModuleResponse;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;

/// What one member owes the consumers that are or were connected to it, and [ConsumerUpkeep] does. Any
/// thread.
public final class ConnectedConsumers {
    /// Beyond this, the messages of a request are delivered again only when their delivery expires.
    private static final int GIVE_BACKS_MAX = 100_000;

    record GiveBack(Caller caller, StopWaiting request) {}

    final Member member;

    /// The leases to renew, by id.
    final Map<Long, ConsumerLease> leases = new ConcurrentSkipListMap<>();

    final Queue<GiveBack> giveBacks = new LinkedBlockingQueue<>(GIVE_BACKS_MAX);

    public ConnectedConsumers(Member member) {
        this.member = member;
    }

    /// Returns a lease for a consumer that stays connected to this member. Close it when that ends.
    public ConsumerLease newLease() {
        return new ConsumerLease(this);
    }

    /// Ends a request whose client does not get its messages, and returns them. Repeats this until the cluster
    /// has done it: else the request would keep its messages, or take the next ones.
    ///
    /// @return the outcome of the first time
    public CompletableFuture<ModuleResponse> giveBack(Caller caller, StopWaiting request) {
        Command command;
        try {
            command = MessagingModule.MACHINE.command(caller, MessagingRequest.of(request));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(RequestErrors.of(e));
        }
        return ModuleRequests.send(member, command).whenComplete((_, failure) -> {
            if (failure != null && MessagingAccess.isTemporary(RequestErrors.of(failure))) {
                giveBackLater(caller, request);
            }
        });
    }

    /// As [#giveBack], once no request that was sent before this call is under way.
    public void giveBackLater(Caller caller, StopWaiting request) {
        giveBacks.offer(new GiveBack(caller, request));
    }
}
