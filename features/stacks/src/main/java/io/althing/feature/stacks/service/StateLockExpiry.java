package io.althing.feature.stacks.service;

import static io.althing.feature.stacks.state.StackModule.MACHINE;
import static io.althing.feature.stacks.state.StackTables.EXPIRIES;
import static io.althing.feature.stacks.state.StackTables.LOCKS;

import io.althing.feature.stacks.state.StackChange;
import io.althing.feature.stacks.state.StackOperation;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.state.Timer;
import io.althing.store.cluster.RequestOrigin;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/// Releases state locks that have expired. Each lock is released by a separate operation, so that
/// the audit log names it.
public final class StateLockExpiry implements Controller {
    private final ControllerContext context;

    public StateLockExpiry(ControllerContext context) {
        this.context = context;
        context.watch(MACHINE, EXPIRIES.all().range());
    }

    @Override
    public long waitMillis(long nowMillis) {
        return context.waitFor(context.read(MACHINE, keys -> Timer.nextMillis(EXPIRIES, keys)), nowMillis);
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        var due = context.read(
                MACHINE,
                keys -> EXPIRIES.all().through(nowMillis).keys(keys, 1).stream()
                        .map(expiry -> {
                            var client = Objects.requireNonNull(LOCKS.get(keys, expiry.name()))
                                    .client();
                            return new StackOperation.Request(
                                    expiry.name(), "", new StackChange.ExpireLock(client.id(), client.who()));
                        })
                        .findFirst());
        if (due.isEmpty()) {
            return Controller.next(waitMillis(nowMillis));
        }
        var origin = new RequestOrigin(
                context.dateMillis(), context.member().status().memberId(), "");
        var command = MACHINE.command(ControllerContext.MEMBER.withOrigin(origin), due.get());
        // Ignore a refusal: the holder has released or used the lock first, and the next pass sees that.
        return context.await(ModuleRequests.send(context.member(), command, _ -> 0L));
    }
}
