package io.althing.protocol.etcd;

import com.google.protobuf.Empty;
import io.althing.node.Member;
import io.althing.node.Member.LeaseLife;
import io.althing.node.Outcome;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.LeaseRules;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.ArrivalOrder;
import io.althing.protocol.etcd.message.EtcdResponses;
import io.althing.protocol.etcd.message.NewerFields;
import io.althing.protocol.etcd.message.NewerMethods;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.GrantedLease;
import io.althing.store.data.Bytes;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Optional;

/// Implements the gRPC service `etcdserverpb.Lease`, which grants, renews, revokes and lists
/// leases.
public final class EtcdLeaseService extends LeaseGrpc.LeaseImplBase {
    private final Member member;
    private final ArrivalOrder order;
    private final EtcdResponses responses;
    private final RenewedKeys renewedKeys;

    EtcdLeaseService(Member member, ArrivalOrder order, RenewedKeys renewedKeys) {
        this.renewedKeys = renewedKeys;
        this.order = order;
        this.member = member;
        this.responses = new EtcdResponses(member);
    }

    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> call) {
        UnaryResponses.checked(call, () -> {
            Caller caller = AuthenticationInterceptor.currentCaller();
            if (request.getID() != 0 && member.store().authorizer().isInTeam(caller)) {
                throw ErrorKind.INVALID_ARGUMENT.because(
                        "althing: a user of a team cannot choose the ID of a lease, because another team"
                                + " could need it: send the ID 0, and use the ID of the response");
            }
            long id = request.getID() == 0 ? member.randomId() : request.getID();
            grant(LeaseRules.grant(member, caller, id, request.getTTL()), call);
        });
    }

    private void grant(Command.GrantLease grant, StreamObserver<LeaseGrantResponse> call) {
        Command command = grant.onBehalfOf(AuthenticationInterceptor.currentCaller());
        // As in etcd, NOSPACE also refuses leases. The store does not, because the sessions of other features need
        // them.
        boolean isFull = member.store().alarms().stream()
                        .anyMatch(alarm -> alarm.kind().refusesPuts())
                && member.store().alarms().stream().noneMatch(alarm -> alarm.kind() == MemberAlarm.Kind.CORRUPT);
        if (isFull && member.store().authorizer().check(command) == null) {
            throw RequestErrors.of(CommandResult.Failure.NO_SPACE);
        }
        member.write(
                command,
                UnaryResponses.respondWith(
                        call,
                        CommandResult.LeaseGranted.class,
                        granted -> LeaseGrantResponse.newBuilder()
                                .setHeader(responses.header(granted.revision()))
                                .setID(granted.id())
                                .setTTL(granted.ttlSeconds())
                                .build()));
    }

    @Override
    public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> call) {
        member.write(
                new Command.RevokeLease(request.getID()).onBehalfOf(AuthenticationInterceptor.currentCaller()),
                UnaryResponses.respondWith(
                        call,
                        CommandResult.LeaseRevoked.class,
                        revoked -> LeaseRevokeResponse.newBuilder()
                                .setHeader(responses.header(revoked.revision()))
                                .build()));
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> call) {
        var out = (ServerCallStreamObserver<LeaseKeepAliveResponse>) call;
        return new KeepAliveStream(
                member, order, AuthenticationInterceptor.currentCaller(), responses, renewedKeys, out);
    }

    @Override
    public void leaseTimeToLive(LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.checked(call, () -> {
            RequestErrors.throwIfFailed(member.store().authorizer().checkAuthenticated(caller));
            if (!member.store().authorizer().isInTeam(caller)) {
                timeToLive(caller, request, call);
                return;
            }
            UnaryResponses.whenLinearizable(member, call, store -> {
                if (store.authorizer().isLeaseHidden(caller, request.getID())) {
                    UnaryResponses.complete(
                            call, life(request.getID(), Optional.empty()).build());
                } else {
                    timeToLive(caller, request, call);
                }
            });
        });
    }

    private void timeToLive(
            Caller caller, LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> call) {
        member.timeToLive(request.getID(), outcome -> {
            switch (outcome) {
                case Outcome.Answered<Optional<LeaseLife>>(var life) -> {
                    LeaseTimeToLiveResponse.Builder response = life(request.getID(), life);
                    if (request.getKeys() && life.isPresent()) {
                        addKeys(caller, request.getID(), response, call);
                    } else {
                        UnaryResponses.complete(call, response.build());
                    }
                }
                case Outcome.Unavailable<Optional<LeaseLife>> unavailable ->
                    call.onError(RequestErrors.explained(unavailable));
            }
        });
    }

    private LeaseTimeToLiveResponse.Builder life(long id, Optional<LeaseLife> life) {
        LeaseTimeToLiveResponse.Builder response = LeaseTimeToLiveResponse.newBuilder()
                .setHeader(responses.header(member.store().revision()))
                .setID(id);
        return life.isEmpty()
                ? response.setTTL(-1)
                : response.setTTL(life.get().remainingSeconds())
                        .setGrantedTTL(life.get().grantedSeconds());
    }

    /// Adds the lease's keys to the response and sends it. The keys come from a linearizable read
    /// on this member. Only the remaining time comes from the leader.
    private void addKeys(
            Caller caller,
            long id,
            LeaseTimeToLiveResponse.Builder response,
            StreamObserver<LeaseTimeToLiveResponse> call) {
        UnaryResponses.respondLinearizable(member, call, store -> {
            RequestErrors.throwIfFailed(store.authorizer().checkLeaseKeys(caller, id));
            for (Bytes key : store.leaseKeys(id)) {
                response.addKeys(ByteStrings.toByteString(key));
            }
            return response.build();
        });
    }

    /// Returns the service with the method `LeaseLeases` added, which the generated base class
    /// lacks.
    ServerServiceDefinition definition() {
        return NewerMethods.unary(bindService(), "LeaseLeases", (request, call) -> leases(call));
    }

    /// Lists the leases. The list is not built on the call's thread, because there can be very many
    /// leases.
    private void leases(StreamObserver<Empty> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.respondLinearizable(member, call, store -> {
            var leases = store.leases().stream()
                    .filter(lease -> !store.authorizer().isLeaseUnlisted(caller, lease.id()))
                    .toList();
            for (GrantedLease lease : leases) {
                RequestErrors.throwIfFailed(store.authorizer().checkLeaseKeys(caller, lease.id()));
            }
            RequestErrors.throwIfFailed(store.authorizer().checkAuthenticated(caller));
            var visible = leases.stream()
                    .filter(lease -> !store.leaseKeys(lease.id()).isEmpty()
                            || store.authorizer().checkLease(caller, lease.id()) == null)
                    .toList();
            return NewerFields.leases(responses.header(store.revision()), visible);
        });
    }
}
