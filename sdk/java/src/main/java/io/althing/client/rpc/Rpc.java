package io.althing.client.rpc;

import io.althing.client.error.AlthingException;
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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Sends requests to the cluster. It does not interpret them; it only needs to know whether they
/// may be repeated.
public final class Rpc {
    /// The timeout of a call that waits without a limit.
    public static final Duration FOREVER = Duration.ofDays(3650);

    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final Shared shared;
    private final @Nullable TokenCache tokenCache;
    private final long timeoutNanos;
    private final long attemptNanos;
    private final boolean isAtLeader;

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
            Shared shared, @Nullable TokenCache tokenCache, long timeoutNanos, long attemptNanos, boolean isAtLeader) {
        this.shared = shared;
        this.tokenCache = tokenCache;
        this.timeoutNanos = timeoutNanos;
        this.attemptNanos = attemptNanos;
        this.isAtLeader = isAtLeader;
    }

    /// Connects with the first request.
    public static Rpc of(ClientSettings clientSettings) {
        long attemptNanos = clientSettings.attemptTimeout().toNanos();
        Rpc anonymous = new Rpc(
                new Shared(clientSettings), null, clientSettings.timeout().toNanos(), attemptNanos, false);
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
        return new Rpc(anonymous.shared, tokenCache, anonymous.timeoutNanos, attemptNanos, false);
    }

    /// Returns the same client with another timeout for each request.
    public Rpc withTimeout(Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("a timeout must be positive, not " + timeout);
        }
        return new Rpc(shared, tokenCache, timeout.toNanos(), attemptNanos, isAtLeader);
    }

    /// Returns the same client for requests with a late response, such as waiting for a lock: an
    /// attempt may use the whole timeout. A broken or silent connection still ends an attempt.
    public Rpc waiting(Duration timeout) {
        return new Rpc(shared, tokenCache, timeout.toNanos(), timeout.toNanos(), isAtLeader);
    }

    /// Returns the same client for requests that go through the log. They are sent to the leader if
    /// it is known and reachable, which saves a hop between members.
    public Rpc atLeader() {
        return new Rpc(shared, tokenCache, timeoutNanos, attemptNanos, true);
    }

    /// Returns the time limit of a request, all attempts included.
    public Duration timeout() {
        return Duration.ofNanos(timeoutNanos);
    }

    /// Returns the current time limit of a request: it is shorter while all endpoints refuse
    /// connections, until one has responded.
    public Duration patience() {
        Duration refused = shared.clientSettings.refusedTimeout();
        MemberSelector members = shared.memberSelector;
        boolean isLess =
                refused.toNanos() < timeoutNanos && members.isEveryEndpointRefusing() && !members.hasAnyAnswered();
        return isLess ? refused : timeout();
    }

    /// Sends a request, and repeats it at other members where that is safe.
    ///
    /// @param decode converts the response on a network thread: it must not block
    public <Q, A, T> Answer<T> ask(
            MethodDescriptor<Q, A> method, Q request, RetryMode retryMode, Function<? super A, ? extends T> decode) {
        return ask(method, request, UnaryOperator.identity(), retryMode, decode);
    }

    /// Sends a request as [#ask] does, but changes it before an attempt that may be a duplicate.
    ///
    /// @param again returns the request to send in that case
    public <Q, A, T> Answer<T> ask(
            MethodDescriptor<Q, A> method,
            Q request,
            UnaryOperator<Q> again,
            RetryMode retryMode,
            Function<? super A, ? extends T> decode) {
        return new Answer<>(
                new UnaryCall<Q, A, T>(this, method, request, again, retryMode, decode).start(), callbacks());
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
                    listener.onClose(
                            Status.UNAUTHENTICATED
                                    .withDescription("cannot log in")
                                    .withCause(failure),
                            new Metadata());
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
        // Makes a member without a leader fail the stream, because it receives no events.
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

    /// Whether a member ended a stream because it does not lead. The next stream goes to the
    /// leader.
    static boolean isNotLeader(Metadata trailers) {
        return "NOT_LEADER".equals(trailers.get(StatusErrors.REASON));
    }

    /// Reports a stream that a member ended because it does not lead.
    void turnedAway(Metadata trailers, Runnable reopen, long pauseNanos) {
        String leader = trailers.get(MemberSelector.LEADER);
        shared.memberSelector.leaderIs(leader == null ? "" : leader);
        after(pauseNanos, reopen);
    }

    /// Reports a response on a stream: its member is healthy.
    public void answered(OpenStream<?> stream) {
        stream.member().answered();
    }

    /// Returns the exception for a status that ends a stream for good, or null if another one may
    /// be opened.
    public static @Nullable AlthingException refusal(Status status, String method) {
        boolean isPassing = StatusErrors.isAmbiguous(status)
                || StatusErrors.isTurnedAway(status)
                || StatusErrors.isTryLater(status)
                || StatusErrors.isTokenRefused(status);
        return isPassing ? null : StatusErrors.refusal(status, method);
    }

    /// Returns the status if a member cancelled a watch for this reason because of its token, or
    /// null.
    public static @Nullable Status tokenRefusal(String reason) {
        // The reason is the text of a gRPC error: "rpc error: code = … desc = etcdserver: …".
        int start = Math.max(0, reason.indexOf("etcdserver: "));
        Status status = Status.UNAUTHENTICATED.withDescription(reason.substring(start));
        return StatusErrors.isTokenRefused(status) ? status : null;
    }

    /// Schedules a short task on a thread that must not be blocked.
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
        return isAtLeader ? shared.memberSelector.nextAtLeader(tried) : shared.memberSelector.next(tried);
    }

    long timeoutNanos() {
        return timeoutNanos;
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
