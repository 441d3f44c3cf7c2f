package io.althing.feature.config.service;

import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigLookup;
import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.EffectiveConfig;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.Release;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.command.Authorizer;
import io.althing.store.data.KeyRange;
import io.althing.store.module.VersionCompactedException;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongConsumer;

/// Reads, changes and follows the configuration on behalf of callers. Any thread; no method blocks.
///
/// A future that fails has a [io.grpc.StatusRuntimeException]. Its code is the kind of the error, its text
/// says what to do, and [ConfigRefusals#reason] returns the reason for programs. Protocols without
/// gRPC translate it.
public final class ConfigAccess implements AutoCloseable {
    private static final int THREADS = 2;

    private final ProtocolContext context;
    private final Member member;
    private final Secrets secrets;
    private final ConfigWrites writes;
    private final LookupCache lookups = new LookupCache();

    /// Reads from the disk.
    private final ExecutorService readers;

    /// @param use names the threads, such as the name of the protocol
    public ConfigAccess(ProtocolContext context, InstantSource clock, String use) {
        this.context = context;
        this.member = context.member();
        this.readers = Executors.newFixedThreadPool(THREADS, context.threads(use + "-config"));
        this.secrets = Secrets.of(context);
        this.writes = new ConfigWrites(member, clock, this::readOwnState, secrets);
    }

    /// Reads what a client gets. While the cluster has no leader, this member responds with its own
    /// state if that is not older than what the client knows. Secrets are in the clear if the
    /// caller may read them.
    ///
    /// @param knownRevision the greatest [EffectiveConfig#revision] that the client has; 0 for none
    /// @return fails with `NOT_FOUND` if the namespace has no file
    public CompletableFuture<EffectiveConfig> read(
            Caller caller, NamespaceId namespace, ConfigClient client, long knownRevision) {
        return read(caller, _ -> new Target(namespace, client), knownRevision, (_, config) -> config);
    }

    /// The same for a protocol whose names depend on which namespaces exist.
    ///
    /// @param target finds the namespace and the client, in the state that is then read
    /// @param response makes the result of what the client gets
    public <T> CompletableFuture<T> read(
            Caller caller,
            Function<ConfigReader, Target> target,
            long knownRevision,
            BiFunction<Target, EffectiveConfig, T> response) {
        var result = new CompletableFuture<T>();
        member.awaitLinearizable(outcome -> onReader(result, () -> {
            if (outcome instanceof Outcome.Unavailable<StoreView> unavailable) {
                checkOwnState(unavailable, knownRevision);
            }
            result.complete(read(reader -> {
                var found = target.apply(reader);
                checkRead(caller, ConfigPermission.RELEASES, found.namespace());
                return response.apply(found, effective(caller, reader, found.namespace(), found.client()));
            }));
        }));
        return result;
    }

    /// Which client reads which namespace.
    public record Target(NamespaceId namespace, ConfigClient client) {}

    /// Reads what a client gets after its [#subscribe] has called back. This member has the change,
    /// so it does not ask the leader; a later change calls back again. Only for clients that have
    /// had a response of [#read] from this member: its state is not older than theirs.
    public CompletableFuture<EffectiveConfig> readChanged(Caller caller, NamespaceId namespace, ConfigClient client) {
        return readOwnState(reader -> {
            checkRead(caller, ConfigPermission.RELEASES, namespace);
            return effective(caller, reader, namespace, client);
        });
    }

    private EffectiveConfig effective(Caller caller, ConfigReader reader, NamespaceId namespace, ConfigClient client) {
        var config = reader.read(lookup(reader, namespace, client), client);
        if (config == null) {
            throw ConfigRefusals.noRelease(namespace);
        }
        return config.map(release -> decrypt(caller, reader, release));
    }

    ConfigLookup lookup(ConfigReader reader, NamespaceId namespace, ConfigClient client) {
        return lookups.get(reader, namespace, client);
    }

    /// For callers that may not read the secrets, they stay encrypted.
    private Release decrypt(Caller caller, ConfigReader reader, Release release) {
        var id = release.namespace();
        String text = release.file().text();
        if (!Secrets.hasEncrypted(text) || !mayReadSecrets(member.store().authorizer(), caller, id)) {
            return release;
        }
        try {
            return release.withFile(release.file().withText(secrets.decrypt(id, reader.dataKeys(id), text)));
        } catch (IOException e) {
            throw ConfigRefusals.noMasterKey(id, e);
        }
    }

    static boolean mayReadSecrets(Authorizer authorizer, Caller caller, NamespaceId namespace) {
        return authorizer.checkRead(caller, KeyRange.single(ConfigPermission.SECRETS.key(namespace))) == null;
    }

    /// A member that has just started may not know yet what it has told clients before.
    private void checkOwnState(Outcome.Unavailable<StoreView> unavailable, long knownRevision) {
        if (!member.isCaughtUp() || member.store().revision() < knownRevision) {
            throw GrpcErrors.of(unavailable.reason());
        }
    }

    /// Reads drafts, settings, histories and so on, linearizably.
    ///
    /// @param permission that the caller needs to read the namespace
    /// @param read may throw a [io.grpc.StatusRuntimeException]
    public <T> CompletableFuture<T> query(
            Caller caller, ConfigPermission permission, NamespaceId namespace, Function<ConfigReader, T> read) {
        return linearizable(() -> checkRead(caller, permission, namespace), read);
    }

    /// Reads several namespaces, linearizably, for a caller that has logged in. The result must
    /// leave out what [#mayRead] refuses.
    public <T> CompletableFuture<T> list(Caller caller, Function<ConfigReader, T> read) {
        return linearizable(
                () -> GrpcErrors.throwIfFailed(member.store().authorizer().checkAuthenticated(caller)), read);
    }

    /// Whether a caller has the permission to read this part of a namespace now.
    public boolean mayRead(Caller caller, ConfigPermission permission, NamespaceId namespace) {
        var range = KeyRange.single(permission.key(namespace));
        return member.store().authorizer().checkRead(caller, range) == null;
    }

    private <T> CompletableFuture<T> linearizable(Runnable checkPermission, Function<ConfigReader, T> read) {
        var result = new CompletableFuture<T>();
        member.awaitLinearizable(outcome -> onReader(result, () -> {
            if (outcome instanceof Outcome.Unavailable<StoreView> unavailable) {
                throw GrpcErrors.of(unavailable.reason());
            }
            checkPermission.run();
            result.complete(read(read));
        }));
        return result;
    }

    private void checkRead(Caller caller, ConfigPermission permission, NamespaceId namespace) {
        var range = KeyRange.single(permission.key(namespace));
        GrpcErrors.throwIfFailed(member.store().authorizer().checkRead(caller, range));
    }

    /// Reads the latest state of this member, without a check of permissions.
    <T> T read(Function<ConfigReader, T> read) {
        return read(member, read);
    }

    static <T> T read(Member member, Function<ConfigReader, T> read) {
        while (true) {
            try {
                return read.apply(new ConfigReader(member.store().keys(ConfigModule.NUMBER)));
            } catch (VersionCompactedException _) {
                // There is a later state.
            }
        }
    }

    private <T> CompletableFuture<T> readOwnState(Function<ConfigReader, T> read) {
        var result = new CompletableFuture<T>();
        onReader(result, () -> result.complete(read(read)));
        return result;
    }

    void onReader(CompletableFuture<?> result, Runnable part) {
        try {
            readers.execute(() -> {
                try {
                    part.run();
                } catch (RuntimeException | StackOverflowError e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException _) {
            result.completeExceptionally(GrpcErrors.serverStopped());
        }
    }

    /// Changes the configuration: all operations in one revision, or none.
    ///
    /// Encrypts the marked secrets (see [Secrets]) before the request leaves this member, and those
    /// that the caller has read in the clear and sends back. Checks files with the JSON Schema of
    /// their namespace; `checkedSettings` of the operations can be 0.
    ///
    /// @param reason for people
    /// @return the revision of the change and of its releases
    public CompletableFuture<Long> write(Caller caller, String reason, ConfigOperation... operations) {
        return writes.write(caller, reason, 0, operations);
    }

    /// The same for a request that the client may repeat.
    ///
    /// @param number see [io.althing.feature.config.state.ConfigRequest]
    public CompletableFuture<Long> write(
            Caller caller, String reason, long number, List<? extends ConfigOperation> operations) {
        return writes.write(caller, reason, number, operations.toArray(ConfigOperation[]::new));
    }

    /// Follows a namespace for a client, until the result is closed. Checks no permissions: read
    /// before.
    ///
    /// @param knownRevision calls back at once if there is a later one; 0 for none
    /// @param changed receives the revision of each change that may concern the client, the last
    ///     one if there were several. Called on several threads; must not block
    public ConfigSubscription subscribe(
            NamespaceId namespace, ConfigClient client, long knownRevision, LongConsumer changed) {
        var subscription = new ConfigSubscription(this, context, namespace, client, knownRevision, changed);
        subscription.update();
        return subscription;
    }

    @Override
    public void close() {
        readers.shutdown();
    }
}
