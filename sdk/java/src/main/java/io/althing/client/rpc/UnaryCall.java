package io.althing.client.rpc;

import io.althing.client.error.AlthingException;
import io.althing.client.error.ClientClosedException;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// One request with all its attempts.
///
/// The main rule: a request that may have had an effect is not sent again, unless it changes
/// nothing or the cluster recognises the repetition. Attempts follow one another; the fields are
/// used by the current one only.
final class UnaryCall<Q, A, T> {
    private static final long PAUSE_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long PAUSE_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /// How often one request may renew a rejected token. More than once is needed because a token
    /// can expire in transit when members are slow.
    private static final int RENEWALS_MAX = 3;

    private final Rpc rpc;
    private final MethodDescriptor<Q, A> method;
    private final Q request;
    private final UnaryOperator<Q> again;
    private final RetryMode retryMode;
    private final Function<? super A, ? extends T> decode;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private long startNanos = System.nanoTime();
    private final BitSet tried = new BitSet();
    private int rounds;
    private boolean mayHaveEffect;
    private int renewals;

    /// Whether an attempt that was sent ends after the time for one attempt.
    private boolean isBounded;

    UnaryCall(
            Rpc rpc,
            MethodDescriptor<Q, A> method,
            Q request,
            UnaryOperator<Q> again,
            RetryMode retryMode,
            Function<? super A, ? extends T> decode) {
        this.rpc = rpc;
        this.method = method;
        this.request = request;
        this.again = again;
        this.retryMode = retryMode;
        this.decode = decode;
        this.isBounded = retryMode != RetryMode.WRITE;
    }

    CompletableFuture<T> start() {
        attempt();
        return result;
    }

    /// Starts a call in which an attempt that was sent may use the whole timeout.
    CompletableFuture<T> startUnbounded() {
        isBounded = false;
        return start();
    }

    /// Starts the call for a request that has waited or was sent in another way; see [Rpc#resume].
    CompletableFuture<T> resume(long beganNanos, boolean mayHaveTakenEffect) {
        startNanos = beganNanos;
        mayHaveEffect = mayHaveTakenEffect;
        if (remainingNanos() <= 0) {
            outOfTime(null);
            return result;
        }
        return start();
    }

    private long remainingNanos() {
        return rpc.effectiveTimeout().toNanos() - (System.nanoTime() - startNanos);
    }

    private void attempt() {
        TokenCache tokenCache = rpc.tokens();
        String token = tokenCache == null ? "" : tokenCache.now();
        if (token == null && tokenCache != null) {
            tokenCache.renew(null, (fetched, failure) -> sendToNextMember(fetched, failure));
        } else {
            sendToNextMember(token, null);
        }
    }

    private void sendToNextMember(@Nullable String token, @Nullable Throwable failure) {
        if (token == null) {
            fail(afterEarlierAttempts(
                    failure instanceof AlthingException known
                            ? known
                            : new UnavailableException("cannot log in", failure)));
            return;
        }
        if (rpc.isClosed()) {
            String effect = mayHaveEffect ? " again; if it was a write, it may have taken effect" : "";
            fail(new ClientClosedException(named() + ": the client is closed, so it was not sent" + effect, null));
            return;
        }
        MemberChannel memberChannel = rpc.next(tried);
        if (memberChannel == null) {
            tried.clear();
            long pause = nextPauseNanos();
            if (remainingNanos() <= pause) {
                outOfTime(null);
            } else {
                rpc.after(pause, this::attempt);
            }
            return;
        }
        new Attempt(memberChannel, token).start();
    }

    private long nextPauseNanos() {
        return Math.min(PAUSE_MIN_NANOS << Math.min(rounds++, 8), PAUSE_MAX_NANOS);
    }

    /// Retries the request at the same member after a pause. Another member would be just as busy,
    /// because all share one log. The pause has random jitter, so that rejected requests do not all
    /// return at once.
    private void backOff(Status status) {
        long longest = nextPauseNanos();
        long pause = ThreadLocalRandom.current().nextLong(longest / 2, longest);
        // Give up if too little time would remain after the pause. An attempt that times out would have an unknown
        // outcome.
        if (remainingNanos() <= pause + PAUSE_MAX_NANOS) {
            fail(afterEarlierAttempts(StatusErrors.refusal(status, named())));
            return;
        }
        tried.clear();
        rpc.after(pause, this::retry);
    }

    private void retry() {
        if (remainingNanos() <= 0) {
            outOfTime(null);
            return;
        }
        rpc.meter().retried(method.getFullMethodName());
        attempt();
    }

    private void outOfTime(@Nullable Throwable cause) {
        String text =
                named() + " had no answer within " + rpc.effectiveTimeout().toMillis() + " ms; tried: "
                        + rpc.members().failures().toList();
        String advice = rpc.members().isEveryEndpointRefusing()
                ? "; no member listens there"
                : "; is a majority of the members running and reachable?";
        fail(
                mayHaveEffect
                        ? new UnknownOutcomeException(text + "; it may have taken effect: read the data back", cause)
                        : new UnavailableException(text + advice, cause));
    }

    /// Returns the exception to report for an attempt that had no effect. If an earlier attempt of
    /// a write may have taken effect, the overall outcome is still unknown.
    private AlthingException afterEarlierAttempts(AlthingException failure) {
        return mayHaveEffect
                ? new UnknownOutcomeException(
                        failure.getMessage() + "; an earlier attempt may have taken effect: read the data back",
                        failure)
                : failure;
    }

    private void fail(AlthingException failure) {
        CallMeter.Result ended =
                failure instanceof UnknownOutcomeException ? CallMeter.Result.UNKNOWN : CallMeter.Result.FAILED;
        rpc.meter().ended(method.getFullMethodName(), ended, System.nanoTime() - startNanos);
        result.completeExceptionally(failure);
    }

    private void succeed(A answer) {
        rpc.meter().ended(method.getFullMethodName(), CallMeter.Result.OK, System.nanoTime() - startNanos);
        T value;
        try {
            value = decode.apply(answer);
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
            return;
        }
        result.complete(value);
    }

    private String named() {
        return RequestDescription.of(method, request);
    }

    /// One call to one member.
    private final class Attempt extends ClientCall.Listener<A> {
        private final MemberChannel memberChannel;
        private final String token;
        private final SendTracker sending = new SendTracker();
        private final AtomicBoolean isOver = new AtomicBoolean();
        private @Nullable A answer;

        Attempt(MemberChannel memberChannel, String token) {
            this.memberChannel = memberChannel;
            this.token = token;
        }

        void start() {
            long nanos = isBounded ? Math.min(remainingNanos(), rpc.attemptNanos()) : remainingNanos();
            CallOptions options = CallOptions.DEFAULT
                    .withDeadlineAfter(nanos, TimeUnit.NANOSECONDS)
                    .withStreamTracerFactory(sending);
            ClientCall<Q, A> call = memberChannel.channel().newCall(method, options);
            Metadata headers = new Metadata();
            TokenCache.write(headers, token);
            call.start(this, headers);
            call.sendMessage(mayHaveEffect ? again.apply(request) : request);
            call.halfClose();
            call.request(1);
            if (!isBounded && !sending.isSent()) {
                rpc.after(rpc.attemptNanos(), () -> giveUpConnecting(call));
            }
        }

        /// Cancels a request that was not sent yet when connecting takes too long, so that it can go
        /// to another member.
        private void giveUpConnecting(ClientCall<Q, A> call) {
            if (!isOver.get() && !sending.isSent()) {
                call.cancel("no connection within the time for one attempt", null);
            }
        }

        @Override
        public void onMessage(A message) {
            answer = message;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            isOver.set(true);
            A received = answer;
            if (trailers.containsKey(MemberSelector.AVOID)) {
                rpc.members().avoid(memberChannel);
            }
            if (status.isOk() && received != null) {
                rpc.members().answered(memberChannel);
                String leader = trailers.get(MemberSelector.LEADER);
                if (leader != null) {
                    rpc.members().leaderIs(leader);
                }
                succeed(received);
            } else if (StatusErrors.isTokenRefused(status) && renewals < RENEWALS_MAX && rpc.tokens() != null) {
                renewals++;
                tried.clear();
                rpc.tokens().renew(token, (fetched, failure) -> sendToNextMember(fetched, failure));
            } else if (StatusErrors.isTryLater(status)) {
                rpc.members().answered(memberChannel);
                backOff(status);
            } else if (!isReasoned(status, trailers)) {
                refused(
                        status.isOk() ? Status.INTERNAL.withDescription("the response contains no message") : status,
                        trailers);
            }
        }

        private boolean isReasoned(Status status, Metadata trailers) {
            if (StatusErrors.isNotPrimary(trailers) && rpc.members().count() > 1) {
                // Another endpoint may belong to the primary, or this one may be promoted in a moment.
                return false;
            }
            AlthingException refusal = StatusErrors.reasoned(status, trailers, UnaryCall.this::named);
            if (refusal != null) {
                rpc.members().answered(memberChannel);
                fail(refusal);
            }
            return refusal != null;
        }

        private void refused(Status status, Metadata trailers) {
            boolean isUnseen = !sending.isSent()
                    || StatusErrors.isTurnedAway(status)
                    || StatusErrors.isNotExecuted(status, trailers);
            boolean isFinalForReads = retryMode == RetryMode.READ && StatusErrors.isFinalForReads(status);
            if (!isUnseen && (isFinalForReads || !StatusErrors.isAmbiguous(status))) {
                rpc.members().answered(memberChannel);
                AlthingException refusal = StatusErrors.refusal(status, named());
                fail(StatusErrors.isRefusedBeforeExecution(status) ? afterEarlierAttempts(refusal) : refusal);
                return;
            }
            rpc.members().failed(memberChannel, status);
            mayHaveEffect |= !isUnseen && retryMode != RetryMode.READ;
            if (rpc.isClosed()) {
                String effect = mayHaveEffect ? "; if it was a write, it may have taken effect" : "";
                fail(new ClientClosedException(named() + " was in progress when the client was closed" + effect, null));
            } else if (isUnseen || retryMode != RetryMode.WRITE) {
                retry();
            } else {
                fail(StatusErrors.unknown(status, named(), memberChannel.toString()));
            }
        }
    }
}
