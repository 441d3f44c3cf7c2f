package io.althing.feature.config.service;

import io.althing.feature.config.service.secret.Secrets;
import io.althing.feature.config.state.ConfigLookup;
import io.althing.feature.config.state.ConfigModule;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.ConfigReader;
import io.althing.feature.config.state.ConfigRefusal;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.ConfigTotals;
import io.althing.feature.config.state.EffectiveConfig;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.Release;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.Observed;
import io.althing.platform.read.Observer;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.read.Subscription;
import io.althing.platform.state.Refusal;
import io.althing.store.auth.Caller;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/// Reads, changes and follows the configuration on behalf of callers. Any thread; no method blocks.
///
/// A future that fails has a [RequestException]. Its code is the kind of the error, its text
/// says what to do, and its reason for programs is a [ConfigRefusal]. Protocols without gRPC
/// translate it.
public final class ConfigAccess {
    private final StateAccess<ConfigRequest> state;
    private final Secrets secrets;
    private final ConfigWrites writes;
    private final LookupCache lookups = new LookupCache();

    public ConfigAccess(ProtocolContext context) {
        this.state = context.access(ConfigModule.MACHINE);
        this.secrets = Secrets.of(context);
        this.writes = new ConfigWrites(state, secrets, context);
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

    /// Does the same for a protocol whose names depend on which namespaces exist.
    ///
    /// @param target finds the namespace and the client, in the state that is then read
    /// @param response makes the result of what the client gets
    public <T> CompletableFuture<T> read(
            Caller caller,
            Function<ConfigReader, Target> target,
            long knownRevision,
            BiFunction<Target, EffectiveConfig, T> response) {
        return state.readEvenWithoutLeader(caller, ReadPermission.ANY_USER, knownRevision, keys -> {
            var reader = new ConfigReader(keys);
            var found = target.apply(reader);
            state.require(caller, ReadPermission.of(ConfigPermission.RELEASES.key(found.namespace())));
            return response.apply(found, effective(caller, reader, found.namespace(), found.client()));
        });
    }

    /// Which client reads which namespace.
    public record Target(NamespaceId namespace, ConfigClient client) {}

    /// Reads what a client gets after its [#subscribe] has called back. This member has the change,
    /// so it does not ask the leader; a later change calls back again. Only for clients that have
    /// had a response of [#read] from this member: its state is not older than theirs.
    public CompletableFuture<EffectiveConfig> readChanged(Caller caller, NamespaceId namespace, ConfigClient client) {
        return state.read(
                caller,
                ReadPermission.of(ConfigPermission.RELEASES.key(namespace)),
                Consistency.SERIALIZABLE,
                keys -> effective(caller, new ConfigReader(keys), namespace, client));
    }

    private EffectiveConfig effective(Caller caller, ConfigReader reader, NamespaceId namespace, ConfigClient client) {
        var config = reader.read(lookup(reader, namespace, client), client);
        if (config == null) {
            throw ConfigRefusal.NO_SUCH_RELEASE.because("the namespace " + namespace.path() + " has no release");
        }
        config.sources().forEach(source -> requireCluster(caller, namespace, source.namespace()));
        return config.map(release -> decrypt(caller, reader, release));
    }

    /// A file can come from the cluster of the client's zone, or from the default one. The caller must be allowed to
    /// read its namespace there, too. What is inherited from a default cluster was shared on purpose.
    private void requireCluster(Caller caller, NamespaceId asked, NamespaceId source) {
        NamespaceId own = asked.inCluster(source.cluster());
        boolean isShared = !source.equals(own) && source.cluster().equals(NamespaceId.DEFAULT);
        if (!isShared && !own.equals(asked) && !mayRead(caller, ConfigPermission.RELEASES, own)) {
            throw Refusal.Kind.PERMISSION_DENIED.because("the file of " + asked.path() + " comes from another"
                    + " cluster: the user needs READ for " + ConfigPermission.RELEASES.key(own));
        }
    }

    ConfigLookup lookup(ConfigReader reader, NamespaceId namespace, ConfigClient client) {
        return lookups.get(reader, namespace, client);
    }

    /// For callers that may not read the secrets, they stay encrypted.
    private Release decrypt(Caller caller, ConfigReader reader, Release release) {
        var id = release.namespace();
        String text = release.file().text();
        if (!Secrets.hasEncrypted(text) || !mayRead(caller, ConfigPermission.SECRETS, id)) {
            return release;
        }
        try {
            return release.withFile(release.file().withText(secrets.decrypt(id, reader.dataKeys(id), text)));
        } catch (IOException e) {
            throw Secrets.unavailable(id, e);
        }
    }

    /// Reads drafts, settings, histories and so on, linearizably.
    ///
    /// @param permission that the caller needs to read the namespace
    /// @param read may throw a [RequestException]
    public <T> CompletableFuture<T> query(
            Caller caller, ConfigPermission permission, NamespaceId namespace, Function<ConfigReader, T> read) {
        return state.read(caller, ReadPermission.of(permission.key(namespace)), read.compose(ConfigReader::new));
    }

    /// Reads several namespaces, linearizably, for a caller that has logged in. The result must
    /// leave out what [#mayRead] refuses.
    public <T> CompletableFuture<T> list(Caller caller, Function<ConfigReader, T> read) {
        return state.read(caller, ReadPermission.ANY_USER, read.compose(ConfigReader::new));
    }

    /// Returns whether a caller has the permission to read this part of a namespace now.
    public boolean mayRead(Caller caller, ConfigPermission permission, NamespaceId namespace) {
        return state.mayRead(caller, ReadPermission.of(permission.key(namespace)));
    }

    /// @throws RequestException unless a caller has the permission to release a namespace now
    public void requireRelease(Caller caller, NamespaceId namespace) {
        state.require(caller, ReadPermission.toWrite(ConfigPermission.RELEASES.key(namespace)));
    }

    /// Counts the entries in this member's own state. May block.
    public ConfigTotals totals() {
        return state.readNow(keys -> new ConfigReader(keys).totals());
    }

    /// Changes the configuration: all operations in one revision, or none.
    ///
    /// Encrypts the marked secrets (see [Secrets]) before the request leaves this member, and those
    /// that the caller has read in the clear and sends back. Checks files with the JSON Schema of
    /// their namespace; `checkedSettings` of the operations can be 0.
    ///
    /// @param reason for people
    /// @return the revision of the change and of its releases
    /// @throws IllegalArgumentException if the reason or a part of an operation is beyond its limits
    public CompletableFuture<Long> write(Caller caller, String reason, ConfigOperation... operations) {
        return write(caller, reason, 0, List.of(operations));
    }

    /// Does the same for a request that the client may repeat.
    ///
    /// @param number see [ConfigRequest]
    public CompletableFuture<Long> write(
            Caller caller, String reason, long number, List<? extends ConfigOperation> operations) {
        String user = Objects.requireNonNullElse(caller.user(), "");
        return writes.write(caller, new ConfigRequest(user, reason, number, List.copyOf(operations)));
    }

    /// Returns why a file is not well-formed, or an empty text, to a caller that may release it.
    ///
    /// @throws IllegalArgumentException if the file is too long
    public CompletableFuture<String> check(Caller caller, NamespaceId namespace, NamespaceFile file) {
        file.validate();
        return writes.check(caller, namespace, file);
    }

    /// Follows a namespace for a client, until the result is closed.
    ///
    /// @param knownRevision calls back at once if there is a later one; 0 for none
    /// @param changed receives the revision of each change that may concern the client, the last
    ///     one if there were several. Must not block
    /// @param onEnd is called if the caller loses its permission or the member stops, possibly during
    ///     this call
    public Subscription subscribe(
            Caller caller,
            NamespaceId namespace,
            ConfigClient client,
            long knownRevision,
            LongConsumer changed,
            Consumer<RequestException> onEnd) {
        return state.observe(
                caller,
                ReadPermission.of(ConfigPermission.RELEASES.key(namespace)),
                Consistency.SERIALIZABLE,
                keys -> {
                    var lookup = lookup(new ConfigReader(keys), namespace, client);
                    return new Observed<>(lookup.revision(), lookup.changes());
                },
                new Observer<>() {
                    @Override
                    public void next(Long revision) {
                        if (revision > knownRevision) {
                            changed.accept(revision);
                        }
                    }

                    @Override
                    public void ended(RequestException error) {
                        onEnd.accept(error);
                    }
                });
    }

    /// See [StateAccess#requireWatch].
    public void requireWatch(Caller caller) {
        state.requireWatch(caller);
    }
}
