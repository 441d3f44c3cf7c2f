package io.althing.protocol.rocketmq.classic;

import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.ProtocolContext;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.Observed;
import io.althing.platform.read.Observer;
import io.althing.platform.read.Subscription;
import io.althing.protocol.rocketmq.remoting.ClassicMessages;
import io.althing.protocol.rocketmq.remoting.ClassicNames;
import io.althing.protocol.rocketmq.remoting.ClassicProperties;
import io.althing.protocol.rocketmq.remoting.RemotingRequest;
import io.althing.protocol.rocketmq.wire.BornAddress;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Forwards replies to a producer that uses RocketMQ's request-reply pattern. The replying consumer
/// may be connected to another member than the waiting producer, so replies are written to a topic.
/// The producer's connection watches that topic from its first request on.
final class AwaitedReplies {
    private static final String TOPIC = ClassicNames.CLUSTER + "_REPLY_TOPIC";

    private static final int BYTES_MAX = 1 << 20;
    private static final int MESSAGES_MAX = 100;

    private final ClassicConnection connection;
    private final String client;
    private final String topic;
    private final MessagingAccess access;
    private final Subscription changes;
    private volatile boolean hasEnded;

    /// The offset of the next reply to read. Accessed only on the connection's sequential executor.
    private long next;

    private AwaitedReplies(ClassicCall call, String client, ProtocolContext context) {
        this.connection = call.connection();
        this.client = client;
        this.access = MessagingAccess.of(context);
        this.topic = storedName(access, call.caller(), TOPIC);
        var permission = MessagingAccess.toRead(topic);
        this.next = access.read(call.caller(), permission, this::end).join();
        this.changes = context.access(MessagingModule.MACHINE)
                .observe(
                        call.caller(),
                        permission,
                        Consistency.SERIALIZABLE,
                        keys -> Observed.of(end(new MessagingReader(keys)), MessagingReader.changesOfQueue(topic, 0)),
                        Observer.of(
                                end -> connection.inOrder.execute(() -> forwardReplies(end)), _ -> hasEnded = true));
    }

    /// Returns whether a topic is for replies. A client with a namespace puts that in front.
    static boolean isTopic(String name) {
        return name.equals(TOPIC) || name.endsWith("%" + TOPIC) && !name.startsWith("%");
    }

    static Topic settings(String name) {
        return new Topic(name, TopicType.ANY, 1, 600_000, 64 << 20);
    }

    /// Returns the name under which a caller's topic is stored. It differs only for replies: each
    /// team has its own topic for them, unless root has granted it the common one.
    static String storedName(MessagingAccess access, Caller caller, String name) {
        return isTopic(name)
                        && access.teams().ofCaller(caller) instanceof Team team
                        && !access.may(caller, ClassicCall.toSeeTopic(TOPIC))
                ? team.name() + "%" + TOPIC
                : name;
    }

    /// Makes sure that the connection of the call receives the replies addressed to the given
    /// client id.
    static void await(ClassicCall call, String client, ProtocolContext context) {
        AwaitedReplies known = call.connection().replies;
        if (known == null || known.hasEnded || !known.client.equals(client)) {
            call.connection().replies = new AwaitedReplies(call, client, context);
            if (known != null) {
                known.close();
            }
        }
    }

    private long end(MessagingReader reader) {
        return reader.queue(topic, 0).nextOffset();
    }

    private void forwardReplies(long end) {
        while (next < end) {
            var replies = access.readNow(reader -> reader.messages(topic, 0, next, MESSAGES_MAX, BYTES_MAX));
            next = replies.isEmpty() ? end : replies.getLast().position().offset() + 1;
            replies.stream()
                    .filter(each -> client.equals(each.message().properties().get(ClassicProperties.REPLY_TO)))
                    .forEach(this::tell);
        }
        // The topic may have been deleted and created again, which resets its offsets.
        next = Math.min(next, access.readNow(this::end));
    }

    private void tell(StoredMessage reply) {
        var fields = new HashMap<String, String>();
        Stream.of("defaultTopicQueueNums", "queueId", "sysFlag").forEach(name -> fields.put(name, "0"));
        Stream.of("producerGroup", "topic", "defaultTopic").forEach(name -> fields.put(name, topic));
        fields.put("flag", Integer.toString(ClassicMessages.flag(reply.message())));
        fields.put("bornHost", hostAndPort(BornAddress.of(reply.message())));
        fields.put("storeHost", hostAndPort(connection.storeHost()));
        fields.put("bornTimestamp", Long.toString(reply.message().bornMillis()));
        fields.put("storeTimestamp", Long.toString(reply.storedMillis()));
        fields.put(
                "properties",
                ClassicMessages.propertiesOf(
                        reply.message(), Map.of("PUSH_REPLY_TIME", Long.toString(reply.storedMillis()))));
        connection.tell(RemotingRequest.REPLY_ARRIVED, fields, reply.message().body());
    }

    /// Old clients cannot parse an IPv6 address.
    private static String hostAndPort(@Nullable InetSocketAddress address) {
        return address != null && address.getAddress() instanceof Inet4Address ip
                ? ip.getHostAddress() + ":" + address.getPort()
                : "0.0.0.0:0";
    }

    void close() {
        changes.close();
    }
}
