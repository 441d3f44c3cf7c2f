package io.althing.testkit;

import static io.althing.testkit.soak.SoakSession.await;
import static io.althing.testkit.soak.SoakSession.check;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;

/// Writes, reads and watches keys with jetcd. In each round, one key expires with its lease.
public final class EtcdSoakClient implements SoakClient {
    @Override
    public void run(SoakSession session) throws Exception {
        try (Client client = Client.builder()
                .endpoints(session.urls().toArray(String[]::new))
                .user(bytes(SoakSession.USER))
                .password(bytes(session.token()))
                .build()) {
            var keys = client.getKVClient();
            var events = new LinkedBlockingQueue<WatchEvent>();
            var prefix = bytes(session.name());
            long revision = keys.get(prefix).get().getHeader().getRevision();
            // The watch ends with the connection.
            client.getWatchClient()
                    .watch(
                            prefix,
                            WatchOption.builder()
                                    .isPrefix(true)
                                    .withRevision(revision + 1)
                                    .build(),
                            response -> events.addAll(response.getEvents()));
            session.rounds(60, Duration.ofSeconds(1), name -> {
                long lease = client.getLeaseClient().grant(5).get().getID();
                keys.put(
                                bytes(name + "/expiring"),
                                bytes(name),
                                PutOption.builder().withLeaseId(lease).build())
                        .get();
                keys.put(bytes(name), bytes(name)).get();
                check(keys.get(bytes(name)).get().getKvs().getFirst().getValue(), bytes(name));
                keys.delete(bytes(name)).get();
                await(events, event -> event.getKeyValue().getKey().equals(bytes(name)));
            });
        }
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
