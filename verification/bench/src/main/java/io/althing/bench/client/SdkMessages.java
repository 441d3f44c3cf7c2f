package io.althing.bench.client;

import io.althing.client.Althing;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.Topic;
import io.althing.client.messaging.TopicSettings;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/// Sends and receives messages through Althing's SDK. The consumer has the default options.
final class SdkMessages implements MessageClient {
    private final Althing althing;
    private final Topic topic;

    SdkMessages(List<String> endpoints) {
        althing = Althing.connect(endpoints, GrpcClients.options());
        althing.messagingAdmin().create(TopicSettings.of(TOPIC)).await();
        topic = althing.topic(TOPIC);
    }

    @Override
    public CompletionStage<?> send(byte[] body) {
        return topic.publish(NewMessage.of(body)).future();
    }

    @Override
    public void receive(Consumer<byte[]> receiver) {
        topic.subscribe("bench", message -> receiver.accept(message.body()));
    }

    @Override
    public void close() {
        althing.close();
    }
}
