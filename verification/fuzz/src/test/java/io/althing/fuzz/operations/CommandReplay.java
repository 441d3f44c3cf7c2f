package io.althing.fuzz.operations;

import io.althing.platform.feature.Features;
import io.althing.store.Store;
import io.althing.store.command.CommandCodec;
import io.althing.store.command.CommandResult;
import io.althing.store.engine.Engine;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.EntryTime;
import io.althing.store.module.StateMachineModules;
import java.nio.ByteBuffer;
import java.util.List;

/// Applies encoded commands to a new store. It links with this build and with each release.
public final class CommandReplay implements ReleasedApplyTest.Replay {
    private final StateMachineModules modules = Features.stateMachines();
    private Engine engine;
    private Store store;

    @Override
    public void begin() {
        engine = new MemoryDirectory().open();
        store = Store.open(engine, modules);
    }

    @Override
    public String apply(long term, long index, long timeMillis, long stepMillis, List<byte[]> commands) {
        List<CommandResult> results = store.apply(
                term,
                index,
                new EntryTime(timeMillis, stepMillis == 0 ? 0 : timeMillis + 5_000, stepMillis),
                commands.stream()
                        .map(ByteBuffer::wrap)
                        .map(CommandCodec::decode)
                        .toList(),
                (_, _) -> {});
        // A command reads the changes of unpublished entries on another path.
        if (index % 3 == 0) {
            store.publish();
            // An engine in memory keeps each state that a crash could return to, until it is flushed.
            engine.flush();
        }
        List<Object> outcomes = results.stream()
                .<Object>map(result -> switch (result) {
                    case CommandResult.Failed failed -> failed.failure();
                    case CommandResult.ModuleResult module -> module.response().isRefusal() ? "refused" : "done";
                    default -> "done";
                })
                .toList();
        return "hash %x, charged %d, %s".formatted(store.stateHash(), store.lastHeldBytes(), outcomes);
    }
}
