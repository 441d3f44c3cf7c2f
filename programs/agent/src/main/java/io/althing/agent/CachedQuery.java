package io.althing.agent;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Holds the latest response to one query. A thread keeps the response current with blocking
/// queries, until no client has requested it for 30 minutes. Thread-safe.
final class CachedQuery {
    private static final long WAIT_SECONDS = 60;
    private static final Duration TIMEOUT = Duration.ofSeconds(WAIT_SECONDS + 20);
    private static final long RETRY_MILLIS = 1_000;

    /// The HTTP status with which an overloaded member rejects a request.
    private static final int OVERLOADED = 429;

    /// The pause between two refreshes. It limits a result that changes constantly to ten reads per
    /// second.
    private static final long REFRESH_MILLIS = 100;

    /// A response that a member has confirmed within this time counts as current. The time is long
    /// enough for two periodic health probes of the member, including their delays.
    private static final long CURRENT_MILLIS = 5_000;

    private static final long UNUSED_MILLIS = TimeUnit.MINUTES.toMillis(30);

    private final Servers servers;
    private final CacheFiles files;
    private final InstantSource clock;
    private final String uri;
    private final String token;

    // This object's monitor guards the fields below.
    @GuardedBy("this")
    private @Nullable CachedResponse cached;

    @GuardedBy("this")
    private boolean isConnected;

    @GuardedBy("this")
    private boolean hasTried;

    @GuardedBy("this")
    private long usedMillis;

    /// @param uri the path and query, without the parameters of blocking queries
    CachedQuery(Servers servers, CacheFiles files, InstantSource clock, String uri, String token) {
        this.servers = servers;
        this.files = files;
        this.clock = clock;
        this.usedMillis = clock.millis();
        this.uri = uri;
        this.token = token;
    }

    /// Waits until the index of the cached response differs from the given index, or until the time
    /// is over, and returns the response.
    ///
    /// @param index the last index that the client has seen; 0 to accept any response
    /// @return the latest response, or null if there has never been one
    @Nullable
    CachedResponse await(long index, Duration time) throws InterruptedException {
        long nanos = time.toNanos();
        synchronized (this) {
            usedMillis = clock.millis();
            while (!isAnswered(index) && nanos > 0) {
                nanos = awaitNanos(nanos);
            }
            CachedResponse last = cached;
            return last != null && isConnected && last.ageMillis(clock.millis()) < CURRENT_MILLIS
                    ? last.current()
                    : last;
        }
    }

    @GuardedBy("this")
    private boolean isAnswered(long index) {
        return cached == null ? hasTried : index == 0 || cached.response().index() != index;
    }

    /// Keeps the response current. Returns when no client uses the query any more, or when a
    /// response has no index and so cannot be watched.
    void refresh() {
        long index = 0;
        boolean isWanted = true;
        while (isWanted && !Thread.currentThread().isInterrupted()) {
            try {
                long known = index;
                ServerResponse response =
                        servers.await(blocking(index), token, TIMEOUT, millis -> confirm(known, millis));
                if (response.status() < 500 && response.status() != OVERLOADED) {
                    // The index can go down after the cluster was restored from a backup. Start again from 0 then.
                    index = response.index() < index ? 0 : response.index();
                    isWanted = onResponse(response);
                    continue;
                }
            } catch (IOException _) {
                // Handled below, like an error status.
            }
            index = 0;
            onRefreshFailed();
        }
    }

    private String blocking(long index) {
        return index == 0
                ? uri
                : uri + (uri.contains("?") ? "&" : "?") + "index=" + index + "&wait=" + WAIT_SECONDS + "s";
    }

    /// Records that at the given time a member had no response newer than this index.
    private void confirm(long index, long millis) {
        synchronized (this) {
            CachedResponse last = cached;
            if (index == 0 || last == null || last.response().index() != index || millis <= last.confirmedMillis()) {
                return;
            }
            cached = new CachedResponse(last.response(), millis);
        }
        files.confirm(uri, token, millis);
    }

    /// Handles a failed refresh, and pauses before the retry. Clients keep getting the last
    /// response. If there is none in memory, it is loaded from disk.
    private synchronized void onRefreshFailed() {
        if (cached == null) {
            cached = files.read(uri, token);
        }
        isConnected = false;
        hasTried = true;
        notifyAll();
        pause(RETRY_MILLIS);
    }

    /// Sleeps with the lock released, so that clients can read in the meantime.
    private void pause(long millis) {
        try {
            long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
            while (nanos > 0) {
                nanos = awaitNanos(nanos);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Stores a new response and wakes the waiting clients. Returns whether to keep refreshing.
    private boolean onResponse(ServerResponse response) {
        CachedResponse received = new CachedResponse(response, clock.millis());
        synchronized (this) {
            cached = received;
            isConnected = true;
            hasTried = true;
            notifyAll();
        }
        files.write(uri, token, received);
        synchronized (this) {
            pause(REFRESH_MILLIS);
            return response.index() > 0 && clock.millis() - usedMillis < UNUSED_MILLIS;
        }
    }

    /// Waits for a change, and returns the time that is left.
    private long awaitNanos(long nanos) throws InterruptedException {
        long endNanos = System.nanoTime() + nanos;
        TimeUnit.NANOSECONDS.timedWait(this, nanos);
        return endNanos - System.nanoTime();
    }
}
