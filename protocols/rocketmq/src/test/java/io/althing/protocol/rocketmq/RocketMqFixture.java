package io.althing.protocol.rocketmq;

import apache.rocketmq.v2.Address;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.MessagingServiceGrpc.MessagingServiceBlockingStub;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.ByteString;
import io.althing.feature.messaging.MessagingFeature;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.SoloServer;
import io.althing.platform.controller.ControllerContext;
import io.althing.protocol.rocketmq.classic.BrokerAddresses;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.MetadataUtils;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// A single member with the protocol and the topic `orders`, and clients without a network.
final class RocketMqFixture extends SoloServer {
    static final Resource TOPIC = Resource.newBuilder().setName("orders").build();
    static final Resource GROUP = Resource.newBuilder().setName("mail").build();
    static final MessageQueue QUEUE = MessageQueue.newBuilder().setTopic(TOPIC).build();
    static final Endpoints ENDPOINTS = Endpoints.newBuilder()
            .addAddresses(Address.newBuilder().setHost("127.0.0.1").setPort(8081))
            .build();

    final RocketMqProtocol protocol;
    private final Server server;
    private final ManagedChannel channel;

    RocketMqFixture(boolean createsTopics) throws Exception {
        protocol = closedLater(new RocketMqProtocol(context, createsTopics, new BrokerAddresses(context, Map.of())));
        context.provide(MessagingFeature.GroupRetention.class, MessagingFeature.GroupRetention.DEFAULT);
        context.controllers().start("messaging", new MessagingFeature().controllers());
        String name = UUID.randomUUID().toString();
        var builder = InProcessServerBuilder.forName(name).directExecutor();
        protocol.grpcEndpoints().getFirst().services().forEach(builder::addService);
        server = builder.build().start();
        channel = InProcessChannelBuilder.forName(name).build();
        MessagingAccess.of(context)
                .send(
                        ControllerContext.MEMBER,
                        new MessagingOperation.SaveTopic(Topic.of("orders", TopicType.ANY), true))
                .get(60, TimeUnit.SECONDS);
    }

    MessagingServiceBlockingStub client() {
        return client(Map.of("x-mq-client-id", "client"));
    }

    MessagingServiceBlockingStub client(Map<String, String> headers) {
        return MessagingServiceGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata(headers)))
                .withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    MessagingServiceGrpc.MessagingServiceStub asyncClient(String id) {
        return MessagingServiceGrpc.newStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata(Map.of("x-mq-client-id", id))));
    }

    private static Metadata metadata(Map<String, String> headers) {
        var metadata = new Metadata();
        headers.forEach((name, value) -> metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        return metadata;
    }

    static SystemProperties.Builder properties(MessageType type) {
        return SystemProperties.newBuilder()
                .setMessageId(UUID.randomUUID().toString())
                .setMessageType(type);
    }

    static Message.Builder message(String body, SystemProperties.Builder system) {
        return Message.newBuilder()
                .setTopic(TOPIC)
                .setBody(ByteString.copyFromUtf8(body))
                .setSystemProperties(system);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.shutdownNow();
        super.close();
    }
}
