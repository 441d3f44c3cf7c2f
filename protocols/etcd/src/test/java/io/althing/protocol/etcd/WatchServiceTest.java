package io.althing.protocol.etcd;

import static io.althing.protocol.etcd.GrpcFixture.always;
import static io.althing.protocol.etcd.GrpcFixture.bytes;
import static io.althing.protocol.etcd.GrpcFixture.op;
import static io.althing.protocol.etcd.GrpcFixture.putOf;
import static io.althing.protocol.etcd.WatchClient.isFragment;
import static io.althing.protocol.etcd.WatchClient.on;
import static io.althing.protocol.etcd.WatchClient.onPrefix;
import static io.althing.protocol.etcd.WatchClient.withId;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.platform.SoloMember;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.Event.EventType;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchCreateRequest.FilterType;
import io.etcd.jetcd.api.WatchResponse;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Watches from the view of a client.
class WatchServiceTest {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    @RegisterExtension
    final GrpcFixture fixture = new GrpcFixture();

    private WatchClient watch;

    @BeforeEach
    void open() {
        watch = WatchClient.open(fixture.channel());
    }

    @AfterEach
    void close() {
        watch.close();
    }

    private void delete(String key) {
        fixture.kv()
                .deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)).build());
    }

    private void compact(long revision) {
        fixture.kv()
                .compact(CompactionRequest.newBuilder().setRevision(revision).build());
    }

    private static String text(Event event) {
        KeyValue pair = event.getKv();
        return event.getType() + " " + pair.getKey().toStringUtf8() + "="
                + pair.getValue().toStringUtf8() + "@" + pair.getModRevision();
    }

    private static List<String> texts(WatchResponse response) {
        return response.getEventsList().stream().map(WatchServiceTest::text).toList();
    }

    @Test
    void eventsFollowTheCreatedResponse() {
        fixture.put("a", "0");
        WatchResponse created = watch.create(on("a"));
        assertThat(created.getWatchId()).isZero();
        assertThat(created.getCanceled()).isFalse();
        assertThat(created.getEventsCount()).isZero();
        assertThat(created.getHeader().getRevision()).isEqualTo(2);
        assertThat(created.getHeader().getMemberId()).isEqualTo(SoloMember.ID);
        fixture.put("a", "1");
        WatchResponse response = watch.next();
        assertThat(texts(response)).startsWith("PUT a=1@3");
        assertThat(response.getHeader().getRevision()).isEqualTo(3);
        assertThat(response.getCreated()).isFalse();
        fixture.put("b", "1");
        delete("a");
        assertThat(text(watch.nextEvent())).isEqualTo("DELETE a=@5");
    }

    @Test
    void aDeleteEventHasOnlyKeyAndRevision() {
        fixture.put("a", "1");
        watch.create(on("a"));
        delete("a");
        assertThat(watch.nextEvent())
                .isEqualTo(Event.newBuilder()
                        .setType(EventType.DELETE)
                        .setKv(KeyValue.newBuilder().setKey(bytes("a")).setModRevision(3))
                        .build());
    }

    @Test
    void thePreviousPairIsSentIfRequestedAndPresent() {
        watch.create(on("a").setPrevKv(true));
        fixture.put("a", "1");
        fixture.put("a", "2");
        delete("a");
        fixture.put("a", "3");
        assertThat(watch.nextEvent().hasPrevKv()).isFalse();
        KeyValue beforePut = watch.nextEvent().getPrevKv();
        assertThat(beforePut.getValue()).isEqualTo(bytes("1"));
        assertThat(beforePut.getVersion()).isEqualTo(1);
        KeyValue beforeDelete = watch.nextEvent().getPrevKv();
        assertThat(beforeDelete.getValue()).isEqualTo(bytes("2"));
        assertThat(beforeDelete.getCreateRevision()).isEqualTo(2);
        assertThat(watch.nextEvent().hasPrevKv()).isFalse();
    }

    @Test
    void aCompactedPreviousPairIsOmitted() {
        fixture.put("a", "1");
        fixture.put("a", "2");
        compact(3);
        watch.create(on("a").setPrevKv(true).setStartRevision(3));
        assertThat(watch.nextEvent().hasPrevKv()).isFalse();
    }

    /// The first watcher reads the previous pair, which is then cached for the next one.
    @Test
    void aCachedPreviousPairIsOmittedAfterACompaction() {
        fixture.put("a", "1");
        fixture.put("a", "2");
        watch.create(on("a").setPrevKv(true).setStartRevision(3));
        assertThat(watch.next().getEvents(0).hasPrevKv()).isTrue();
        compact(3);
        watch.create(on("a").setPrevKv(true).setStartRevision(3));
        assertThat(watch.next().getEvents(0).hasPrevKv()).isFalse();
    }

    @Test
    void aWatcherFromAnOldRevisionReceivesAllLaterEventsInOrder() {
        fixture.put("a", "1");
        fixture.put("b", "1");
        fixture.kv().txn(always(op(putOf("a", "2")), op(putOf("c", "2")), op(putOf("b", "2"))));
        watch.create(onPrefix("a").setRangeEnd(bytes("c")).setStartRevision(3));
        WatchResponse response = watch.next();
        assertThat(texts(response)).containsExactly("PUT b=1@3", "PUT a=2@4", "PUT b=2@4");
        assertThat(response.getHeader().getRevision()).isEqualTo(4);
    }

    @Test
    void aWatcherFromAFutureRevisionReceivesNothingBefore() {
        watch.create(on("a").setStartRevision(5));
        fixture.put("a", "2");
        watch.requestProgress();
        fixture.put("a", "3");
        fixture.put("a", "4");
        watch.assertSilent();
        fixture.put("a", "5");
        assertThat(text(watch.nextEvent())).isEqualTo("PUT a=5@5");
    }

    @Test
    void aWatcherFromBeforeTheCompactionIsCreatedAndThenCanceled() {
        fixture.put("a", "1");
        fixture.put("a", "2");
        fixture.put("a", "3");
        compact(3);
        WatchResponse created = watch.create(on("a").setStartRevision(2));
        assertThat(created.getCanceled()).isFalse();
        WatchResponse canceled = watch.next();
        assertThat(canceled.getWatchId()).isEqualTo(created.getWatchId());
        assertThat(canceled.getCanceled()).isTrue();
        assertThat(canceled.getCreated()).isFalse();
        assertThat(canceled.getCompactRevision()).isEqualTo(3);
        assertThat(canceled.getHeader().getRevision()).isZero();
        assertThat(canceled.getCancelReason()).isEmpty();
        watch.create(on("a").setStartRevision(3));
        assertThat(texts(watch.next())).containsExactly("PUT a=2@3", "PUT a=3@4");
    }

    @Test
    void aDeleteAtTheCompactedRevisionIsStillSeen() {
        fixture.put("a", "1");
        delete("a");
        compact(3);
        watch.create(on("a").setStartRevision(3));
        assertThat(text(watch.nextEvent())).isEqualTo("DELETE a=@3");
    }

    @Test
    void compactionDoesNotAffectASyncedWatcher() {
        watch.create(on("a"));
        fixture.put("a", "1");
        assertThat(texts(watch.next())).hasSize(1);
        compact(2);
        fixture.put("a", "2");
        assertThat(text(watch.nextEvent())).isEqualTo("PUT a=2@3");
    }

    @Test
    void watchIdsIncreaseAndAreNotReused() {
        assertThat(watch.create(on("a")).getWatchId()).isZero();
        assertThat(watch.create(on("a")).getWatchId()).isEqualTo(1);
        watch.cancel(0);
        assertThat(watch.next().getCanceled()).isTrue();
        assertThat(watch.create(on("a")).getWatchId()).isEqualTo(2);
        assertThat(watch.create(withId(on("a"), 3)).getWatchId()).isEqualTo(3);
        assertThat(watch.create(on("a")).getWatchId()).isEqualTo(4);
    }

    @Test
    void aDuplicateWatchIdIsRefused() {
        watch.create(on("a"));
        watch.create(withId(on("a"), 1));
        assertRefused(withId(on("b"), 1), "mvcc: duplicate watch ID provided on the WatchStream");
        fixture.put("a", "1");
        assertThat(List.of(watch.next().getWatchId(), watch.next().getWatchId()))
                .containsExactlyInAnyOrder(0L, 1L);
    }

    private void assertRefused(WatchCreateRequest.Builder request, String reason) {
        WatchResponse refused = watch.create(request);
        assertThat(refused.getCanceled()).isTrue();
        assertThat(refused.getWatchId()).isEqualTo(-1);
        assertThat(refused.getCancelReason()).isEqualTo(reason);
        assertThat(refused.getCompactRevision()).isZero();
    }

    @Test
    void invalidWatchersAreRefusedAndTheStreamContinues() {
        assertRefused(on("b").setRangeEnd(bytes("a")), "mvcc: watcher range is empty");
        assertRefused(on("b").setRangeEnd(bytes("b")), "mvcc: watcher range is empty");
        assertRefused(on("a").setStartRevision(-1), "etcdserver: mvcc: required revision has been compacted");
        assertThat(watch.create(on("a")).getWatchId()).isZero();
    }

    @Test
    void anEmptyKeyStandsForTheFirstPossibleKey() {
        watch.create(on("").setRangeEnd(ZERO));
        fixture.kv().put(PutRequest.newBuilder().setKey(ZERO).build());
        assertThat(watch.nextEvent().getKv().getKey()).isEqualTo(ZERO);
        fixture.put("\uffff", "1");
        assertThat(watch.nextEvent().getKv().getKey()).isEqualTo(bytes("\uffff"));
    }

    @Test
    void filtersSuppressEvents() {
        watch.create(on("a").addFilters(FilterType.NOPUT));
        watch.create(on("a").addFilters(FilterType.NODELETE));
        watch.create(on("a").addFilters(FilterType.NODELETE).addFilters(FilterType.NOPUT));
        fixture.put("a", "1");
        WatchResponse put = watch.next();
        assertThat(put.getWatchId()).isEqualTo(1);
        assertThat(texts(put)).containsExactly("PUT a=1@2");
        delete("a");
        WatchResponse delete = watch.next();
        assertThat(delete.getWatchId()).isZero();
        assertThat(texts(delete)).containsExactly("DELETE a=@3");
    }

    @Test
    void aCanceledWatcherGetsOneLastResponse() {
        watch.create(on("a"));
        fixture.put("b", "1");
        watch.cancel(0);
        WatchResponse canceled = watch.next();
        assertThat(canceled.getCanceled()).isTrue();
        assertThat(canceled.getWatchId()).isZero();
        assertThat(canceled.getHeader().getRevision()).isEqualTo(2);
        assertThat(canceled.getCancelReason()).isEmpty();
        fixture.put("a", "1");
        watch.cancel(0);
        watch.cancel(404);
        watch.assertSilent();
        assertThat(fixture.member().watches().watcherCount()).isZero();
    }

    @Test
    void progressIsSentAfterTheEventsOfAllWatchers() {
        watch.create(on("a"));
        watch.create(onPrefix("b"));
        for (int i = 0; i < 20; i++) {
            fixture.put("a", "" + i);
        }
        watch.requestProgress();
        long seen = 1;
        WatchResponse response = watch.next();
        while (response.getWatchId() != -1) {
            seen = response.getEventsList().getLast().getKv().getModRevision();
            response = watch.next();
        }
        assertThat(seen).isEqualTo(21);
        assertThat(response.getHeader().getRevision()).isEqualTo(21);
        assertThat(response.getEventsCount()).isZero();
        assertThat(response.getCreated()).isFalse();
        assertThat(response.getCanceled()).isFalse();
    }

    @Test
    void progressIsNotSentWithoutWatchers() {
        watch.requestProgress();
        watch.assertSilent();
    }

    @Test
    void eventsContinueAfterTheClientHalfCloses() {
        watch.create(on("a"));
        watch.halfClose();
        fixture.put("a", "1");
        assertThat(text(watch.nextEvent())).isEqualTo("PUT a=1@2");
        fixture.put("a", "2");
        assertThat(text(watch.nextEvent())).isEqualTo("PUT a=2@3");
    }

    private static TxnRequest largePuts(int count, int valueBytes) {
        RequestOp[] puts = new RequestOp[count];
        for (int i = 0; i < count; i++) {
            puts[i] = op(PutRequest.newBuilder()
                    .setKey(bytes("k%03d".formatted(i)))
                    .setValue(ByteString.copyFrom(new byte[valueBytes]))
                    .build());
        }
        return always(puts);
    }

    @Test
    void aRevisionIsSentInOneResponse() {
        watch.create(onPrefix("k").setPrevKv(true));
        fixture.kv().txn(largePuts(100, 15_000));
        fixture.kv().txn(largePuts(100, 15_000));
        assertThat(watch.next().getEventsCount()).isEqualTo(100);
        WatchResponse second = watch.next();
        assertThat(second.getEventsCount()).isEqualTo(100);
        assertThat(second.getSerializedSize()).isGreaterThan(GrpcFixture.MESSAGE_BYTES_MAX);
        assertThat(isFragment(second)).isFalse();
    }

    @Test
    void largeRevisionsAreFragmentedIfTheClientAllowsIt() {
        watch.create(WatchClient.fragmented(onPrefix("k").setPrevKv(true)));
        watch.create(on("k000"));
        fixture.kv().txn(largePuts(100, 15_000));
        assertThat(List.of(watch.next().getWatchId(), watch.next().getWatchId()))
                .containsExactlyInAnyOrder(0L, 1L);
        fixture.kv().txn(largePuts(100, 15_000));
        WatchResponse part = watch.next();
        if (part.getWatchId() == 1) {
            part = watch.next();
        }
        assertThat(isFragment(part)).isTrue();
        int events = 0;
        while (isFragment(part)) {
            assertThat(part.getSerializedSize()).isLessThan(GrpcFixture.MESSAGE_BYTES_MAX + 100);
            events += part.getEventsCount();
            part = watch.next();
            assertThat(part.getWatchId()).isZero();
            assertThat(part.getHeader().getRevision()).isEqualTo(3);
        }
        assertThat(events + part.getEventsCount()).isEqualTo(100);
    }
}
