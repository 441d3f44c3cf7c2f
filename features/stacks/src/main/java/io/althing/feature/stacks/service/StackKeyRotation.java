package io.althing.feature.stacks.service;

import static io.althing.feature.stacks.state.StackModule.MACHINE;
import static io.althing.feature.stacks.state.StackTables.DATA_KEYS;

import io.althing.feature.stacks.state.StackChange;
import io.althing.feature.stacks.state.StackOperation;
import io.althing.feature.stacks.state.StackTables.WrappedKey;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Re-encrypts the key of each stack after the master key has changed, so that the old master key
/// can be removed.
public final class StackKeyRotation implements Controller {
    private static final System.Logger LOG = System.getLogger(StackKeyRotation.class.getName());
    private static final int STACKS_PER_PASS = 100;
    private static final long PERIOD_MILLIS = 60_000;

    private final ControllerContext context;

    /// The name of the stack after which the next pass continues; empty to start from the
    /// beginning.
    private String last = "";

    private int rotated;

    public StackKeyRotation(ControllerContext context) {
        this.context = context;
        context.watch(MACHINE, DATA_KEYS.all().range());
    }

    @Override
    public long waitMillis(long nowMillis) {
        boolean hasKeys = !context.read(MACHINE, DATA_KEYS.all()::isEmpty);
        return hasKeys && context.provided(StackCipher.class).isOn() ? 0 : IDLE;
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        var page = context.read(
                MACHINE,
                keys -> DATA_KEYS.all().after(last).rows(keys, STACKS_PER_PASS).stream()
                        .map(row -> Map.entry(row.key(), row.value()))
                        .toList());
        StackCipher cipher = context.provided(StackCipher.class);
        // Advance before the work, so that a key that cannot be decrypted does not block the later pages.
        last = page.size() == STACKS_PER_PASS ? page.getLast().getKey() : "";
        return context.offload(() -> rewrapped(cipher, page))
                .thenCompose(operations -> CompletableFuture.allOf(operations.stream()
                        .map(operation -> context.write(MACHINE, operation).thenRun(() -> rotated++))
                        .toArray(CompletableFuture<?>[]::new)))
                .thenApply(_ -> {
                    if (last.isEmpty() && rotated > 0) {
                        LOG.log(System.Logger.Level.INFO, "event=secret_keys_rotated stacks={0}", rotated);
                        rotated = 0;
                    }
                    return last.isEmpty() ? PERIOD_MILLIS : 0;
                });
    }

    private static List<StackOperation> rewrapped(StackCipher cipher, List<Map.Entry<String, WrappedKey>> page)
            throws IOException {
        String current = cipher.currentMasterKey();
        List<StackOperation> operations = new ArrayList<>();
        for (var each : page) {
            if (!each.getValue().masterKey().equals(current)) {
                operations.add(new StackOperation.Request(
                        each.getKey(), "", new StackChange.RewrapKey(cipher.rewrap(each.getValue()))));
            }
        }
        return operations;
    }
}
