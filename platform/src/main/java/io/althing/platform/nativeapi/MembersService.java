package io.althing.platform.nativeapi;

import io.althing.api.v1.AcceptClockJumpRequest;
import io.althing.api.v1.AcceptClockJumpResponse;
import io.althing.api.v1.MemberReadinessRequest;
import io.althing.api.v1.MemberReadinessResponse;
import io.althing.api.v1.MembersGrpc;
import io.althing.api.v1.MoveLeaderRequest;
import io.althing.api.v1.MoveLeaderResponse;
import io.althing.api.v1.NamedMember;
import io.althing.api.v1.ReplaceMemberRequest;
import io.althing.api.v1.ReplaceMemberResponse;
import io.althing.api.v1.SkipCommandRequest;
import io.althing.api.v1.SkipCommandResponse;
import io.althing.node.ApplyStep;
import io.althing.node.ClockStatus;
import io.althing.node.Member;
import io.althing.node.Member.MemberView;
import io.althing.node.MemberIds;
import io.althing.node.Outcome;
import io.althing.node.SkipResult;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.LeaderTransferWait;
import io.althing.platform.grpc.PeerUrls;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.Command;
import io.althing.store.command.MembershipChange;
import io.grpc.stub.StreamObserver;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;

/// Implements `althing.v1.Members`, the operations on members that etcd's Cluster service lacks.
final class MembersService extends MembersGrpc.MembersImplBase {
    private static final System.Logger LOG = System.getLogger(MembersService.class.getName());
    private static final MemberView UNKNOWN_MEMBER = new MemberView(0, "", List.of(), List.of(), false);

    private final Member member;
    private final ScheduledExecutorService timers;
    private final InstantSource clock;
    private final long startNanos = System.nanoTime();

    MembersService(Member member, ScheduledExecutorService timers, InstantSource clock) {
        this.member = member;
        this.timers = timers;
        this.clock = clock;
    }

    @Override
    public void replace(ReplaceMemberRequest request, StreamObserver<ReplaceMemberResponse> call) {
        UnaryResponses.checked(call, () -> {
            MemberView old = find(request.getMember());
            List<String> urls =
                    request.getPeerUrlsCount() == 0 ? old.peerUrls() : PeerUrls.validated(request.getPeerUrlsList());
            checkMajorityRemains(old, urls);
            long id = MemberIds.addedMember(urls, clock.instant().getEpochSecond() ^ old.id())
                    .value();
            member.changeMembers(
                    AuthenticationInterceptor.currentCaller(),
                    new MembershipChange.Replace(old.id(), id, urls),
                    UnaryResponses.onSuccess(call, _ -> UnaryResponses.complete(call, response(old, id, urls))));
        });
    }

    /// The membership rules refuse this case too, but with etcd's error, which names no remedy.
    private void checkMajorityRemains(MemberView old, List<String> urls) {
        long voters =
                member.members().stream().filter(each -> !each.isLearner()).count();
        if (!old.isLearner() && voters <= 2 && !Collections.disjoint(old.peerUrls(), urls)) {
            throw ErrorKind.FAILED_PRECONDITION.because("althing: the cluster has no majority without " + old.name()
                    + ", so that member must keep running until its replacement has caught up: give the"
                    + " replacement another address with --peer-urls");
        }
    }

    /// Transfers leadership. The request goes through the log, so that it reaches the leader from
    /// any member.
    @Override
    public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        long target = request.getMember();
        UnaryResponses.checked(call, () -> {
            if (member.members().stream().noneMatch(each -> each.id() == target && !each.isLearner())) {
                throw RequestErrors.badTransferee();
            }
            member.write(
                    new Command.MoveLeader(target).onBehalfOf(caller),
                    UnaryResponses.onSuccess(
                            call,
                            _ -> LeaderTransferWait.await(
                                    member,
                                    timers,
                                    target,
                                    call,
                                    () -> UnaryResponses.complete(call, MoveLeaderResponse.getDefaultInstance()))));
        });
    }

    @Override
    public void acceptClockJump(AcceptClockJumpRequest request, StreamObserver<AcceptClockJumpResponse> call) {
        long jumpMillis = Math.max(0, member.clockStatus().behindMillis());
        var response =
                AcceptClockJumpResponse.newBuilder().setJumpMillis(jumpMillis).build();
        member.write(
                new Command.AcceptClockJump(jumpMillis + ClockStatus.TOLERANCE_MILLIS)
                        .onBehalfOf(AuthenticationInterceptor.currentCaller()),
                UnaryResponses.onSuccess(call, _ -> UnaryResponses.complete(call, response)));
    }

    @Override
    public void skipCommand(SkipCommandRequest request, StreamObserver<SkipCommandResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        ApplyStep step;
        try {
            step = ApplyStep.parse(request.getCommand());
        } catch (IllegalArgumentException e) {
            call.onError(ErrorKind.INVALID_ARGUMENT.because(String.valueOf(e.getMessage())));
            return;
        }
        member.skip(step, request.getIgnoreAbsent(), result -> {
            switch (result) {
                case SkipResult.Refused(var reason) -> call.onError(ErrorKind.FAILED_PRECONDITION.because(reason));
                case SkipResult.Decided decided -> {
                    audit(caller, step);
                    UnaryResponses.complete(
                            call,
                            SkipCommandResponse.newBuilder()
                                    .addAllSkipping(decided.skipping())
                                    .addAllRestarting(decided.restarting())
                                    .addAllUnconfirmed(decided.unconfirmed())
                                    .build());
                }
            }
        });
    }

    @Override
    public void readiness(MemberReadinessRequest request, StreamObserver<MemberReadinessResponse> call) {
        if (request.getConfirm() && problem().isEmpty()) {
            member.awaitLinearizable(outcome -> {
                if (outcome instanceof Outcome.Unavailable<?> failure) {
                    call.onError(RequestErrors.of(failure));
                } else {
                    UnaryResponses.complete(call, readiness());
                }
            });
        } else {
            UnaryResponses.complete(call, readiness());
        }
    }

    private MemberReadinessResponse readiness() {
        Member.MemberStatus status = member.status();
        return MemberReadinessResponse.newBuilder()
                .setMember(status.memberId())
                .setLeader(status.leaderId() == status.memberId())
                .setUptimeMillis((System.nanoTime() - startNanos) / 1_000_000)
                .setWarmth(
                        switch (member.condition().warmth().state()) {
                            case WARM -> MemberReadinessResponse.Warmth.WARM;
                            case WARMING_UP -> MemberReadinessResponse.Warmth.WARMING_UP;
                            case COLD -> MemberReadinessResponse.Warmth.COLD;
                            case STOPPING -> MemberReadinessResponse.Warmth.STOPPING;
                        })
                .setProblem(problem())
                .build();
    }

    private String problem() {
        boolean isCorrupt = member.store().alarms().stream().anyMatch(each -> each.kind() == MemberAlarm.Kind.CORRUPT);
        return Stream.of(
                        member.condition().apply().whyBlocked(),
                        member.condition().disk().state.whyNotReady(),
                        isCorrupt ? "the cluster has the alarm CORRUPT" : "",
                        member.status().leaderId() == 0 ? "this member has no leader" : "",
                        member.isCaughtUp() ? "" : "this member has not caught up since its start")
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElse("");
    }

    /// Also logs the user, because a member that must restart may lose the audit record.
    private void audit(Caller caller, ApplyStep step) {
        LOG.log(System.Logger.Level.WARNING, "event=skip_ordered command={0} user=\"{1}\"", step, caller.user());
        var action = new AuditAction("command.skip", step.toString(), "");
        member.write(new Command.RecordAudit(action).onBehalfOf(caller), _ -> {});
    }

    /// Finds a member by its hexadecimal id or its name. Returns [#UNKNOWN_MEMBER] unless exactly
    /// one member matches.
    private MemberView find(String idOrName) {
        List<MemberView> named = member.members().stream()
                .filter(each -> Long.toHexString(each.id()).equals(idOrName)
                        || !idOrName.isEmpty() && each.name().equals(idOrName))
                .toList();
        if (named.size() != 1) {
            // Do not fail here. The change is refused later, after the caller's permission has been checked.
            return UNKNOWN_MEMBER;
        }
        return named.getFirst();
    }

    private ReplaceMemberResponse response(MemberView old, long id, List<String> urls) {
        ReplaceMemberResponse.Builder response = ReplaceMemberResponse.newBuilder()
                .setId(id)
                .addAllPeerUrls(urls)
                .setReplaced(old.id())
                .setName(old.name());
        for (MemberView each : member.members()) {
            if (each.id() == old.id()) {
                response.addCluster(named(old.name(), urls));
            } else if (each.id() != id) {
                response.addCluster(named(each.name(), each.peerUrls()));
            }
        }
        return response.build();
    }

    private static NamedMember named(String name, List<String> urls) {
        return NamedMember.newBuilder().setName(name).addAllPeerUrls(urls).build();
    }
}
