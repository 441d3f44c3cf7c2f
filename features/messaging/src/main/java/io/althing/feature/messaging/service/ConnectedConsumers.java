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

/// The pending work of one member for its current and former consumers: leases to renew, and
/// messages to give back. [ConsumerUpkeep] does that work. Thread-safe.
public final class ConnectedConsumers {
    /// The maximum number of queued [#giveBack] requests, which return unreceived messages to their
    /// group. Further ones are dropped, and their messages are redelivered only when the delivery
    /// expires.
    private static final int GIVE_BACKS_MAX = 100_000;

    record GiveBack(Caller caller, StopWaiting request) {}

    final Member member;

    /// The leases to renew, by id.
    final Map<Long, ConsumerLease> leases = new ConcurrentSkipListMap<>();

    final Queue<GiveBack> giveBacks = new LinkedBlockingQueue<>(GIVE_BACKS_MAX);

    public ConnectedConsumers(Member member) {
        this.member = member;
    }

    /// Returns a new lease for a consumer that is connected to this member. Close the lease when
    /// the consumer disconnects.
    public ConsumerLease newLease() {
        return new ConsumerLease(this);
    }

    /// Cancels a request for messages whose client will not receive them, and returns those
    /// messages to the group. Retries in the background after temporary failures, because the
    /// request would otherwise keep its messages or take the next ones.
    ///
    /// @return the outcome of the first attempt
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

    /// Schedules a [#giveBack] for later, when no request that was sent before this call can still
    /// be in flight.
    public void giveBackLater(Caller caller, StopWaiting request) {
        giveBacks.offer(new GiveBack(caller, request));
    }
}
