package io.althing.client.config;

import com.google.protobuf.Message;
import io.althing.api.v1.ChangeCanaryRequest;
import io.althing.api.v1.ConfigCanary;
import io.althing.api.v1.ConfigChangeResponse;
import io.althing.api.v1.ConfigHistoryRequest;
import io.althing.api.v1.ConfigReport;
import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.DescribeNamespaceRequest;
import io.althing.api.v1.EndCanaryRequest;
import io.althing.api.v1.ListNamespacesRequest;
import io.althing.api.v1.NamespaceDescription;
import io.althing.api.v1.PublishConfigRequest;
import io.althing.api.v1.PublishedConfig;
import io.althing.api.v1.PutNamespaceSettingsRequest;
import io.althing.api.v1.RemoveConfigRequest;
import io.althing.api.v1.RollbackConfigRequest;
import io.althing.api.v1.RolledBackConfig;
import io.althing.api.v1.StartCanaryRequest;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import io.grpc.MethodDescriptor;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Releases configuration, and shows its history and its clients, for operators and their tools.
/// Programs use [Configs].
///
/// Changes return the revision of their releases. They fail with
/// [io.althing.client.error.RefusedException] if another client has changed the namespace, or if
/// its releases need approval; nothing has changed then.
public final class ConfigAdmin {
    /// For a condition that any release meets.
    public static final long ANY = -1;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Rpc rpc;

    public ConfigAdmin(Rpc rpc) {
        this.rpc = rpc;
    }

    /// A file to release.
    ///
    /// @param ifRelease only if this is the current release; 0 if there must be none, [#ANY] for
    ///     any
    public record Publication(ConfigName name, ConfigFile file, long ifRelease) {}

    /// Which clients get a canary: those with one of the IP addresses or labels, and a share of the
    /// others.
    ///
    /// @param ips `*` for all
    /// @param zones the share is one of the clients in these zones; empty for all
    /// @param percent 0 to 100
    public record CanaryRule(List<String> ips, List<String> labels, List<String> zones, int percent) {
        public CanaryRule {
            ips = List.copyOf(ips);
            labels = List.copyOf(labels);
            zones = List.copyOf(zones);
        }

        static CanaryRule of(io.althing.api.v1.CanaryRule wire) {
            return new CanaryRule(wire.getIpsList(), wire.getLabelsList(), wire.getZonesList(), wire.getPercent());
        }

        io.althing.api.v1.CanaryRule toWire() {
            return io.althing.api.v1.CanaryRule.newBuilder()
                    .addAllIps(ips)
                    .addAllLabels(labels)
                    .addAllZones(zones)
                    .setPercent(percent)
                    .build();
        }
    }

    /// A release.
    ///
    /// @param revision identifies it within the namespace
    /// @param kind `PUBLISHED`, `ROLLBACK`, `CANARY`, `PROMOTION` or `REMOVAL`
    /// @param source the release whose file this one has; 0 for a file of its own
    /// @param authors who wrote the file
    /// @param user who released it; empty if authentication was off
    public record Release(
            long revision,
            String kind,
            long source,
            ConfigFile file,
            List<String> authors,
            String user,
            Instant time,
            String reason) {
        static Release of(io.althing.api.v1.ConfigRelease wire) {
            return new Release(
                    wire.getRelease(),
                    wire.getKind().name(),
                    wire.getSource(),
                    ConfigFile.of(wire.getFile()),
                    wire.getAuthorsList(),
                    wire.getNote().getUser(),
                    Instant.ofEpochMilli(wire.getNote().getMillis()),
                    wire.getNote().getReason());
        }
    }

    /// A canary.
    ///
    /// @param haltAfterFailures it is halted once so many clients have failed with it; 0 for never
    /// @param promoteAt when it is released for all clients; null for never
    /// @param haltReason empty while it runs
    public record Canary(
            String name,
            Release release,
            CanaryRule rule,
            int haltAfterFailures,
            @Nullable Instant promoteAt,
            String haltReason) {
        static Canary of(ConfigCanary wire) {
            return new Canary(
                    wire.getName(),
                    Release.of(wire.getRelease()),
                    CanaryRule.of(wire.getRule()),
                    wire.getHaltAfterFailures(),
                    instant(wire.getPromoteAtMillis()),
                    wire.getHaltReason());
        }
    }

    /// What became of a release at a client.
    ///
    /// @param client the name that the client gave itself
    /// @param status `SENT`, `APPLIED`, `REFUSED` or `UNHEALTHY`
    /// @param message why it failed
    public record ClientState(
            String client,
            String ip,
            String zone,
            List<String> labels,
            long release,
            String status,
            String message,
            Instant time) {
        static ClientState of(ConfigReport wire) {
            return new ClientState(
                    wire.getClient().getId(),
                    wire.getClient().getIp(),
                    wire.getClient().getZone(),
                    wire.getClient().getLabelsList(),
                    wire.getRelease(),
                    wire.getStatus().name(),
                    wire.getMessage(),
                    Instant.ofEpochMilli(wire.getMillis()));
        }
    }

    /// A namespace with everything that this client may read of it.
    ///
    /// @param releases the current release; empty if there is none
    /// @param draft null if there is none
    /// @param settingsRevision of the last change of the settings; 0 if there are none
    public record Description(
            List<Release> releases,
            List<Canary> canaries,
            List<ClientState> clients,
            ConfigDrafts.@Nullable Draft draft,
            ConfigSettings settings,
            long settingsRevision) {
        public Description {
            releases = List.copyOf(releases);
            canaries = List.copyOf(canaries);
            clients = List.copyOf(clients);
        }

        static Description of(NamespaceDescription wire) {
            return new Description(
                    wire.hasRelease() ? List.of(Release.of(wire.getRelease())) : List.of(),
                    wire.getCanariesList().stream().map(Canary::of).toList(),
                    wire.getReportsList().stream().map(ClientState::of).toList(),
                    wire.hasDraft() ? ConfigDrafts.Draft.of(wire.getDraft()) : null,
                    ConfigSettings.of(wire.getSettings()),
                    wire.getSettingsRevision());
        }
    }

    /// Returns null for 0.
    static @Nullable Instant instant(long millis) {
        return millis == 0 ? null : Instant.ofEpochMilli(millis);
    }

    /// A namespace in a list.
    ///
    /// @param release the current one; 0 for none
    public record Summary(ConfigName name, long release, boolean hasDraft, int canaries, int clients) {}

    /// A part of a list.
    ///
    /// @param next continues the list; empty at its end
    public record Page(List<Summary> namespaces, String next) {
        public Page {
            namespaces = List.copyOf(namespaces);
        }
    }

    /// Drafts and their reviews.
    public ConfigDrafts drafts() {
        return new ConfigDrafts(rpc);
    }

    /// Releases files for all clients, in one revision or not at all: at most 100.
    ///
    /// @param reason for people, as in all changes
    public Answer<Long> publish(List<Publication> files, String reason) {
        PublishConfigRequest.Builder request = PublishConfigRequest.newBuilder().setReason(reason);
        for (Publication each : files) {
            PublishedConfig.Builder config = PublishedConfig.newBuilder()
                    .setNamespace(each.name().toWire())
                    .setFile(each.file().toWire());
            request.addConfigs(each.ifRelease() == ANY ? config : config.setIfRelease(each.ifRelease()));
        }
        return change(
                ConfigsGrpc.getPublishMethod(), request.setRequest(newNumber()).build());
    }

    /// Identifies a request, so that a repetition has no second effect.
    static long newNumber() {
        return RANDOM.nextLong() | 1L << Long.SIZE - 1;
    }

    private <Q extends Message> Answer<Long> change(MethodDescriptor<Q, ConfigChangeResponse> method, Q request) {
        return rpc.atLeader().ask(method, request, RetryMode.DEDUPLICATED, ConfigChangeResponse::getRevision);
    }

    /// Releases the file of an earlier release again.
    public Answer<Long> rollBack(ConfigName name, long release, String reason) {
        RollbackConfigRequest request = RollbackConfigRequest.newBuilder()
                .addConfigs(RolledBackConfig.newBuilder()
                        .setNamespace(name.toWire())
                        .setRelease(release))
                .setReason(reason)
                .setRequest(newNumber())
                .build();
        return change(ConfigsGrpc.getRollbackMethod(), request);
    }

    /// Leaves a namespace without a file. Its history stays, and programs keep their last value.
    public Answer<Long> remove(ConfigName name, String reason) {
        RemoveConfigRequest request = RemoveConfigRequest.newBuilder()
                .setNamespace(name.toWire())
                .setReason(reason)
                .setRequest(newNumber())
                .build();
        return change(ConfigsGrpc.getRemoveMethod(), request);
    }

    /// Releases a file for some clients, and replaces the canary of the same name.
    ///
    /// @param haltAfterFailures it is halted once this many clients have failed; 0 for never
    /// @param promoteAfter it is released for all clients after this time if at least one has
    ///     applied it and none has failed; zero for never
    public Answer<Long> startCanary(
            ConfigName name,
            String canary,
            ConfigFile file,
            CanaryRule rule,
            int haltAfterFailures,
            Duration promoteAfter,
            String reason) {
        StartCanaryRequest request = StartCanaryRequest.newBuilder()
                .setNamespace(name.toWire())
                .setName(canary)
                .setFile(file.toWire())
                .setRule(rule.toWire())
                .setHaltAfterFailures(haltAfterFailures)
                .setPromoteAfterMillis(promoteAfter.toMillis())
                .setReason(reason)
                .setRequest(newNumber())
                .build();
        return change(ConfigsGrpc.getStartCanaryMethod(), request);
    }

    /// Changes which clients get a canary.
    public Answer<Long> changeCanary(ConfigName name, String canary, CanaryRule rule, String reason) {
        ChangeCanaryRequest request = ChangeCanaryRequest.newBuilder()
                .setNamespace(name.toWire())
                .setName(canary)
                .setRule(rule.toWire())
                .setReason(reason)
                .setRequest(newNumber())
                .build();
        return change(ConfigsGrpc.getChangeCanaryMethod(), request);
    }

    /// Ends a canary.
    ///
    /// @param isPromoted whether all clients get its file, rather than none
    public Answer<Long> endCanary(ConfigName name, String canary, boolean isPromoted, String reason) {
        EndCanaryRequest request = EndCanaryRequest.newBuilder()
                .setNamespace(name.toWire())
                .setName(canary)
                .setPromote(isPromoted)
                .setReason(reason)
                .setRequest(newNumber())
                .build();
        return change(ConfigsGrpc.getEndCanaryMethod(), request);
    }

    /// Returns the namespaces that this client may read.
    ///
    /// @param names only those with these first names: organisation, application, environment,
    ///     cluster
    /// @param page [Page#next()] of the page before; empty for the first one
    public Answer<Page> list(List<String> names, String page) {
        ListNamespacesRequest request = ListNamespacesRequest.newBuilder()
                .addAllNames(names)
                .setPage(page)
                .build();
        return rpc.ask(
                ConfigsGrpc.getListMethod(),
                request,
                RetryMode.READ,
                answer -> new Page(
                        answer.getNamespacesList().stream()
                                .map(each -> new Summary(
                                        ConfigName.of(each.getNamespace()),
                                        each.getRelease(),
                                        each.getHasDraft(),
                                        each.getCanaries(),
                                        each.getClients()))
                                .toList(),
                        answer.getNextPage()));
    }

    /// Returns the current release, canaries, draft and settings, and which client has which release.
    public Answer<Description> describe(ConfigName name) {
        DescribeNamespaceRequest request = DescribeNamespaceRequest.newBuilder()
                .setNamespace(name.toWire())
                .build();
        return rpc.ask(ConfigsGrpc.getDescribeMethod(), request, RetryMode.READ, Description::of);
    }

    /// Replaces all settings of a namespace, and returns the revision of the change.
    ///
    /// @param ifRevision only if the settings have this revision; 0 if there must be none, [#ANY]
    ///     for any
    public Answer<Long> saveSettings(ConfigName name, ConfigSettings settings, long ifRevision, String reason) {
        PutNamespaceSettingsRequest.Builder request = PutNamespaceSettingsRequest.newBuilder()
                .setNamespace(name.toWire())
                .setSettings(settings.toWire())
                .setReason(reason)
                .setRequest(newNumber());
        return change(
                ConfigsGrpc.getPutSettingsMethod(),
                (ifRevision == ANY ? request : request.setIfRevision(ifRevision)).build());
    }

    /// Returns releases, the newest first, canaries included.
    ///
    /// @param before only older ones than this; 0 for all
    /// @param limit at most 100
    public Answer<List<Release>> history(ConfigName name, long before, int limit) {
        ConfigHistoryRequest request = ConfigHistoryRequest.newBuilder()
                .setNamespace(name.toWire())
                .setBefore(before)
                .setLimit(limit)
                .build();
        return rpc.ask(
                ConfigsGrpc.getHistoryMethod(),
                request,
                RetryMode.READ,
                answer -> answer.getReleasesList().stream().map(Release::of).toList());
    }
}
