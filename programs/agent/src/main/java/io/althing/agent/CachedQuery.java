package io.althing.agent;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The last response to one query. A thread keeps it new with blocking queries, until no client has
/// asked for it for a while.
final class CachedQuery {
    private static final long WAIT_SECONDS = 60;
    private static final Duration TIMEOUT = Duration.ofSeconds(WAIT_SECONDS + 20);
    private static final long RETRY_MILLIS = 1_000;

    /// The status of a member that has too many requests.
    private static final int OVERLOADED = 429;

    /// A list that changes more often is read ten times in a second.
    private static final long REFRESH_MILLIS = 100;

    /// A response that was confirmed within this time counts as current: two probes, and their delay.
    private static final long CURRENT_MILLIS = 5_000;

    private static final long UNUSED_MILLIS = TimeUnit.MINUTES.toMillis(30);

    private final Servers servers;
    private final CacheFiles files;
    private final InstantSource clock;
    private final String uri;
    private final String token;

    /// Guards the fields below.
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private @Nullable CachedResponse cached;
    private boolean isConnected;
    private boolean hasTried;
    private long usedMillis;

    /// @param uri without parameters of blocking queries
    CachedQuery(Servers servers, CacheFiles files, InstantSource clock, String uri, String token) {
        this.servers = servers;
        this.files = files;
        this.clock = clock;
        this.usedMillis = clock.millis();
        this.uri = uri;
        this.token = token;
    }

    /// Waits until the response has another index than the client knows, or the time is over.
    ///
    /// @param index 0 for any response
    /// @return null if there has never been one
    @Nullable
    CachedResponse await(long index, Duration time) throws InterruptedException {
        long nanos = time.toNanos();
        lock.lock();
        try {
            usedMillis = clock.millis();
            while (!isAnswered(index) && nanos > 0) {
                nanos = changed.awaitNanos(nanos);
            }
            CachedResponse last = cached;
            return last != null && isConnected && last.ageMillis(clock.millis()) < CURRENT_MILLIS
                    ? last.current()
                    : last;
        } finally {
            lock.unlock();
        }
    }

    private boolean isAnswered(long index) {
        return cached == null ? hasTried : index == 0 || cached.response().index() != index;
    }

    /// Runs until no client uses the query, or it cannot be cached.
    void refresh() {
        long index = 0;
        boolean isWanted = true;
        while (isWanted && !Thread.currentThread().isInterrupted()) {
            try {
                long known = index;
                ServerResponse response =
                        servers.await(blocking(index), token, TIMEOUT, millis -> confirm(known, millis));
                if (response.status() < 500 && response.status() != OVERLOADED) {
                    // After a restore of the cluster the index can be lower; then begin anew.
                    index = response.index() < index ? 0 : response.index();
                    isWanted = received(response);
                    continue;
                }
            } catch (IOException _) {
                // Below.
            }
            index = 0;
            lost();
        }
    }

    private String blocking(long index) {
        return index == 0
                ? uri
                : uri + (uri.contains("?") ? "&" : "?") + "index=" + index + "&wait=" + WAIT_SECONDS + "s";
    }

    /// A member had nothing newer than this index at that time.
    private void confirm(long index, long millis) {
        lock.lock();
        try {
            CachedResponse last = cached;
            if (index == 0 || last == null || last.response().index() != index || millis <= last.confirmedMillis()) {
                return;
            }
            cached = new CachedResponse(last.response(), millis);
        } finally {
            lock.unlock();
        }
        files.confirm(uri, token, millis);
    }

    /// No member responds: clients get the last response, if need be that of an earlier run.
    private void lost() {
        lock.lock();
        try {
            if (cached == null) {
                cached = files.read(uri, token);
            }
            isConnected = false;
            hasTried = true;
            changed.signalAll();
            pause(RETRY_MILLIS);
        } finally {
            lock.unlock();
        }
    }

    /// Lets clients read meanwhile.
    private void pause(long millis) {
        try {
            long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
            while (nanos > 0) {
                nanos = changed.awaitNanos(nanos);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns whether to go on.
    private boolean received(ServerResponse response) {
        CachedResponse received = new CachedResponse(response, clock.millis());
        lock.lock();
        try {
            cached = received;
            isConnected = true;
            hasTried = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        files.write(uri, token, received);
        lock.lock();
        try {
            pause(REFRESH_MILLIS);
            return response.index() > 0 && clock.millis() - usedMillis < UNUSED_MILLIS;
        } finally {
            lock.unlock();
        }
    }
}
