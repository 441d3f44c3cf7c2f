package io.althing.store.module;

import io.althing.store.command.Command;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.time.Duration;
import java.util.List;

/// A state machine module for tests. A request is a list of steps, separated by semicolons: `put
/// KEY VALUE`, `attach KEY VALUE LEASE`, `delete KEY`, `timer KEY MILLIS`, `end LEASE`, `refuse`,
/// `save`, and `undo` of everything since.
public record ScriptModule(int number, String name) implements StateMachineModule {
    /// @param isRefusal may follow changes here, unlike in other modules: batches and quotas undo
    ///     them
    public record Response(boolean isRefusal, long revision) implements ModuleResponse {}

    public Command.ModuleRequest request(String script) {
        return new Command.ModuleRequest(number, List.of(Bytes.utf8("name")), true, Bytes.utf8(script));
    }

    @Override
    public ModuleResponse apply(Command.ModuleRequest moduleRequest, Workspace keys) {
        Runnable savepoint = () -> {};
        for (String step : moduleRequest.request().toString().split(";")) {
            String[] words = step.strip().split(" ");
            switch (words[0]) {
                case "put" -> keys.put(Bytes.utf8(words[1]), Bytes.utf8(words[2]));
                case "attach" -> keys.put(Bytes.utf8(words[1]), Bytes.utf8(words[2]), Long.parseLong(words[3]));
                case "delete" -> keys.delete(Bytes.utf8(words[1]));
                case "timer" ->
                    keys.put(
                            Bytes.utf8(words[1]),
                            Bytes.utf8("" + keys.grantLease(Duration.ofMillis(Long.parseLong(words[2])))));
                case "time" -> keys.put(Bytes.utf8(words[1]), Bytes.utf8("" + keys.timeMillis()));
                case "end" -> keys.endLease(Long.parseLong(words[1]));
                case "save" -> savepoint = keys.savepoint();
                case "undo" -> savepoint.run();
                case "refuse" -> {
                    return new Response(true, keys.revision());
                }
                default -> throw new IllegalArgumentException("unknown step: " + step);
            }
        }
        return new Response(false, keys.revision());
    }

    /// Stores which of its keys are attached to the ended lease.
    @Override
    public void leaseEnded(long lease, boolean isExpiry, Workspace keys) {
        if (!keys.leaseKeys(lease).isEmpty()) {
            keys.put(Bytes.utf8("ended"), Bytes.utf8((isExpiry ? "expired " : "revoked ") + keys.leaseKeys(lease)));
        }
    }

    @Override
    public void checkInvariants(KeyspaceView keys) {
        if (keys.count(new KeyRange(Bytes.EMPTY, null)) > 1_000) {
            throw new IllegalStateException("a test has few keys");
        }
    }
}
