package io.althing.client.coordination;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.MissingClaim;
import io.althing.api.v1.ReviewClaimsRequest;
import io.althing.api.v1.SessionClaim;
import io.althing.api.v1.SessionsGrpc;
import io.althing.client.error.SessionLostException;
import io.althing.client.rpc.Rpc;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/// Finds out which grants of a session were released by force.
///
/// Each response to a heartbeat contains the revision of the last forced release. When it changes,
/// the client asks the cluster which of its grants are no longer held. If that request fails, the
/// next heartbeat triggers it again.
final class ForcedReleaseCheck {
    /// The maximum number of claims that the cluster accepts in one request. One grant has at most
    /// 256 claims.
    private static final int CLAIMS_MAX = 1000;

    private static final int GRANT_CLAIMS_MAX = 256;

    private final Rpc rpc;
    private final Session session;

    private volatile long lastTaken;

    /// Guards all fields below. No code waits while it holds this lock.
    private final ReentrantLock lock = new ReentrantLock();

    @GuardedBy("lock")
    private boolean isDue;

    @GuardedBy("lock")
    private boolean isUnderWay;

    ForcedReleaseCheck(Rpc rpc, Session session) {
        this.rpc = rpc;
        this.session = session;
    }

    /// Starts a check if there has been a new forced release, or if the last check failed.
    ///
    /// @param revision the revision of the last forced release in this session
    void onHeartbeat(long revision) {
        lock.lock();
        try {
            isDue |= revision != lastTaken;
            lastTaken = revision;
        } finally {
            lock.unlock();
        }
        begin();
    }

    /// Checks whether a new grant was already released by force. The heartbeat that reports the
    /// release can arrive before the response that reports the grant.
    void onGrant(Grant grant) {
        if (grant.isOlderThan(lastTaken)) {
            lock.lock();
            try {
                isDue = true;
            } finally {
                lock.unlock();
            }
            begin();
        }
    }

    private void begin() {
        lock.lock();
        try {
            if (!isDue || isUnderWay || session.isOver()) {
                return;
            }
            isDue = false;
            isUnderWay = true;
        } finally {
            lock.unlock();
        }
        checkGrants(session.held(), 0);
    }

    private void ended(boolean isDone) {
        lock.lock();
        try {
            isUnderWay = false;
            isDue |= !isDone;
        } finally {
            lock.unlock();
        }
        if (isDone) {
            begin();
        }
    }

    /// Asks the cluster, in batches, which of the grants are no longer held.
    ///
    /// @param from the index of the first grant to check
    private void checkGrants(List<Grant> grants, int from) {
        ReviewClaimsRequest.Builder request = ReviewClaimsRequest.newBuilder().setSession(session.id());
        List<Grant> checked = new ArrayList<>();
        int next = from;
        while (next < grants.size() && checked.size() + GRANT_CLAIMS_MAX <= CLAIMS_MAX) {
            Grant grant = grants.get(next++);
            for (SessionClaim claim : grant.claims()) {
                request.addClaims(claim);
                checked.add(grant);
            }
        }
        if (checked.isEmpty()) {
            ended(true);
            return;
        }
        int rest = next;
        rpc.read(SessionsGrpc.getReviewMethod(), request.build(), answer -> answer)
                .directly((answer, failure) -> {
                    if (answer != null) {
                        for (MissingClaim each : answer.getMissingList()) {
                            checked.get(each.getIndex()).taken(each.getForced(), each.getBy());
                        }
                        checkGrants(grants, rest);
                    } else {
                        ended(false);
                        if (failure instanceof SessionLostException) {
                            session.lose();
                        }
                    }
                });
    }
}
