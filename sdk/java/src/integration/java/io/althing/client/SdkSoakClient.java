package io.althing.client;

import static io.althing.testkit.soak.SoakSession.await;
import static io.althing.testkit.soak.SoakSession.check;

import io.althing.client.coordination.Grant;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.watch.Watch;
import io.althing.client.watch.WatchReader;
import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import java.util.concurrent.LinkedBlockingQueue;

/// Uses keys, watches, locks, services and messages with the SDK. Each session has a topic and a
/// consumer group of its own, and deletes them.
public final class SdkSoakClient implements SoakClient {
    @Override
    public void run(SoakSession session) throws Exception {
        try (Althing althing = session.connect()) {
            althing.messagingAdmin().create(TopicSettings.of(session.name())).await();
            var topic = althing.topic(session.name());
            var received = new LinkedBlockingQueue<String>();
            try (var _ = topic.subscribe(session.name(), message -> received.add(message.text()))) {
                session.rounds(name -> {
                    useKeys(althing, name);
                    try (Grant _ = althing.locks().lock(name).acquire().await();
                            var registration = althing.services().register(InstanceOptions.of(name, "10.0.0.3", 80))) {
                        registration.started().await();
                        try (var view = althing.services().subscribe(name)) {
                            check(view.started().await().all().size(), 1);
                        }
                    }
                    topic.publish(NewMessage.of(name)).await();
                    await(received, name::equals);
                });
            }
            althing.messagingAdmin().deleteGroup(session.name()).await();
            althing.messagingAdmin().deleteTopic(session.name()).await();
        }
    }

    private static void useKeys(Althing althing, String name) {
        long revision = althing.kv().put(name, name).await().revision();
        try (WatchReader reader = althing.watches().read(Watch.key(name).since(revision + 1))) {
            althing.kv().delete(name).await();
            check(reader.next(SoakSession.TIMEOUT).size(), 1);
        }
    }
}
