package io.althing.compatibility.rocketmq;

import static io.althing.testkit.soak.SoakSession.await;

import io.althing.client.Althing;
import io.althing.client.messaging.TopicSettings;
import io.althing.testkit.soak.SoakClient;
import io.althing.testkit.soak.SoakSession;
import java.time.Duration;
import org.apache.rocketmq.acl.common.AclClientRPCHook;
import org.apache.rocketmq.acl.common.SessionCredentials;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;

/// Sends messages with both of RocketMQ's clients, and receives them with the classic one. Each
/// session has a consumer group of its own, and deletes it.
public final class RocketMqSoakClient implements SoakClient {
    private static final String TOPIC = "soak";

    @Override
    public void run(SoakSession session) throws Exception {
        var provider = RocketMqCluster.PROVIDER;
        var configuration = ClientConfiguration.newBuilder()
                .setEndpoints(String.join(";", session.addresses("rocketmq-listen-urls")))
                .setCredentialProvider(new StaticSessionCredentialsProvider(SoakSession.USER, session.token()))
                .setRequestTimeout(SoakSession.TIMEOUT)
                .build();
        var signer = new AclClientRPCHook(new SessionCredentials(SoakSession.USER, session.token()));
        try (Althing althing = session.connect()) {
            althing.messagingAdmin()
                    .save(TopicSettings.of(TOPIC).retention(Duration.ofMinutes(1)))
                    .await();
            try (var classic = new ClassicClients(session.address("rocketmq-classic-listen-urls"));
                    var producer = provider.newProducerBuilder()
                            .setClientConfiguration(configuration)
                            .setTopics(TOPIC)
                            .build()) {
                var classicProducer = classic.start(new DefaultMQProducer("senders", signer));
                var consumer = classic.configure(new DefaultMQPushConsumer(signer), DefaultMQPushConsumer::shutdown);
                consumer.setConsumerGroup(session.name());
                consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
                consumer.subscribe(TOPIC, "*");
                var received = ClassicClients.listen(consumer);
                session.rounds(name -> {
                    producer.send(provider.newMessageBuilder()
                            .setTopic(TOPIC)
                            .setBody(new byte[256])
                            .build());
                    classicProducer.send(ClassicClients.message(TOPIC, name));
                    await(received, message -> ClassicClients.body(message).equals(name));
                });
            }
            althing.messagingAdmin().deleteGroup(session.name()).await();
        }
    }
}
