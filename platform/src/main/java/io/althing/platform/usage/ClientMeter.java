package io.althing.platform.usage;

import static io.althing.store.data.Limit.Unit.MILLISECONDS;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.error.RequestException;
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

/// Charges one connection, or one request on it, to a user, and says how long the client has to wait.
/// The server counts the bytes, and authentication calls [#admit]. Any thread; its lock guards the fields
/// that change.
///
/// A request above a rate is executed and its response is delayed, as Kafka does: that slows a client
/// that waits for its responses, and needs no queue. A request that would wait too long is refused. The
/// requests of a connection or a stream are never refused for a rate: the next one waits for
/// [#pauseNanos].
public final class ClientMeter implements AutoCloseable {
    @Limit(of = "delay of a response to a user above a rate", unit = MILLISECONDS, beyond = "the request is refused")
    private static final long DELAY_MILLIS_MAX = 1_000;

    private static final long DELAY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(DELAY_MILLIS_MAX);

    @Limit(
            of = "delay of a blocking query, or of a deletion in etcd's API, of a user above a rate",
            unit = MILLISECONDS,
            beyond = "the request is refused")
    private static final long BLOCKING_DELAY_MILLIS_MAX = 10_000;

    /// Counts nothing: for clients of a server without users.
    public static final ClientMeter NONE = new ClientMeter(null, null, true);

    private final @Nullable UserMeters all;
    private final ClientMeter connection;
    private final boolean isStream;

    /// Of a connection: the users for which it counts.
    @GuardedBy("this")
    private List<UserMeter> users = List.of();

    @GuardedBy("this")
    private boolean isClosed;

    @GuardedBy("this")
    private @Nullable String id;

    private volatile @Nullable UserMeter user;
    private volatile boolean isRenewal;
    private volatile long delayNanosMax = DELAY_NANOS_MAX;

    /// Bytes from before the user was known.
    @GuardedBy("this")
    private long unchargedBytes;

    private volatile boolean isPaused;

    @GuardedBy("this")
    private long pausedUntilNanos;

    /// @param connection null if this is one
    ClientMeter(@Nullable UserMeters all, @Nullable ClientMeter connection, boolean isStream) {
        this.all = all;
        this.connection = connection == null ? this : connection;
        this.isStream = isStream;
    }

    /// Returns the meter for one request on this connection.
    public ClientMeter request() {
        return all == null ? NONE : new ClientMeter(all, connection, false);
    }

    /// Declares, before [#admit], that this request only keeps a lease, a session or a check alive, or
    /// releases what it holds. The user's other requests, bytes and connections then do not delay it.
    public void markRenewal() {
        isRenewal = true;
    }

    /// Declares, before [#admit], that the client can wait for this response. It is then delayed for
    /// longer before it is refused, so it gets its turn while the user's other requests are refused.
    public void markBlocking() {
        if (!isStream) {
            delayNanosMax = TimeUnit.MILLISECONDS.toNanos(BLOCKING_DELAY_MILLIS_MAX);
        }
    }

    /// Charges a request to its caller. The meter of one request does so only once.
    ///
    /// @throws RequestException `RESOURCE_EXHAUSTED` with the name of the limit that refuses it
    public void admit(Caller caller) {
        UserMeter found = all == null || user != null && !isStream ? null : all.of(caller);
        if (found != null) {
            if (!isRenewal) {
                connection.countFor(found);
            }
            admit(found);
        }
    }

    /// Charges a further request of a stream to the same user.
    void admitNext() {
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

    /// Counts bytes that were received or are sent.
    public void transferred(long bytes) {
        if (all == null) {
            return;
        }
        synchronized (this) {
            UserMeter known = user;
            if (known != null) {
                // Pings that arrive during a pause must not prolong it. The next request waits for them.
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

    /// The client waits for the debt of this moment and not for the user's later one, which other clients
    /// of the user could keep up forever.
    @GuardedBy("this")
    private void pause(UserMeter of, UserLimit limit, long debtNanos, long nowNanos) {
        if (debtNanos > 0 && (!isPaused || nowNanos + debtNanos - pausedUntilNanos > 0)) {
            of.countDelay(limit);
            isPaused = true;
            pausedUntilNanos = nowNanos + debtNanos;
        }
    }

    /// Returns how long to wait before the response, or before the next request of a stream; 0 not to
    /// wait. Without [#markBlocking] it is at most a second, so that a raised limit takes effect: a stream
    /// then asks again.
    public long pauseNanos() {
        return Math.min(wholePauseNanos(), delayNanosMax);
    }

    /// As [#pauseNanos], for a request that waits by itself and does not ask again.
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

    /// Returns how many requests a connection may execute together before it asks for [#pauseNanos].
    public long batchMax() {
        UserMeter known = user;
        return known == null ? Long.MAX_VALUE : Math.ceilDiv(known.limits().get(UserLimit.REQUESTS_PER_SECOND), 10);
    }

    /// Returns the users that have sent requests over this connection; none while authentication is
    /// off.
    public synchronized List<String> userNames() {
        return users.stream().map(each -> each.name).sorted().toList();
    }

    private long nanoTime() {
        return Objects.requireNonNull(all).nanoTime();
    }

    /// Returns a name by which [UserMeters#forwarded] finds this connection until it is closed.
    synchronized String forwardedId() {
        if (id == null && all != null && !isClosed) {
            id = UUID.randomUUID().toString();
            all.forwarded.put(id, this);
        }
        return id == null ? "" : id;
    }

    /// Counts the end of this connection.
    @Override
    public synchronized void close() {
        isClosed = true;
        users.forEach(each -> each.connections.decrementAndGet());
        users = List.of();
        if (id != null && all != null) {
            all.forwarded.remove(id);
        }
    }
}
