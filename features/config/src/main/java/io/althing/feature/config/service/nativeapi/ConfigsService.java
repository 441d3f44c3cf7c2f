package io.althing.feature.config.service.nativeapi;

import static io.althing.platform.authentication.AuthenticationInterceptor.respondToCaller;

import com.google.protobuf.Message;
import io.althing.api.v1.ChangeCanaryRequest;
import io.althing.api.v1.CheckConfigRequest;
import io.althing.api.v1.CheckConfigResponse;
import io.althing.api.v1.ClientConfig;
import io.althing.api.v1.ConfigChangeResponse;
import io.althing.api.v1.ConfigHistoryRequest;
import io.althing.api.v1.ConfigHistoryResponse;
import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.DeleteDraftRequest;
import io.althing.api.v1.DescribeNamespaceRequest;
import io.althing.api.v1.EndCanaryRequest;
import io.althing.api.v1.GetConfigRequest;
import io.althing.api.v1.ListEnvironmentsRequest;
import io.althing.api.v1.ListEnvironmentsResponse;
import io.althing.api.v1.ListNamespacesRequest;
import io.althing.api.v1.ListNamespacesResponse;
import io.althing.api.v1.NamespaceDescription;
import io.althing.api.v1.PublishConfigRequest;
import io.althing.api.v1.PutNamespaceSettingsRequest;
import io.althing.api.v1.ReleaseDraftRequest;
import io.althing.api.v1.RemoveConfigRequest;
import io.althing.api.v1.ReportConfigRequest;
import io.althing.api.v1.ReviewDraftRequest;
import io.althing.api.v1.RollbackConfigRequest;
import io.althing.api.v1.SaveDraftRequest;
import io.althing.api.v1.SaveDraftResponse;
import io.althing.api.v1.SearchConfigsRequest;
import io.althing.api.v1.SearchConfigsResponse;
import io.althing.api.v1.StartCanaryRequest;
import io.althing.api.v1.WatchConfigRequest;
import io.althing.api.v1.WatchConfigResponse;
import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.service.ConfigUse;
import io.althing.feature.config.service.SentReleases;
import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.node.ClockStatus;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.RequiredField;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FeatureLevel;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// Implements the gRPC service `althing.v1.Configs`, with which programs read and watch
/// configuration, and people edit and release it.
public final class ConfigsService extends ConfigsGrpc.ConfigsImplBase implements AutoCloseable {
    private static final int PROGRESS_SECONDS = 2;

    private final ConfigAccess access;
    private final CommonResponses common;
    private final Supplier<ClockStatus> clock;
    private final Set<ConfigWatch> watches = ConcurrentHashMap.newKeySet();
    private final ScheduledFuture<?> ticks;

    public ConfigsService(ProtocolContext context, ConfigAccess access) {
        this.clock = context.member()::clockStatus;
        this.access = access;
        this.common = new CommonResponses(access);
        this.ticks = context.timers()
                .scheduleAtFixedRate(() -> tick(context), PROGRESS_SECONDS, PROGRESS_SECONDS, TimeUnit.SECONDS);
    }

    private void tick(ProtocolContext context) {
        watches.forEach(ConfigWatch::sendProgress);
        // At level 1, these records would replace the reports that the SDK of version 1.0 sends.
        if (context.member().store().membership().featureLevel() >= FeatureLevel.SECOND) {
            var sent = SentReleases.of(context);
            watches.forEach(watch -> watch.recordReleases(sent));
        }
    }

    /// @param number the number that identifies the request across retries; 0 for none
    /// @param parse builds the operations from the request, and throws if the request is not valid
    private void change(
            StreamObserver<ConfigChangeResponse> call,
            String reason,
            long number,
            Message sent,
            Function<Caller, List<? extends ConfigOperation>> parse) {
        respondToCaller(call, caller -> {
            var operations = parse.apply(caller);
            if (operations.isEmpty()) {
                throw new IllegalArgumentException("the request names no namespace");
            }
            return access.write(caller, reason, number, sent, operations)
                    .thenApply(revision -> ConfigChangeResponse.newBuilder()
                            .setRevision(revision)
                            .build());
        });
    }

    @Override
    public void get(GetConfigRequest request, StreamObserver<ClientConfig> call) {
        RequestActivity activity = UsageInterceptor.currentActivity();
        respondToCaller(call, caller -> {
            var id = ConfigMessages.namespace(request.getNamespace());
            var client = ConfigMessages.client(request.getClient(), caller);
            return access.read(caller, id, client, request.getKnownRevision()).thenApply(config -> {
                ClientConfig sent = ConfigMessages.message(id, config);
                // The first path is that of the request, which has been reported already.
                ConfigUse.pathsOf(sent).stream().skip(1).forEach(path -> activity.read(NameKind.CONFIG, path));
                return sent;
            });
        });
    }

    @Override
    public StreamObserver<WatchConfigRequest> watch(StreamObserver<WatchConfigResponse> call) {
        var watch = new ConfigWatch(
                access,
                common,
                AuthenticationInterceptor.currentCaller(),
                (ServerCallStreamObserver<WatchConfigResponse>) call,
                watches::remove);
        watches.add(watch);
        return watch;
    }

    @Override
    public void report(ReportConfigRequest request, StreamObserver<ConfigChangeResponse> call) {
        change(call, "", 0, request, caller -> {
            var client = ConfigMessages.client(request.getClient(), caller);
            if (client.isTooLong()) {
                throw new IllegalArgumentException("the client's id, address, zone and labels together have more than "
                        + ConfigClient.LENGTH_MAX + " characters: shorten them");
            }
            return request.getReleasesList().stream()
                    .map(each -> new ConfigOperation.Report(
                            ConfigMessages.namespace(each.getSource().getNamespace()),
                            client,
                            each.getSource().getRelease(),
                            ConfigMessages.STATUS.apply(each.getStatus()),
                            each.getMessage(),
                            request.getLease()))
                    .toList();
        });
    }

    @Override
    public void publish(PublishConfigRequest request, StreamObserver<ConfigChangeResponse> call) {
        change(call, request.getReason(), request.getRequest(), request, _ -> {
            for (var each : request.getConfigsList()) {
                RequiredField.check(each.hasFile(), "file", "the format and text of the file");
            }
            return request.getConfigsList().stream()
                    .map(each -> new ConfigOperation.Publish(
                            ConfigMessages.namespace(each.getNamespace()),
                            ConfigMessages.file(each.getFile()),
                            each.hasIfRelease() ? each.getIfRelease() : ConfigOperation.ANY,
                            0))
                    .toList();
        });
    }

    @Override
    public void check(CheckConfigRequest request, StreamObserver<CheckConfigResponse> call) {
        respondToCaller(call, caller -> {
            RequiredField.check(request.hasFile(), "file", "the format and text of the file");
            var id = ConfigMessages.namespace(request.getNamespace());
            return access.check(caller, id, ConfigMessages.file(request.getFile()))
                    .thenApply(problems -> CheckConfigResponse.newBuilder()
                            .setProblem(problems.syntax())
                            .setSchemaProblem(problems.schema())
                            .build());
        });
    }

    @Override
    public void rollback(RollbackConfigRequest request, StreamObserver<ConfigChangeResponse> call) {
        change(
                call,
                request.getReason(),
                request.getRequest(),
                request,
                _ -> request.getConfigsList().stream()
                        .map(each -> new ConfigOperation.RollBack(
                                ConfigMessages.namespace(each.getNamespace()),
                                each.getRelease(),
                                each.hasIfRelease() ? each.getIfRelease() : ConfigOperation.ANY))
                        .toList());
    }

    @Override
    public void remove(RemoveConfigRequest request, StreamObserver<ConfigChangeResponse> call) {
        change(call, request.getReason(), request.getRequest(), request, _ -> {
            var id = ConfigMessages.namespace(request.getNamespace());
            return List.of(new ConfigOperation.Remove(
                    id, request.hasIfRelease() ? request.getIfRelease() : ConfigOperation.ANY));
        });
    }

    @Override
    public void startCanary(StartCanaryRequest request, StreamObserver<ConfigChangeResponse> call) {
        change(call, request.getReason(), request.getRequest(), request, _ -> {
            RequiredField.check(request.hasFile(), "file", "the format and text of the file");
            RequiredField.check(request.hasRule(), "rule", "the clients that get the canary");
            return List.of(ConfigMessages.START_CANARY.apply(request));
        });
    }

    @Override
    public void changeCanary(ChangeCanaryRequest request, StreamObserver<ConfigChangeResponse> call) {
        change(call, request.getReason(), request.getRequest(), request, _ -> {
            RequiredField.check(request.hasRule(), "rule", "the clients that get the canary");
            return List.of(new ConfigOperation.ChangeCanaryRule(
                    ConfigMessages.namespace(request.getNamespace()),
                    ConfigMessages.canary(request.getName()),
                    ConfigMessages.RULE.apply(request.getRule())));
        });
    }

    @Override
    public void endCanary(EndCanaryRequest request, StreamObserver<ConfigChangeResponse> call) {
        change(call, request.getReason(), request.getRequest(), request, _ -> {
            RequiredField.check(
                    request.hasPromote(),
                    "promote",
                    "true to release the canary for all clients, or to false to withdraw it");
            return List.of(new ConfigOperation.EndCanary(
                    ConfigMessages.namespace(request.getNamespace()),
                    ConfigMessages.canary(request.getName()),
                    request.getPromote()));
        });
    }

    @Override
    public void saveDraft(SaveDraftRequest request, StreamObserver<SaveDraftResponse> call) {
        respondToCaller(call, caller -> {
            RequiredField.check(request.hasFile(), "file", "the format and text of the file");
            return new DraftSaver(access).save(caller, request);
        });
    }

    @Override
    public void deleteDraft(DeleteDraftRequest request, StreamObserver<ConfigChangeResponse> call) {
        change(call, "", request.getRequest(), request, _ -> {
            var id = ConfigMessages.namespace(request.getNamespace());
            return List.of(new ConfigOperation.DeleteDraft(id, request.getDraft()));
        });
    }

    @Override
    public void reviewDraft(ReviewDraftRequest request, StreamObserver<ConfigChangeResponse> call) {
        change(call, request.getComment(), request.getRequest(), request, _ -> {
            RequiredField.check(request.hasApprove(), "approve", "true to approve the draft, or to false to reject it");
            return List.of(new ConfigOperation.ReviewDraft(
                    ConfigMessages.namespace(request.getNamespace()), request.getDraft(), request.getApprove()));
        });
    }

    @Override
    public void releaseDraft(ReleaseDraftRequest request, StreamObserver<ConfigChangeResponse> call) {
        change(call, request.getReason(), request.getRequest(), request, _ -> {
            var id = ConfigMessages.namespace(request.getNamespace());
            return List.of(new ConfigOperation.ReleaseDraft(
                    id, request.getDraft(), clock.get().toClusterMillis(request.getAtMillis(), 0), 0));
        });
    }

    @Override
    public void putSettings(PutNamespaceSettingsRequest request, StreamObserver<ConfigChangeResponse> call) {
        change(call, request.getReason(), request.getRequest(), request, _ -> {
            RequiredField.check(request.hasSettings(), "settings", "all settings that the namespace shall have");
            return List.of(new ConfigOperation.PutSettings(
                    ConfigMessages.namespace(request.getNamespace()),
                    ConfigMessages.SETTINGS.apply(request.getSettings()),
                    request.hasIfRevision() ? request.getIfRevision() : ConfigOperation.ANY));
        });
    }

    @Override
    public void list(ListNamespacesRequest request, StreamObserver<ListNamespacesResponse> call) {
        respondToCaller(
                call,
                caller -> access.list(caller, reader -> new NamespaceListing(access, reader, caller).list(request)));
    }

    @Override
    public void search(SearchConfigsRequest request, StreamObserver<SearchConfigsResponse> call) {
        respondToCaller(call, caller -> {
            NamespaceSearch.validate(request);
            return access.list(caller, reader -> new NamespaceSearch(access, reader, caller).search(request));
        });
    }

    @Override
    public void listEnvironments(ListEnvironmentsRequest request, StreamObserver<ListEnvironmentsResponse> call) {
        respondToCaller(
                call,
                caller -> access.list(
                        caller, reader -> new NamespaceSearch(access, reader, caller).environments(request.getPage())));
    }

    @Override
    public void describe(DescribeNamespaceRequest request, StreamObserver<NamespaceDescription> call) {
        respondToCaller(call, caller -> {
            var id = ConfigMessages.namespace(request.getNamespace());
            return access.query(
                    caller,
                    ConfigPermission.RELEASES,
                    id,
                    reader -> new NamespaceListing(access, reader, caller).describe(id));
        });
    }

    @Override
    public void history(ConfigHistoryRequest request, StreamObserver<ConfigHistoryResponse> call) {
        respondToCaller(call, caller -> {
            var id = ConfigMessages.namespace(request.getNamespace());
            return access.query(
                    caller,
                    ConfigPermission.RELEASES,
                    id,
                    reader -> new NamespaceListing(access, reader, caller).history(id, request));
        });
    }

    /// Returns the number of open watch streams at this member.
    public int watchCount() {
        return watches.size();
    }

    /// Ends all watches before the member stops, so that their clients continue at another member.
    public void drain() {
        watches.forEach(each -> each.fail(RequestErrors.serverStopped()));
    }

    @Override
    public void close() {
        ticks.cancel(false);
        drain();
    }
}
