package io.althing.bench.coordination;

import io.althing.bench.client.BackgroundWriter;
import io.althing.bench.client.ClosedLoop;
import io.althing.bench.client.MemberMetrics;
import io.althing.bench.client.SdkClients;
import io.althing.bench.client.Timing;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.system.ProcessUsage;
import io.althing.bench.system.SystemApi;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.althing.client.AlthingOptions;
import io.althing.client.coordination.Grant;
import io.althing.client.coordination.Session;
import io.althing.client.coordination.SessionOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// A trial with many sessions that hold ten locks each, as many processes would. A few SDK clients
/// carry all sessions, and one heartbeat keeps a session and all its locks alive. No session should
/// expire, and other clients should hardly be affected.
public final class SessionTrial implements Trial {
    private static final int LOCKS = 10;
    private static final int TTL_SECONDS = 10;
    private static final double LIMIT_SECONDS = 300;
    private static final double MIB = 1 << 20;
    private static final String RENEWED = "etcd_debugging_lease_renewed_total";
    private static final String EXPIRED = "etcd_debugging_server_lease_expired_total";

    @Override
    public String label() {
        return "sessions";
    }

    @Override
    public String title(Scale scale) {
        return String.format(
                Locale.ROOT,
                "%,d sessions of %d s with %d locks in each, %d clients, kept alive for %.0f s",
                scale.sessions(),
                TTL_SECONDS,
                LOCKS,
                clients(scale),
                scale.loadProfile().seconds());
    }

    @Override
    public Set<SystemApi> apis() {
        return EnumSet.of(SystemApi.ALTHING);
    }

    private static int clients(Scale scale) {
        return Math.min(scale.loadProfile().connections(), scale.sessions());
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        try (SdkClients clients = new SdkClients();
                BackgroundWriter others =
                        new BackgroundWriter(benchCluster.endpoints().getFirst())) {
            for (int i = 0; i < clients(scale); i++) {
                String endpoint = benchCluster
                        .endpoints()
                        .get(i % benchCluster.endpoints().size());
                clients.connect(List.of(endpoint), AlthingOptions.defaults().timeout(Duration.ofMinutes(1)));
            }
            clients.awaitServed(client -> client.locks().lockState("any"));
            return new SessionRun(benchCluster, scale, clients).figures(others);
        }
    }

    /// One run of the trial.
    private static final class SessionRun {
        private final BenchCluster benchCluster;
        private final Scale scale;
        private final SdkClients clients;
        private final Session[] sessions;
        private final Grant[] grants;
        private final AtomicInteger lost = new AtomicInteger();

        SessionRun(BenchCluster benchCluster, Scale scale, SdkClients clients) {
            this.benchCluster = benchCluster;
            this.scale = scale;
            this.clients = clients;
            this.sessions = new Session[scale.sessions()];
            this.grants = new Grant[scale.sessions() * LOCKS];
        }

        List<Measurement> figures(BackgroundWriter others) throws IOException {
            int underWay = scale.loadProfile().outstanding();
            double openSeconds =
                    ClosedLoop.run("opening sessions", sessions.length, underWay, LIMIT_SECONDS, this::open);
            double lockSeconds = ClosedLoop.run("taking locks", grants.length, underWay, LIMIT_SECONDS, this::take);
            ProcessUsage before = benchCluster.usage();
            double renewedBefore = MemberMetrics.sum(benchCluster.endpoints(), RENEWED);
            long fromNanos = System.nanoTime();
            others.startCounting();
            double seconds = keep(fromNanos);
            double putsMillis = others.millis(99);
            ProcessUsage used = benchCluster.usage().since(before);
            double renewed = MemberMetrics.sum(benchCluster.endpoints(), RENEWED) - renewedBefore;
            int unsafe = 0;
            for (Grant each : grants) {
                unsafe += each.isSafe() ? 0 : 1;
            }
            double expired = MemberMetrics.sum(benchCluster.endpoints(), EXPIRED);
            double endSeconds = ClosedLoop.run("ending sessions", sessions.length, underWay, LIMIT_SECONDS, this::end);
            return List.of(
                    Measurement.higher("sessions opened/s", sessions.length / openSeconds),
                    Measurement.higher("locks taken/s", grants.length / lockSeconds),
                    Measurement.informational("heartbeats/s", renewed / seconds),
                    Measurement.lower("CPU of all members, % of a core", used.cpuNanos() / seconds / 1e7),
                    Measurement.lower("sessions that expired", Math.max(expired, lost.get())),
                    Measurement.lower("locks not known to be held at the end", unsafe),
                    Measurement.lower("resident of all members, MiB", used.residentBytes() / MIB),
                    Measurement.lower("puts of another client meanwhile, p99 ms", putsMillis),
                    Measurement.higher("sessions ended/s, with their locks", sessions.length / endSeconds));
        }

        private CompletionStage<?> open(int number) {
            SessionOptions options = SessionOptions.defaults().ttl(Duration.ofSeconds(TTL_SECONDS));
            return clients.of(number).sessions().open(options).future().thenAccept(session -> {
                session.onLoss(lost::incrementAndGet);
                sessions[number] = session;
            });
        }

        /// Acquires one lock. Consecutive numbers belong to different sessions, because a real
        /// process would not acquire all its locks in a burst.
        private CompletionStage<?> take(int number) {
            int session = number % sessions.length;
            return clients.of(session)
                    .locks()
                    .lock("locks/" + number)
                    .in(sessions[session])
                    .acquire()
                    .future()
                    .thenAccept(grant -> grants[number] = grant);
        }

        private double keep(long fromNanos) {
            double wanted = scale.loadProfile().seconds();
            while (Timing.secondsSince(fromNanos) < wanted) {
                LockSupport.parkNanos((long) ((wanted - Timing.secondsSince(fromNanos)) * 1e9));
            }
            return Timing.secondsSince(fromNanos);
        }

        private CompletionStage<?> end(int number) {
            return sessions[number].end().future();
        }
    }
}
