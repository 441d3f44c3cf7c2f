package io.althing.feature.coordination.state;

import io.althing.platform.feature.Features;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import java.util.List;

/// A store in memory with the coordination module, and short methods for tests.
final class CoordinationFixture {
    static final ResourceRequest LOCK = lock("orders");
    static final ResourceRequest SHARED = new ResourceRequest(ResourceType.LOCK, Bytes.utf8("orders"), 1);

    final MemoryDirectory home = new MemoryDirectory();
    Store store = Store.open(home.open(), Features.stateMachines());
    private long index;
    private long lastRequest;

    static ResourceRequest lock(String name) {
        return new ResourceRequest(ResourceType.LOCK, Bytes.utf8(name), ResourceRequest.ALL);
    }

    static ResourceRequest permits(String name, int permits) {
        return new ResourceRequest(ResourceType.SEMAPHORE, Bytes.utf8(name), permits);
    }

    static OwnerId who(long session) {
        return new OwnerId(session, "main");
    }

    CommandResult applyAt(long nowMillis, Command command) {
        var commandResults = store.apply(1, ++index, nowMillis, List.of(command));
        store.publish();
        return commandResults.getFirst();
    }

    CommandResult apply(Command command) {
        var commandResults = store.apply(1, ++index, List.of(command));
        store.publish();
        return commandResults.getFirst();
    }

    ModuleResponse ask(CoordinationRequest coordinationRequest) {
        return ((CommandResult.ModuleResult) apply(CoordinationModule.MACHINE.command(coordinationRequest))).response();
    }

    void open(long... sessions) {
        for (long session : sessions) {
            apply(Command.GrantLease.ofSeconds(session, 10));
        }
    }

    void expire(long session) {
        apply(new Command.ExpireLeases(1, List.of(session)));
    }

    void close(long session) {
        apply(new Command.RevokeLease(session));
    }

    ModuleResponse acquire(long session, ResourceRequest... resourceRequests) {
        return acquire(session, CoordinationRequest.AcquireOptions.WAIT, resourceRequests);
    }

    ModuleResponse acquire(
            long session, CoordinationRequest.AcquireOptions acquireOptions, ResourceRequest... resourceRequests) {
        return ask(new CoordinationRequest.Acquire(
                who(session), ++lastRequest, List.of(resourceRequests), acquireOptions, Bytes.EMPTY));
    }

    ModuleResponse release(long session, ResourceRequest... resourceRequests) {
        return ask(new CoordinationRequest.Release(who(session), ++lastRequest, List.of(resourceRequests), false));
    }

    ModuleResponse cancel(long session, long request, ResourceRequest... resourceRequests) {
        return ask(new CoordinationRequest.Cancel(who(session), request, List.of(resourceRequests), false));
    }

    long lastRequest() {
        return lastRequest;
    }

    CoordinationQueries look() {
        return new CoordinationQueries(store.keys(CoordinationModule.NUMBER));
    }

    /// The owners that hold it, in any order.
    List<Long> holders(ResourceRequest resourceRequest) {
        return look().status(resourceRequest.id(), 1000).holders().stream()
                .map(holder -> holder.ownerId().session())
                .toList();
    }

    List<Long> inLine(ResourceRequest resourceRequest) {
        return look().status(resourceRequest.id(), 1000).inLine().stream()
                .map(each -> each.ownerId().session())
                .toList();
    }

    long token(ResourceRequest resourceRequest) {
        return look().status(resourceRequest.id(), 1).holders().getFirst().token();
    }
}
