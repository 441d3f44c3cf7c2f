package io.althing.feature.config.service;

import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.model.DataKey;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.platform.controller.Controller;
import io.althing.platform.controller.ControllerContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Rotates the data keys of all namespaces after the master key has changed. It re-encrypts each
/// data key with the new master key, and adds a new data key for future secrets. The old data keys
/// are kept, so that the secrets in old releases stay readable.
public final class KeyRotation implements Controller {
    private static final System.Logger LOG = System.getLogger(KeyRotation.class.getName());
    private static final int NAMESPACES_PER_PASS = 100;

    private final ControllerContext context;
    private final Secrets secrets;

    /// The namespace after which the next pass continues; null to start from the beginning.
    private @Nullable NamespaceId last;

    private int rotated;

    public KeyRotation(ControllerContext context) {
        this.context = context;
        this.secrets = context.provided(Secrets.class);
    }

    @Override
    public long waitMillis(long nowMillis) {
        return secrets.isOn() ? 0 : IDLE;
    }

    @Override
    public CompletionStage<Long> reconcile(long nowMillis) {
        var namespaces = read(reader -> reader.namespacesWithDataKeys(last, NAMESPACES_PER_PASS));
        CompletableFuture<?> all = CompletableFuture.completedFuture(null);
        for (NamespaceId namespace : namespaces) {
            all = all.thenCompose(_ -> rotate(namespace));
        }
        return all.thenApply(_ -> {
            if (namespaces.size() == NAMESPACES_PER_PASS) {
                last = namespaces.getLast();
                return 0L;
            }
            if (rotated > 0) {
                LOG.log(System.Logger.Level.INFO, "event=secret_keys_rotated namespaces={0}", rotated);
            }
            last = null;
            rotated = 0;
            return context.provided(ConfigPeriods.class).keyRotation().toMillis();
        });
    }

    private <T> T read(Function<ConfigReader, T> read) {
        return context.read(ConfigModule.MACHINE, read.compose(ConfigReader::new));
    }

    private CompletableFuture<Void> rotate(NamespaceId namespace) {
        var keys = read(reader -> reader.dataKeys(namespace));
        return context.offload(() -> operations(namespace, keys))
                .thenCompose(operations -> operations.isEmpty()
                        ? CompletableFuture.completedFuture(null)
                        : context.write(ConfigModule.MACHINE, ConfigRequest.ofMember(operations))
                                .thenRun(() -> rotated++));
    }

    /// Returns the operations that rotate a namespace's keys, or an empty list if they all use the
    /// current master key. May block.
    private List<ConfigOperation> operations(NamespaceId namespace, List<DataKey> keys) throws IOException {
        String masterKey = secrets.masterKeys().current();
        var operations = new ArrayList<ConfigOperation>();
        for (DataKey key : keys) {
            if (!key.masterKey().equals(masterKey) && operations.size() < ConfigRequest.OPERATIONS_MAX - 1) {
                operations.add(new ConfigOperation.PutDataKey(namespace, secrets.rewrap(key), ConfigOperation.ANY));
            }
        }
        if (!operations.isEmpty()) {
            long number = keys.getLast().number() + 1;
            // If another member has added this key first, this operation fails, and with it the whole request.
            operations.add(new ConfigOperation.PutDataKey(namespace, secrets.newKey(number), 0));
        }
        return operations;
    }
}
