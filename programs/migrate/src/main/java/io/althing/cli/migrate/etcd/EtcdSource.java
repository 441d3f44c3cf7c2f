package io.althing.cli.migrate.etcd;

import com.google.protobuf.ByteString;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.engine.Findings;
import io.althing.cli.migrate.engine.Findings.Level;
import io.althing.cli.migrate.engine.Items;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.engine.NameFeed;
import io.althing.cli.migrate.live.SourceSystem;
import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import io.althing.client.error.UnavailableException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Condition;
import io.althing.client.kv.Delete;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Operation;
import io.althing.client.kv.Put;
import io.althing.client.kv.Result;
import io.althing.client.kv.Transaction;
import io.althing.client.rpc.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/// Reads, follows and writes the keys of a running etcd 3.4 to 3.7 for a live migration. One key of
/// etcd has the marks of [io.althing.cli.migrate.engine.History]. Every write is a transaction that
/// checks this key, so it fails if etcd was restored or another process has taken the migration
/// over. The copies of locks that are held in the cluster share one lease in etcd.
final class EtcdSource implements MigrationSource {
    static final int RESPONSE_BYTES_MAX = 256 << 20;

    /// The default limits of etcd and of the cluster are 128 operations and 1.5 MiB.
    private static final int OPERATIONS_MAX = 120;

    private static final int REQUEST_BYTES_MAX = 1_536 << 10;
    private static final int BATCH_BYTES_MAX = 512 << 10;

    private static final Bytes OWN_KEYS = Bytes.of(OWN_NAME + "/");
    private static final Duration LEASE_TTL = Duration.ofDays(3_650);

    private static final int RESERVATION = 1_000;

    private final JsonServer.Work<Althing> connector;
    private final EtcdRoles roles;
    private final SourceSystem.Location location;
    private final BooleanSupplier hasAuthentication;
    private final Keys keys;
    private final Bytes markKey;
    private final Bytes leaseKey;
    private final Bytes fillerKey;
    private final AtomicLong revision = new AtomicLong();

    private volatile Althing etcd;

    /// The revision at which this follower wrote its marks.
    private long markRevision;

    /// Creates a source.
    ///
    /// @param hasAuthentication finds out whether etcd enforces the permissions of its roles
    EtcdSource(JsonServer.Work<Althing> connector, SourceSystem.Location location, BooleanSupplier hasAuthentication)
            throws IOException {
        this.hasAuthentication = hasAuthentication;
        this.connector = connector;
        this.etcd = connector.run();
        this.roles = new EtcdRoles(() -> etcd);
        this.location = location;
        this.keys = Keys.prefix(location.prefix());
        Bytes own = OWN_KEYS.plus(location.migration());
        this.markKey = own.plus("/mark");
        this.leaseKey = own.plus("/lease");
        this.fillerKey = own.plus("/filler");
    }

    private <T> T call(JsonServer.Work<T> call) throws IOException {
        try {
            return call.run();
        } catch (AlthingException e) {
            throw new IOException("etcd at " + location.address() + ": " + e.getMessage(), e);
        }
    }

    private long seen(long next) {
        revision.accumulateAndGet(next, Math::max);
        return next;
    }

    private boolean isCopied(Bytes key) {
        return keys.contains(key) && !key.startsWith(OWN_KEYS);
    }

    /// Returns the lease of the stand-ins, or 0. It is read after the keys that may have it.
    private long standInLease() {
        return etcd.kv().get(leaseKey).await().map(KeyValue::lease).orElse(0L);
    }

    private List<MigrationItem> items(List<KeyValue> pairs) {
        long own = pairs.stream().anyMatch(pair -> pair.lease() != 0) ? standInLease() : 0;
        return pairs.stream()
                .map(pair -> MigrationItem.newBuilder()
                        .setName(pair.key().toByteString())
                        .setValue(pair.value().toByteString())
                        .setVersion(pair.version())
                        .setHold(
                                pair.lease() == 0
                                        ? MigrationItem.Hold.FREE
                                        : pair.lease() == own ? MigrationItem.Hold.STAND_IN : MigrationItem.Hold.OWNED)
                        .build())
                .toList();
    }

    @Override
    public Scan scan() {
        var pages = new EtcdPages(etcd, keys, page -> {
            seen(page.revision());
            return items(
                    page.entries().stream().filter(pair -> isCopied(pair.key())).toList());
        });
        return () -> call(pages::next);
    }

    /// A key that is no longer held must be closed before the follower acts on that. Otherwise a
    /// client could take the lock in etcd again, after its stand-in has ended.
    @Override
    public List<MigrationItem> read(List<ByteString> names) throws IOException {
        List<MigrationItem> items = call(() -> Items.forNames(names, items(pairs(names))));
        List<ByteString> ended = Items.names(items.stream()
                .filter(item -> item.getHold() != MigrationItem.Hold.OWNED)
                .toList());
        return call(() -> roles.closeHeld(ended)) ? read(names) : items;
    }

    private List<KeyValue> pairs(List<ByteString> names) {
        List<KeyValue> pairs = new ArrayList<>();
        for (List<ByteString> part : Items.split(names, OPERATIONS_MAX)) {
            var done = etcd.kv()
                    .commit(Transaction.of(
                            part.stream().map(name -> Get.key(Bytes.of(name))).toArray(Operation[]::new)))
                    .await();
            seen(done.revision());
            done.results().forEach(result -> pairs.addAll(((Result.Found) result).entries()));
        }
        return pairs;
    }

    @Override
    public String mark() throws IOException {
        return call(() -> {
            Result.Found found;
            try {
                found = etcd.kv().get(Get.key(markKey)).await();
            } catch (UnavailableException e) {
                // A login token names an index of etcd's log. An etcd that has gone back does not reject the token,
                // but waits for that index. So the next attempt needs a new login.
                Althing old = etcd;
                etcd = connector.run();
                old.close();
                throw e;
            }
            // A restored etcd has a lower revision than this object has seen.
            revision.set(found.revision());
            return found.entries().stream()
                    .map(pair -> pair.value().utf8())
                    .findFirst()
                    .orElse("");
        });
    }

    @Override
    public void replaceMark(String expected, String next) throws IOException {
        Condition unchanged =
                expected.isEmpty() ? Condition.absent(markKey) : Condition.valueIs(markKey, Bytes.of(expected));
        long before = revision.get();
        markRevision = call(() -> commit(unchanged, List.of(Put.of(markKey, Bytes.of(next)))));
        if (markRevision <= before) {
            throw new IOException("the revision of etcd has gone back");
        }
    }

    @Override
    public int reservationSize() {
        return RESERVATION;
    }

    private Condition fenced() {
        return Condition.unchangedSince(markKey, markRevision);
    }

    private long commit(Condition condition, List<Operation> operations) throws IOException {
        return committed(etcd.kv().commit(Transaction.when(condition).then(operations)))
                .revision();
    }

    private Result.Committed committed(Answer<Result.Committed> answer) throws IOException {
        Result.Committed done = answer.await();
        if (!done.isHeld()) {
            throw new IOException("etcd no longer has this follower's mark");
        }
        seen(done.revision());
        return done;
    }

    @Override
    public List<ByteString> write(List<MigrationItem> items, long numberMax, Guard guard) throws IOException {
        return call(() -> {
            roles.closeHeld(Items.names(items.stream()
                    .filter(item -> item.getHold() != MigrationItem.Hold.STAND_IN)
                    .toList()));
            long lease =
                    items.stream().anyMatch(item -> item.getHold() == MigrationItem.Hold.OWNED) ? grantedLease() : 0;
            List<ByteString> deferred = new ArrayList<>();
            for (List<MigrationItem> part : Items.split(items, OPERATIONS_MAX, BATCH_BYTES_MAX)) {
                deferred.addAll(revision.get() < numberMax ? write(part, lease, numberMax, guard) : Items.names(part));
            }
            return deferred;
        });
    }

    private List<ByteString> write(List<MigrationItem> items, long lease, long numberMax, Guard guard)
            throws IOException {
        List<KeyValue> pairs = pairs(Items.names(items));
        List<MigrationItem> before = Items.forNames(Items.names(items), items(pairs));
        guard.beforeReplacing(before);
        Map<ByteString, KeyValue> byName = new HashMap<>();
        pairs.forEach(pair -> byName.put(pair.key().toByteString(), pair));
        List<EtcdKeyCopy> copies = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            MigrationItem item = items.get(i);
            if (!Items.difference(this, false, item, before.get(i)).isEmpty()) {
                copies.add(new EtcdKeyCopy(item, byName.get(item.getName()), lease));
            }
        }
        send(copies.stream().filter(EtcdKeyCopy::needsDeletion).toList(), 1);
        long limit = Math.clamp(numberMax - revision.get(), 1, ADVANCE_MAX);
        send(copies, 1);
        // A further put has the value twice, which would make the request for a large key too long.
        send(copies, items.getFirst().getSerializedSize() > BATCH_BYTES_MAX ? 0 : limit - 1);
        return copies.stream()
                .filter(copy -> !copy.isComplete())
                .map(EtcdKeyCopy::name)
                .toList();
    }

    /// Sends the next steps of the copies at once, with a transaction for each step.
    private void send(List<EtcdKeyCopy> copies, long stepsMax) throws IOException {
        record Sent(List<EtcdKeyCopy> copies, Answer<Result.Committed> answer) {}
        List<Sent> all = new ArrayList<>();
        while (all.size() < stepsMax && copies.stream().anyMatch(EtcdKeyCopy::hasNext)) {
            List<EtcdKeyCopy> due = copies.stream().filter(EtcdKeyCopy::hasNext).toList();
            List<Operation> steps = due.stream().map(EtcdKeyCopy::next).toList();
            all.add(new Sent(due, etcd.kv().commit(Transaction.when(fenced()).then(steps))));
        }
        for (Sent sent : all) {
            List<Result> results = committed(sent.answer()).results();
            for (int i = 0; i < results.size(); i++) {
                if (!((Result.Committed) results.get(i)).isHeld()) {
                    sent.copies().get(i).abandon();
                }
            }
        }
    }

    private long grantedLease() throws IOException {
        long lease = standInLease();
        if (lease == 0) {
            lease = etcd.leases().grant(LEASE_TTL).await().id();
            commit(fenced(), List.of(Put.of(leaseKey, Bytes.EMPTY).withLease(lease)));
        }
        return lease;
    }

    @Override
    public void release(List<MigrationItem> items) throws IOException {
        call(() -> {
            long lease = standInLease();
            for (List<ByteString> part : Items.split(lease == 0 ? List.of() : Items.names(items), OPERATIONS_MAX)) {
                commit(
                        fenced(),
                        part.stream()
                                .map(Bytes::of)
                                .<Operation>map(key -> Transaction.when(Condition.leaseIs(key, lease))
                                        .then(Delete.key(key)))
                                .toList());
            }
            return lease;
        });
    }

    @Override
    public long number() {
        return revision.get();
    }

    @Override
    public long advancePast(long number) throws IOException {
        return call(() -> {
            long gap = number - revision.get();
            LongStream.range(0, gap > GAP_MAX ? 0 : Math.min(gap, ADVANCE_MAX))
                    .mapToObj(_ -> etcd.kv().put(fillerKey, Bytes.EMPTY))
                    .toList()
                    .forEach(written -> seen(written.await().revision()));
            return Math.max(0, number - revision.get());
        });
    }

    @Override
    public NameFeed changes(long position) throws IOException {
        return new EtcdFeed(
                etcd,
                this::isCopied,
                () -> call(() -> seen(etcd.kv().get(Get.key(markKey)).await().revision())),
                position);
    }

    @Override
    public ByteString planLock() throws IOException {
        return call(() -> hasAuthentication.getAsBoolean() ? roles.plan(keys) : ByteString.EMPTY);
    }

    @Override
    public void lock(ByteString plan, boolean isRepeated) throws IOException {
        // The read closes the keys whose leases have ended meanwhile.
        read(call(() -> roles.close(plan, this::isCopied, isRepeated)));
    }

    @Override
    public void unlock(ByteString plan) throws IOException {
        call(() -> {
            roles.open(plan, this::isCopied);
            return plan;
        });
    }

    /// Compacts the history, so that a watch that continues from a revision of the cluster must
    /// read again. Its client would otherwise keep the cluster's `mod_revision` of each key, with
    /// which no conditional write succeeds here.
    @Override
    public void prepareRollback() throws IOException {
        call(() -> etcd.kv()
                .compact(commit(fenced(), List.of(Put.of(fillerKey, Bytes.EMPTY))))
                .await());
    }

    @Override
    public void check(Findings findings) throws IOException {
        call(() -> {
            EtcdCheck.run(etcd, location.address(), findings);
            return findings;
        });
    }

    @Override
    public void inspect(MigrationItem item, Findings findings) {
        if (item.getSerializedSize() > REQUEST_BYTES_MAX - 1_024) {
            findings.add(
                    Level.WARNING,
                    "keys of about 1.5 MiB or more need a higher --max-request-bytes on the members",
                    Items.shown(item.getName()));
        }
    }

    @Override
    public void leave() throws IOException {
        call(() -> {
            roles.closeAllHeld();
            long lease = standInLease();
            if (lease != 0) {
                etcd.leases().revoke(lease).await();
            }
            return etcd.kv()
                    .commit(Transaction.of(Delete.key(markKey), Delete.key(fillerKey)))
                    .await();
        });
    }

    @Override
    public void close() {
        etcd.close();
    }
}
