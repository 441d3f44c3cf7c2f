package io.althing.platform.usage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.AuditAction;
import io.althing.store.data.Limit;
import io.althing.store.share.FairShares;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Records failed logins in the audit log. Thread-safe.
///
/// Anyone who reaches a port can cause these records, and they stay for months. So of the failures
/// with the same protocol, user and address, only the 1st, 2nd, 4th, 8th and so on are recorded.
///
/// A member also writes at most 13,200 records in 90 days for each *owner*. An owner is a team, a
/// user without a team, or all unknown names together. So a flood of failed logins for one owner
/// cannot keep an attack on another owner out of the log.
public final class LoginAudit {
    @Limit(
            of = "burst of audit records for failed logins of one team or user at a member",
            per = Limit.Per.OWNER,
            beyond = "one in 10 minutes, which counts the others")
    static final int BURST_MAX = 200;

    static final long REFILL_NANOS = TimeUnit.MINUTES.toNanos(10);

    /// After this time without a failure, the count of a source begins again.
    private static final long FORGET_NANOS = TimeUnit.HOURS.toNanos(1);

    private static final int SOURCES_MAX = 1_000;
    private static final String UNKNOWN = "(unknown)";

    private record Source(String owner, String protocol, String user, String address) {}

    private record Failures(long count, long lastNanos) {}

    private static final class Budget {
        /// The time at which the budget allows a whole burst again.
        long refilledNanos;

        long omitted;

        Budget(long nowNanos) {
            this.refilledNanos = nowNanos;
        }
    }

    private final Supplier<AuthState> auth;
    private final LongSupplier nanoTime;
    private final RefusalAudit.Writer writer;

    /// The source with the latest failure is the last one.
    @GuardedBy("this")
    private final LinkedHashMap<Source, Failures> sources = new LinkedHashMap<>();

    /// The budgets, by the name from [AuthState#payerOf].
    @GuardedBy("this")
    private final Map<String, Budget> budgets = new HashMap<>();

    public LoginAudit(Supplier<AuthState> auth, LongSupplier nanoTime, RefusalAudit.Writer writer) {
        this.auth = auth;
        this.nanoTime = nanoTime;
        this.writer = writer;
    }

    /// Records a failed login, unless too many have been recorded.
    ///
    /// @param user the name that the client has sent. It is recorded only if the user exists, because
    ///     people sometimes type their password there
    public void record(String protocol, String user, String address) {
        AuthState now = auth.get();
        String name = now.user(user) == null ? UNKNOWN : user;
        var source = new Source(now.payerOf(name), protocol, name, address);
        if (now.isEnabled() && count(source) instanceof String detail) {
            writer.write(Caller.ANONYMOUS, address, new AuditAction(AuditAction.LOGIN_FAILED, source.user, detail));
        }
    }

    /// Counts a failure, and returns the detail of its record, or null if it gets no record.
    private synchronized @Nullable String count(Source source) {
        long nowNanos = nanoTime.getAsLong();
        Failures before = sources.remove(source);
        long count = before == null || nowNanos - before.lastNanos > FORGET_NANOS ? 1 : before.count + 1;
        sources.put(source, new Failures(count, nowNanos));
        if (sources.size() > SOURCES_MAX) {
            FairShares.surplus(sources.keySet(), SOURCES_MAX / 10, Source::owner)
                    .forEach(sources::remove);
            var payers = auth.get().payers();
            budgets.keySet().removeIf(owner -> !owner.equals(UNKNOWN) && !payers.contains(owner));
        }
        Budget budget = budgets.computeIfAbsent(source.owner, _ -> new Budget(nowNanos));
        long usedNanos = Math.max(0, budget.refilledNanos - nowNanos) + REFILL_NANOS;
        if (usedNanos > BURST_MAX * REFILL_NANOS) {
            budget.omitted++;
            return null;
        }
        if (Long.bitCount(count) > 1 && budget.omitted == 0) {
            return null;
        }
        budget.refilledNanos = nowNanos + usedNanos;
        String others = budget.omitted == 0 ? "" : "; " + budget.omitted + " earlier failed logins were not recorded";
        budget.omitted = 0;
        return "over " + source.protocol + ", attempt " + count + others;
    }
}
