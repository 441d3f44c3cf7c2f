package io.althing.client.lease;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.althing.client.kv.Bytes;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveResponse;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Creates, renews and ends leases. Keys that are attached to a lease are deleted when it ends.
public final class Leases {
    private static final int LEASES_FIELD = 2;

    /// etcd's `LeaseLeases` method, which the generated gRPC code lacks. The revoke messages stand
    /// in for its messages, because a listed lease has its id in the same field as a revoke
    /// request.
    private static final MethodDescriptor<LeaseRevokeRequest, LeaseRevokeResponse> LEASES =
            LeaseGrpc.getLeaseRevokeMethod().toBuilder()
                    .setFullMethodName("etcdserverpb.Lease/LeaseLeases")
                    .build();

    private final Rpc rpc;
    private final Renewals renewals;

    public Leases(Rpc rpc) {
        this.rpc = rpc;
        this.renewals = new Renewals(rpc);
    }

    /// Creates a lease that expires `ttl` after its last renewal. The lease is not renewed
    /// automatically until you call [Lease#keepAlive].
    ///
    /// @param ttl the time to live in whole seconds, at least 1 s; the server may increase it
    public Answer<Lease> grant(Duration ttl) {
        if (ttl.toSeconds() < 1) {
            throw new IllegalArgumentException("the TTL of a lease must be at least 1 s, not " + ttl);
        }
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(ttl.toSeconds()).build();
        long askedNanos = System.nanoTime();
        // A retry is safe. At worst it creates a second lease, which is never used and expires.
        return rpc.idempotent(
                LeaseGrpc.getLeaseGrantMethod(),
                request,
                answer -> new Lease(this, answer.getID(), answer.getTTL(), askedNanos));
    }

    /// Wraps a lease that was created in another way, such as that of a session.
    ///
    /// @param renewedNanos time of the request that created it, by [System#nanoTime()]
    public Lease held(long id, Duration ttl, long renewedNanos) {
        return new Lease(this, id, ttl.toSeconds(), renewedNanos);
    }

    /// Ends a lease now and deletes its keys.
    ///
    /// Fails with [io.althing.client.error.NotFoundException] if it has ended already.
    public Answer<Long> revoke(long id) {
        LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(id).build();
        // Lease ids are not reused, so a repeated request cannot end another lease.
        return rpc.idempotent(
                LeaseGrpc.getLeaseRevokeMethod(),
                request,
                answer -> answer.getHeader().getRevision());
    }

    /// Renews a lease once, by its id. Completes with its time to live, or with an empty result if
    /// it has ended. Use [Lease#keepAlive] to renew a lease continuously.
    public Answer<Optional<Duration>> renew(long id) {
        LeaseKeepAliveRequest request =
                LeaseKeepAliveRequest.newBuilder().setID(id).build();
        return rpc.idempotent(
                LeaseGrpc.getLeaseKeepAliveMethod(),
                request,
                answer -> answer.getTTL() > 0 ? Optional.of(Duration.ofSeconds(answer.getTTL())) : Optional.empty());
    }

    /// Returns the ids of all leases.
    public Answer<List<Long>> list() {
        return rpc.read(LEASES, LeaseRevokeRequest.getDefaultInstance(), Leases::ids);
    }

    private static List<Long> ids(LeaseRevokeResponse answer) {
        List<Long> ids = new ArrayList<>();
        try {
            for (ByteString each :
                    answer.getUnknownFields().getField(LEASES_FIELD).getLengthDelimitedList()) {
                ids.add(LeaseRevokeRequest.parseFrom(each).getID());
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the server returned an invalid list of leases", e);
        }
        return List.copyOf(ids);
    }

    /// Returns the state of any lease; empty if it has ended.
    public Answer<Optional<LeaseState>> find(long id) {
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build();
        return rpc.read(LeaseGrpc.getLeaseTimeToLiveMethod(), request, Leases::state);
    }

    /// Converts the response. A negative remaining time means that the lease does not exist.
    private static Optional<LeaseState> state(LeaseTimeToLiveResponse answer) {
        if (answer.getTTL() < 0) {
            return Optional.empty();
        }
        List<Bytes> keys = answer.getKeysList().stream().map(Bytes::of).sorted().toList();
        return Optional.of(new LeaseState(
                answer.getID(), Duration.ofSeconds(answer.getGrantedTTL()), Duration.ofSeconds(answer.getTTL()), keys));
    }

    Renewals renewals() {
        return renewals;
    }

    Rpc rpc() {
        return rpc;
    }
}
