package io.althing.protocol.rocketmq.classic;

import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.protocol.rocketmq.remoting.ClassicNames;
import io.althing.protocol.rocketmq.remoting.RemotingReply;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Tells clients where topics are: at the member that they ask, as every member serves all topics.
final class NameServer {
    static final int READ = 4;
    static final int READ_WRITE = 6;

    private final MessagingAccess access;
    private final boolean createsTopics;
    private final String brokerAddress;

    NameServer(MessagingAccess access, boolean createsTopics, String brokerAddress) {
        this.access = access;
        this.createsTopics = createsTopics;
        this.brokerAddress = brokerAddress;
    }

    CompletableFuture<RemotingReply> route(ClassicCall call) {
        String name = ClassicNames.topic(call.request());
        if (name.equals(ClassicNames.CLUSTER) || createsTopics && name.equals(ClassicNames.TEMPLATE_TOPIC)) {
            // Tools find the broker by the name of its cluster. A producer takes as many queues as it wants.
            return CompletableFuture.completedFuture(route(call, Topic.QUEUES_MAX, READ_WRITE));
        }
        return access.read(call.caller(), ClassicCall.toSeeTopic(name), reader -> {
            Topic topic = ClassicCall.topic(reader, name);
            return route(call, topic.queues(), permissionOf(topic));
        });
    }

    static int permissionOf(Topic topic) {
        return ConsumerGroup.isDeadLetters(topic.name()) ? READ : READ_WRITE;
    }

    private RemotingReply route(ClassicCall call, int queues, int permission) {
        var ofBroker = Map.of(
                "brokerName", ClassicNames.BROKER,
                "readQueueNums", queues,
                "writeQueueNums", queues,
                "perm", permission,
                "topicSysFlag", 0);
        return RemotingReply.ofJson(Map.of(
                "brokerDatas", List.of(broker(call)), "queueDatas", List.of(ofBroker), "filterServerTable", Map.of()));
    }

    private Map<String, Object> broker(ClassicCall call) {
        String address = brokerAddress.isEmpty()
                ? NetUtil.toSocketAddressString(call.connection().localAddress())
                : brokerAddress;
        return Map.of(
                "cluster",
                ClassicNames.CLUSTER,
                "brokerName",
                ClassicNames.BROKER,
                "brokerAddrs",
                Map.of("0", address));
    }

    CompletableFuture<RemotingReply> clusters(ClassicCall call) {
        return CompletableFuture.completedFuture(RemotingReply.ofJson(Map.of(
                "brokerAddrTable", Map.of(ClassicNames.BROKER, broker(call)),
                "clusterAddrTable", Map.of(ClassicNames.CLUSTER, List.of(ClassicNames.BROKER)))));
    }

    /// Has no rates: they are in the member's metrics.
    static CompletableFuture<RemotingReply> brokerInfo() {
        return CompletableFuture.completedFuture(
                RemotingReply.ofJson(Map.of("table", Map.of("brokerVersionDesc", "Althing", "brokerActive", "true"))));
    }
}
