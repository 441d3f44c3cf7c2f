package io.althing.platform.nativeapi;

import static io.althing.platform.nativeapi.NativeFixture.claimant;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import io.althing.api.v1.AcquireRequest;
import io.althing.api.v1.AcquireResponse;
import io.althing.api.v1.AwaitRequest;
import io.althing.api.v1.CancelRequest;
import io.althing.api.v1.Claimant;
import io.althing.api.v1.CloseSessionRequest;
import io.althing.api.v1.Holder;
import io.althing.api.v1.KeepSessionAliveRequest;
import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.LookRequest;
import io.althing.api.v1.OpenSessionRequest;
import io.althing.api.v1.OpenSessionResponse;
import io.althing.api.v1.ReleaseRequest;
import io.althing.api.v1.ReleaseResponse;
import io.althing.api.v1.Resource;
import io.althing.api.v1.ResourceKind;
import io.althing.api.v1.ResourceState;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.protocol.etcd.GrpcFixture;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class LocksServiceTest {
    @RegisterExtension
    final NativeFixture fixture = new NativeFixture();

    private long lastRequest;

    private LocksGrpc.LocksFutureStub lockFutures() {
        return LocksGrpc.newFutureStub(fixture.channel());
    }

    private AcquireRequest acquire(long session, String name, long waitMillis) {
        return AcquireRequest.newBuilder()
                .setClaimant(claimant(session))
                .setRequest(++lastRequest)
                .addResources(Resource.newBuilder().setName(name))
                .setWaitMillis(waitMillis)
                .build();
    }

    private ReleaseResponse release(long session, String name) {
        return fixture.locks()
                .release(ReleaseRequest.newBuilder()
                        .setClaimant(claimant(session))
                        .setRequest(++lastRequest)
                        .addResources(Resource.newBuilder().setName(name))
                        .build());
    }

    private static LookRequest lookAt(String name) {
        return LookRequest.newBuilder().setName(name).build();
    }

    /// Returns once this many claimants wait.
    private void awaitWaiting(String name, int waiting) {
        while (fixture.locks().look(lookAt(name)).getWaitingTotal() != waiting) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    private static void assertFails(ThrowingCallable call, Status.Code code, String reason, String hint) {
        assertThatThrownBy(call).isInstanceOfSatisfying(StatusRuntimeException.class, e -> {
            assertThat(e.getStatus().getCode()).isEqualTo(code);
            assertThat(GrpcErrors.reason(e)).isEqualTo(reason);
            assertThat(e.getStatus().getDescription()).contains(hint);
        });
    }

    @Test
    void aLockIsAcquiredAndReleasedWithIncreasingTokens() {
        long session = fixture.openSession();
        AcquireResponse first = fixture.locks().acquire(acquire(session, "jobs", 0));
        assertThat(first.getAcquired()).isTrue();
        assertThat(release(session, "jobs").getHeld()).isFalse();
        AcquireResponse second = fixture.locks().acquire(acquire(session, "jobs", 0));
        assertThat(second.getTokens(0)).isGreaterThan(first.getTokens(0));
    }

    @Test
    void aWaitingCallReturnsWhenTheLockIsReleased() throws Exception {
        long one = fixture.openSession();
        long two = fixture.openSession();
        fixture.locks().acquire(acquire(one, "jobs", 0));
        ListenableFuture<AcquireResponse> waiting = lockFutures().acquire(acquire(two, "jobs", -1));
        awaitWaiting("jobs", 1);
        ReleaseResponse released = release(one, "jobs");
        AcquireResponse acquired = waiting.get(20, TimeUnit.SECONDS);
        assertThat(acquired.getAcquired()).isTrue();
        // The log entry of the release also granted the lock to the next claimant.
        assertThat(acquired.getTokens(0)).isEqualTo(released.getRevision());
    }

    @Test
    void closingASessionGrantsItsLocksToTheNext() throws Exception {
        long one = fixture.openSession();
        long two = fixture.openSession();
        fixture.locks().acquire(acquire(one, "jobs", 0));
        ListenableFuture<AcquireResponse> waiting = lockFutures().acquire(acquire(two, "jobs", -1));
        awaitWaiting("jobs", 1);
        fixture.sessions()
                .close(CloseSessionRequest.newBuilder().setSession(one).build());
        assertThat(waiting.get(20, TimeUnit.SECONDS).getAcquired()).isTrue();
    }

    @Test
    void aWaitingCallFailsWhenItsSessionEnds() {
        long one = fixture.openSession();
        long two = fixture.openSession();
        fixture.locks().acquire(acquire(one, "jobs", 0));
        ListenableFuture<AcquireResponse> waiting = lockFutures().acquire(acquire(two, "jobs", -1));
        awaitWaiting("jobs", 1);
        fixture.sessions()
                .close(CloseSessionRequest.newBuilder().setSession(two).build());
        assertThatThrownBy(() -> waiting.get(20, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasMessageContaining("open another session");
    }

    @Test
    void aTimedOutRequestLeavesTheQueue() {
        long one = fixture.openSession();
        long two = fixture.openSession();
        fixture.locks().acquire(acquire(one, "jobs", 0));
        assertThat(fixture.locks().acquire(acquire(two, "jobs", 1)).getAcquired())
                .isFalse();
        assertThat(fixture.locks().look(lookAt("jobs")).getWaitingTotal()).isZero();
    }

    @Test
    void aRepeatedRequestIsNotRefusedWhenTheFirstCallTimesOut() throws Exception {
        long one = fixture.openSession();
        long two = fixture.openSession();
        fixture.locks().acquire(acquire(one, "jobs", 0));
        AcquireRequest request = acquire(two, "jobs", 2_000);
        ListenableFuture<AcquireResponse> first = lockFutures().acquire(request);
        // On a slow machine, the wait can be over before the first look.
        while (!first.isDone() && fixture.locks().look(lookAt("jobs")).getWaitingTotal() == 0) {
            LockSupport.parkNanos(1_000_000);
        }
        ListenableFuture<AcquireResponse> second =
                lockFutures().acquire(request.toBuilder().setWaitMillis(60_000).build());
        assertThat(first.get(20, TimeUnit.SECONDS).getAcquired()).isFalse();
        assertThat(second.get(20, TimeUnit.SECONDS).getAcquired()).isFalse();
    }

    @Test
    void aRepeatedRequestKeepsThePlaceOfABrokenCall() throws Exception {
        long one = fixture.openSession();
        long two = fixture.openSession();
        long three = fixture.openSession();
        fixture.locks().acquire(acquire(one, "jobs", 0));
        AcquireRequest request = acquire(two, "jobs", -1);
        ListenableFuture<AcquireResponse> brokenCall = lockFutures().acquire(request);
        awaitWaiting("jobs", 1);
        lockFutures().acquire(acquire(three, "jobs", -1));
        awaitWaiting("jobs", 2);
        brokenCall.cancel(true);
        ListenableFuture<AcquireResponse> again = lockFutures().acquire(request);
        release(one, "jobs");
        assertThat(again.get(20, TimeUnit.SECONDS).getAcquired()).isTrue();
        assertThat(fixture.locks()
                        .look(lookAt("jobs"))
                        .getWaiting(0)
                        .getClaimant()
                        .getSession())
                .isEqualTo(three);
    }

    @Test
    void cancellingARequestEndsItsCall() {
        long one = fixture.openSession();
        long two = fixture.openSession();
        fixture.locks().acquire(acquire(one, "jobs", 0));
        AcquireRequest request = acquire(two, "jobs", -1);
        ListenableFuture<AcquireResponse> waiting = lockFutures().acquire(request);
        awaitWaiting("jobs", 1);
        CancelRequest cancel = CancelRequest.newBuilder()
                .setClaimant(request.getClaimant())
                .setRequest(request.getRequest())
                .addAllResources(request.getResourcesList())
                .build();
        assertThat(fixture.locks().cancel(cancel).getAcquired()).isFalse();
        assertThatThrownBy(() -> waiting.get(20, TimeUnit.SECONDS)).hasMessageContaining("ABORTED");
    }

    @Test
    void aRequestThatArrivesAfterItsCancellationIsRefused() {
        long session = fixture.openSession();
        AcquireRequest late = acquire(session, "jobs", -1);
        fixture.locks()
                .cancel(CancelRequest.newBuilder()
                        .setClaimant(late.getClaimant())
                        .setRequest(late.getRequest())
                        .addAllResources(late.getResourcesList())
                        .setGiveBack(true)
                        .build());
        assertFails(() -> fixture.locks().acquire(late), Status.Code.ABORTED, "CANCELLED", "it was cancelled");
        AcquireRequest forATime = late.toBuilder().setWaitMillis(1).build();
        assertThat(fixture.locks().acquire(forATime).getAcquired()).isFalse();
        assertThat(fixture.locks().acquire(acquire(session, "jobs", 0)).getAcquired())
                .isTrue();
    }

    @Test
    void aStoppingMemberEndsWaitingCallsAndKeepsTheirPlaces() {
        fixture.locks().acquire(acquire(fixture.openSession(), "jobs", 0));
        ListenableFuture<AcquireResponse> waiting = lockFutures().acquire(acquire(fixture.openSession(), "jobs", -1));
        awaitWaiting("jobs", 1);
        fixture.drain();
        assertThatThrownBy(() -> waiting.get(20, TimeUnit.SECONDS)).hasMessageContaining("UNAVAILABLE");
        assertThat(fixture.locks().look(lookAt("jobs")).getWaitingTotal()).isEqualTo(1);
    }

    @Test
    @Tag("thorough")
    void aThousandWaitersAreServedInOrder() throws Exception {
        long session = fixture.openSession();
        fixture.locks().acquire(acquire(session, "jobs", 0));
        var waiting = new ArrayList<ListenableFuture<AcquireResponse>>();
        for (int i = 0; i < 1000; i++) {
            waiting.add(lockFutures()
                    .acquire(AcquireRequest.newBuilder()
                            .setClaimant(
                                    Claimant.newBuilder().setSession(session).setOwner("thread " + i))
                            .setRequest(1)
                            .addResources(Resource.newBuilder().setName("jobs"))
                            .setWaitMillis(-1)
                            .build()));
        }
        awaitWaiting("jobs", 1000);
        release(session, "jobs");
        long last = 0;
        for (int i = 0; i < 1000; i++) {
            AcquireResponse acquired = waiting.get(i).get(20, TimeUnit.SECONDS);
            assertThat(acquired.getTokens(0)).isGreaterThan(last);
            last = acquired.getTokens(0);
            fixture.locks()
                    .release(ReleaseRequest.newBuilder()
                            .setClaimant(
                                    Claimant.newBuilder().setSession(session).setOwner("thread " + i))
                            .setRequest(2)
                            .addResources(Resource.newBuilder().setName("jobs"))
                            .build());
        }
    }

    @Test
    void theStateContainsHoldersAndWaiters() {
        long one = fixture.openSession();
        long two = fixture.openSession();
        long token = fixture.locks().acquire(acquire(one, "jobs", 0)).getTokens(0);
        lockFutures().acquire(acquire(two, "jobs", -1));
        awaitWaiting("jobs", 1);
        ResourceState state = fixture.locks().look(lookAt("jobs"));
        assertThat(state.getHoldersList().stream()
                        .map(each -> each.toBuilder().clearSinceMillis().build()))
                .containsExactly(Holder.newBuilder()
                        .setClaimant(claimant(one))
                        .setToken(token)
                        .setAlone(1)
                        .setClient(Holder.getDefaultInstance().getClient())
                        .build());
        assertThat(state.getWaiting(0).getClaimant()).isEqualTo(claimant(two));
    }

    @Test
    void observersOfAnElectionReceiveEachLeader() {
        long one = fixture.openSession();
        long two = fixture.openSession();
        LookRequest look = LookRequest.newBuilder()
                .setKind(ResourceKind.ELECTION)
                .setName("leader")
                .build();
        Iterator<ResourceState> observed =
                fixture.locks().withDeadlineAfter(20, TimeUnit.SECONDS).observe(look);
        assertThat(observed.next().getHoldersList()).isEmpty();
        fixture.locks().acquire(campaign(one, "host-1"));
        assertThat(leader(observed)).isEqualTo("host-1");
        lockFutures().acquire(campaign(two, "host-2"));
        while (fixture.locks().look(look).getWaitingTotal() == 0) {
            LockSupport.parkNanos(1_000_000);
        }
        fixture.sessions()
                .close(CloseSessionRequest.newBuilder().setSession(one).build());
        assertThat(leader(observed)).isEqualTo("host-2");
    }

    private AcquireRequest campaign(long session, String value) {
        return AcquireRequest.newBuilder()
                .setClaimant(claimant(session))
                .setRequest(++lastRequest)
                .addResources(
                        Resource.newBuilder().setKind(ResourceKind.ELECTION).setName("leader"))
                .setWaitMillis(-1)
                .setValue(GrpcFixture.bytes(value))
                .build();
    }

    private static String leader(Iterator<ResourceState> observed) {
        return observed.next().getHolders(0).getValue().toStringUtf8();
    }

    @Test
    void aSessionIsALeaseThatIsKeptAlive() {
        OpenSessionResponse opened = fixture.sessions()
                .open(OpenSessionRequest.newBuilder().setTtlSeconds(20).build());
        assertThat(opened.getTtlSeconds()).isEqualTo(20);
        var alive = KeepSessionAliveRequest.newBuilder()
                .setSession(opened.getSession())
                .build();
        assertThat(fixture.sessions().keepAlive(alive).getTtlSeconds()).isEqualTo(20);
        assertThat(fixture.leases()
                        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                                .setID(opened.getSession())
                                .build())
                        .getGrantedTTL())
                .isEqualTo(20);
    }

    @Test
    void errorsContainAReasonAndTheNextStep() {
        long session = fixture.openSession();
        assertFails(() -> release(session, "jobs"), Status.Code.FAILED_PRECONDITION, "NOT_HELD", "released already");
        assertFails(
                () -> fixture.locks().acquire(acquire(99, "jobs", 0)),
                Status.Code.NOT_FOUND,
                "SESSION_LOST",
                "open another session");
        assertFails(
                () -> fixture.locks().acquire(acquire(session, "", 0)),
                Status.Code.INVALID_ARGUMENT,
                "INVALID",
                "give the resource a name");
        assertFails(
                () -> fixture.locks()
                        .acquire(acquire(session, "jobs", 0).toBuilder()
                                .setRequest(0)
                                .build()),
                Status.Code.INVALID_ARGUMENT,
                "INVALID",
                "a new one");
        var expired = KeepSessionAliveRequest.newBuilder().setSession(99).build();
        assertFails(
                () -> fixture.sessions().keepAlive(expired), Status.Code.NOT_FOUND, "SESSION_LOST", "open another one");
        Resource permits = Resource.newBuilder()
                .setKind(ResourceKind.SEMAPHORE)
                .setName("p")
                .setPermits(-2)
                .build();
        AcquireRequest negative =
                acquire(session, "x", 0).toBuilder().setResources(0, permits).build();
        assertFails(
                () -> fixture.locks().acquire(negative), Status.Code.INVALID_ARGUMENT, "INVALID", "ask for 1 or more");
    }

    /// Clients match on these words, whatever the constants in the code are called.
    @Test
    void reasonsAreThoseOfTheDocumentedApi() {
        long session = fixture.openSession();
        fixture.locks().acquire(acquire(session, "jobs", 0));
        Resource shared = Resource.newBuilder().setName("jobs").setPermits(1).build();
        ReleaseRequest release = ReleaseRequest.newBuilder()
                .setClaimant(claimant(session))
                .setRequest(++lastRequest)
                .addResources(shared)
                .build();
        assertFails(() -> fixture.locks().release(release), Status.Code.FAILED_PRECONDITION, "NOT_HELD_SO", "");
        Resource permit = Resource.newBuilder()
                .setKind(ResourceKind.SEMAPHORE)
                .setName("pool")
                .setPermits(1)
                .build();
        AcquireRequest missing =
                acquire(session, "x", 0).toBuilder().setResources(0, permit).build();
        assertFails(() -> fixture.locks().acquire(missing), Status.Code.NOT_FOUND, "NO_SEMAPHORE", "");
        fixture.locks()
                .acquire(acquire(session, "x", 0).toBuilder()
                        .setResources(0, permit)
                        .setSemaphorePermits(2)
                        .build());
        AcquireRequest other = acquire(session, "x", 0).toBuilder()
                .setResources(0, permit)
                .setSemaphorePermits(3)
                .build();
        assertFails(() -> fixture.locks().acquire(other), Status.Code.FAILED_PRECONDITION, "OTHER_PERMITS", "");
    }

    @Test
    void anUnknownConditionToWaitForIsRefused() {
        var request =
                AwaitRequest.newBuilder().setName("orders").setUntilValue(7).build();
        assertThatThrownBy(() -> fixture.locks().await(request))
                .hasMessageContainingAll("INVALID_ARGUMENT", "OPEN or FREE");
    }
}
