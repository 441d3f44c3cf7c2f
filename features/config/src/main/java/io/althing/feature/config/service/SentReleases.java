package io.althing.feature.config.service;

import io.althing.feature.config.state.ConfigOperation;
import io.althing.feature.config.state.ConfigRequest;
import io.althing.feature.config.state.EffectiveConfig;
import io.althing.feature.config.state.model.ClientReport;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.node.Outcome;
import io.althing.platform.ProtocolContext;
import io.althing.store.auth.Caller;
import io.althing.store.auth.User;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// Reports which release each client was sent, for protocols whose clients report nothing.
///
/// Such clients do not say goodbye either. So the reports of some minutes share a lease that is not
/// renewed, and later reports get the next one: those of clients that have stopped to read end with
/// their lease. The lock of this object guards its fields. Any thread.
public final class SentReleases {
    /// Longer than [#LEASE_USED] and the time between two reads of a client together.
    private static final Duration LEASE_TTL = Duration.ofMinutes(15);

    private static final Duration LEASE_USED = Duration.ofMinutes(7);
    private static final long DELAY_MILLIS = 1_000;
    private static final int CLIENTS_MAX = 100_000;

    private record Recipient(NamespaceId namespace, String client) {}

    private final ProtocolContext context;
    private final ConfigAccess access;
    private final InstantSource clock;

    /// The release of each report since the lease began.
    private final Map<Recipient, Long> reported = new HashMap<>();

    /// Reports that are not written yet.
    private final Map<Recipient, ClientReport> waiting = new LinkedHashMap<>();

    private long lease;
    private long leaseBeganMillis;
    private boolean isWriting;

    public SentReleases(ProtocolContext context, ConfigAccess access, InstantSource clock) {
        this.context = context;
        this.access = access;
        this.clock = clock;
    }

    /// Notes what a client gets, or has already. To be called for every read.
    public synchronized void add(ConfigClient client, EffectiveConfig config) {
        if (client.isTooLong()) {
            return;
        }
        long now = clock.millis();
        if (lease == 0 || now - leaseBeganMillis > LEASE_USED.toMillis()) {
            lease = context.member().randomId();
            leaseBeganMillis = now;
            reported.clear();
            var grant = new Command.GrantLease(lease, LEASE_TTL);
            context.member().write(grant.onBehalfOf(Caller.of(User.ROOT)), this::granted);
        }
        var release = config.release();
        var recipient = new Recipient(release.namespace(), client.id());
        if (reported.size() >= CLIENTS_MAX || reported.getOrDefault(recipient, 0L) == release.revision()) {
            return;
        }
        reported.put(recipient, release.revision());
        waiting.put(recipient, new ClientReport(client, release.revision(), ReportStatus.SENT, "", now));
        schedule();
    }

    private synchronized void granted(Outcome<CommandResult> outcome) {
        if (!(outcome instanceof Outcome.Answered<CommandResult>)) {
            lease = 0;
        }
    }

    private synchronized void schedule() {
        if (isWriting || waiting.isEmpty()) {
            return;
        }
        try {
            context.timers().schedule(this::write, DELAY_MILLIS, TimeUnit.MILLISECONDS);
            isWriting = true;
        } catch (RejectedExecutionException _) {
            // The member stops.
        }
    }

    /// Writes as many reports as a request can have. Reports that are lost are made again with the
    /// next lease.
    private synchronized void write() {
        List<ConfigOperation> operations = new ArrayList<>();
        var reports = waiting.entrySet().iterator();
        while (reports.hasNext() && operations.size() < ConfigRequest.OPERATIONS_MAX) {
            var report = reports.next();
            operations.add(new ConfigOperation.Report(report.getKey().namespace(), report.getValue(), lease));
            reports.remove();
        }
        access.write(Caller.of(User.ROOT), "", operations.toArray(ConfigOperation[]::new))
                .whenComplete((_, _) -> written());
    }

    private synchronized void written() {
        isWriting = false;
        schedule();
    }
}
