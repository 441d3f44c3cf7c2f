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

    // This object's monitor guards all fields below. No code waits while it holds the monitor.
    @GuardedBy("this")
    private boolean isDue;

    @GuardedBy("this")
    private boolean isUnderWay;

    ForcedReleaseCheck(Rpc rpc, Session session) {
        this.rpc = rpc;
        this.session = session;
    }

    /// Starts a check if there has been a new forced release, or if the last check failed.
    ///
    /// @param revision the revision of the last forced release in this session
    void onHeartbeat(long revision) {
        synchronized (this) {
            isDue |= revision != lastTaken;
            lastTaken = revision;
        }
        begin();
    }

    /// Checks whether a new grant was already released by force. The heartbeat that reports the
    /// release can arrive before the response that reports the grant.
    void onGrant(Grant grant) {
        if (grant.isOlderThan(lastTaken)) {
            synchronized (this) {
                isDue = true;
            }
            begin();
        }
    }

    private void begin() {
        synchronized (this) {
            if (!isDue || isUnderWay || session.isOver()) {
                return;
            }
            isDue = false;
            isUnderWay = true;
        }
        checkGrants(session.held(), 0);
    }

    private void ended(boolean isDone) {
        synchronized (this) {
            isUnderWay = false;
            isDue |= !isDone;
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
