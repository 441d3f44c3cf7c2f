package io.althing.feature.config.service;

import com.google.protobuf.Message;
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
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.SharedObservations;
import io.althing.platform.read.StateAccess;
import io.althing.platform.read.Subscription;
import io.althing.platform.state.Refusal;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Reads, changes and watches the configuration on behalf of callers, and checks their permissions.
/// Thread-safe; no method blocks, except for [#totals] and [#readCommon].
///
/// Futures fail with a [RequestException]. Its kind classifies the error, and its message says what
/// to do. Its machine-readable reason, if it has one, is usually the name of a [ConfigRefusal].
/// Each protocol translates the exception into its own errors.
public final class ConfigAccess {
    private final StateAccess<ConfigRequest> state;
    private final Secrets secrets;
    private final ConfigWrites writes;
    private final LookupCache lookups = new LookupCache();
    private final SharedObservations<LookupCache.Key, Long> revisions;

    public ConfigAccess(ProtocolContext context) {
        this.state = context.access(ConfigModule.MACHINE);
        this.secrets = Secrets.of(context);
        this.writes = new ConfigWrites(state, secrets, context);
        this.revisions = state.share((key, keys) -> {
            var lookup = lookups.get(new ConfigReader(keys), key);
            return new Observed<>(lookup.revision(), lookup.changes());
        });
    }

    /// Reads the configuration that a client receives for a namespace. Secrets are decrypted if the
    /// caller may read them. While the cluster has no leader, this member responds from its own
    /// state, provided that this state is not older than `knownRevision`.
    ///
    /// @param knownRevision the highest [EffectiveConfig#revision] that the client has; 0 if it has
    ///     none
    /// @return a future that fails with `NOT_FOUND` if the namespace has no file
    public CompletableFuture<EffectiveConfig> read(
            Caller caller, NamespaceId namespace, ConfigClient client, long knownRevision) {
        return state.readEvenWithoutLeader(caller, ReadPermission.ANY_USER, knownRevision, keys -> {
            state.require(caller, ConfigRights.toRead(ConfigPermission.RELEASES, namespace));
            return effective(caller, new ConfigReader(keys), namespace, client);
        });
    }

    /// Reads the configuration [as items][ConfigReader#readAsItems], for a protocol that must first
    /// look up which namespace a request means.
    ///
    /// @param target determines the namespace and the client, from the same state that is then read
    /// @param response builds the result from the target and its configuration
    public <T> CompletableFuture<T> readAsItems(
            Caller caller,
            Function<ConfigReader, Target> target,
            long knownRevision,
            BiFunction<Target, EffectiveConfig, T> response) {
        return state.readEvenWithoutLeader(caller, ReadPermission.ANY_USER, knownRevision, keys -> {
            var reader = new ConfigReader(keys);
            var found = target.apply(reader);
            state.require(caller, ConfigRights.toRead(ConfigPermission.RELEASES, found.namespace()));
            var config = reader.readAsItems(lookup(reader, found.namespace(), found.client()), found.client());
            return response.apply(found, permitted(caller, reader, found.namespace(), config));
        });
    }

    /// The namespace to read, and the client for which it is read.
    public record Target(NamespaceId namespace, ConfigClient client) {}

    /// Reads a client's configuration after [#subscribe] has reported a change. This member already
    /// has that change, so it does not contact the leader. Any later change is reported again.
    ///
    /// Use this only for a client that has had a response of [#read] from this member. Only then is
    /// this member's state certainly not older than the client's.
    public CompletableFuture<EffectiveConfig> readChanged(Caller caller, NamespaceId namespace, ConfigClient client) {
        return state.read(
                caller,
                ConfigRights.toRead(ConfigPermission.RELEASES, namespace),
                Consistency.SERIALIZABLE,
                keys -> effective(caller, new ConfigReader(keys), namespace, client));
    }

    /// Reads a configuration from this member's own state, if every client of the zone who may read
    /// the namespace gets the same. It checks no permission, and may block.
    ///
    /// @return null if the namespace has no file, or if the file depends on the client or its user:
    ///     because of a canary, a secret, or the permission for another cluster
    public @Nullable EffectiveConfig readCommon(NamespaceId namespace, ConfigClient client) {
        return state.readNow(keys -> {
                    var reader = new ConfigReader(keys);
                    var lookup = lookup(reader, namespace, client);
                    return Optional.ofNullable(
                            reader.hasCanaries(lookup, client.zone()) ? null : reader.read(lookup, client));
                })
                .filter(config -> config.sources().stream()
                        .noneMatch(source -> Secrets.hasEncrypted(source.file().text())
                                || needsPermission(namespace, source.namespace())))
                .orElse(null);
    }

    private EffectiveConfig effective(Caller caller, ConfigReader reader, NamespaceId namespace, ConfigClient client) {
        return permitted(caller, reader, namespace, reader.read(lookup(reader, namespace, client), client));
    }

    /// Checks that the caller may read all sources of a configuration, and decrypts their secrets.
    private EffectiveConfig permitted(
            Caller caller, ConfigReader reader, NamespaceId namespace, @Nullable EffectiveConfig config) {
        if (config == null) {
            throw ConfigRefusal.NO_SUCH_RELEASE.because("the namespace " + namespace.path() + " has no release");
        }
        config.sources().forEach(source -> requireCluster(caller, namespace, source.namespace()));
        return config.map(release -> decrypt(caller, reader, release));
    }

    /// Checks the caller's permission for a file that comes from another cluster than the requested
    /// one, which is the cluster of the client's zone or the default cluster. The caller must be
    /// allowed to read the requested namespace in that cluster too. The exception is a file that is
    /// inherited from another namespace in the default cluster, because that was shared on purpose.
    private void requireCluster(Caller caller, NamespaceId asked, NamespaceId source) {
        NamespaceId own = asked.inCluster(source.cluster());
        if (needsPermission(asked, source) && !mayRead(caller, ConfigPermission.RELEASES, own)) {
            throw Refusal.Kind.PERMISSION_DENIED.because("the file of " + asked.path() + " comes from another"
                    + " cluster: the user needs READ for " + ConfigPermission.RELEASES.key(own));
        }
    }

    private static boolean needsPermission(NamespaceId asked, NamespaceId source) {
        NamespaceId own = asked.inCluster(source.cluster());
        boolean isShared = !source.equals(own) && source.cluster().equals(NamespaceId.DEFAULT);
        return !isShared && !own.equals(asked);
    }

    ConfigLookup lookup(ConfigReader reader, NamespaceId namespace, ConfigClient client) {
        return lookups.get(reader, LookupCache.Key.of(namespace, client));
    }

    /// Returns the release with its secrets decrypted. If the caller may not read the secrets,
    /// returns the release unchanged.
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

    /// Performs a linearizable read of one namespace's draft, settings, history or other details.
    ///
    /// @param permission the permission that the caller needs for the namespace
    /// @param read reads the data; it may throw a [RequestException]
    public <T> CompletableFuture<T> query(
            Caller caller, ConfigPermission permission, NamespaceId namespace, Function<ConfigReader, T> read) {
        return state.read(caller, ConfigRights.toRead(permission, namespace), read.compose(ConfigReader::new));
    }

    /// Performs a linearizable read of several namespaces. It checks only that the caller has
    /// logged in, so `read` must omit everything for which [#mayRead] returns false.
    public <T> CompletableFuture<T> list(Caller caller, Function<ConfigReader, T> read) {
        return state.read(caller, ReadPermission.ANY_USER, read.compose(ConfigReader::new));
    }

    /// Returns whether a caller has the permission to read this part of a namespace now.
    public boolean mayRead(Caller caller, ConfigPermission permission, NamespaceId namespace) {
        return state.mayRead(caller, ConfigRights.toRead(permission, namespace));
    }

    /// Checks that the caller may release the namespace now.
    ///
    /// @throws RequestException if the caller lacks the permission
    public void requireRelease(Caller caller, NamespaceId namespace) {
        state.require(caller, ConfigRights.toWrite(ConfigPermission.RELEASES, namespace));
    }

    /// Checks that the caller may release at least one namespace of an organisation now. Call this
    /// before expensive work that reveals which namespaces a request changes.
    ///
    /// @throws RequestException if the caller lacks the permission
    public void requireAnyRelease(Caller caller, String organisation) {
        state.require(caller, ConfigRights.toWriteAny(ConfigPermission.RELEASES, organisation));
    }

    /// Counts the entries in this member's own state. May block.
    public ConfigTotals totals() {
        return state.readNow(keys -> new ConfigReader(keys).totals());
    }

    /// Changes the configuration. Either all operations take effect in one revision, or none does.
    ///
    /// Before the request leaves this member, the marked secrets in its files are encrypted (see
    /// [Secrets]). So are secrets that the caller has read as plain text and now sends back. Files
    /// are also validated against the JSON Schema of their namespace, so the caller can leave
    /// `checkedSettings` in the operations at 0.
    ///
    /// @param reason a text for people that says why the change is made
    /// @return the revision of the change, which also identifies its releases
    /// @throws IllegalArgumentException if the reason or a part of an operation exceeds its limits
    public CompletableFuture<Long> write(Caller caller, String reason, ConfigOperation... operations) {
        return writes.write(caller, new ConfigRequest(userOf(caller), reason, 0, List.of(operations)));
    }

    /// Changes the configuration like the other `write` method, for a request that the client may
    /// retry.
    ///
    /// @param number a random number that identifies the request across retries: see
    ///     [ConfigRequest]
    /// @param sent the request as the client has sent it. A retry must have the same content
    public CompletableFuture<Long> write(
            Caller caller, String reason, long number, Message sent, List<? extends ConfigOperation> operations) {
        String user = userOf(caller);
        var fingerprint = number == 0 ? null : writes.fingerprint(user, sent);
        return writes.write(caller, new ConfigRequest(user, reason, number, List.copyOf(operations), fingerprint));
    }

    private static String userOf(Caller caller) {
        return Objects.requireNonNullElse(caller.user(), "");
    }

    /// The result of [#check]. Each text describes a problem, and is empty if there is none.
    public record Problems(String syntax, String schema) {}

    /// Checks the syntax of a file, and compares the file with the schema of its namespace. The
    /// caller needs the permission to release the namespace or to write its draft.
    ///
    /// @throws IllegalArgumentException if the file is too long
    public CompletableFuture<Problems> check(Caller caller, NamespaceId namespace, NamespaceFile file) {
        file.validate();
        return writes.check(caller, namespace, file);
    }

    /// Watches a namespace for a client until the returned subscription is closed.
    ///
    /// @param knownRevision the revision that the client has, or 0; if there is a later change
    ///     already, `changed` is called at once
    /// @param changed receives the revision of each change that may affect the client. Of several
    ///     changes in quick succession, it may receive only the last. It runs on a thread for
    ///     reads, right after a check of the permission, and must block for nothing but a read
    /// @param onEnd is called if the caller loses its permission or the member stops; this can
    ///     happen before this method returns
    public Subscription subscribe(
            Caller caller,
            NamespaceId namespace,
            ConfigClient client,
            long knownRevision,
            LongConsumer changed,
            Consumer<RequestException> onEnd) {
        return revisions.observe(
                LookupCache.Key.of(namespace, client),
                caller,
                ConfigRights.toRead(ConfigPermission.RELEASES, namespace),
                revision -> {
                    if (revision > knownRevision) {
                        changed.accept(revision);
                    }
                },
                onEnd);
    }

    public @Nullable Team teamOf(Caller caller) {
        return state.teams().ofCaller(caller);
    }

    /// Returns whether two environments belong to the same team, or both to none.
    public boolean haveSameOwner(String environment, String other) {
        return Objects.equals(state.teams().ofName(environment), state.teams().ofName(other));
    }

    /// See [StateAccess#requireWatch].
    public void requireWatch(Caller caller) {
        state.requireWatch(caller);
    }
}
