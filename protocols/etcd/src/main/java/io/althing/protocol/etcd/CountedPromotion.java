package io.althing.protocol.etcd;

import io.althing.node.metrics.NodeMetrics;
import io.althing.platform.error.RequestErrors;
import io.etcd.jetcd.api.MemberPromoteResponse;
import io.grpc.stub.StreamObserver;

/// Wraps the response stream of a `MemberPromote` call, and counts successes and failures in the
/// metrics.
record CountedPromotion(StreamObserver<MemberPromoteResponse> call, NodeMetrics metrics)
        implements StreamObserver<MemberPromoteResponse> {
    @Override
    public void onNext(MemberPromoteResponse response) {
        metrics.promotions.increment();
        call.onNext(response);
    }

    @Override
    public void onError(Throwable error) {
        metrics.promotionFailed(RequestErrors.messageOf(error));
        call.onError(error);
    }

    @Override
    public void onCompleted() {
        call.onCompleted();
    }
}
