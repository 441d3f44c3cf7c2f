package io.althing.protocol.rocketmq.classic;

import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.QueueState;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.read.ReadPermission;
import io.althing.protocol.rocketmq.remoting.ClassicNames;
import io.althing.protocol.rocketmq.remoting.RemotingFrame;
import io.althing.store.auth.Caller;

/// A request of a classic client, together with its caller and its connection.
record ClassicCall(RemotingFrame request, Caller caller, ClassicConnection connection, RequestActivity activity) {
    /// Returns the permission needed to read a topic. The retry topic of a group may also be read
    /// by anyone who may consume as that group.
    static ReadPermission toRead(String topic) {
        return ClassicNames.groupOfRetries(topic) instanceof String group
                ? toConsumeAs(group).or(MessagingAccess.toRead(topic))
                : MessagingAccess.toRead(topic);
    }

    static ReadPermission toConsumeAs(String group) {
        return ReadPermission.toWrite(MessagingNames.permissionOfGroup(group));
    }

    /// Returns the permission needed to see a topic, its queues and their offsets.
    static ReadPermission toSeeTopic(String topic) {
        return toRead(topic)
                .or(MessagingAccess.toSend(topic))
                .or(ReadPermission.toWrite(MessagingNames.permissionOfSettings(topic)));
    }

    static ReadPermission toSeeGroup(String group) {
        return ReadPermission.of(MessagingNames.permissionOfGroup(group)).or(toConsumeAs(group));
    }

    /// Looks up a topic for reading, and refuses the request if it does not exist. Retry topics and
    /// the reply topic count as existing: they are stored only with their first message, but
    /// clients read them before that.
    static Topic topic(MessagingReader reader, String name) {
        boolean isImplied = ClassicNames.groupOfRetries(name) != null || AwaitedReplies.isTopic(name);
        return isImplied && reader.topic(name) == null ? Topic.of(name, TopicType.ANY) : reader.requireTopic(name);
    }

    /// Returns the state of a queue, and refuses the request if there is no such queue.
    static QueueState queue(MessagingReader reader, String topic, int queue) {
        if (queue < 0 || queue >= topic(reader, topic).queues()) {
            throw MessagingRefusal.NO_SUCH_QUEUE.because("the topic " + topic + " has no queue " + queue);
        }
        return reader.queue(topic, queue);
    }
}
