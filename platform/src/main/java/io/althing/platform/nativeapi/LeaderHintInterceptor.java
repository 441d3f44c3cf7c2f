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

/// Adds the client URLs of the leader to responses of other members. Any member serves all
/// requests, but the leader is faster: it forwards nothing, and is the first to know that an entry
/// is committed. Handing over a lock consists mostly of these two delays. A request that only the leader
/// serves is refused with it.
final class LeaderHintInterceptor implements ServerInterceptor {
    static final Metadata.Key<String> LEADER = Metadata.Key.of("althing-leader", Metadata.ASCII_STRING_MARSHALLER);

    private final Member member;

    LeaderHintInterceptor(Member member) {
        this.member = member;
    }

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

    /// Returns null if this member is the leader, or if the URLs are unknown.
    private @Nullable String leaderUrls() {
        MemberStatus status = member.status();
        if (status.leaderId() == status.memberId()) {
            return null;
        }
        MemberRecord leader = member.store().membership().member(status.leaderId());
        return leader == null || leader.clientUrls().isEmpty() ? null : String.join(",", leader.clientUrls());
    }
}
