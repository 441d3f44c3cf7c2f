package io.althing.client.rpc;

import io.althing.client.error.AlthingException;
import io.althing.client.error.OverloadedException;
import io.althing.client.error.UnavailableException;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.AuthenticateResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The transport layer of a client. It sends requests and opens streams, selects members, logs in
/// and retries. It knows nothing about a request except whether it may be retried. Thread-safe.
public final class Rpc {
    /// The timeout of a call that waits without a limit.
    public static final Duration FOREVER = Duration.ofDays(3650);

    private static final long PREPARE_SECONDS_MAX = 30;
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final Shared shared;
    private final @Nullable TokenCache tokenCache;
    private final long timeoutNanos;
    private final long attemptNanos;
    private final MemberSelector.Route route;

    /// State that all views of one client share.
    private static final class Shared {
        private final ClientSettings clientSettings;
        private final MemberSelector memberSelector;
        private final TaskTimer taskTimer = new TaskTimer();
        private volatile boolean isClosed;

        Shared(ClientSettings clientSettings) {
            this.clientSettings = clientSettings;
            this.memberSelector = new MemberSelector(clientSettings);
        }
    }

    private Rpc(
            Shared shared,
            @Nullable TokenCache tokenCache,
            long timeoutNanos,
            long attemptNanos,
            MemberSelector.Route route) {
        this.shared = shared;
        this.tokenCache = tokenCache;
        this.timeoutNanos = timeoutNanos;
        this.attemptNanos = attemptNanos;
        this.route = route;
    }

    /// Creates a client. It does not connect until the first request.
    public static Rpc of(ClientSettings clientSettings) {
        long attemptNanos = clientSettings.attemptTimeout().toNanos();
        Shared shared = new Shared(clientSettings);
        Rpc anonymous =
                new Rpc(shared, null, clientSettings.timeout().toNanos(), attemptNanos, shared.memberSelector::next);
        ClientSettings.Login user = clientSettings.user();
        if (user == null) {
            return anonymous;
        }
        TokenCache tokenCache = new TokenCache(
                user,
                request -> new UnaryCall<AuthenticateRequest, AuthenticateResponse, AuthenticateResponse>(
                                anonymous,
                                AuthGrpc.getAuthenticateMethod(),
                                request,
                                UnaryOperator.identity(),
                                RetryMode.READ,
                                Function.identity())
                        .start());
        return new Rpc(shared, tokenCache, anonymous.timeoutNanos, attemptNanos, anonymous.route);
    }

    /// Returns the same client with another timeout for each request.
    public Rpc withTimeout(Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("a timeout must be positive, not " + timeout);
        }
        return new Rpc(shared, tokenCache, timeout.toNanos(), attemptNanos, route);
    }

    /// Returns a view for requests that wait at the server, such as for a lock. One attempt may
    /// then use the whole timeout. A broken or silent connection still ends an attempt.
    public Rpc waiting(Duration timeout) {
        return new Rpc(shared, tokenCache, timeout.toNanos(), timeout.toNanos(), route);
    }

    /// Returns a view for requests that the leader must process, such as writes. They go directly
    /// to the leader if it is known and reachable, which saves a hop between members.
    public Rpc atLeader() {
        return new Rpc(shared, tokenCache, timeoutNanos, attemptNanos, shared.memberSelector::nextAtLeader);
    }

    /// Returns a view like [#atLeader] that ignores later reports about the leader.
    Rpc atPresentLeader() {
        return new Rpc(shared, tokenCache, timeoutNanos, attemptNanos, shared.memberSelector.toPresentLeader());
    }

    /// Returns a view whose requests may take only as long as one attempt.
    public Rpc forOneAttempt() {
        return new Rpc(shared, tokenCache, Math.min(timeoutNanos, attemptNanos), attemptNanos, route);
    }

    /// Returns the time limit of a request, all attempts included.
    public Duration timeout() {
        return Duration.ofNanos(timeoutNanos);
    }

    /// Returns the timeout that applies right now. This is the shorter `refusedTimeout` if all
    /// endpoints refuse connections and none has ever responded, and otherwise [#timeout()].
    public Duration effectiveTimeout() {
        Duration refused = shared.clientSettings.refusedTimeout();
        MemberSelector members = shared.memberSelector;
        boolean isLess =
                refused.toNanos() < timeoutNanos && members.isEveryEndpointRefusing() && !members.hasAnyAnswered();
        return isLess ? refused : timeout();
    }

    /// Sends a request, and repeats it at other members where that is safe.
    ///
    /// @param decode converts the response on a network thread: it must not block
    public <Q, A, T> Answer<T> call(
            MethodDescriptor<Q, A> method, Q request, RetryMode retryMode, Function<? super A, ? extends T> decode) {
        return call(method, request, UnaryOperator.identity(), retryMode, decode);
    }

    /// Sends a request that leaves no lasting change, so that it can always be repeated.
    public <Q, A, T> Answer<T> read(MethodDescriptor<Q, A> method, Q request, Function<? super A, ? extends T> decode) {
        return call(method, request, RetryMode.READ, decode);
    }

    /// Sends a request that is repeated only if it has certainly had no effect.
    public <Q, A, T> Answer<T> write(
            MethodDescriptor<Q, A> method, Q request, Function<? super A, ? extends T> decode) {
        return call(method, request, RetryMode.WRITE, decode);
    }

    /// Sends any unary request of the native API, as a read if its method is known to change nothing,
    /// and otherwise as a write. In both cases, the member may take the whole timeout to respond.
    public <Q, A> Answer<A> readOrWrite(MethodDescriptor<Q, A> method, Q request) {
        RetryMode retryMode = RetryMode.of(method.getFullMethodName());
        UnaryCall<Q, A, A> call =
                new UnaryCall<>(this, method, request, UnaryOperator.identity(), retryMode, Function.identity());
        return new Answer<>(call.startUnbounded(), callbacks());
    }

    /// Sends a write that takes effect only once, so that it can always be repeated.
    public <Q, A, T> Answer<T> idempotent(
            MethodDescriptor<Q, A> method, Q request, Function<? super A, ? extends T> decode) {
        return call(method, request, RetryMode.DEDUPLICATED, decode);
    }

    /// Sends a request like [#call], but lets the caller modify it for retries that may be
    /// duplicates.
    ///
    /// @param again converts the original request into the request for such a retry
    public <Q, A, T> Answer<T> call(
            MethodDescriptor<Q, A> method,
            Q request,
            UnaryOperator<Q> again,
            RetryMode retryMode,
            Function<? super A, ? extends T> decode) {
        return new Answer<>(
                new UnaryCall<Q, A, T>(this, method, request, again, retryMode, decode).start(), callbacks());
    }

    /// Waits briefly if the client is about to switch away from a member that warms up or stops.
    /// A new client calls this method, so that its first streams go to the better member.
    public void awaitChoiceOfMember() {
        new Answer<>(shared.memberSelector.search(), callbacks()).awaitUninterruptibly();
    }

    /// Sends an idempotent request like [#call], after it has waited for a batch or failed in one.
    ///
    /// @param startNanos the value of [System#nanoTime] at which its timeout began
    /// @param mayHaveEffect whether it may have taken effect in a batch
    public <Q, A> Answer<A> resume(MethodDescriptor<Q, A> method, Q request, long startNanos, boolean mayHaveEffect) {
        UnaryCall<Q, A, A> call = new UnaryCall<>(
                this, method, request, UnaryOperator.identity(), RetryMode.DEDUPLICATED, Function.identity());
        return new Answer<>(call.resume(startNanos, mayHaveEffect), callbacks());
    }

    /// Returns whether a request may have taken effect, although it failed with this status code
    /// and message, and without a reason.
    public static boolean mayHaveEffect(int code, String message) {
        Status status = Status.fromCodeValue(code).withDescription(message);
        return StatusErrors.isAmbiguous(status) && !StatusErrors.isTurnedAway(status);
    }

    /// Starts the transport for streams if this client is short-lived, and waits up to 30 s for its
    /// connection. Call it before you grant a short lease: on a busy machine, the start can take
    /// longer than the lease lives. A failed connection is left for the next request to report.
    public void prepareStreams() {
        MemberChannel member = shared.memberSelector.next(new BitSet());
        if (member != null && member.channel() instanceof WebChannel web) {
            var settled = web.connectTransport().completeOnTimeout(false, PREPARE_SECONDS_MAX, TimeUnit.SECONDS);
            new Answer<>(settled, callbacks()).await();
        }
    }

    /// Opens a stream to the preferred member. The listener is called on network threads. A stream
    /// that fails is not opened again: report it with [#lost] and open another.
    ///
    /// @param opened receives the stream once it has started. If that fails, the listener's
    ///     `onClose` is called instead.
    public <Q, A> void open(
            MethodDescriptor<Q, A> method, ClientCall.Listener<A> listener, Consumer<OpenStream<Q>> opened) {
        open(method, listener, opened, false);
    }

    /// Opens a stream as [#open] does.
    ///
    /// @param isForLeader whether only the leader serves it
    <Q, A> void open(
            MethodDescriptor<Q, A> method,
            ClientCall.Listener<A> listener,
            Consumer<OpenStream<Q>> opened,
            boolean isForLeader) {
        String token = tokenCache == null ? "" : tokenCache.now();
        if (token != null) {
            open(method, listener, opened, isForLeader, token);
        } else if (tokenCache != null) {
            tokenCache.renew(null, (fetched, failure) -> {
                if (fetched == null) {
                    // A login that found no member says nothing about the password, so the stream may be reopened.
                    boolean isPassing =
                            failure instanceof UnavailableException || failure instanceof OverloadedException;
                    Status status = isPassing ? Status.UNAVAILABLE : Status.UNAUTHENTICATED;
                    listener.onClose(status.withDescription("cannot log in").withCause(failure), new Metadata());
                } else {
                    open(method, listener, opened, isForLeader, fetched);
                }
            });
        }
    }

    private <Q, A> void open(
            MethodDescriptor<Q, A> method,
            ClientCall.Listener<A> listener,
            Consumer<OpenStream<Q>> opened,
            boolean isForLeader,
            String token) {
        MemberSelector members = shared.memberSelector;
        MemberChannel memberChannel = isForLeader ? members.nextForLeaderStream() : members.next(new BitSet());
        if (memberChannel == null) {
            throw new IllegalStateException("a client has at least one member");
        }
        Metadata headers = new Metadata();
        TokenCache.write(headers, token);
        // This header makes a member fail the stream while it has no leader. Such a member receives no events, so
        // the stream would be silent.
        headers.put(HAS_LEADER, "true");
        ClientCall<Q, A> call = memberChannel.channel().newCall(method, CallOptions.DEFAULT);
        OpenStream<Q> stream = new OpenStream<>(call, memberChannel, token);
        StreamListener<A> streamListener = new StreamListener<>(listener);
        call.start(streamListener, headers);
        try {
            opened.accept(stream);
        } finally {
            streamListener.known();
        }
    }

    /// Reports a stream that failed. The next one is opened to another member after `pauseNanos`.
    ///
    /// @param stream null if there was none, because logging in failed
    public void lost(@Nullable OpenStream<?> stream, Status why, Runnable reopen, long pauseNanos) {
        if (stream == null) {
            after(pauseNanos, reopen);
        } else if (tokenCache != null && StatusErrors.isTokenRefused(why)) {
            tokenCache.renew(stream.token(), (token, failure) -> after(pauseNanos, reopen));
        } else {
            shared.memberSelector.failed(stream.member(), why);
            shared.memberSelector.reconnectPreferred();
            after(pauseNanos, reopen);
        }
    }

    /// Returns whether a member ended a stream because it is not the leader.
    static boolean isNotLeader(Metadata trailers) {
        return "NOT_LEADER".equals(trailers.get(StatusErrors.REASON));
    }

    /// Handles a stream that a member ended because it is not the leader. Records the reported
    /// leader, and reopens the stream after a pause.
    void redirected(Metadata trailers, Runnable reopen, long pauseNanos) {
        String leader = trailers.get(MemberSelector.LEADER);
        shared.memberSelector.leaderIs(leader == null ? "" : leader);
        after(pauseNanos, reopen);
    }

    /// Reports a response on a stream: its member is healthy.
    public void answered(OpenStream<?> stream) {
        shared.memberSelector.answered(stream.member());
    }

    /// Returns the exception for a status that ends a stream permanently, or null if the stream may
    /// be reopened.
    public static @Nullable AlthingException refusal(Status status, String method) {
        boolean isPassing = StatusErrors.isAmbiguous(status)
                || StatusErrors.isTurnedAway(status)
                || StatusErrors.isTryLater(status)
                || StatusErrors.isTokenRefused(status);
        return isPassing ? null : StatusErrors.refusal(status, method);
    }

    /// Returns an `UNAUTHENTICATED` status if a watch's cancel reason says that the token was
    /// rejected, and null otherwise.
    public static @Nullable Status tokenRefusal(String reason) {
        // The reason is the text of a gRPC error: "rpc error: code = … desc = etcdserver: …".
        int start = Math.max(0, reason.indexOf("etcdserver: "));
        Status status = Status.UNAUTHENTICATED.withDescription(reason.substring(start));
        return StatusErrors.isTokenRefused(status) ? status : null;
    }

    /// Schedules a task on the client's timer thread. The task must be short and must not block.
    public ScheduledTask after(long nanos, Runnable task) {
        return shared.taskTimer.after(nanos, task);
    }

    public List<MemberHealth> health() {
        return shared.memberSelector.health();
    }

    public Executor callbacks() {
        return shared.clientSettings.callbacks();
    }

    public boolean isClosed() {
        return shared.isClosed;
    }

    /// Ends running requests and waits until connections are closed. Has no effect on a closed
    /// client.
    public void close() {
        shared.isClosed = true;
        shared.memberSelector.close();
        shared.taskTimer.close();
    }

    /// Returns the next member to try, or null if all have been tried. Adds it to `tried`.
    @Nullable
    MemberChannel next(BitSet tried) {
        return route.next(tried);
    }

    long attemptNanos() {
        return attemptNanos;
    }

    public CallMeter meter() {
        return shared.clientSettings.meter();
    }

    MemberSelector members() {
        return shared.memberSelector;
    }

    @Nullable
    TokenCache tokens() {
        return tokenCache;
    }
}
