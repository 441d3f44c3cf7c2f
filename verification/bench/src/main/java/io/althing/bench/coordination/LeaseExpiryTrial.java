package io.althing.bench.coordination;

import io.althing.bench.client.BackgroundWriter;
import io.althing.bench.client.ClosedLoop;
import io.althing.bench.client.ConsensusStatus;
import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.EtcdClients;
import io.althing.bench.client.TimedWait;
import io.althing.bench.client.Timing;
import io.althing.bench.client.UnaryResponse;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.system.BenchCluster;
import io.althing.bench.trial.Measurement;
import io.althing.bench.trial.Scale;
import io.althing.bench.trial.Trial;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/// A trial in which many leases expire within one second, as when a site loses its network. It
/// measures how long the deletion of their keys takes, and the effect on other clients.
///
/// The later a lease is granted, the shorter its TTL, so that all leases expire together.
public final class LeaseExpiryTrial implements Trial {
    private static final String PREFIX = "expiry/";
    private static final int LEAST_TTL_SECONDS = 5;
    private static final int CALIBRATION_MOST = 5_000;
    private static final int ANSWER_SECONDS = 30;
    private static final double LIMIT_SECONDS = 300;

    @Override
    public String label() {
        return "expiry";
    }

    @Override
    public String title(Scale scale) {
        return String.format(Locale.ROOT, "%,d leases with a key each expire within one second", scale.leases());
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        String first = benchCluster.endpoints().getFirst();
        try (EtcdClients etcdClients =
                EtcdClients.connect(benchCluster, scale.loadProfile().connections())) {
            double untilSeconds = fill(etcdClients, scale);
            long termBefore = ConsensusStatus.term(first);
            try (BackgroundWriter others = new BackgroundWriter(first)) {
                double seconds = storm(etcdClients.first(), scale.leases(), untilSeconds, others);
                return List.of(
                        Measurement.lower("from the first key deleted to the last, s", seconds),
                        Measurement.higher("keys deleted/s", scale.leases() / seconds),
                        Measurement.lower("elections meanwhile", (double) (ConsensusStatus.term(first) - termBefore)),
                        Measurement.lower("puts of another client meanwhile, p99 ms", others.millis(99)));
            }
        }
    }

    /// Grants all leases, each with a key. Returns the seconds until the first lease may expire.
    private static double fill(EtcdClients etcdClients, Scale scale) throws IOException {
        LoadProfile loadProfile = scale.loadProfile();
        int few = Math.clamp(scale.leases(), 1, CALIBRATION_MOST);
        // Run the calibration twice and ignore the first run, because members that have just started are several
        // times slower.
        grantAndRevoke(etcdClients, few, loadProfile);
        double fewSeconds = grantAndRevoke(etcdClients, few, loadProfile);
        // Allow twice the extrapolated time. That is generous, because the calibration also revoked each lease.
        double limitSeconds = LEAST_TTL_SECONDS + 2 * fewSeconds * scale.leases() / few;
        long fromNanos = System.nanoTime();
        ClosedLoop.run("granting leases", scale.leases(), loadProfile.outstanding(), limitSeconds, number -> {
            double leftSeconds = limitSeconds - Timing.secondsSince(fromNanos);
            return leftSeconds < LEAST_TTL_SECONDS
                    ? CompletableFuture.failedFuture(
                            new IOException("granting leases became much slower: the first ones expire before the"
                                    + " last one is granted"))
                    : grantWithKey(etcdClients.of(number), number, (long) Math.ceil(leftSeconds));
        });
        return limitSeconds - Timing.secondsSince(fromNanos);
    }

    /// Grants and revokes leases to measure the speed of the cluster. Returns the duration in
    /// seconds.
    private static double grantAndRevoke(EtcdClients etcdClients, int leases, LoadProfile loadProfile)
            throws IOException {
        return ClosedLoop.run(
                "measuring how fast leases are granted", leases, loadProfile.outstanding(), LIMIT_SECONDS, number -> {
                    EtcdClient etcdClient = etcdClients.of(number);
                    return grantWithKey(etcdClient, number, (long) LIMIT_SECONDS)
                            .thenCompose(lease -> revoke(etcdClient, lease));
                });
    }

    private static CompletionStage<Long> grantWithKey(EtcdClient etcdClient, int number, long ttlSeconds) {
        return LeaseTrial.grant(etcdClient, ttlSeconds)
                .thenApply(LeaseGrantResponse::getID)
                .thenCompose(lease -> put(etcdClient, number, lease).thenApply(_ -> lease));
    }

    private static CompletableFuture<PutResponse> put(EtcdClient etcdClient, int number, long lease) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(EtcdClient.bytes(PREFIX + number))
                .setValue(EtcdClient.ALL)
                .setLease(lease)
                .build();
        return UnaryResponse.to(answer -> etcdClient.kvs().put(request, answer));
    }

    private static CompletableFuture<LeaseRevokeResponse> revoke(EtcdClient etcdClient, long lease) {
        LeaseRevokeRequest request =
                LeaseRevokeRequest.newBuilder().setID(lease).build();
        return UnaryResponse.to(answer -> etcdClient.leases().leaseRevoke(request, answer));
    }

    /// The number of keys that were left at the time of one query.
    private record KeyCount(long askedNanos, long left) {
        static KeyCount at(EtcdClient etcdClient) {
            RangeRequest count = RangeRequest.newBuilder()
                    .setKey(EtcdClient.bytes(PREFIX))
                    .setRangeEnd(EtcdClient.bytes(PREFIX.replace('/', '0')))
                    .setCountOnly(true)
                    .build();
            long askedNanos = System.nanoTime();
            return new KeyCount(
                    askedNanos,
                    etcdClient
                            .kv()
                            .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                            .range(count)
                            .getCount());
        }
    }

    /// Waits until the keys have expired. Returns the seconds from the first deleted key to the
    /// last.
    private static double storm(EtcdClient etcdClient, int keys, double untilSeconds, BackgroundWriter others)
            throws IOException {
        KeyCount all = TimedWait.until("counting keys", LIMIT_SECONDS, () -> KeyCount.at(etcdClient), _ -> true);
        if (all.left() != keys) {
            throw new IOException("some leases expired before all were granted");
        }
        KeyCount first = TimedWait.until(
                "the first key is deleted",
                untilSeconds + LIMIT_SECONDS,
                () -> KeyCount.at(etcdClient),
                look -> look.left() < keys);
        others.startCounting();
        TimedWait.until("all keys are deleted", LIMIT_SECONDS, () -> KeyCount.at(etcdClient), look -> look.left() == 0);
        return Timing.secondsSince(first.askedNanos());
    }
}
