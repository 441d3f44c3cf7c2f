package io.althing.platform.authentication;

import io.althing.node.Member;
import io.althing.store.auth.AuthState;
import io.althing.store.command.AuthChange;
import io.althing.store.module.ClusterTime;
import java.util.concurrent.atomic.AtomicBoolean;

/// Deletes expired tokens if this member is the leader. New requests do not depend on that, because
/// each one checks the expiry of its token. The deletion ends the connections and watches that are
/// already open, in the same way as a revocation. Call [#run] every second, from one thread.
public final class TokenExpiry implements Runnable {
    private final Member member;
    private final AtomicBoolean isWriting = new AtomicBoolean();
    private AuthState known = AuthState.OFF;
    private long nextMillis = Long.MAX_VALUE;

    public TokenExpiry(Member member) {
        this.member = member;
    }

    @Override
    public void run() {
        AuthState auth = member.store().auth();
        if (!auth.equals(known)) {
            known = auth;
            nextMillis = auth.users().values().stream()
                    .mapToLong(user -> user.logins().nextExpiryMillis())
                    .reduce(Long.MAX_VALUE, Math::min);
        }
        ClusterTime now = member.tokenTime();
        long nowMillis = now.dateMillis();
        boolean isLeader = member.status().leaderId() == member.status().memberId();
        if (isLeader && auth.isEnabled() && now.isSteady()) {
            // Otherwise, a restart of an idle cluster would lose the time in which tokens have expired.
            member.recordTime();
        }
        if (nextMillis <= nowMillis
                && isLeader
                && auth.users().values().stream().anyMatch(user -> user.logins().needsCleanUp(now))
                && isWriting.compareAndSet(false, true)) {
            // After a failure the tokens are still there, so the next run tries again.
            member.write(new AuthChange.ExpireTokens(nowMillis), _ -> isWriting.set(false));
        }
    }
}
