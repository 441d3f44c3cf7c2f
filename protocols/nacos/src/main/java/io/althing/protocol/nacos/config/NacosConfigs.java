package io.althing.protocol.nacos.config;

import io.althing.api.mapping.StageFailures;
import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.service.SentReleases;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.EffectiveConfig;
import io.althing.feature.config.state.model.Canary;
import io.althing.feature.config.state.model.CanaryRule;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.Release;
import io.althing.feature.config.state.model.ReleaseKind;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.Subscription;
import io.althing.store.auth.Caller;
import java.util.Arrays;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads and writes configuration in Nacos' terms, for both the gRPC and the HTTP API. No method
/// blocks. The returned futures fail with a [RequestException].
public final class NacosConfigs {
    public static final String PUBLIC_TENANT = "public";

    /// The environment that stores the tenant named `default`. In Nacos that is an ordinary tenant,
    /// but here the environment `default` already stores the public tenant. The name cannot
    /// collide, because Nacos allows no `@` in tenants.
    private static final String DEFAULT_TENANT_ENVIRONMENT = "@" + NamespaceId.DEFAULT;

    private static final String DEFAULT_GROUP = "DEFAULT_GROUP";

    /// The name of the canary that stores a beta release. The canary of a release for a tag is
    /// named [#TAG] followed by the tag.
    private static final String BETA = "beta";

    private static final String TAG = "tag-";

    private final LongAdder reads = new LongAdder();
    private final LongAdder publications = new LongAdder();
    private final ConfigAccess access;
    private final SentReleases sent;
    private final String organisation;

    /// @param organisation the organisation whose namespaces Nacos' clients use
    public NacosConfigs(ConfigAccess access, SentReleases sent, String organisation) {
        this.access = access;
        this.sent = sent;
        this.organisation = organisation;
    }

    /// Returns the namespace of the configuration feature that stores a Nacos file.
    ///
    /// @param tenant the Nacos namespace; null, empty or `public` for the public namespace
    /// @param group the Nacos group; null or empty for the default group
    /// @throws IllegalArgumentException if a name is not valid, such as an empty `dataId`
    public NamespaceId namespace(@Nullable String tenant, @Nullable String group, @Nullable String dataId) {
        return NamespaceId.checked(
                organisation,
                group == null || group.isBlank() ? DEFAULT_GROUP : group,
                environment(tenant),
                NamespaceId.DEFAULT,
                dataId == null ? "" : dataId);
    }

    static String environment(@Nullable String tenant) {
        String given = tenant == null ? "" : tenant.trim();
        return switch (given) {
            case "", PUBLIC_TENANT -> NamespaceId.DEFAULT;
            case NamespaceId.DEFAULT -> DEFAULT_TENANT_ENVIRONMENT;
            case DEFAULT_TENANT_ENVIRONMENT ->
                throw new IllegalArgumentException(DEFAULT_TENANT_ENVIRONMENT
                        + " is a reserved name, under which the tenant default is stored: use default"
                        + " as the tenant");
            default -> given;
        };
    }

    /// Returns the tenant of a file, or an empty string for the public tenant.
    public static String tenant(NamespaceId file) {
        return switch (file.environment()) {
            case NamespaceId.DEFAULT -> "";
            case DEFAULT_TENANT_ENVIRONMENT -> NamespaceId.DEFAULT;
            default -> file.environment();
        };
    }

    /// Counts a request for the content of a file.
    public void countRead() {
        reads.increment();
    }

    public long readCount() {
        return reads.sum();
    }

    public long publicationCount() {
        return publications.sum();
    }

    public ConfigAccess access() {
        return access;
    }

    String organisation() {
        return organisation;
    }

    boolean mayRead(Caller caller, NamespaceId namespace) {
        return access.mayRead(caller, ConfigPermission.RELEASES, namespace);
    }

    void requireWatch(Caller caller) {
        access.requireWatch(caller);
    }

    /// Checks that the caller may publish at least one file.
    ///
    /// @throws RequestException if the caller lacks the permission
    public void requirePublisher(Caller caller) {
        access.requireAnyRelease(caller, organisation);
    }

    /// Checks, without writing, that the caller may publish the file and that the file is
    /// well-formed. Throws the error that [#publish] would fail with otherwise.
    public void check(Caller caller, NamespaceId namespace, Publication publication) {
        access.requireRelease(caller, namespace);
        try {
            publication.file(namespace.name()).validate();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(namespace.name() + ": " + e.getMessage(), e);
        }
    }

    /// Reads a file from this member's local state. Call [#find] first, which brings that state up
    /// to date.
    CompletableFuture<Optional<NacosConfigFile>> findHere(
            Caller caller, NamespaceId namespace, ConfigClient client, RequestActivity activity) {
        return access.readChanged(caller, namespace, client)
                .thenApply(config -> {
                    reportInherited(namespace, config, activity);
                    return Optional.of(NacosConfigFile.of(config));
                })
                .exceptionally(error -> valueIfMissing(error, Optional.empty()));
    }

    /// Reads a file, and records that this release was sent to the client.
    ///
    /// @param tag the tag that the request asks for, or empty. As in Nacos, a request with a tag
    ///     does not fall back to the file for all clients
    /// @param activity receives the names of the namespaces that the file inherits from
    /// @return the file, or empty if there is no such file
    public CompletableFuture<Optional<NacosConfigFile>> find(
            Caller caller, NamespaceId namespace, ConfigClient client, String tag, RequestActivity activity) {
        return access.read(caller, namespace, client, 0)
                .thenApply(config -> {
                    if (!tag.isBlank() && config.release().kind() != ReleaseKind.CANARY) {
                        return Optional.<NacosConfigFile>empty();
                    }
                    sent.add(client, config);
                    reportInherited(namespace, config, activity);
                    return Optional.of(NacosConfigFile.of(config));
                })
                .exceptionally(error -> valueIfMissing(error, Optional.empty()));
    }

    private static void reportInherited(NamespaceId requested, EffectiveConfig config, RequestActivity activity) {
        String own = requested.path();
        config.sourcePaths().stream()
                .filter(path -> !path.equals(own))
                .forEach(path -> activity.read(NameKind.CONFIG, path));
    }

    private static <T> T valueIfMissing(Throwable error, T value) {
        return valueIf(ErrorKind.NOT_FOUND, error, value);
    }

    /// Returns `value` if the error is of the given kind, and rethrows any other error.
    static <T> T valueIf(ErrorKind code, Throwable error, T value) {
        Throwable cause = StageFailures.cause(error);
        if (cause instanceof RequestException refusal && refusal.kind() == code) {
            return value;
        }
        throw cause instanceof RuntimeException known ? known : new CompletionException(cause);
    }

    public CompletableFuture<Void> publish(Caller caller, NamespaceId namespace, Publication publication) {
        publications.increment();
        var file = publication.file(namespace.name());
        CompletableFuture<ConfigOperation> operation;
        if (!publication.betaIps().isBlank() || !publication.tag().isBlank()) {
            if (!publication.casMd5().isEmpty()) {
                throw new IllegalArgumentException("a beta release cannot depend on an MD5 sum: leave out casMd5");
            }
            if (publication.tag().contains(",")) {
                throw new IllegalArgumentException(
                        "a tag must not contain a comma: publish the file once for each tag");
            }
            boolean isBeta = !publication.betaIps().isBlank();
            var rule = new CanaryRule(
                    names(publication.betaIps()),
                    isBeta ? Collections.emptySortedSet() : names(publication.tag()),
                    Collections.emptySortedSet(),
                    0);
            String name = isBeta ? BETA : TAG + publication.tag();
            operation = CompletableFuture.completedFuture(
                    ConfigOperation.StartCanary.manual(namespace, name, file.wholeFor(name), rule));
        } else {
            CompletableFuture<Long> replaced = publication.casMd5().isEmpty()
                    ? CompletableFuture.completedFuture(ConfigOperation.ANY)
                    : releaseWithMd5(caller, namespace, publication.casMd5());
            operation = replaced.thenCombine(
                    publication.app() == null
                            ? withApp(caller, namespace, file)
                            : CompletableFuture.completedFuture(file),
                    (release, named) -> new ConfigOperation.Publish(namespace, named, release, 0));
        }
        return operation
                .thenCompose(each -> access.write(caller, publication.reason(), each))
                .thenAccept(_ -> {});
    }

    /// Returns the file with the application label of the current release. Nacos keeps the
    /// application in the same way if a client sends no `appName`.
    private CompletableFuture<NamespaceFile> withApp(Caller caller, NamespaceId namespace, NamespaceFile file) {
        return access.list(caller, reader -> {
            access.requireRelease(caller, namespace);
            var current = reader.release(namespace, reader.current(namespace).release());
            var labels = new TreeMap<>(file.labels());
            if (current != null && current.file().labels().get(Publication.APP) instanceof String app) {
                labels.put(Publication.APP, app);
            }
            return new NamespaceFile(file.format(), file.text(), labels);
        });
    }

    private static SortedSet<String> names(String separated) {
        return Arrays.stream(separated.split(",", -1))
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// Returns the revision of the current release, and fails if its file does not have the given
    /// MD5 sum. Returns 0 if the namespace has no file of its own, because a client may then
    /// publish the first version.
    private CompletableFuture<Long> releaseWithMd5(Caller caller, NamespaceId namespace, String md5) {
        return access.read(caller, namespace, ConfigClient.NONE, 0)
                .thenApply(config -> {
                    if (!NacosConfigFile.md5(config.file().text()).equals(md5)) {
                        throw ErrorKind.FAILED_PRECONDITION.because(
                                "the configuration has another MD5 sum: read it again");
                    }
                    boolean isInherited = !config.release().namespace().equals(namespace);
                    return isInherited ? 0 : config.release().revision();
                })
                .exceptionally(error -> valueIfMissing(error, 0L));
    }

    /// Removes a file, or only its variant for a tag. Does nothing if that file or variant does not
    /// exist.
    ///
    /// @param tag the tag whose variant is removed; empty to remove the main file
    public CompletableFuture<Void> remove(Caller caller, NamespaceId namespace, String tag, String reason) {
        ConfigOperation operation = tag.isBlank()
                ? new ConfigOperation.Remove(namespace, ConfigOperation.ANY)
                : new ConfigOperation.EndCanary(namespace, TAG + tag, false);
        return access.write(caller, reason, operation)
                .exceptionally(error -> valueIfMissing(error, 0L))
                .thenAccept(_ -> {});
    }

    /// The beta release of a file, which only selected clients receive. Secrets in the text stay
    /// encrypted.
    ///
    /// @param ips the addresses of the clients that receive the beta release
    public record BetaRelease(String text, SortedSet<String> ips) {}

    /// Returns the beta release; empty if there is none.
    public CompletableFuture<Optional<BetaRelease>> beta(Caller caller, NamespaceId namespace) {
        return access.query(caller, ConfigPermission.RELEASES, namespace, reader -> {
            Canary beta = reader.current(namespace).canary(BETA);
            if (beta == null) {
                return Optional.empty();
            }
            Release release = reader.release(namespace, beta.release());
            return Optional.ofNullable(release)
                    .map(each -> new BetaRelease(each.file().text(), beta.rule().ips()));
        });
    }

    /// Ends the beta release. Does nothing if there is none.
    public CompletableFuture<Void> endBeta(Caller caller, NamespaceId namespace, String reason) {
        return access.write(caller, reason, new ConfigOperation.EndCanary(namespace, BETA, false))
                .exceptionally(error -> valueIfMissing(error, 0L))
                .thenAccept(_ -> {});
    }

    /// Subscribes to the changes of a file that may affect a client. See [ConfigAccess#subscribe].
    Subscription subscribe(
            Caller caller,
            NamespaceId namespace,
            ConfigClient client,
            long knownRevision,
            Runnable changed,
            Runnable onEnd) {
        access.requireWatch(caller);
        return access.subscribe(caller, namespace, client, knownRevision, _ -> changed.run(), _ -> onEnd.run());
    }
}
