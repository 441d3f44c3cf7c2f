package io.althing.protocol.etcd;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.coordination.service.LeaseVisibility;
import io.althing.feature.coordination.service.SessionsService;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.activity.ClientActivity;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.read.ArrivalOrder;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.protocol.etcd.message.EtcdResponses;
import io.althing.protocol.etcd.message.NewerFields;
import io.althing.store.auth.Caller;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

/// Serves one `LeaseKeepAlive` stream, on which a client renews its leases.
///
/// It processes a bounded number of requests at a time, and stops reading requests while the client
/// does not read the responses. Results arrive on other threads, so the lock of `this` guards all
/// mutable fields.
final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {
    private static final int IN_PROGRESS_MAX = 64;

    private final Member member;
    private final ArrivalOrder order;
    private final Caller caller;
    private final EtcdResponses responses;
    private final RenewedKeys renewedKeys;
    private final ClientActivity client = UsageInterceptor.currentActivity().client();
    private final ServerCallStreamObserver<LeaseKeepAliveResponse> out;

    @GuardedBy("this")
    private int inProgress;

    /// The number of requests that have finished since this stream last asked gRPC for more
    /// requests.
    @GuardedBy("this")
    private int finished;

    @GuardedBy("this")
    private boolean isHalfClosed;

    @GuardedBy("this")
    private boolean isOver;

    KeepAliveStream(
            Member member,
            ArrivalOrder order,
            Caller caller,
            EtcdResponses responses,
            RenewedKeys renewedKeys,
            ServerCallStreamObserver<LeaseKeepAliveResponse> out) {
        this.member = member;
        this.order = order;
        this.caller = caller;
        this.responses = responses;
        this.renewedKeys = renewedKeys;
        this.out = out;
        out.disableAutoRequest();
        out.setOnReadyHandler(this::requestMore);
        out.setOnCancelHandler(this::end);
        out.setOnCloseHandler(this::end);
        out.request(IN_PROGRESS_MAX);
    }

    @Override
    public void onNext(LeaseKeepAliveRequest request) {
        long id = request.getID();
        synchronized (this) {
            inProgress++;
        }
        order.afterRead(this, caller, () -> checkPermission(id), this::renewOrCatchUp, this::fail);
    }

    private record Renewal(long id, LeaseVisibility visibility, long revision) {
        long visibleId() {
            return visibility.idOf(id);
        }
    }

    /// Checks that the caller may renew a lease.
    private Renewal checkPermission(long id) {
        var visibility = LeaseVisibility.of(
                member, caller, id, member.store().authorizer().isLeaseConcealed(caller, id));
        RequestErrors.throwIfFailed(SessionsService.toRenew(member, visibility.idOf(id))
                .check(member.store().authorizer(), caller));
        return new Renewal(id, visibility, member.store().revision());
    }

    private void renewOrCatchUp(Renewal renewal) {
        if (renewal.visibility() != LeaseVisibility.UNKNOWN) {
            renew(renewal);
            return;
        }
        member.awaitLinearizable(outcome -> {
            if (outcome instanceof Outcome.Unavailable<?> unavailable) {
                fail(RequestErrors.explained(unavailable));
            } else {
                order.afterRead(this, caller, () -> checkPermission(renewal.id()), this::renew, this::fail);
            }
        });
    }

    private void renew(Renewal renewal) {
        member.keepAlive(renewal.visibleId(), outcome -> {
            switch (outcome) {
                // The responses are a sequence of their own, so that they do not wait for later requests.
                case Outcome.Answered<Long>(var ttlSeconds) -> {
                    order.afterRead(out, caller, () -> renewed(renewal, ttlSeconds), this::respond, this::fail);
                    renewedKeys.report(caller, client, renewal.visibleId(), ttlSeconds);
                }
                case Outcome.Unavailable<Long> unavailable -> fail(RequestErrors.explained(unavailable));
            }
        });
    }

    private LeaseKeepAliveResponse renewed(Renewal renewal, long ttlSeconds) {
        return NewerFields.renewed(
                LeaseKeepAliveResponse.newBuilder()
                        .setHeader(responses.header(renewal.revision()))
                        .setID(renewal.id())
                        .setTTL(ttlSeconds),
                new CoordinationQueries(member.store().keys(CoordinationModule.NUMBER))
                        .forcedReleaseRevision(renewal.visibleId()));
    }

    private synchronized void respond(LeaseKeepAliveResponse response) {
        inProgress--;
        if (isOver) {
            return;
        }
        out.onNext(response);
        completeIfDone();
        finished++;
        requestMore();
    }

    private synchronized void requestMore() {
        if (!isOver && finished > 0 && out.isReady()) {
            int count = finished;
            finished = 0;
            out.request(count);
        }
    }

    private synchronized void fail(RequestException error) {
        if (!isOver) {
            isOver = true;
            out.onError(error);
        }
    }

    @GuardedBy("this")
    private void completeIfDone() {
        if (isHalfClosed && inProgress == 0 && !isOver) {
            isOver = true;
            out.onCompleted();
        }
    }

    @Override
    public void onError(Throwable cause) {
        end();
    }

    @Override
    public synchronized void onCompleted() {
        isHalfClosed = true;
        completeIfDone();
    }

    private synchronized void end() {
        isOver = true;
    }
}
