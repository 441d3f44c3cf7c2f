package io.althing.platform.nativeapi;

import com.google.protobuf.ByteString;
import io.althing.api.mapping.StageFailures;
import io.althing.api.v1.KnownStandby;
import io.althing.api.v1.PromoteStandbyRequest;
import io.althing.api.v1.PromoteStandbyResponse;
import io.althing.api.v1.RejoinStandbyRequest;
import io.althing.api.v1.RejoinStandbyResponse;
import io.althing.api.v1.SiteMessage;
import io.althing.api.v1.StandbyProgress;
import io.althing.api.v1.StandbyStatusRequest;
import io.althing.api.v1.StandbyStatusResponse;
import io.althing.api.v1.StandbysGrpc;
import io.althing.node.Member;
import io.althing.node.StandbyControl;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.FullCopy;
import io.althing.store.cluster.SiteRole;
import io.althing.store.cluster.Sites;
import io.althing.store.cluster.StandbyReport;
import io.althing.store.cluster.StandbyState;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Implements `althing.v1.Standbys`.
final class StandbysService extends StandbysGrpc.StandbysImplBase {

    static final String STATUS = StandbysGrpc.getStatusMethod().getFullMethodName();

    private static final Duration LOCK_WAIT_MAX = Duration.ofHours(1);

    private final Member member;

    StandbysService(Member member) {
        this.member = member;
    }

    private StandbyControl control() {
        return member.standbyControl().orElseThrow(RequestErrors::notCapable);
    }

    @Override
    public void status(StandbyStatusRequest request, StreamObserver<StandbyStatusResponse> call) {
        UnaryResponses.checked(call, () -> {
            RequestErrors.throwIfFailed(
                    member.store().authorizer().checkAuthenticated(AuthenticationInterceptor.currentCaller()));
            UnaryResponses.complete(call, status());
        });
    }

    private StandbyStatusResponse status() {
        Sites sites = member.store().sites();
        long nowMillis = member.clusterClock().millis();
        String source = member.standbyControl().map(StandbyControl::source).orElse("");
        var status = StandbyStatusResponse.newBuilder()
                .setCluster(Long.toHexString(member.status().clusterId()))
                .setRevision(member.store().revision())
                .setSource(source)
                .addAllPrimaryUrls(sites.primaryUrls())
                .setOldPrimaryUnconfirmed(
                        sites.isPrimary() && !sites.own().isPredecessorRetired() && !source.isEmpty());
        if (sites.own().role() == SiteRole.RETIRED) {
            status.setRole(StandbyStatusResponse.Role.RETIRED);
        } else if (!member.isPrimary()) {
            status.setRole(StandbyStatusResponse.Role.STANDBY).setProgress(progress(sites.standby(), nowMillis));
        }
        if (!member.isPrimary()) {
            status.setLockWaitMillis(control().defaultLockWait().toMillis());
        }
        for (StandbyReport report : sites.own().standbysAt(member.time())) {
            status.addStandbys(KnownStandby.newBuilder()
                    .setCluster(Long.toHexString(report.clusterId()))
                    .addAllClientUrls(report.clientUrls())
                    .setLagMillis(report.lagMillis())
                    .setSilentMillis(Math.max(0, nowMillis - report.timeMillis())));
        }
        return status.build();
    }

    private StandbyProgress progress(StandbyState standby, long nowMillis) {
        return StandbyProgress.newBuilder()
                .setHasData(standby.primary() != null)
                .setLagMillis(standby.lagMillis(nowMillis))
                .setCompleteMillis(standby.progress().completeMillis())
                .setMissingRevisions(Math.max(
                        0, standby.progress().endRevision() - member.store().revision()))
                .setIndex(standby.index())
                .setCheckedIndex(standby.progress().checkedIndex())
                .setDiverged(standby.need() == StandbyState.Need.REPAIR)
                .setMismatches(standby.mismatches())
                .setProblem(standby.problem())
                .setCopyBytes(standby.copy() instanceof FullCopy copy ? copy.sizeBytes() : 0)
                .setCopyReceivedBytes(standby.receivedBytes())
                .build();
    }

    @Override
    public void promote(PromoteStandbyRequest request, StreamObserver<PromoteStandbyResponse> call) {
        asRoot(call, caller -> {
            Duration lockWait = request.hasLockWaitMillis() ? Duration.ofMillis(request.getLockWaitMillis()) : null;
            if (lockWait != null && (lockWait.isNegative() || lockWait.compareTo(LOCK_WAIT_MAX) > 0)) {
                throw ErrorKind.INVALID_ARGUMENT.because("althing: the wait for locks must be from 0 to 1 h");
            }
            return control()
                    .promote(
                            caller,
                            new StandbyControl.Promotion(
                                    request.getMayLoseWrites(), request.getAcceptDivergence(), lockWait))
                    .thenApply(promoted -> PromoteStandbyResponse.newBuilder()
                            .setLostNothing(promoted.hasLostNothing())
                            .setLastRevision(promoted.lastRevision())
                            .setCompleteMillis(promoted.completeMillis())
                            .setRevision(promoted.revision())
                            .build());
        });
    }

    @Override
    public void rejoin(RejoinStandbyRequest request, StreamObserver<RejoinStandbyResponse> call) {
        asRoot(call, caller -> control().rejoin(caller).thenApply(_ -> RejoinStandbyResponse.getDefaultInstance()));
    }

    @Override
    public void exchange(SiteMessage request, StreamObserver<SiteMessage> call) {
        asRoot(
                call,
                _ -> control()
                        .answer(request.getContent().toByteArray())
                        .thenApply(bytes -> SiteMessage.newBuilder()
                                .setContent(ByteString.copyFrom(bytes))
                                .build()));
    }

    /// Checks the permission first, because these calls act before they write a command of the
    /// caller.
    private <A> void asRoot(StreamObserver<A> call, Function<Caller, CompletableFuture<A>> work) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.checked(call, () -> {
            RequestErrors.throwIfFailed(member.store().authorizer().checkRoot(caller));
            Background.logFailure(work.apply(caller).handle((answer, failure) -> {
                if (failure == null) {
                    UnaryResponses.complete(call, answer);
                } else {
                    call.onError(errorOf(failure));
                }
                return true;
            }));
        });
    }

    private static RequestException errorOf(Throwable failure) {
        Throwable cause = StageFailures.cause(failure);
        if (cause instanceof StandbyControl.Refused refused) {
            // A standby tries another member after UNAVAILABLE.
            return new RequestException(
                    refused.isTemporary() ? ErrorKind.UNAVAILABLE : ErrorKind.FAILED_PRECONDITION,
                    "althing: " + refused.getMessage());
        }
        return RequestErrors.of(failure);
    }
}
