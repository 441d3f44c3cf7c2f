package io.althing.client.config;

import com.google.protobuf.Message;
import io.althing.api.mapping.Mapping;
import io.althing.api.v1.ChangeCanaryRequest;
import io.althing.api.v1.ConfigCanary;
import io.althing.api.v1.ConfigChangeResponse;
import io.althing.api.v1.ConfigDraft;
import io.althing.api.v1.ConfigHistoryRequest;
import io.althing.api.v1.ConfigRelease;
import io.althing.api.v1.ConfigReport;
import io.althing.api.v1.ConfigReview;
import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.DescribeNamespaceRequest;
import io.althing.api.v1.EndCanaryRequest;
import io.althing.api.v1.ListNamespacesRequest;
import io.althing.api.v1.ListNamespacesResponse;
import io.althing.api.v1.ListedNamespace;
import io.althing.api.v1.NamespaceDescription;
import io.althing.api.v1.NamespaceSettings;
import io.althing.api.v1.PublishConfigRequest;
import io.althing.api.v1.PublishedConfig;
import io.althing.api.v1.PutNamespaceSettingsRequest;
import io.althing.api.v1.RemoveConfigRequest;
import io.althing.api.v1.RollbackConfigRequest;
import io.althing.api.v1.RolledBackConfig;
import io.althing.api.v1.StartCanaryRequest;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import io.grpc.MethodDescriptor;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets operators and their tools release configuration, and inspect its history and its clients.
/// Applications use [Configs].
///
/// Methods that make a change complete with the revision of the change, which identifies the new
/// release. They fail with [io.althing.client.error.RefusedException], and change nothing, if
/// another client has changed the namespace or if its releases need approval.
public final class ConfigAdmin {
    /// Pass this as `ifRelease` or `ifRevision` to make a change unconditional.
    public static final long ANY = -1;

    private static final SecureRandom RANDOM = new SecureRandom();

    private static final Mapping<io.althing.api.v1.ConfigFile, ConfigFile> FILE =
            Mapping.of(io.althing.api.v1.ConfigFile.class, ConfigFile.class, ConfigFile::of);
    private static final Mapping<ConfigRelease, Release> RELEASE = Mapping.of(ConfigRelease.class, Release.class)
            .copy("revision", "release")
            .copy("time", "note.millis")
            .inline("note")
            .using(FILE);
    private static final Mapping<ConfigReview, ConfigDrafts.Review> REVIEW = Mapping.of(
                    ConfigReview.class, ConfigDrafts.Review.class)
            .copy("isApproval", "approved")
            .copy("time", "note.millis")
            .copy("comment", "note.reason")
            .inline("note");
    private static final Mapping<ConfigDraft, ConfigDrafts.Draft> DRAFT = Mapping.of(
                    ConfigDraft.class, ConfigDrafts.Draft.class)
            .copy("revision", "draft")
            .copy("time", "note.millis")
            .inline("note")
            .nullable("releaseAt")
            .using(FILE, REVIEW);
    private static final Mapping<ConfigReport, ClientState> CLIENT = Mapping.of(ConfigReport.class, ClientState.class)
            .copy("client", "client.id")
            .copy("time", "millis")
            .inline("client");
    private static final Mapping<NamespaceDescription, Description> DESCRIPTION = Mapping.of(
                    NamespaceDescription.class, Description.class)
            .compute("releases", wire -> wire.hasRelease() ? List.of(RELEASE.apply(wire.getRelease())) : List.of())
            .copy("clients", "reports")
            .nullable("draft")
            .using(DRAFT, CLIENT)
            .using(Mapping.of(ConfigCanary.class, Canary.class)
                    .nullable("promoteAt")
                    .using(RELEASE))
            .using(Mapping.of(NamespaceSettings.class, ConfigSettings.class).nullable("parent"));
    private static final Mapping<ListNamespacesResponse, Page> PAGE = Mapping.of(
                    ListNamespacesResponse.class, Page.class)
            .copy("next", "nextPage")
            .using(Mapping.of(ListedNamespace.class, Summary.class).copy("name", "namespace"));
    private static final Mapping<CanaryRule, io.althing.api.v1.CanaryRule> RULE =
            Mapping.of(CanaryRule.class, io.althing.api.v1.CanaryRule.class);
    private static final Mapping<ConfigSettings, NamespaceSettings> SETTINGS =
            Mapping.of(ConfigSettings.class, NamespaceSettings.class);

    private final Rpc rpc;

    public ConfigAdmin(Rpc rpc) {
        this.rpc = rpc;
    }

    /// A file to release.
    ///
    /// @param ifRelease the expected current release; 0 if the namespace must have none; [#ANY] to
    ///     skip the check
    public record Publication(ConfigName name, ConfigFile file, long ifRelease) {}

    /// Selects the clients that receive a canary: those that match one of the IP addresses or
    /// labels, plus a percentage of the others.
    ///
    /// @param ips the clients' IP addresses; `*` matches all
    /// @param zones restricts `percent` to clients in these zones; empty for all zones
    /// @param percent the percentage of clients, 0 to 100
    public record CanaryRule(List<String> ips, List<String> labels, List<String> zones, int percent) {
        public CanaryRule {
            ips = List.copyOf(ips);
            labels = List.copyOf(labels);
            zones = List.copyOf(zones);
        }
    }

    /// A published version of a namespace's file.
    ///
    /// @param revision identifies the release within its namespace
    /// @param kind `PUBLISHED`, `ROLLBACK`, `CANARY`, `PROMOTION` or `REMOVAL`
    /// @param source the earlier release whose file this release reuses; 0 if the file is new
    /// @param authors the users who wrote the file
    /// @param user the user who released the file; empty if authentication was disabled
    public record Release(
            long revision,
            String kind,
            long source,
            ConfigFile file,
            List<String> authors,
            String user,
            Instant time,
            String reason) {}

    /// A release that only the clients selected by `rule` receive.
    ///
    /// @param haltAfterFailures the number of failed clients at which the canary is halted; 0 for
    ///     never
    /// @param promoteAt when the canary is released to all clients; null for never
    /// @param haltReason why the canary was halted; empty while it runs
    public record Canary(
            String name,
            Release release,
            CanaryRule rule,
            int haltAfterFailures,
            @Nullable Instant promoteAt,
            String haltReason) {}

    /// The status of a release at one client.
    ///
    /// @param client the name that the client gave itself
    /// @param status `SENT`, `APPLIED`, `REFUSED` or `UNHEALTHY`
    /// @param message the reason for a failure
    public record ClientState(
            String client,
            String ip,
            String zone,
            List<String> labels,
            long release,
            String status,
            String message,
            Instant time) {}

    /// The parts of a namespace's state that the caller may read.
    ///
    /// @param releases a list with only the current release; empty if there is none
    /// @param draft the draft; null if there is none
    /// @param settingsRevision the revision at which the settings last changed; 0 if there are no
    ///     settings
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
    }

    /// A summary of a namespace, as [ConfigAdmin#list] returns it.
    ///
    /// @param release the revision of the current release; 0 if there is none
    public record Summary(ConfigName name, long release, boolean hasDraft, int canaries, int clients) {}

    /// One page of the list of namespaces.
    ///
    /// @param next the token of the next page; empty on the last page
    public record Page(List<Summary> namespaces, String next) {
        public Page {
            namespaces = List.copyOf(namespaces);
        }
    }

    /// Returns the API that edits and reviews drafts.
    public ConfigDrafts drafts() {
        return new ConfigDrafts(rpc);
    }

    /// Releases up to 100 files to all clients atomically, in one revision.
    ///
    /// @param reason a human-readable explanation of the change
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

    /// Returns a random request id, by which the cluster recognizes a retry and applies it only
    /// once.
    static long newNumber() {
        return RANDOM.nextLong() | 1L << Long.SIZE - 1;
    }

    private <Q extends Message> Answer<Long> change(MethodDescriptor<Q, ConfigChangeResponse> method, Q request) {
        return rpc.atLeader().idempotent(method, request, ConfigChangeResponse::getRevision);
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

    /// Removes the file of a namespace. The history is kept for 7 days. Running applications keep
    /// their last value.
    public Answer<Long> remove(ConfigName name, String reason) {
        RemoveConfigRequest request = RemoveConfigRequest.newBuilder()
                .setNamespace(name.toWire())
                .setReason(reason)
                .setRequest(newNumber())
                .build();
        return change(ConfigsGrpc.getRemoveMethod(), request);
    }

    /// Releases a file to the clients that the rule selects. An existing canary with the same name
    /// is replaced.
    ///
    /// @param haltAfterFailures the number of failed clients at which the canary is halted; 0 for
    ///     never
    /// @param promoteAfter the time after which the file is released to all clients, provided that
    ///     at least one client has applied it and none has failed; zero for never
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
                .setRule(RULE.apply(rule))
                .setHaltAfterFailures(haltAfterFailures)
                .setPromoteAfterMillis(promoteAfter.toMillis())
                .setReason(reason)
                .setRequest(newNumber())
                .build();
        return change(ConfigsGrpc.getStartCanaryMethod(), request);
    }

    /// Changes which clients receive a canary, which is a release for only some clients.
    public Answer<Long> changeCanary(ConfigName name, String canary, CanaryRule rule, String reason) {
        ChangeCanaryRequest request = ChangeCanaryRequest.newBuilder()
                .setNamespace(name.toWire())
                .setName(canary)
                .setRule(RULE.apply(rule))
                .setReason(reason)
                .setRequest(newNumber())
                .build();
        return change(ConfigsGrpc.getChangeCanaryMethod(), request);
    }

    /// Ends a canary.
    ///
    /// @param isPromoted true to release the canary's file to all clients; false to withdraw it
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

    /// Returns one page of the namespaces that the caller may read.
    ///
    /// @param names the leading name parts to match, in this order: organisation, application,
    ///     environment, cluster
    /// @param page [Page#next()] of the previous page; empty for the first page
    public Answer<Page> list(List<String> names, String page) {
        ListNamespacesRequest request = ListNamespacesRequest.newBuilder()
                .addAllNames(names)
                .setPage(page)
                .build();
        return rpc.read(ConfigsGrpc.getListMethod(), request, PAGE);
    }

    /// Returns the current release, canaries, draft and settings, and which client has which
    /// release.
    public Answer<Description> describe(ConfigName name) {
        DescribeNamespaceRequest request = DescribeNamespaceRequest.newBuilder()
                .setNamespace(name.toWire())
                .build();
        return rpc.read(ConfigsGrpc.getDescribeMethod(), request, DESCRIPTION);
    }

    /// Replaces all settings of a namespace, and returns the revision of the change.
    ///
    /// @param ifRevision the expected revision of the settings; 0 if there must be no settings yet;
    ///     [#ANY] to skip the check
    public Answer<Long> saveSettings(ConfigName name, ConfigSettings settings, long ifRevision, String reason) {
        PutNamespaceSettingsRequest.Builder request = PutNamespaceSettingsRequest.newBuilder()
                .setNamespace(name.toWire())
                .setSettings(SETTINGS.apply(settings))
                .setReason(reason)
                .setRequest(newNumber());
        return change(
                ConfigsGrpc.getPutSettingsMethod(),
                (ifRevision == ANY ? request : request.setIfRevision(ifRevision)).build());
    }

    /// Returns the releases of a namespace, including canaries, the newest first.
    ///
    /// @param before only releases older than this revision are returned; 0 for all
    /// @param limit the maximum number of releases, at most 100
    public Answer<List<Release>> history(ConfigName name, long before, int limit) {
        ConfigHistoryRequest request = ConfigHistoryRequest.newBuilder()
                .setNamespace(name.toWire())
                .setBefore(before)
                .setLimit(limit)
                .build();
        return rpc.read(
                ConfigsGrpc.getHistoryMethod(),
                request,
                answer -> answer.getReleasesList().stream().map(RELEASE).toList());
    }
}
