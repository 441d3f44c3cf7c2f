package io.althing.platform.usage;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.node.Member;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.Command;
import io.althing.store.data.Limit;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Records requests that were refused for a missing permission in the audit log. Thread-safe.
///
/// Each record is a write to the cluster, so their rate is limited for each team, for each user
/// outside of the teams, and for the whole member. The next record of a team or user says how many
/// were left out.
public final class RefusalAudit {

    @Limit(
            of = "audit records for refused requests of one team or user at a member, in 10 s",
            per = Limit.Per.OWNER,
            beyond = "only counted in the next record")
    static final int RECORDS_MAX = 20;

    @Limit(
            of = "audit records for all refused requests at a member, in 10 s",
            per = Limit.Per.CLUSTER,
            beyond = "only counted in the next record",
            unshared = "one team or user gets at most a tenth")
    private static final int ALL_RECORDS_MAX = 200;

    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int REQUEST_CHARS_MAX = 200;

    /// Writes one record.
    public interface Writer {
        void write(Caller caller, String address, AuditAction action);
    }

    private final Supplier<AuthState> auth;
    private final LongSupplier nanoTime;
    private final Writer writer;

    /// The records of the current period, by the name from [AuthState#payerOf].
    @GuardedBy("this")
    private final Map<String, Integer> written = new HashMap<>();

    @GuardedBy("this")
    private final Map<String, Long> omitted = new HashMap<>();

    @GuardedBy("this")
    private int allWritten;

    @GuardedBy("this")
    private long periodStartNanos;

    public RefusalAudit(Supplier<AuthState> auth, LongSupplier nanoTime, Writer writer) {
        this.auth = auth;
        this.nanoTime = nanoTime;
        this.writer = writer;
        this.periodStartNanos = nanoTime.getAsLong();
    }

    /// Creates the instance that writes to the audit log of a member's cluster. A record is lost if
    /// the cluster cannot take it.
    public static RefusalAudit of(Member member) {
        return new RefusalAudit(() -> member.store().auth(), System::nanoTime, writerOf(member));
    }

    /// Returns the writer for a member. At feature level 1, each record displaces an older one, so
    /// it writes only what version 1.0 does: the refusals in a cluster with teams.
    public static Writer writerOf(Member member) {
        return (caller, address, action) -> {
            if (member.store().membership().featureLevel() >= FeatureLevel.SECOND
                    || (!action.isFailedLogin() && member.store().auth().hasTeams())) {
                var origin = new RequestOrigin(
                        System.currentTimeMillis(), member.status().memberId(), address);
                member.write(new Command.RecordAudit(action).onBehalfOf(caller.withOrigin(origin)), _ -> {});
            }
        };
    }

    /// Records a refusal, unless too many have been recorded.
    ///
    /// @param request names the protocol's request; it must contain no secrets and no values
    public void record(Caller caller, String address, String request) {
        AuthState now = auth.get();
        if (!now.isEnabled() || !(caller.user() instanceof String user) || now.user(user) == null) {
            return;
        }
        long before = admit(now, now.payerOf(user));
        if (before >= 0) {
            String subject = request.substring(0, Math.min(request.length(), REQUEST_CHARS_MAX));
            writer.write(
                    caller,
                    address,
                    new AuditAction(
                            AuditAction.REFUSED,
                            subject,
                            before == 0 ? "" : before + " earlier refusals were not recorded"));
        }
    }

    /// Returns how many refusals were left out before this one, or -1 to leave this one out too.
    private synchronized long admit(AuthState now, String payer) {
        if (nanoTime.getAsLong() - periodStartNanos >= PERIOD_NANOS) {
            periodStartNanos = nanoTime.getAsLong();
            written.clear();
            allWritten = 0;
            omitted.keySet().retainAll(now.payers());
        }
        if (allWritten >= ALL_RECORDS_MAX || written.getOrDefault(payer, 0) >= RECORDS_MAX) {
            omitted.merge(payer, 1L, Long::sum);
            return -1;
        }
        allWritten++;
        written.merge(payer, 1, Integer::sum);
        return Objects.requireNonNullElse(omitted.remove(payer), 0L);
    }
}
