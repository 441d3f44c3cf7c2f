package io.althing.protocol.etcd;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.feature.coordination.service.SessionsService;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.protocol.etcd.message.EtcdResponses;
import io.althing.protocol.etcd.message.NewerFields;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult.Failure;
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
    private final Caller caller;
    private final EtcdResponses responses;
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
            Caller caller,
            EtcdResponses responses,
            ServerCallStreamObserver<LeaseKeepAliveResponse> out) {
        this.member = member;
        this.caller = caller;
        this.responses = responses;
        this.out = out;
        out.disableAutoRequest();
        out.setOnReadyHandler(this::requestMore);
        out.setOnCancelHandler(this::end);
        out.setOnCloseHandler(this::end);
        out.request(IN_PROGRESS_MAX);
    }

    @Override
    public void onNext(LeaseKeepAliveRequest request) {
        Failure refusal = SessionsService.toRenew(member, request.getID())
                .check(member.store().authorizer(), caller);
        if (refusal != null) {
            fail(RequestErrors.of(refusal));
            return;
        }
        long revision = member.store().revision();
        synchronized (this) {
            inProgress++;
        }
        member.keepAlive(request.getID(), outcome -> respond(request.getID(), revision, outcome));
    }

    private synchronized void respond(long id, long revision, Outcome<Long> outcome) {
        inProgress--;
        if (isOver) {
            return;
        }
        switch (outcome) {
            case Outcome.Answered<Long>(var ttlSeconds) ->
                out.onNext(NewerFields.renewed(
                        LeaseKeepAliveResponse.newBuilder()
                                .setHeader(responses.header(revision))
                                .setID(id)
                                .setTTL(ttlSeconds),
                        new CoordinationQueries(member.store().keys(CoordinationModule.NUMBER))
                                .forcedReleaseRevision(id)));
            case Outcome.Unavailable<Long>(var reason, var isDefinite) -> fail(RequestErrors.of(reason));
        }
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
