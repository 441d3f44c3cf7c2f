package io.althing.protocol.etcd;

import static io.althing.protocol.etcd.GrpcFixture.bytes;
import static io.althing.protocol.etcd.WatchClient.on;
import static io.althing.protocol.etcd.WatchClient.onPrefix;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.platform.TestOptions;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Watch streams under load: many watchers, slow clients, fast writers.
class WatchLoadTest {
    @RegisterExtension
    final GrpcFixture fixture = new GrpcFixture(
            new EtcdOptions("3.6.14", 1_572_864, 128, 1, Duration.ofMillis(30), 0), TestOptions.DEFAULT);

    @Test
    void aWatcherCreatedDuringWritesReceivesAllEventsAfterItsRevision() throws InterruptedException {
        Thread writer = Thread.ofPlatform().start(() -> {
            for (int i = 0; i < 1_000; i++) {
                fixture.put("a", "" + i);
            }
        });
        List<WatchClient> clients = new ArrayList<>();
        List<WatchResponse> created = new ArrayList<>();
        while (writer.isAlive() && clients.size() < 20) {
            WatchClient client = WatchClient.open(fixture.channel());
            clients.add(client);
            created.add(client.create(on("a")));
        }
        writer.join();
        long last = fixture.get("a").getHeader().getRevision();
        for (int i = 0; i < clients.size(); i++) {
            long revision = created.get(i).getHeader().getRevision();
            while (revision < last) {
                for (Event event : clients.get(i).next().getEventsList()) {
                    assertThat(event.getKv().getModRevision()).isEqualTo(++revision);
                }
            }
            clients.get(i).close();
        }
    }

    @Test
    void aSlowClientReceivesAllEventsAtItsOwnSpeed() {
        ByteString value = ByteString.copyFrom(new byte[100_000]);
        try (WatchClient slow = WatchClient.openSlow(fixture.channel());
                WatchClient quick = WatchClient.open(fixture.channel())) {
            slow.send(onPrefix("k"));
            slow.take(1);
            assertThat(slow.next().getCreated()).isTrue();
            quick.create(on("other"));
            for (int i = 0; i < 300; i++) {
                fixture.kv()
                        .put(PutRequest.newBuilder()
                                .setKey(bytes("k"))
                                .setValue(value)
                                .build());
            }
            // The slow client does not delay the other one.
            fixture.put("other", "1");
            assertThat(quick.next().getEventsCount()).isEqualTo(1);
            slow.take(1_000);
            long revision = 1;
            int responses = 0;
            while (revision < 301) {
                WatchResponse response = slow.next();
                responses++;
                for (Event event : response.getEventsList()) {
                    assertThat(event.getKv().getModRevision()).isEqualTo(++revision);
                    assertThat(event.getKv().getValue().size()).isEqualTo(100_000);
                }
            }
            // If events were queued for a slow client, there would be one response for each.
            assertThat(responses).isLessThan(290);
        }
    }

    @Test
    void progressIsSentAfterTheEventsOfALaggingWatcher() {
        ByteString value = ByteString.copyFrom(new byte[100_000]);
        try (WatchClient slow = WatchClient.openSlow(fixture.channel())) {
            slow.send(on("idle"));
            slow.send(on("idle too"));
            slow.send(on("k"));
            slow.take(3);
            for (int i = 0; i < 3; i++) {
                assertThat(slow.next().getWatchId()).isEqualTo(i);
            }
            for (int i = 0; i < 100; i++) {
                fixture.kv()
                        .put(PutRequest.newBuilder()
                                .setKey(bytes("k"))
                                .setValue(value)
                                .build());
            }
            slow.requestProgress();
            slow.take(1_000);
            long revision = 1;
            WatchResponse response = slow.next();
            while (response.getWatchId() != -1) {
                revision += response.getEventsCount();
                response = slow.next();
            }
            assertThat(revision).isEqualTo(101);
            assertThat(response.getHeader().getRevision()).isEqualTo(101);
        }
    }

    @Test
    void idleWatchersReceiveProgressNotificationsIfRequested() {
        try (WatchClient watch = WatchClient.open(fixture.channel())) {
            watch.create(on("b").setProgressNotify(true).setStartRevision(100));
            watch.create(on("c"));
            // The last one: its notifications would come between the others' responses.
            long idle = watch.create(on("a").setProgressNotify(true)).getWatchId();
            fixture.put("x", "1");
            for (int i = 0; i < 3; i++) {
                WatchResponse progress = watch.next();
                assertThat(progress.getWatchId()).isEqualTo(idle);
                assertThat(progress.getEventsCount()).isZero();
                assertThat(progress.getCanceled()).isFalse();
                assertThat(progress.getHeader().getRevision()).isBetween(1L, 2L);
            }
        }
    }

    @Test
    void manyWatchersOfOneStreamReceiveTheSameEvents() {
        int watchers = 500;
        try (WatchClient watch = WatchClient.open(fixture.channel())) {
            for (int i = 0; i < watchers; i++) {
                assertThat(watch.create(onPrefix("k").setPrevKv(i % 2 == 0)).getWatchId())
                        .isEqualTo(i);
            }
            for (int i = 0; i < 20; i++) {
                fixture.put("k" + i % 3, "" + i);
            }
            long[] revisions = new long[watchers];
            for (int seen = 0; seen < watchers * 20; ) {
                WatchResponse response = watch.next();
                int id = (int) response.getWatchId();
                for (Event event : response.getEventsList()) {
                    long revision = event.getKv().getModRevision();
                    assertThat(revision).isEqualTo(Math.max(1, revisions[id]) + 1);
                    assertThat(event.hasPrevKv()).isEqualTo(id % 2 == 0 && revision > 4);
                    revisions[id] = revision;
                    seen++;
                }
            }
        }
        awaitNoWatchers();
    }

    private void awaitNoWatchers() {
        long deadline = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (fixture.member().watches().watcherCount() > 0) {
            assertThat(System.nanoTime()).as("watchers are closed in time").isLessThan(deadline);
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Test
    void watchersOfADisconnectedClientAreClosed() {
        for (int i = 0; i < 50; i++) {
            WatchClient watch = WatchClient.open(fixture.channel());
            watch.create(on("a").setProgressNotify(true));
            watch.close();
        }
        awaitNoWatchers();
        fixture.put("a", "1");
    }

    @Test
    void watchRequestsDoNotWaitForWrites() {
        try (WatchClient watch = WatchClient.open(fixture.channel())) {
            watch.create(on("a"));
            Semaphore blocked = fixture.member().block();
            assertThat(watch.create(on("b")).getWatchId()).isEqualTo(1);
            watch.cancel(1);
            assertThat(watch.next().getCanceled()).isTrue();
            blocked.release();
        }
    }
}
