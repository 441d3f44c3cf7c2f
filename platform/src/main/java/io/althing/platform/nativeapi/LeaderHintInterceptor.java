package io.althing.platform.nativeapi;

import io.althing.node.Member;
import io.althing.node.Member.MemberStatus;
import io.althing.store.cluster.MemberRecord;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/// Adds the leader's client URLs to the trailers of a follower's responses, so that clients can
/// switch to the leader. The leader is faster, because it forwards nothing and is the first to
/// learn of a commit. These two delays make up most of the time to hand over a lock.
///
/// The hint is also added to `FAILED_PRECONDITION`, with which a follower refuses a request that
/// only the leader serves.
record LeaderHintInterceptor(Member member) implements ServerInterceptor {
    static final Metadata.Key<String> LEADER = Metadata.Key.of("althing-leader", Metadata.ASCII_STRING_MARSHALLER);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void close(Status status, Metadata trailers) {
                        boolean isResponse = status.isOk() || status.getCode() == Status.Code.FAILED_PRECONDITION;
                        String urls = isResponse ? leaderUrls() : null;
                        if (urls != null) {
                            trailers.put(LEADER, urls);
                        }
                        super.close(status, trailers);
                    }
                },
                headers);
    }

    /// Returns the leader's client URLs, separated by commas. Returns null if this member is the
    /// leader, or if the URLs are unknown.
    private @Nullable String leaderUrls() {
        MemberStatus status = member.status();
        if (status.leaderId() == status.memberId()) {
            return null;
        }
        MemberRecord leader = member.store().membership().member(status.leaderId());
        return leader == null || leader.clientUrls().isEmpty() ? null : String.join(",", leader.clientUrls());
    }
}
