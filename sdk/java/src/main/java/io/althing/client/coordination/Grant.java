package io.althing.client.coordination;

import io.althing.api.mapping.StageFailures;
import io.althing.api.v1.AcquireRequest;
import io.althing.api.v1.Claimant;
import io.althing.api.v1.HeldResource;
import io.althing.api.v1.LockRelease;
import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.ProclaimRequest;
import io.althing.api.v1.ReleaseRequest;
import io.althing.api.v1.Resource;
import io.althing.api.v1.ResourceKind;
import io.althing.api.v1.SessionClaim;
import io.althing.client.error.AlthingException;
import io.althing.client.error.NotHeldException;
import io.althing.client.error.SessionLostException;
import io.althing.client.kv.Bytes;
import io.althing.client.log.UserCode;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import io.althing.client.rpc.ScheduledTask;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A held lock, semaphore permit or leadership. It ends when it is released, when its session is
/// lost, when its hold limit expires, or when an operator releases it by force.
///
/// While [#isSafe()] returns true, no other client holds the resource, with one exception: a forced
/// release is known here only after the next heartbeat, that is after at most a third of the
/// session's TTL plus the delay between the client's member and the leader. The result is valid at
/// the moment of the call only: a process that is paused right after it does not notice a loss. So
/// send the [#token()] with each access to the protected resource, and let the resource refuse
/// smaller tokens; docs/use/java-sdk.md describes helpers.
///
/// A grant is not bound to a thread.
public final class Grant implements AutoCloseable {
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long NEVER = Long.MAX_VALUE;

    /// A hold limit is shortened by 1/50 (2 %), because the clocks of client and cluster may run at
    /// different speeds.
    private static final long DRIFT_PARTS = 50;

    private enum State {
        HELD,
        RELEASED,
        LOST,
        LOST_AND_RELEASED
    }

    private final Rpc rpc;
    private final Session session;
    private final Claimant claimant;
    private final List<Resource> resources;
    private final List<Long> tokens;
    private final long endNanos;
    private final AtomicReference<State> state = new AtomicReference<>(State.HELD);
    private final AtomicLong requests = new AtomicLong(1);
    private final List<ClaimCancellation> duplicateCancellations;
    private final CompletableFuture<Loss> loss = new CompletableFuture<>();
    private final @Nullable ScheduledTask end;
    private final Instant since = Instant.now();

    /// Records a grant that the cluster has reported.
    ///
    /// @param duplicateCancellations the cancellations for copies of the request that may still
    ///     reach the cluster; they are started when the grant ends
    Grant(
            Rpc rpc,
            Session session,
            Claim claim,
            Claimant claimant,
            List<Long> tokens,
            long grantedNanos,
            List<ClaimCancellation> duplicateCancellations) {
        this.rpc = rpc;
        this.session = session;
        this.claimant = claimant;
        this.resources = claim.resources();
        this.tokens = List.copyOf(tokens);
        this.duplicateCancellations = new CopyOnWriteArrayList<>(duplicateCancellations);
        long holdNanos = claim.holdNanos();
        this.endNanos = holdNanos == 0 ? NEVER : grantedNanos + holdNanos - holdNanos / DRIFT_PARTS;
        this.end = holdNanos == 0 ? null : rpc.after(endNanos - System.nanoTime(), () -> lose(Loss.HOLD_EXPIRED));
        session.onGrant(this);
        if (state.get() != State.HELD) {
            session.onRelease(this);
        }
    }

    /// Returns the fencing token, which is greater than the tokens of all earlier holders. For
    /// several locks, returns the token of the first.
    public long token() {
        return tokens.get(0);
    }

    /// Returns the fencing tokens of all held resources, in the order of the request.
    public List<Long> tokens() {
        return tokens;
    }

    /// Returns the names of all held resources, in the order of the request.
    public List<String> names() {
        return resources.stream().map(Resource::getName).toList();
    }

    /// Returns the time of the grant by this machine's clock. Use it only for display.
    public Instant since() {
        return since;
    }

    /// Returns the session that holds this grant. The grant is lost when that session is lost.
    public Session session() {
        return session;
    }

    /// Returns whether the resource is certainly still held: the grant is neither released nor
    /// lost, its session is safe, and its hold limit has not expired. A forced release is
    /// considered only once this client knows of it. The client does not know the exact moment of
    /// the grant, so it may consider the hold limit expired up to a quarter of the limit early.
    public boolean isSafe() {
        return !remaining().isZero();
    }

    /// Returns how long the grant stays [safe][#isSafe()] without another heartbeat, or zero if it
    /// is not safe.
    public Duration remaining() {
        if (state.get() != State.HELD) {
            return Duration.ZERO;
        }
        Duration bySession = session.remaining();
        if (endNanos == NEVER) {
            return bySession;
        }
        Duration byLimit = Duration.ofNanos(Math.max(endNanos - System.nanoTime(), 0));
        return byLimit.compareTo(bySession) < 0 ? byLimit : bySession;
    }

    /// Throws if not [#isSafe()]. Call it directly before an action that cannot check the fencing
    /// token.
    ///
    /// @throws SessionLostException if another client may hold the resource
    public void check() {
        if (!isSafe()) {
            String why = loss().map(Loss::toString)
                    .orElse("no heartbeat succeeded within " + session.ttl() + ", or it was released");
            throw new SessionLostException(names() + " may be held by another client: " + why, null);
        }
    }

    /// Returns why the grant was lost, or an empty result if it was not lost.
    public Optional<Loss> loss() {
        return Optional.ofNullable(loss.getNow(null));
    }

    /// Calls a listener when the grant is lost, or at once if it is already. The listener may
    /// block.
    public Grant onLoss(Runnable listener) {
        return whenLost(why -> listener.run());
    }

    /// Calls a listener with the reason when the grant is lost, or at once if it is already. The
    /// listener may block. A forced release is reported within a third of the session's TTL.
    public Grant whenLost(Consumer<? super Loss> listener) {
        StageFailures.logFailure(loss.thenAcceptAsync(
                reason -> UserCode.run("a listener of a lost grant", () -> listener.accept(reason)), rpc.callbacks()));
        return this;
    }

    /// Interrupts the calling thread when the grant is lost, unless it is released before.
    public Grant interruptOnLoss() {
        Thread holder = Thread.currentThread();
        return onLoss(holder::interrupt);
    }

    void lose(Loss why) {
        if (state.compareAndSet(State.HELD, State.LOST)) {
            settle();
            loss.complete(why);
        }
    }

    /// Marks the grant as lost after the cluster has reported that one of its resources is no
    /// longer held.
    void taken(boolean isForced, String by) {
        lose(isForced || endNanos == NEVER ? Loss.forcedOut(by) : Loss.HOLD_EXPIRED);
    }

    /// Whether at least one of the resources was granted before this revision.
    boolean isOlderThan(long revision) {
        return tokens.stream().anyMatch(token -> token < revision);
    }

    /// Returns the references by which the cluster identifies the resources of this grant.
    List<SessionClaim> claims() {
        List<SessionClaim> claims = new ArrayList<>();
        for (int i = 0; i < resources.size(); i++) {
            claims.add(SessionClaim.newBuilder()
                    .setKind(resources.get(i).getKind())
                    .setName(resources.get(i).getName())
                    .setOwner(claimant.getOwner())
                    .setToken(tokens.get(i))
                    .build());
        }
        return claims;
    }

    private void settle() {
        session.onRelease(this);
        if (end != null) {
            end.cancel();
        }
    }

    /// Releases everything that this grant holds. If the cluster cannot be reached, the release is
    /// repeated until it succeeds or the session ends. A second call completes at once.
    ///
    /// Fails with [NotHeldException] if the resource was lost before, and with
    /// [SessionLostException]. If one of several locks was released by force, the others stay held
    /// until this call.
    public Answer<Boolean> release() {
        if (!state.compareAndSet(State.HELD, State.RELEASED)) {
            boolean isFirst = state.compareAndSet(State.LOST, State.LOST_AND_RELEASED);
            if (isFirst && resources.size() > 1 && !session.isOver()) {
                releaseHeld(resources);
            }
            if (isFirst) {
                duplicateCancellations.forEach(ClaimCancellation::begin);
            }
            boolean isLost = state.get() == State.LOST_AND_RELEASED;
            CompletableFuture<Boolean> done = isLost
                    ? CompletableFuture.failedFuture(new NotHeldException(
                            names() + " was lost before it was released: others may have held it meanwhile", null))
                    : CompletableFuture.completedFuture(true);
            return new Answer<>(done, rpc.callbacks());
        }
        settle();
        ReleaseRequest request = releaseOf(resources);
        Answer<Boolean> released = sendRelease(request);
        released.directly((answer, failure) -> {
            retryReleaseIfNeeded(request, failure);
            duplicateCancellations.forEach(ClaimCancellation::begin);
        });
        return released;
    }

    /// Releases these resources if they are still held.
    private void releaseHeld(List<Resource> some) {
        ReleaseRequest request = releaseOf(some).toBuilder().setRetry(true).build();
        sendRelease(request).directly((answer, failure) -> retryReleaseIfNeeded(request, failure));
    }

    private ReleaseRequest releaseOf(List<Resource> some) {
        return ReleaseRequest.newBuilder()
                .setClaimant(claimant)
                .setRequest(requests.incrementAndGet())
                .addAllResources(some)
                .build();
    }

    private Answer<Boolean> sendRelease(ReleaseRequest request) {
        return rpc.call(
                LocksGrpc.getReleaseMethod(),
                request,
                unsure -> unsure.toBuilder().setRetry(true).build(),
                RetryMode.DEDUPLICATED,
                answer -> true);
    }

    private void retryReleaseIfNeeded(ReleaseRequest request, @Nullable AlthingException failure) {
        if (failure instanceof SessionLostException) {
            session.lose();
        } else if (failure instanceof NotHeldException && request.getResourcesCount() > 1 && !request.getRetry()) {
            // One resource was released by force before this client knew. The cluster rejects the whole request in
            // that case, so release the other resources.
            releaseHeld(request.getResourcesList());
        } else if (failure != null && !(failure instanceof NotHeldException) && !session.isOver() && !rpc.isClosed()) {
            ReleaseRequest again = request.toBuilder().setRetry(true).build();
            rpc.after(
                    PAUSE_NANOS,
                    () -> sendRelease(again).directly((answer, next) -> retryReleaseIfNeeded(again, next)));
        }
    }

    /// Returns the request that releases this lock as part of [AtomicChanges]. Only the SDK should
    /// call this method.
    public LockRelease releaseInCommit() {
        Resource resource = resources.get(0);
        if (resources.size() != 1 || resource.getKind() != ResourceKind.LOCK || resource.getPermits() != 0) {
            throw new IllegalArgumentException(
                    "only a single lock that no other client shares can be released together with other changes");
        }
        return LockRelease.newBuilder()
                .setClaimant(claimant)
                .setRequest(requests.incrementAndGet())
                .setLock(resource.getName())
                .build();
    }

    /// Returns the conditions under which a commit knows that this grant is still held. Only the SDK
    /// should call this method.
    public List<HeldResource> heldInCommit() {
        return IntStream.range(0, resources.size())
                .mapToObj(i -> HeldResource.newBuilder()
                        .setClaimant(claimant)
                        .setResource(resources.get(i))
                        .setToken(tokens.get(i))
                        .build())
                .toList();
    }

    /// Marks the grant as released after the request of [#releaseInCommit()] has succeeded. Only
    /// the SDK should call this method.
    public void releasedInCommit() {
        if (state.compareAndSet(State.HELD, State.RELEASED)) {
            settle();
            duplicateCancellations.forEach(ClaimCancellation::begin);
        }
    }

    /// Releases the grant like [#release()], waits up to 2 seconds for the response, and ignores
    /// failures.
    @Override
    public void close() {
        try {
            release().await(CLOSE_WAIT);
        } catch (AlthingException | TimeoutException e) {
            // Either the grant was already lost, or the release is still being retried in the background.
        }
    }

    /// Acquires the shared lock before the exclusive one is released, so that no other writer gets
    /// it in between.
    Answer<Grant> share(Claim shared) {
        AcquireRequest request = shared.toWire(claimant, requests.incrementAndGet(), 0);
        long askedNanos = System.nanoTime();
        ClaimCancellation claimCancellation =
                new ClaimCancellation(rpc, session, claimant, request.getRequest(), shared.resources());
        return rpc.call(
                        LocksGrpc.getAcquireMethod(),
                        request,
                        unsure -> {
                            duplicateCancellations.add(claimCancellation);
                            return unsure;
                        },
                        RetryMode.DEDUPLICATED,
                        answer -> answer)
                .then(answer -> {
                    boolean isTheSame = answer.getTokensList().equals(tokens);
                    if (!isTheSame || !state.compareAndSet(State.HELD, State.RELEASED)) {
                        // The exclusive lock was lost or released meanwhile, so the shared one is not needed.
                        releaseHeld(shared.resources());
                        throw new NotHeldException(names() + " was lost or released meanwhile", null);
                    }
                    settle();
                    return sendRelease(releaseOf(resources))
                            .map(released -> new Grant(
                                            rpc,
                                            session,
                                            shared,
                                            claimant,
                                            answer.getTokensList(),
                                            askedNanos,
                                            duplicateCancellations)
                                    .continuing(requests));
                });
    }

    /// Takes over the request counter of an earlier grant with the same owner, so that no request
    /// number is used twice.
    private Grant continuing(AtomicLong before) {
        requests.set(before.get());
        return this;
    }

    /// Publishes a new value to clients that observe the election.
    Answer<Long> proclaim(String election, Bytes value) {
        ProclaimRequest request = ProclaimRequest.newBuilder()
                .setClaimant(claimant)
                .setElection(election)
                .setValue(value.toByteString())
                .build();
        return rpc.idempotent(LocksGrpc.getProclaimMethod(), request, answer -> answer.getRevision());
    }

    @Override
    public String toString() {
        return "Grant[names=" + names() + ", tokens=" + tokens + ", state=" + state + "]";
    }
}
