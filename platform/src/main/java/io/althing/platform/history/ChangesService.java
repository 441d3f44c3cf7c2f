package io.althing.platform.history;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ChangesGrpc;
import io.althing.api.v1.ListChangesRequest;
import io.althing.api.v1.ListChangesResponse;
import io.althing.api.v1.ListVersionsRequest;
import io.althing.api.v1.ListVersionsResponse;
import io.althing.api.v1.RestoreVersionRequest;
import io.althing.api.v1.RestoreVersionResponse;
import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.OwnState;
import io.althing.platform.read.ReadQueue;
import io.althing.platform.search.NameSource.Scope;
import io.althing.platform.team.TeamNames;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.althing.store.data.Limit;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Implements `althing.v1.Changes`. All its reads share one thread, so that they cannot delay other
/// requests.
public final class ChangesService extends ChangesGrpc.ChangesImplBase {
    @Limit(
            of = "reads of histories that wait at one member",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "try later; the busiest users are refused at 7/8 of the limit")
    private static final int WAITING_MAX = 32;

    private final Member member;
    private final List<ChangeSource> sources;
    private final List<TeamNames> teamNames;
    private final ReadQueue reads;

    public ChangesService(ProtocolContext context, List<ChangeSource> ofFeatures, List<TeamNames> teamNames) {
        this.member = context.member();
        this.sources = Stream.concat(Stream.of(new ClientKeyChanges(member)), ofFeatures.stream())
                .toList();
        this.teamNames = teamNames;
        this.reads = context.newRequestQueue("history", 1, WAITING_MAX);
    }

    @Override
    public void list(ListChangesRequest request, StreamObserver<ListChangesResponse> call) {
        serve(call, request.getSerializedSize(), request.getTeam(), viewer -> {
            List<String> kinds = Stream.concat(
                            sources.stream().map(ChangeSource::kind), Stream.of(ChangeViewer.CLUSTER))
                    .toList();
            if (!request.getKind().isEmpty() && !kinds.contains(request.getKind())) {
                throw new IllegalArgumentException("the kind must be one of " + kinds);
            }
            return CompletableFuture.completedFuture(new RecentChanges(
                            viewer, sources, request, member.majorityClock().millis())
                    .read());
        });
    }

    @Override
    public void versions(ListVersionsRequest request, StreamObserver<ListVersionsResponse> call) {
        serve(call, request.getSerializedSize(), "", viewer -> {
            try (var versions = open(viewer, request.getKind(), request.getName())) {
                return CompletableFuture.completedFuture(versions.list(request));
            }
        });
    }

    @Override
    public void restore(RestoreVersionRequest request, StreamObserver<RestoreVersionResponse> call) {
        serve(call, request.getSerializedSize(), "", viewer -> {
            try (var versions = open(viewer, request.getKind(), request.getName())) {
                return versions.restore(request).thenApply(_ -> RestoreVersionResponse.getDefaultInstance());
            }
        });
    }

    private NameVersions open(ChangeViewer viewer, String kind, ByteString name) {
        var kinds = new ArrayList<String>();
        for (ChangeSource source : sources) {
            if (source instanceof ChangeSource.Versioned versioned) {
                if (source.kind().equals(kind.isEmpty() ? ClientKeyChanges.KIND : kind)) {
                    return new NameVersions(viewer, versioned, ByteStrings.toBytes(name));
                }
                kinds.add(source.kind());
            }
        }
        throw new IllegalArgumentException("the kind must be one of " + kinds);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The nested future is composed into the response.
    private <T> void serve(
            StreamObserver<T> call, int requestBytes, String team, Function<ChangeViewer, CompletableFuture<T>> work) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        Supplier<CompletableFuture<T>> attempt = () -> {
            String selected = team.isEmpty() ? "" : Team.checked(team).name();
            return work.apply(new ChangeViewer(new Scope(member.store(), caller), teamNames, selected));
        };
        Supplier<CompletableFuture<T>> queued = () ->
                reads.submit(caller, requestBytes, () -> OwnState.read(attempt)).thenCompose(result -> result);
        UnaryResponses.whenLinearizable(member, call, _ -> UnaryResponses.respond(call, queued));
    }
}
