package io.althing.testkit;

import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationResponse;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.store.StoreView;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Simulates what the cluster or an operator can do to a client's session: expire it, or release
/// its locks by force.
record SessionOperations(Member leader) {
    private static final long WAIT_SECONDS = 30;
    private static final int HOLDERS_MAX = 100_000;

    /// The user name that is recorded for a forced release.
    private static final String NAME = "operator";

    void expire(long session) {
        Outcome<CommandResult> ended = await(reply -> leader.write(new Command.RevokeLease(session), reply));
        boolean isEnded = ended instanceof Outcome.Answered<CommandResult>(CommandResult.LeaseRevoked _);
        if (!isEnded) {
            throw new AssertionError("session " + Long.toHexString(session) + " does not expire: " + ended);
        }
    }

    void forceRelease(long session, String name) {
        int taken = 0;
        for (ResourceType resourceType : ResourceType.values()) {
            ResourceRequest resourceRequest = new ResourceRequest(resourceType, Bytes.utf8(name), 1);
            for (CoordinationQueries.Holder holder :
                    look().status(resourceRequest.id(), HOLDERS_MAX).holders()) {
                if (holder.ownerId().session() == session) {
                    forceRelease(resourceRequest, holder);
                    taken++;
                }
            }
        }
        if (taken == 0) {
            throw new AssertionError("session " + Long.toHexString(session) + " holds nothing named " + name);
        }
    }

    private CoordinationQueries look() {
        Outcome<StoreView> fresh = await(leader::awaitLinearizable);
        if (fresh instanceof Outcome.Answered<StoreView>(var store)) {
            return new CoordinationQueries(store.keys(CoordinationModule.NUMBER));
        }
        throw new AssertionError("the cluster cannot be reached: " + fresh);
    }

    private void forceRelease(ResourceRequest resourceRequest, CoordinationQueries.Holder holder) {
        CoordinationRequest force =
                new CoordinationRequest.ForceRelease(holder.ownerId(), resourceRequest.id(), holder.token(), NAME);
        Outcome<CommandResult> taken = await(reply -> leader.write(CoordinationModule.MACHINE.command(force), reply));
        boolean isTaken = taken
                instanceof
                Outcome.Answered<CommandResult>(CommandResult.ModuleResult(var _, CoordinationResponse.Done _));
        if (!isTaken) {
            throw new AssertionError(holder + " was not released by force: " + taken);
        }
    }

    private static <T> Outcome<T> await(Consumer<Consumer<Outcome<T>>> request) {
        CompletableFuture<Outcome<T>> outcome = new CompletableFuture<>();
        request.accept(outcome::complete);
        return outcome.orTimeout(WAIT_SECONDS, TimeUnit.SECONDS).join();
    }
}
