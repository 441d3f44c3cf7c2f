package io.althing.platform.nativeapi;

import static io.althing.platform.nativeapi.NativeFixture.claimant;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.althing.api.v1.AcquireRequest;
import io.althing.api.v1.CloseSessionRequest;
import io.althing.api.v1.ForceReleaseRequest;
import io.althing.api.v1.KeepSessionAliveRequest;
import io.althing.api.v1.MissingClaim;
import io.althing.api.v1.ReleaseRequest;
import io.althing.api.v1.Resource;
import io.althing.api.v1.ReviewClaimsRequest;
import io.althing.api.v1.SessionClaim;
import io.althing.api.v1.SessionNews;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// How a session learns of claims that were released by force.
class ForceReleaseTest {
    @RegisterExtension
    final NativeFixture fixture = new NativeFixture();

    private long lastRequest;

    private SessionClaim acquire(long session, String name) {
        long token = fixture.locks()
                .acquire(AcquireRequest.newBuilder()
                        .setClaimant(claimant(session))
                        .setRequest(++lastRequest)
                        .addResources(Resource.newBuilder().setName(name))
                        .build())
                .getTokens(0);
        return SessionClaim.newBuilder()
                .setName(name)
                .setOwner("main")
                .setToken(token)
                .build();
    }

    private long force(long session, SessionClaim claim) {
        return fixture.locks()
                .forceRelease(ForceReleaseRequest.newBuilder()
                        .setClaimant(claimant(session))
                        .setName(claim.getName())
                        .setToken(claim.getToken())
                        .build())
                .getRevision();
    }

    private long takenRevision(long session) {
        return fixture.sessions()
                .keepAlive(
                        KeepSessionAliveRequest.newBuilder().setSession(session).build())
                .getTakenRevision();
    }

    private List<MissingClaim> review(long session, SessionClaim... claims) {
        return fixture.sessions()
                .review(ReviewClaimsRequest.newBuilder()
                        .setSession(session)
                        .addAllClaims(List.of(claims))
                        .build())
                .getMissingList();
    }

    /// Renews the session by etcd's LeaseKeepAlive, as the SDK does.
    private LeaseKeepAliveResponse renew(long session) throws Exception {
        CompletableFuture<LeaseKeepAliveResponse> renewed = new CompletableFuture<>();
        StreamObserver<LeaseKeepAliveRequest> out = LeaseGrpc.newStub(fixture.channel())
                .leaseKeepAlive(new StreamObserver<>() {
                    @Override
                    public void onNext(LeaseKeepAliveResponse response) {
                        renewed.complete(response);
                    }

                    @Override
                    public void onError(Throwable cause) {
                        renewed.completeExceptionally(cause);
                    }

                    @Override
                    public void onCompleted() {}
                });
        out.onNext(LeaseKeepAliveRequest.newBuilder().setID(session).build());
        LeaseKeepAliveResponse response = renewed.get(20, TimeUnit.SECONDS);
        out.onCompleted();
        return response;
    }

    private static SessionNews news(LeaseKeepAliveResponse response) throws InvalidProtocolBufferException {
        return SessionNews.parseFrom(response.getUnknownFields().toByteString());
    }

    @Test
    void onlyHeartbeatsOfItsSessionReturnTheRevisionOfAForcedRelease() throws Exception {
        long forced = fixture.openSession();
        long other = fixture.openSession();
        SessionClaim claim = acquire(forced, "jobs");
        assertThat(takenRevision(forced)).isZero();
        assertThat(renew(forced).getUnknownFields().asMap())
                .as("the same response as in etcd")
                .isEmpty();
        long revision = force(forced, claim);
        assertThat(takenRevision(forced)).isEqualTo(revision);
        assertThat(takenRevision(forced))
                .as("repeated, because a response can be lost")
                .isEqualTo(revision);
        assertThat(news(renew(forced)).getTakenRevision()).isEqualTo(revision);
        assertThat(takenRevision(other)).isZero();
        assertThat(renew(other).getUnknownFields().asMap()).isEmpty();
    }

    @Test
    void aReviewReturnsClaimsThatAreNoLongerHeld() {
        long session = fixture.openSession();
        SessionClaim forced = acquire(session, "forced");
        SessionClaim held = acquire(session, "held");
        SessionClaim released = acquire(session, "released");
        force(session, forced);
        fixture.locks()
                .release(ReleaseRequest.newBuilder()
                        .setClaimant(claimant(session))
                        .setRequest(++lastRequest)
                        .addResources(Resource.newBuilder().setName("released"))
                        .build());
        assertThat(review(session, held)).isEmpty();
        assertThat(review(session, held, forced, released))
                .containsExactly(
                        MissingClaim.newBuilder().setIndex(1).setForced(true).build(),
                        MissingClaim.newBuilder().setIndex(2).build());
        SessionClaim again = acquire(session, "forced");
        assertThat(review(session, again)).isEmpty();
        assertThat(review(session, forced)).hasSize(1);
    }

    @Test
    void invalidReviewsAreRefused() {
        long session = fixture.openSession();
        SessionClaim[] many = IntStream.range(0, 1001)
                .mapToObj(i -> SessionClaim.newBuilder().setName("n" + i).build())
                .toArray(SessionClaim[]::new);
        assertThatThrownBy(() -> review(session, many))
                .hasMessageContaining("1001 claims in one request: send at most 1000");
        assertThatThrownBy(() -> review(session, SessionClaim.getDefaultInstance()))
                .hasMessageContaining("give the resource a name");
        fixture.sessions()
                .close(CloseSessionRequest.newBuilder().setSession(session).build());
        assertThatThrownBy(() -> review(session)).hasMessageContaining("has expired or was closed");
    }
}
