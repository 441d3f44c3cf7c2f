package io.althing.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Outcome;
import io.althing.store.Store;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.engine.CacheOnly;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.althing.store.memory.MemoryPools;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WriteAuthorizationTest {
    private static final Caller ANN = Caller.of("ann");

    /// A module whose permissions depend on rows that are not cached.
    private record UncachedModule(int number, String name) implements StateMachineModule {
        @Override
        public ModuleResponse apply(Command.ModuleRequest request, Workspace keys) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<RangePermission> permissions(Command.ModuleRequest request, KeyspaceView keys) {
            CacheOnly.beforeRead();
            return permissions(request);
        }
    }

    private final Store store =
            Store.open(new MemoryDirectory().open(), StateMachineModules.of(new UncachedModule(1, "uncached")));
    private final ArrayDeque<Consumer<Outcome<StoreView>>> reads = new ArrayDeque<>();
    private final MemoryPool memory = new MemoryPools().get(HeapShare.WORK);
    private final WriteAuthorization authorization = new WriteAuthorization(() -> store, reads::add, memory);
    private final List<String> events = new ArrayList<>();

    @BeforeEach
    void enableAuthentication() {
        apply(new AuthChange.AddUser("root", ""));
        apply(new AuthChange.GrantRole("root", "root"));
        apply(new AuthChange.AddUser("ann", ""));
        apply(new AuthChange.AddRole("ann"));
        apply(new AuthChange.GrantRole("ann", "ann"));
        grant("own");
        apply(new AuthChange.Enable(Bytes.utf8("key")));
    }

    private void apply(Command command) {
        store.apply(1, store.applied().index() + 1, List.of(command.onBehalfOf(Caller.of("root"))));
        store.publish();
    }

    private void grant(String key) {
        var permission = new RangePermission(RangePermission.Access.WRITE, KeyRange.single(Bytes.utf8(key)));
        apply(new AuthChange.GrantPermission("ann", permission));
    }

    private void put(Caller caller, String key, int sizeBytes) {
        var put = new Command.Put(Bytes.utf8(key), Bytes.wrap(new byte[sizeBytes]), 0, false, false, false);
        authorization.check(
                List.of(put.onBehalfOf(caller)),
                () -> events.add("proposed " + key),
                refusal -> events.add(
                        switch (refusal) {
                            case Outcome.Answered<List<CommandResult>>(var results) ->
                                ((CommandResult.Failed) results.getFirst())
                                        .failure()
                                        .name();
                            case Outcome.Unavailable<List<CommandResult>>(var reason, var isDefinite, var _) ->
                                reason + " " + isDefinite;
                        }));
    }

    private void endRead() {
        reads.remove().accept(new Outcome.Answered<>(store));
    }

    @Test
    void anAllowedWriteIsProposedWithoutARead() {
        put(ANN, "own", 1);
        assertThat(events).containsExactly("proposed own");
        assertThat(reads).isEmpty();
    }

    @Test
    void otherWritesAreRefusedAfterALinearizableRead() {
        put(ANN, "other", 1);
        put(Caller.ANONYMOUS, "own", 1);
        put(ANN, "other", 1);
        assertThat(events).isEmpty();
        endRead();
        endRead();
        reads.remove().accept(new Outcome.Unavailable<>(Outcome.Reason.TIMED_OUT, true));
        assertThat(events).containsExactly("PERMISSION_DENIED", "UNAUTHENTICATED", "TIMED_OUT true");
    }

    @Test
    void aPermissionThatAnotherMemberHasJustGrantedCountsAndTheOrderStays() {
        put(ANN, "new", 1);
        put(ANN, "own", 1);
        put(Caller.of("root"), "root's", 1);
        grant("new");
        endRead();
        put(ANN, "own", 1);
        assertThat(events).containsExactly("proposed root's", "proposed new", "proposed own", "proposed own");
    }

    @Test
    void anEventLoopLeavesACheckThatNeedsTheDiskToTheRead() throws InterruptedException {
        Runnable eventLoop = () -> {
            CacheOnly.reportEngineReads(() -> events.add("waited for the disk"));
            for (String name : List.of("own", "other")) {
                var request = new Command.ModuleRequest(1, List.of(Bytes.utf8(name)), false, Bytes.EMPTY);
                authorization.check(
                        List.of(request.onBehalfOf(ANN)), () -> events.add("proposed"), _ -> events.add("refused"));
            }
        };
        Thread.ofPlatform().start(eventLoop).join();
        assertThat(events).isEmpty();

        endRead();
        endRead();
        assertThat(events).containsExactly("proposed", "refused");
    }

    @Test
    void waitingWritesAreBoundedForEachUser() {
        memory.limit(100_000, 100_000);
        put(Caller.ANONYMOUS, "own", 70_000);
        put(Caller.ANONYMOUS, "own", 5_000);
        put(ANN, "other", 1);
        endRead();
        endRead();
        assertThat(events).containsExactly("OVERLOADED true", "UNAUTHENTICATED", "PERMISSION_DENIED");
        assertThat(memory.heldBytes()).isZero();
    }

    @Test
    void theLogExplainsARefusalForTheLeaseOfAnotherUser() {
        apply(Command.GrantLease.ofSeconds(0xabc, 60));
        var put = new Command.Put(Bytes.utf8("own"), Bytes.EMPTY, 0xabc, false, false, false);
        var lock = new Command.Transaction(List.of(), List.of(put), List.of());
        Logger logger = Logger.getLogger(WriteAuthorization.class.getName());
        logger.setFilter(line -> !events.add(new SimpleFormatter().formatMessage(line)));
        try {
            for (Command each : List.of(put, lock)) {
                authorization.check(List.of(each.onBehalfOf(ANN)), () -> {}, _ -> {});
                endRead();
            }
        } finally {
            logger.setFilter(null);
        }

        assertThat(events).hasSize(2).allMatch(line -> line.startsWith("event=lease_denied user=\"ann\" lease=abc "));
    }
}
