package io.althing.store;

import static io.althing.store.StoreFixture.putOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.store.auth.RangePermission;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.ByteReader;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.StoreInvariant;
import io.althing.store.engine.EngineClosedException;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.EntryTime;
import io.althing.store.module.ScriptModule;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

class FailureContainmentTest {
    private static final ScriptModule SCRIPT = new ScriptModule(9, "script");
    private static final Command.ModuleRequest FAULTY_REQUEST =
            new Command.ModuleRequest(7, List.of(), true, Bytes.EMPTY);
    private static final List<Runnable> NOT_DETERMINISTIC = List.of(
            () -> new ByteReader(new byte[0]).readByte(),
            () -> StoreInvariant.check(false, "the index is sound"),
            () -> raise(new EngineClosedException()),
            () -> raise(new UncheckedIOException(new IOException())),
            () -> raise(new IllegalStateException(new OutOfMemoryError())),
            () -> {
                throw new StackOverflowError();
            });

    private final List<String> failedSteps = new ArrayList<>();
    private Runnable fault = () -> raise(new ArithmeticException());
    private final Store store = open();

    private static void raise(RuntimeException failure) {
        throw failure;
    }

    /// Changes something in each call, and then fails.
    private final class Faulty implements StateMachineModule {
        @Override
        public int number() {
            return 7;
        }

        @Override
        public String name() {
            return "faulty";
        }

        @Override
        public ModuleResponse apply(Command.ModuleRequest request, Workspace keys) {
            if (request.takesSpace()) {
                leaseEnded(0, false, keys);
            }
            keys.put(Bytes.utf8("attached"), Bytes.EMPTY, 5);
            return new ModuleResponse() {};
        }

        @Override
        public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
            keys.put(Bytes.utf8("half"), Bytes.utf8("done"));
            fault.run();
        }

        @Override
        public List<RangePermission> permissions(Command.ModuleRequest request) {
            fault.run();
            return List.of();
        }
    }

    private Store open() {
        return Store.open(new MemoryDirectory().open(), StateMachineModules.of(new Faulty(), SCRIPT));
    }

    private List<CommandResult> apply(Command... commands) {
        var results = store.apply(
                1, store.applied().index() + 1, EntryTime.of(0), List.of(commands), (step, _) -> failedSteps.add(step));
        store.publish();
        return results;
    }

    private List<String> keysOf(int module) {
        return store.keys(module).range(new KeyRange(Bytes.EMPTY, null), 10).stream()
                .map(pair -> pair.key().toString())
                .toList();
    }

    private CommandResult refusedAt(long revision) {
        return new CommandResult.Failed(revision, CommandResult.Failure.INTERNAL_ERROR);
    }

    @Test
    void aFailedCommandLeavesTheStateOfAnEntryWithoutIt() {
        Command before = SCRIPT.request("put a 1");
        Command after = putOf("b", "2");
        Command batch = new Command.Batch(List.of(putOf("c", "3"), SCRIPT.request("timer t 9"), FAULTY_REQUEST));

        var results = apply(before, SCRIPT.request("put a 9; timer t 9; unknown"), batch, after);

        assertThat(results.subList(1, 3)).containsOnly(refusedAt(2));
        assertThat(failedSteps).containsExactly("request to script", "Batch");
        assertThat(store.leaseCount()).isZero();
        assertThat(store.takeModuleLeases()).isEmpty();
        assertThat(keysOf(7)).isEmpty();
        Store without = open();
        without.apply(1, 1, List.of(before, after));
        without.publish();
        assertThat(store.stateHash()).isEqualTo(without.stateHash());
        assertThat(store.liveBytes()).isEqualTo(without.liveBytes());
    }

    @Test
    void aFailureOfThePermissionsRefusesTheCommand() {
        apply(
                new AuthChange.AddUser("root", ""),
                new AuthChange.GrantRole("root", "root"),
                new AuthChange.AddUser("ann", ""),
                new AuthChange.Enable(Bytes.utf8("key")));

        assertThat(apply(new Command.Authenticated("ann", FAULTY_REQUEST))).containsExactly(refusedAt(1));
        assertThat(failedSteps).containsExactly("request to faulty");
    }

    @Test
    void leasesEndInAllKeyspacesAlthoughOneModuleFails() {
        apply(
                Command.GrantLease.ofSeconds(5, 10),
                Command.GrantLease.ofSeconds(6, 10),
                new Command.ModuleRequest(7, List.of(), false, Bytes.EMPTY),
                SCRIPT.request("attach a 1 5"));

        assertThat(apply(new Command.ExpireLeases(1, List.of(5L, 6L))).getFirst())
                .isInstanceOf(CommandResult.Done.class);

        assertThat(store.leaseCount()).isZero();
        assertThat(keysOf(7)).isEmpty();
        assertThat(keysOf(9)).containsExactly("ended");
        assertThat(failedSteps).hasSize(2).containsOnly("end of a lease in faulty");
    }

    @ParameterizedTest
    @FieldSource("NOT_DETERMINISTIC")
    void whatMayDifferBetweenMembersIsNotContained(Runnable failure) {
        fault = failure;
        assertThatThrownBy(() -> apply(FAULTY_REQUEST));
        List<Command> ending = List.of(Command.GrantLease.ofSeconds(5, 10), new Command.RevokeLease(5));
        assertThatThrownBy(() -> open().apply(1, 1, EntryTime.of(0), ending, (step, _) -> failedSteps.add(step)));
        assertThat(failedSteps).isEmpty();
    }

    @Test
    void aRequestToAnUnknownModuleIsNotContained() {
        assertThatThrownBy(() -> apply(new Command.ModuleRequest(8, List.of(), true, Bytes.EMPTY)))
                .hasMessageContaining("which this member does not have");
    }
}
