package io.althing.protocol.rocketmq.classic;

import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.protocol.rocketmq.remoting.ClassicNames;
import io.althing.protocol.rocketmq.remoting.RemotingReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Answers route requests, which ask for the brokers of a topic. Every member serves all topics.
///
/// Consumers see a single broker, `althing`, at the member that they ask, so each queue has one
/// reader. But a producer retries a failed send only at a broker with a different name. The route
/// therefore lists one extra, write-only broker for each other member, with the same queues.
record NameServer(MessagingAccess access, boolean createsTopics, BrokerAddresses addresses) {
    static final int READ = 4;
    static final int READ_WRITE = 6;
    private static final int WRITE = 2;

    CompletableFuture<RemotingReply> route(ClassicCall call) {
        String name = AwaitedReplies.storedName(access, call.caller(), ClassicNames.topic(call.request()));
        ClientRoute client = call.connection().route();
        var onlyOwn = CompletableFuture.completedFuture(List.of(addresses.own(client)));
        if (name.equals(ClassicNames.CLUSTER) || createsTopics && name.equals(ClassicNames.TEMPLATE_TOPIC)) {
            // Two names that are not real topics have routes. Tools ask for the cluster's name to find the broker.
            // A producer asks for the template topic before its own topic is created, and uses as many of its
            // queues as it wants.
            return (name.equals(ClassicNames.CLUSTER) ? onlyOwn : addresses.all(client))
                    .thenApply(brokers -> route(brokers, Topic.QUEUES_MAX));
        }
        // For retry and dead-letter topics, list only this member. A consumer must send its retries to the member
        // that it reads from, because only that member knows whether it consumes in order.
        boolean isOfConsumers = ConsumerGroup.isDeadLetters(name) || ClassicNames.groupOfRetries(name) != null;
        return access.read(call.caller(), ClassicCall.toSeeTopic(name), reader -> ClassicCall.topic(reader, name))
                .thenCompose(topic -> (isOfConsumers ? onlyOwn : addresses.all(client))
                        .thenApply(brokers -> route(brokers, topic.queues())));
    }

    /// Builds the reply to a route request.
    ///
    /// @param addresses the addresses of the brokers; consumers use only the first
    private static RemotingReply route(List<String> addresses, int queues) {
        var brokers = new ArrayList<Map<String, Object>>();
        var queuesOfBrokers = new ArrayList<Map<String, Object>>();
        for (int i = 0; i < addresses.size(); i++) {
            String name = i == 0 ? ClassicNames.BROKER : ClassicNames.BROKER + "-send-" + i;
            brokers.add(broker(name, addresses.get(i)));
            // Set readQueueNums for write-only brokers too, because producers take the number of queues of the
            // template topic from it.
            queuesOfBrokers.add(Map.of(
                    "brokerName", name,
                    "readQueueNums", queues,
                    "writeQueueNums", queues,
                    "perm", i == 0 ? READ_WRITE : WRITE,
                    "topicSysFlag", 0));
        }
        return RemotingReply.ofJson(
                Map.of("brokerDatas", brokers, "queueDatas", queuesOfBrokers, "filterServerTable", Map.of()));
    }

    private static Map<String, Object> broker(String name, String address) {
        return Map.of("cluster", ClassicNames.CLUSTER, "brokerName", name, "brokerAddrs", Map.of("0", address));
    }

    CompletableFuture<RemotingReply> clusters(ClassicCall call) {
        var broker = broker(ClassicNames.BROKER, addresses.own(call.connection().route()));
        return CompletableFuture.completedFuture(RemotingReply.ofJson(Map.of(
                "brokerAddrTable", Map.of(ClassicNames.BROKER, broker),
                "clusterAddrTable", Map.of(ClassicNames.CLUSTER, List.of(ClassicNames.BROKER)))));
    }

    /// Returns minimal runtime information about the broker. It contains no rates, which are in the
    /// member's metrics instead.
    static CompletableFuture<RemotingReply> brokerInfo() {
        return CompletableFuture.completedFuture(
                RemotingReply.ofJson(Map.of("table", Map.of("brokerVersionDesc", "Althing", "brokerActive", "true"))));
    }
}
