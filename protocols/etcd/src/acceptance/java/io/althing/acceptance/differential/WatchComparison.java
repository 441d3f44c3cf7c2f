package io.althing.acceptance.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import io.althing.acceptance.Requests;
import io.althing.testkit.process.Polling;
import io.etcd.jetcd.api.WatchCancelRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;

/// One watch stream to each server: watchers with every option are created and canceled, and both
/// streams must receive the same.
///
/// A marker tells when a server has sent everything: a put of a key that no other request uses. Two
/// watchers must receive it, a permanent one and one with a past start revision, which etcd serves
/// after all other watchers that catch up.
final class WatchComparison implements AutoCloseable {
    private static final ByteString MARKER = Requests.bytes("~marker");
    private static final long MARKER_ID = 1_000_000;
    private static final int ID = 7;
    private static final int FRAGMENT = 8;

    /// Among watchers that catch up in the same round the order is undefined.
    private static final Duration SAME_AFTER = Duration.ofSeconds(30);

    private static final long AGAIN_NANOS = 1_000_000;

    private final ComparedServers comparedServers;
    private final Random random;
    private final String where;
    private final WatchTranscript etcd;
    private final WatchTranscript althing;
    private long compacted;
    private long farthestStart;
    private long markers;
    private int steps;

    /// @param compacted the compacted revision of both stores
    WatchComparison(ComparedServers comparedServers, Random random, String where, long compacted) {
        this.comparedServers = comparedServers;
        this.random = random;
        this.where = where;
        this.compacted = compacted;
        etcd = new WatchTranscript(comparedServers.etcd().channel());
        althing = new WatchTranscript(comparedServers.althing().channel());
        send(create(WatchCreateRequest.newBuilder().setKey(MARKER), MARKER_ID));
        awaitBoth("the marker", WatchTranscript::created, 1);
    }

    /// How many requests were sent to both servers.
    int steps() {
        return steps;
    }

    private void send(WatchRequest request) {
        steps++;
        althing.send(request);
        etcd.send(request);
    }

    private void awaitBoth(String what, ToIntFunction<WatchTranscript> count, int atLeast) {
        awaitOne("Althing's " + what, () -> count.applyAsInt(althing) >= atLeast, althing);
        awaitOne("etcd's " + what, () -> count.applyAsInt(etcd) >= atLeast, etcd);
    }

    private void awaitOne(String what, BooleanSupplier condition, WatchTranscript received) {
        try {
            Polling.await(what, condition);
        } catch (AssertionError e) {
            throw new AssertionError(where + ", waiting for " + what + ": received only " + received.all(), e);
        }
    }

    /// Creates a watcher on both servers at the same revision.
    void create() {
        WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder()
                .setKey(RandomRequests.someKey(random))
                .setRangeEnd(RandomRequests.someEnd(random))
                .setPrevKv(random.nextBoolean())
                .setProgressNotify(random.nextBoolean());
        if (comparedServers.reference() == ReferenceEtcd.INSTALLED
                && create.getKey().isEmpty()) {
            // 3.4 interprets an empty key as no key.
            create.setKey(RandomRequests.ZERO);
        }
        if (random.nextInt(3) == 0) {
            create.addFiltersValue(random.nextInt(2));
        }
        if (random.nextInt(10) == 0) {
            create.addFiltersValue(random.nextInt(2));
        }
        if (random.nextBoolean()) {
            create.setStartRevision(start());
            farthestStart = Math.max(farthestStart, create.getStartRevision());
        }
        int before = althing.created();
        long id = random.nextInt(3) == 0 ? random.nextInt(6) : 0;
        if (id != 0 && create.getStartRevision() > 0) {
            // Otherwise etcd would skip the id when it assigns ids later.
            create.setStartRevision(Math.max(compacted, create.getStartRevision()));
        }
        if (comparedServers.reference() == ReferenceEtcd.INSTALLED
                && create.getStartRevision() == compacted
                && compacted > 0) {
            // 3.4.23 loses a deletion at the compacted revision.
            create.setStartRevision(compacted + 1);
        }
        send(create(create, isSpent(id) ? 0 : id));
        awaitBoth("created " + create, WatchTranscript::created, before + 1);
        if (create.getStartRevision() > 0 && create.getStartRevision() < compacted) {
            settle();
        }
    }

    /// A start revision from before the compaction to the near future.
    private long start() {
        long revision = comparedServers.revision();
        return switch (random.nextInt(8)) {
            case 0 -> Math.max(1, compacted - random.nextInt(5));
            case 1 -> revision + random.nextInt(8);
            default -> Math.max(1, revision - random.nextInt(40));
        };
    }

    private WatchRequest create(WatchCreateRequest.Builder create, long id) {
        UnknownFieldSet.Builder newer = UnknownFieldSet.newBuilder();
        if (id != 0) {
            newer.addField(ID, Field.newBuilder().addVarint(id).build());
        }
        if (random.nextBoolean()) {
            newer.addField(FRAGMENT, Field.newBuilder().addVarint(1).build());
        }
        return WatchRequest.newBuilder()
                .setCreateRequest(create.setUnknownFields(newer.build()))
                .build();
    }

    /// In etcd the id of a watcher that a compaction has ended stays in use until it is canceled.
    private boolean isSpent(long id) {
        return althing.of(id).stream().anyMatch(WatchComparison::isEndOfCompacted);
    }

    private static boolean isEndOfCompacted(String line) {
        return line.contains("created=false canceled=true") && !line.contains("compacted=0 ");
    }

    /// Cancels an existing watcher. Only after a marker, as etcd drops events that it has not sent
    /// by then.
    void cancel() {
        long id = random.nextInt(8) == 0 ? 999 : random.nextInt(12);
        settle();
        if (isSpent(id)) {
            return;
        }
        int expected = althing.canceled() + (althing.isOpen(id) ? 1 : 0);
        send(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                .build());
        awaitBoth("end of watcher " + id, WatchTranscript::canceled, expected);
    }

    /// Requests progress. 3.4 responds even while events are outstanding; 3.6 never responds again
    /// on a stream with a watcher that a compaction has ended.
    void progress() {
        settle();
        boolean isLeftOut = comparedServers.reference() == ReferenceEtcd.INSTALLED
                ? farthestStart > comparedServers.revision()
                : etcd.all().lines().anyMatch(WatchComparison::isEndOfCompacted);
        if (isLeftOut) {
            return;
        }
        send(WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
        if (farthestStart <= comparedServers.revision()) {
            String line = "progress at " + comparedServers.revision();
            awaitBoth(line, received -> received.of(-1).contains(line) ? 1 : 0, 1);
        } else {
            // Both drop the request, unless a write reaches the future start first. A stream's requests are
            // handled in order, so the response to a later one shows that the next write may begin.
            int before = althing.created();
            send(create(WatchCreateRequest.newBuilder().setKey(MARKER), MARKER_ID + ++markers));
            awaitBoth("the watcher after a request for progress", WatchTranscript::created, before + 1);
        }
    }

    void compacted(long revision) {
        compacted = revision;
    }

    /// Waits until both have sent all events, which must be the same.
    void settle() {
        comparedServers.same(UserRequest.of(Requests.pair("~marker", "").build()), where);
        String line = "PUT ~marker= ";
        long changed = comparedServers.revision();
        long id = MARKER_ID + ++markers;
        send(create(WatchCreateRequest.newBuilder().setKey(MARKER).setStartRevision(changed), id));
        ToIntFunction<WatchTranscript> hasBothMarkers = received ->
                hasMarker(received, MARKER_ID, line, changed) && hasMarker(received, id, line, changed) ? 1 : 0;
        awaitBoth("all up to revision " + changed, hasBothMarkers, 1);
        long endNanos = System.nanoTime() + SAME_AFTER.toNanos();
        while (!althing.all().equals(etcd.all()) && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(AGAIN_NANOS);
        }
        assertThat(althing.problem())
                .as("%s, after receiving%n%s", where, althing.all())
                .isEmpty();
        assertThat(althing.all())
                .as("%s at revision %d", where, comparedServers.revision())
                .isEqualTo(etcd.all());
    }

    private static boolean hasMarker(WatchTranscript received, long id, String line, long changed) {
        return received.of(id).stream()
                .anyMatch(each -> each.startsWith(line) && each.contains(" changed " + changed + " "));
    }

    @Override
    public void close() {
        etcd.close();
        althing.close();
    }
}
