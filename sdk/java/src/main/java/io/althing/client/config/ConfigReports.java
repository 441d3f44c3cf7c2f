package io.althing.client.config;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.api.v1.ConfigStatus;
import io.althing.api.v1.ConfigsGrpc;
import io.althing.api.v1.ReportConfigRequest;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.lease.Lease;
import io.althing.client.lease.Leases;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reports to the cluster which releases this application uses, one report at a time. The reports
/// are attached to a lease, so they disappear when the application stops.
final class ConfigReports {
    private static final System.Logger LOG = System.getLogger(ConfigReports.class.getName());
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Reports of success are spread randomly up to this delay. Thousands of applications can apply
    /// a release at once, and their reports are writes that must not delay its delivery to others.
    private static final long SPREAD_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// The minimum delay before a success is reported. Before that time, the cluster may still be
    /// delivering the release to other applications, and reports would slow that down.
    private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Rpc rpc;
    private final Leases leases;

    // This object's monitor guards the fields below. No code waits while it holds the monitor.
    /// The last report about each namespace.
    @GuardedBy("this")
    private final Map<ConfigName, ReportConfigRequest> reports = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Set<ConfigName> due = new LinkedHashSet<>();

    @GuardedBy("this")
    private @Nullable Lease lease;

    @GuardedBy("this")
    private boolean isBusy;

    @GuardedBy("this")
    private boolean isClosed;

    ConfigReports(Rpc rpc, Leases leases) {
        this.rpc = rpc.atLeader();
        this.leases = leases;
    }

    /// Queues a report. A failure is sent immediately, because it can halt a canary (a trial
    /// release for some clients). A success is sent within two seconds.
    void report(ConfigName name, ReportConfigRequest report) {
        synchronized (this) {
            reports.put(name, report);
            due.add(name);
        }
        if (report.getReleasesList().stream().allMatch(each -> each.getStatus() == ConfigStatus.APPLIED)) {
            rpc.after(ThreadLocalRandom.current().nextLong(FIRST_NANOS, SPREAD_NANOS), this::sendNext);
        } else {
            sendNext();
        }
    }

    private void sendNext() {
        Lease held;
        ConfigName name;
        ReportConfigRequest report;
        synchronized (this) {
            if (isBusy || isClosed || due.isEmpty() || rpc.isClosed()) {
                return;
            }
            isBusy = true;
            held = lease;
            name = due.iterator().next();
            report = reports.get(name);
            if (held != null) {
                due.remove(name);
            }
        }
        if (held == null) {
            leases.grant(TTL).directly(this::granted);
        } else if (report != null) {
            rpc.idempotent(
                            ConfigsGrpc.getReportMethod(),
                            report.toBuilder().setLease(held.id()).build(),
                            answer -> true)
                    .directly((answer, failure) -> sent(name, failure));
        }
    }

    private void granted(@Nullable Lease granted, @Nullable AlthingException failure) {
        if (granted == null) {
            rpc.after(PAUSE_NANOS, this::proceed);
            return;
        }
        boolean isUsed;
        synchronized (this) {
            isUsed = !isClosed;
            if (isUsed) {
                lease = granted;
            }
        }
        if (isUsed) {
            granted.keepAlive(why -> lost(granted));
        } else {
            granted.revoke();
        }
        proceed();
    }

    private void lost(Lease ended) {
        synchronized (this) {
            if (ended.equals(lease)) {
                lease = null;
                due.addAll(reports.keySet());
            }
        }
        sendNext();
    }

    private void sent(ConfigName name, @Nullable AlthingException failure) {
        if (failure == null) {
            proceed();
            return;
        }
        boolean isRefused = failure instanceof AccessDeniedException || failure instanceof InvalidRequestException;
        if (isRefused) {
            LOG.log(System.Logger.Level.WARNING, "the cluster refuses reports about " + name, failure);
        } else {
            // Send the report again. If the lease has expired, a new lease will be granted.
            synchronized (this) {
                due.add(name);
            }
        }
        rpc.after(PAUSE_NANOS, this::proceed);
    }

    private void proceed() {
        synchronized (this) {
            isBusy = false;
        }
        sendNext();
    }

    /// Deletes the reports, and waits a short time for the response.
    void close() {
        Lease held;
        synchronized (this) {
            isClosed = true;
            held = lease;
            lease = null;
        }
        if (held != null) {
            held.close();
        }
    }
}
