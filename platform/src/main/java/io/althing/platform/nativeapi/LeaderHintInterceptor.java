package io.althing.platform.nativeapi;

import io.althing.node.Member;
import io.althing.node.Member.MemberStatus;
import io.althing.platform.address.Addresses;
import io.althing.platform.endpoint.ForwardedRoute;
import io.althing.store.cluster.MemberRecord;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds the leader's client URLs to the trailers of a follower's responses, so that clients can
/// switch to the leader. The leader is faster, because it forwards nothing and is the first to
/// learn of a commit. These two delays make up most of the time to hand over a lock.
///
/// The hint is also added to `FAILED_PRECONDITION`, with which a follower refuses a request that
/// only the leader serves.
record LeaderHintInterceptor(Member member, Addresses addresses) implements ServerInterceptor {
    static final Metadata.Key<String> LEADER = Metadata.Key.of("althing-leader", Metadata.ASCII_STRING_MARSHALLER);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void close(Status status, Metadata trailers) {
                        boolean isResponse = status.isOk() || status.getCode() == Status.Code.FAILED_PRECONDITION;
                        String urls = isResponse ? leaderUrls(call, headers) : null;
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
    private @Nullable String leaderUrls(ServerCall<?, ?> call, Metadata headers) {
        MemberStatus status = member.status();
        if (status.leaderId() == status.memberId()) {
            return null;
        }
        MemberRecord leader = member.store().membership().member(status.leaderId());
        if (leader == null) {
            return null;
        }
        // Every response of a follower comes here, so avoid the work in the common case.
        List<String> urls = addresses.variesByClient(leader.id())
                ? addresses.clientUrls(leader.id(), leader.clientUrls(), ForwardedRoute.of(call, headers))
                : leader.clientUrls();
        return urls.isEmpty() ? null : String.join(",", urls);
    }
}
