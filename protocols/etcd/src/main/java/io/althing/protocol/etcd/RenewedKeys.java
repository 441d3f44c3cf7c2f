package io.althing.protocol.etcd;

import io.althing.node.Member;
import io.althing.platform.activity.ClientActivity;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.concurrent.Background;
import io.althing.platform.read.CacheFirstReads;
import io.althing.platform.scope.WorkScope;
import io.althing.protocol.etcd.message.EtcdNames;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;

/// Reports the keys of renewed leases to the views of who uses what. A provider writes its key only
/// once, so without this, it would seem to have stopped using the key a day later.
///
/// Reading the keys costs more than the renewal, so only a random sample of the renewals is
/// reported. That needs no memory for each lease.
record RenewedKeys(Member member, CacheFirstReads reads) {
    /// A renewal is reported with a probability of its TTL divided by this period. A lease is renewed
    /// at least once per TTL, so the chance that a whole day has no report is below 1 in 10 billion.
    private static final long PERIOD_SECONDS = 3_600;

    private static final int REPORTED_KEYS = 100;

    private static final String OPERATION = "etcdserverpb.Lease/LeaseKeepAlive";

    /// Reports a renewal in the background, in the caller's turn. The report is a request of its own,
    /// because many clients close their stream after one renewal. It is left out if the read fails.
    void report(Caller caller, ClientActivity client, long lease, long ttlSeconds) {
        if (ThreadLocalRandom.current().nextLong(PERIOD_SECONDS) >= ttlSeconds) {
            return;
        }
        RequestActivity activity = client.beginAnonymous("etcd", OPERATION);
        activity.user(caller);
        activity.waits();
        WorkScope scope = WorkScope.ofRequest(OPERATION);
        try (var _ = scope.begin()) {
            var keys = reads.readOnReader(caller, () -> member.store().leaseKeys(lease));
            var reported = keys.thenAccept(found -> reportKeys(found, lease, activity));
            Background.logFailure(reported.exceptionally(_ -> null).thenRun(scope::close));
        } catch (RejectedExecutionException _) {
            // The member is stopping.
            scope.close();
        }
    }

    private static void reportKeys(List<Bytes> keys, long lease, RequestActivity activity) {
        keys.stream().limit(REPORTED_KEYS).forEach(key -> EtcdNames.reportRenewal(key, lease, activity));
        if (!keys.isEmpty()) {
            activity.end();
        }
    }
}
