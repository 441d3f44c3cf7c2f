package io.althing.client;

import static io.althing.testkit.soak.SoakSession.await;
import static io.althing.testkit.soak.SoakSession.check;

import io.althing.client.coordination.Grant;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.keys.StepHandler;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.transaction.Codec;
import io.althing.client.transaction.Reply;
import io.althing.client.transaction.SagaDefinition;
import io.althing.client.watch.Watch;
import io.althing.client.watch.WatchReader;
import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import java.util.concurrent.LinkedBlockingQueue;

/// Uses keys, watches, locks, counters, services, messages, steps and sagas with the SDK. Each
/// session has a topic and a consumer group of its own, and deletes them.
public final class SdkSoakClient implements SoakClient {
    /// All sessions publish through one client. The cluster keeps the last receipts of each client for
    /// two hours, so new clients would let that table grow during the whole run.
    private Althing publisher;

    @Override
    public void run(SoakSession session) throws Exception {
        if (publisher == null) {
            publisher = session.connect();
        }
        try (Althing althing = session.connect()) {
            althing.messagingAdmin().create(TopicSettings.of(session.name())).await();
            var topic = publisher.topic(session.name());
            var received = new LinkedBlockingQueue<String>();
            var sagas = SagaDefinition.of(session.name(), Codec.text())
                    .step(
                            "receive",
                            (_, name) -> {
                                received.add(name);
                                return Reply.done();
                            },
                            null);
            StepHandler handler = (message, step) -> {
                step.put(
                        "messages-before",
                        step.get("messages-last").map(key -> key.value().utf8()).orElse(""));
                step.put("messages-last", message.text());
                step.start(sagas.saga(message.text(), message.text()));
            };
            try (var _ = althing.transactions().participate(sagas);
                    var _ = althing.process(session.name(), session.name(), handler)) {
                session.rounds(name -> {
                    useKeys(althing, name);
                    althing.numbers().number("rounds").increment().await();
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
            // The topic goes first. Otherwise the cluster would remember the group for the topic's retention.
            althing.messagingAdmin().deleteTopic(session.name()).await();
            althing.messagingAdmin().deleteGroup(session.name()).await();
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
