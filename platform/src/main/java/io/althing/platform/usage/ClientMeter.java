package io.althing.platform.usage;

import static io.althing.store.data.Limit.Unit.MILLISECONDS;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.activity.ClientActivity;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.scope.WorkScope;
import io.althing.store.auth.Caller;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.data.Limit;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Charges one connection, or one request on it, to a user's limits, and computes how long the
/// client must wait. The server counts the bytes, and the authentication code calls [#admit].
/// Thread-safe.
///
/// A request that exceeds a rate limit is executed, but its response is delayed, as in Kafka. That
/// slows down a client that waits for its responses, and needs no queue. If the delay would be too
/// long, the request is refused instead.
///
/// The meter of a whole connection or stream never refuses a request for a rate. Instead, the
/// protocol waits for [#pauseNanos] before it reads the next request.
public final class ClientMeter implements AutoCloseable {
    @Limit(
            of = "delay of a response to a user above a rate",
            per = Limit.Per.REQUEST,
            unit = MILLISECONDS,
            beyond = "the request is refused")
    private static final long DELAY_MILLIS_MAX = 1_000;

    private static final long DELAY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(DELAY_MILLIS_MAX);

    @Limit(
            of = "delay of a blocking query, or of a deletion in etcd's API, of a user above a rate",
            per = Limit.Per.REQUEST,
            unit = MILLISECONDS,
            beyond = "the request is refused")
    private static final long BLOCKING_DELAY_MILLIS_MAX = 10_000;

    /// A meter that counts nothing and never delays, for clients to which no limits apply.
    public static final ClientMeter NONE = new ClientMeter(null, null, true);

    private final @Nullable UserMeters all;
    private final ClientMeter connection;
    private final boolean isStream;
    private final ClientActivity activity;
    private volatile RequestActivity request = RequestActivity.NONE;

    /// For the meter of a connection: the users towards whose limit of connections it counts.
    @GuardedBy("this")
    private List<UserMeter> users = List.of();

    @GuardedBy("this")
    private boolean isClosed;

    @GuardedBy("this")
    private @Nullable String id;

    private volatile @Nullable UserMeter user;
    private volatile Caller lastCaller = Caller.ANONYMOUS;
    private volatile boolean isRenewal;
    private volatile long delayNanosMax = DELAY_NANOS_MAX;

    /// The bytes that were transferred before the user was known. The next call of [#admit] charges
    /// them to the user.
    @GuardedBy("this")
    private long unchargedBytes;

    private volatile boolean isPaused;

    @GuardedBy("this")
    private long pausedUntilNanos;

    /// @param connection the meter of the connection that this request belongs to; null if this is
    ///     the meter of a connection
    ClientMeter(@Nullable UserMeters all, @Nullable ClientMeter connection, boolean isStream) {
        this.all = all;
        this.connection = connection == null ? this : connection;
        this.isStream = isStream;
        this.activity =
                connection != null ? connection.activity : all == null ? ClientActivity.NONE : all.newActivity();
    }

    /// Returns the object with which a protocol reports who uses this connection, and for what.
    public ClientActivity activity() {
        return activity;
    }

    /// Lets [#admit] name the user of a request. Call this only on the meter of that request.
    public void identifies(RequestActivity reported) {
        if (all != null) {
            request = reported;
        }
    }

    /// Creates the meter for one request on this connection.
    public ClientMeter request() {
        return all == null ? NONE : new ClientMeter(all, connection, false);
    }

    /// Marks this request as one that only keeps a lease, a session or a check alive, or releases
    /// what it holds. The user's other requests, bytes and connections then do not delay it. Call
    /// this before [#admit].
    public void markRenewal() {
        isRenewal = true;
    }

    /// Marks this request as one whose client can wait for the response. It is then delayed for up
    /// to 10 s, instead of 1 s, before it is refused. So it still gets its turn while the user's
    /// other requests are refused. Call this before [#admit].
    public void markBlocking() {
        if (!isStream) {
            delayNanosMax = TimeUnit.MILLISECONDS.toNanos(BLOCKING_DELAY_MILLIS_MAX);
        }
    }

    /// Charges a request to its caller. The meter of a single request charges only at the first
    /// call. The caller also becomes the user of the current [WorkScope] and of [#activity].
    ///
    /// @throws RequestException `RESOURCE_EXHAUSTED` if a limit refuses the request; the message
    ///     names the limit
    public void admit(Caller caller) {
        WorkScope.identify(caller);
        if (all != null) {
            lastCaller = caller;
            activity.user(caller);
            if (!request.equals(RequestActivity.NONE)) {
                request.user(caller);
            }
        }
        UserMeter found = all == null || user != null && !isStream ? null : all.of(caller);
        if (found != null) {
            if (!isRenewal) {
                connection.countFor(found);
            }
            admit(found);
        }
    }

    /// Reports for the audit log that a request of the last admitted caller was refused, because
    /// the caller lacks a permission. The server does this for HTTP's status 403 and for gRPC's
    /// `PERMISSION_DENIED`. A protocol with other errors must call it itself.
    ///
    /// @param address the client's IP address
    /// @param request names the request; it must contain no secrets and no values
    public void refused(String address, String request) {
        if (all != null && all.refusals instanceof RefusalAudit audit) {
            audit.record(lastCaller, address, request);
        }
    }

    /// Keeps a refusal of the current request out of the audit log.
    public void expectRefusal() {
        lastCaller = Caller.ANONYMOUS;
    }

    /// Charges a further request of a stream or of a batch to the same user.
    ///
    /// @throws RequestException as [#admit] does
    public void admitNext() {
        UserMeter known = user;
        if (known != null) {
            admit(known);
        }
    }

    private synchronized void countFor(UserMeter found) {
        if (all != null && !isClosed && !users.contains(found)) {
            found.open(found.connections, UserLimit.CONNECTIONS);
            users = Stream.concat(users.stream(), Stream.of(found)).toList();
        }
    }

    private synchronized void admit(UserMeter found) {
        UserLimits limits = found.limits();
        if (!limits.isEmpty()) {
            long now = nanoTime();
            if (!isStream && !isRenewal && found.takeBytes(0, limits, now) > delayNanosMax) {
                throw found.refuse(UserLimit.BYTES_PER_SECOND, limits.get(UserLimit.BYTES_PER_SECOND));
            }
            long debtNanos = found.takeRequests(1, isRenewal, limits, now);
            if (!isStream && debtNanos > delayNanosMax) {
                found.takeRequests(-1, isRenewal, limits, now);
                throw found.refuse(UserLimit.REQUESTS_PER_SECOND, limits.get(UserLimit.REQUESTS_PER_SECOND));
            }
            pause(found, UserLimit.REQUESTS_PER_SECOND, debtNanos, now);
        }
        user = found;
        found.requests.increment();
        charge(found, limits, unchargedBytes, true);
        unchargedBytes = 0;
    }

    /// Charges bytes that were received or sent.
    public void transferred(long bytes) {
        if (all == null) {
            return;
        }
        synchronized (this) {
            UserMeter known = user;
            if (known != null) {
                // Bytes that arrive during a pause, such as pings, must not prolong it. They delay the next request
                // instead.
                charge(known, known.limits(), bytes, !isStream || wholePauseNanos() == 0);
            } else if (all.auth.get().isEnabled()) {
                unchargedBytes += bytes;
            }
        }
    }

    @GuardedBy("this")
    private void charge(UserMeter to, UserLimits limits, long bytes, boolean mayPause) {
        to.bytes.add(bytes);
        if (!limits.isEmpty()) {
            long now = nanoTime();
            long debtNanos = to.takeBytes(bytes, limits, now);
            pause(to, UserLimit.BYTES_PER_SECOND, mayPause && !isRenewal ? debtNanos : 0, now);
        }
    }

    /// Starts or extends a pause that lasts until the user is within the rate limit again, judged
    /// by the usage so far (the *debt*). Later usage does not prolong the pause, because the user's
    /// other clients could keep adding to it for ever.
    @GuardedBy("this")
    private void pause(UserMeter of, UserLimit limit, long debtNanos, long nowNanos) {
        if (debtNanos > 0 && (!isPaused || nowNanos + debtNanos - pausedUntilNanos > 0)) {
            of.countDelay(limit);
            isPaused = true;
            pausedUntilNanos = nowNanos + debtNanos;
        }
    }

    /// Returns how long to wait before sending the response, or before reading the next request of
    /// a stream; 0 for no wait.
    ///
    /// Without [#markBlocking], the result is at most one second. A stream then calls this method
    /// again, so that a raised limit takes effect quickly.
    public long pauseNanos() {
        return Math.min(wholePauseNanos(), delayNanosMax);
    }

    /// Returns the whole remaining pause, without the cap of [#pauseNanos]. Use it for a request
    /// that waits once and does not ask again.
    public long wholePauseNanos() {
        UserMeter known = user;
        if (!isPaused || known == null) {
            return 0;
        }
        synchronized (this) {
            long now = nanoTime();
            UserLimits limits = known.limits();
            long debtNanos = Math.max(known.takeRequests(0, isRenewal, limits, now), known.takeBytes(0, limits, now));
            long leftNanos = Math.min(pausedUntilNanos - now, debtNanos);
            isPaused = leftNanos > 0;
            return Math.max(leftNanos, 0);
        }
    }

    /// Returns how many requests a connection may execute in one batch before it must check
    /// [#pauseNanos]. That is a tenth of the user's requests per second.
    public long batchMax() {
        UserMeter known = user;
        return known == null ? Long.MAX_VALUE : Math.ceilDiv(known.limits().get(UserLimit.REQUESTS_PER_SECOND), 10);
    }

    /// Returns the users that have sent requests over this connection; none while authentication is
    /// off.
    public synchronized List<String> userNames() {
        return users.stream().map(each -> each.name).sorted().toList();
    }

    /// Returns the user of this request, or else the newest user of its connection. The name is
    /// empty if no user is known.
    public String userName() {
        if (user instanceof UserMeter known) {
            return known.name;
        }
        return all == null ? "" : connection.newestUserName();
    }

    private synchronized String newestUserName() {
        return users.isEmpty() ? "" : users.getLast().name;
    }

    private long nanoTime() {
        return Objects.requireNonNull(all).nanoTime();
    }

    /// Returns an id under which a gateway's in-process calls find this connection's meter in
    /// [UserMeters#forwarded]. The id is valid until the meter is closed.
    synchronized String forwardedId() {
        if (id == null && all != null && !isClosed) {
            id = UUID.randomUUID().toString();
            all.forwarded.put(id, this);
        }
        return id == null ? "" : id;
    }

    /// Records that the connection has closed, so that it no longer counts towards its users'
    /// limits.
    @Override
    public void close() {
        if (connection.equals(this)) {
            activity.close();
        }
        release();
    }

    private synchronized void release() {
        isClosed = true;
        users.forEach(each -> each.connections.decrementAndGet());
        users = List.of();
        if (id != null && all != null) {
            all.forwarded.remove(id);
        }
    }
}
