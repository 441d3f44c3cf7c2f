package io.althing.client.messaging;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.ConsumerGroup;
import io.althing.api.v1.DeadLettersResponse;
import io.althing.api.v1.DeleteGroupRequest;
import io.althing.api.v1.DeleteTopicRequest;
import io.althing.api.v1.DiscardDeadLettersRequest;
import io.althing.api.v1.FindMessagesRequest;
import io.althing.api.v1.GroupDescription;
import io.althing.api.v1.ListGroupsRequest;
import io.althing.api.v1.ListTopicsRequest;
import io.althing.api.v1.MessagingChangeResponse;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.ReplayDeadLettersRequest;
import io.althing.api.v1.ReplayDeadLettersResponse;
import io.althing.api.v1.ReplaySelectedRequest;
import io.althing.api.v1.SaveGroupRequest;
import io.althing.api.v1.SaveTopicRequest;
import io.althing.api.v1.SeekRequest;
import io.althing.api.v1.TopicDescription;
import io.althing.api.v1.TraceMessageRequest;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import io.grpc.MethodDescriptor;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets operators and their tools create, inspect and change topics and consumer groups.
/// Applications use [Topic]. Methods that make a change complete with its revision.
public final class MessagingAdmin {
    private static final Mapping<TopicDescription, TopicState> TOPIC =
            Mapping.of(TopicDescription.class, TopicState.class).copy("settings", "topic");
    private static final Mapping<GroupDescription, GroupState> GROUP =
            Mapping.of(GroupDescription.class, GroupState.class).copy("settings", "group");
    private static final Mapping<TopicSettings, io.althing.api.v1.Topic> TOPIC_SETTINGS =
            Mapping.of(TopicSettings.class, io.althing.api.v1.Topic.class);
    private static final Mapping<GroupSettings, ConsumerGroup> GROUP_SETTINGS =
            Mapping.of(GroupSettings.class, ConsumerGroup.class);

    private final Rpc rpc;

    public MessagingAdmin(Rpc rpc) {
        this.rpc = rpc;
    }

    /// The state of a topic.
    ///
    /// @param groups the consumer groups that have read the topic
    /// @param createRevision the revision at which the topic was created. It changes if the topic
    ///     is deleted and recreated, and the offsets then restart at 0.
    public record TopicState(
            TopicSettings settings, List<QueueState> queues, List<SubscriptionState> groups, long createRevision) {
        /// Returns the number of messages that the topic keeps.
        public long messages() {
            return queues.stream()
                    .mapToLong(each -> each.nextOffset() - each.firstOffset())
                    .sum();
        }

        /// Returns the size of the messages that the topic keeps.
        public long sizeBytes() {
            return queues.stream().mapToLong(QueueState::sizeBytes).sum();
        }
    }

    /// The state of one of a topic's queues.
    ///
    /// @param queue the queue's number, starting at 0
    /// @param firstOffset the offset of the oldest retained message
    /// @param nextOffset the offset that the next published message will get
    public record QueueState(int queue, long firstOffset, long nextOffset, long sizeBytes) {}

    /// The state of a consumer group.
    ///
    /// @param topics the group's subscription to each topic that it has read
    public record GroupState(GroupSettings settings, List<SubscriptionState> topics, long deadLetters) {}

    /// The result of creating a topic or a group.
    ///
    /// @param isNew false if it already existed with the same settings, which can also happen when
    ///     the client retries its own request
    public record Creation(long revision, boolean isNew) {
        static Creation of(MessagingChangeResponse wire) {
            return new Creation(wire.getRevision(), wire.getCreated());
        }
    }

    /// One page of a list.
    ///
    /// @param next the token of the next page; empty on the last page
    public record Page<T>(List<T> all, String next) {}

    private <Q> Answer<Long> change(MethodDescriptor<Q, MessagingChangeResponse> method, Q request) {
        return rpc.idempotent(method, request, MessagingChangeResponse::getRevision);
    }

    /// Creates a topic. Fails with [io.althing.client.error.RefusedException] if the topic already
    /// exists with other settings.
    public Answer<Creation> create(TopicSettings topic) {
        return save(topic, true).map(Creation::of);
    }

    /// Creates a topic, or changes it.
    public Answer<Long> save(TopicSettings topic) {
        return save(topic, false).map(MessagingChangeResponse::getRevision);
    }

    private Answer<MessagingChangeResponse> save(TopicSettings topic, boolean isNew) {
        SaveTopicRequest request = SaveTopicRequest.newBuilder()
                .setTopic(TOPIC_SETTINGS.apply(topic))
                .setOnlyNew(isNew)
                .build();
        return rpc.idempotent(MessagingGrpc.getSaveTopicMethod(), request, response -> response);
    }

    /// Deletes a topic with all its messages.
    public Answer<Long> deleteTopic(String name) {
        var request = DeleteTopicRequest.newBuilder().setTopic(name);
        return change(MessagingGrpc.getDeleteTopicMethod(), request.build());
    }

    /// Returns one page of the topics.
    ///
    /// @param page [Page#next()] of the previous page; empty for the first page
    public Answer<Page<TopicState>> topics(String page) {
        ListTopicsRequest request = ListTopicsRequest.newBuilder().setPage(page).build();
        return rpc.read(
                MessagingGrpc.getListTopicsMethod(),
                request,
                found -> new Page<>(TOPIC.applyAll(found.getTopicsList()), found.getNextPage()));
    }

    public Answer<TopicState> topic(String name) {
        ListTopicsRequest request =
                ListTopicsRequest.newBuilder().setTopic(name).build();
        return rpc.read(MessagingGrpc.getListTopicsMethod(), request, found -> TOPIC.apply(found.getTopics(0)));
    }

    /// Returns one page of the stored messages that have an id. A page can be empty although more
    /// pages follow.
    ///
    /// @param page [Page#next()] of the previous page; empty for the first page
    public Answer<Page<ReceivedMessage>> findById(String topic, String id, String page) {
        return find(FindMessagesRequest.newBuilder()
                .setTopic(topic)
                .setId(id)
                .setPage(page)
                .build());
    }

    /// Returns one page of the stored messages that have a key, with the newest message first.
    ///
    /// @param page [Page#next()] of the previous page; empty for the first page
    public Answer<Page<ReceivedMessage>> findByKey(String topic, String key, String page) {
        return find(FindMessagesRequest.newBuilder()
                .setTopic(topic)
                .setKey(key)
                .setPage(page)
                .build());
    }

    /// Returns what each consumer group has done with a message that was fetched or found.
    public Answer<List<GroupProgress>> trace(ReceivedMessage message) {
        var request = TraceMessageRequest.newBuilder().setTopic(message.topic());
        request.getPositionBuilder().setQueue(message.queue()).setOffset(message.offset());
        return rpc.read(
                MessagingGrpc.getTraceMethod(),
                request.build(),
                found -> found.getGroupsList().stream().map(GroupProgress::of).toList());
    }

    private Answer<Page<ReceivedMessage>> find(FindMessagesRequest request) {
        return rpc.read(
                MessagingGrpc.getFindMethod(),
                request,
                found -> new Page<>(
                        found.getMessagesList().stream()
                                .map(wire -> new ReceivedMessage(request.getTopic(), "", wire))
                                .toList(),
                        found.getNextPage()));
    }

    /// Creates a consumer group. Fails with [io.althing.client.error.RefusedException] if the group
    /// already exists with other settings.
    public Answer<Creation> create(GroupSettings group) {
        return save(group, true).map(Creation::of);
    }

    /// Creates a group, or changes it.
    public Answer<Long> save(GroupSettings group) {
        return save(group, false).map(MessagingChangeResponse::getRevision);
    }

    private Answer<MessagingChangeResponse> save(GroupSettings group, boolean isNew) {
        SaveGroupRequest request = SaveGroupRequest.newBuilder()
                .setGroup(GROUP_SETTINGS.apply(group))
                .setOnlyNew(isNew)
                .build();
        return rpc.idempotent(MessagingGrpc.getSaveGroupMethod(), request, response -> response);
    }

    /// Deletes a group. Its dead letters stay.
    public Answer<Long> deleteGroup(String name) {
        var request = DeleteGroupRequest.newBuilder().setGroup(name);
        return change(MessagingGrpc.getDeleteGroupMethod(), request.build());
    }

    /// Returns one page of the consumer groups.
    ///
    /// @param page [Page#next()] of the previous page; empty for the first page
    public Answer<Page<GroupState>> groups(String page) {
        ListGroupsRequest request = ListGroupsRequest.newBuilder().setPage(page).build();
        return rpc.read(
                MessagingGrpc.getListGroupsMethod(),
                request,
                found -> new Page<>(GROUP.applyAll(found.getGroupsList()), found.getNextPage()));
    }

    public Answer<GroupState> group(String name) {
        ListGroupsRequest request =
                ListGroupsRequest.newBuilder().setGroup(name).build();
        return rpc.read(MessagingGrpc.getListGroupsMethod(), request, found -> GROUP.apply(found.getGroups(0)));
    }

    /// Moves a group's position in a topic to the first message that is not older than `time`. The
    /// cluster forgets what it has delivered to the group's consumers.
    ///
    /// @param time null to skip all existing messages; [Instant#EPOCH] to read all retained
    ///     messages
    public Answer<Long> seek(String topic, String group, @Nullable Instant time) {
        SeekRequest request = SeekRequest.newBuilder()
                .setTopic(topic)
                .setGroup(group)
                .setTimeMillis(time == null ? -1 : Math.max(0, time.toEpochMilli()))
                .build();
        return change(MessagingGrpc.getSeekMethod(), request);
    }

    /// Moves a group's position in a topic to the given offsets, and completes with the revision.
    /// Fails if the group does not exist.
    ///
    /// @param offsets the offsets for queue 0, queue 1 and so on; at least one. An offset beyond
    ///     the end of its queue means the end.
    public Answer<Long> seekOffsets(String topic, String group, List<Long> offsets) {
        SeekRequest.Builder request = SeekRequest.newBuilder().setTopic(topic).setGroup(group);
        for (int queue = 0; queue < offsets.size(); queue++) {
            request.addOffsetsBuilder().setQueue(queue).setOffset(offsets.get(queue));
        }
        return change(MessagingGrpc.getSeekMethod(), request.build());
    }

    /// Redelivers a group's dead letters, which are the messages that used up all their delivery
    /// attempts.
    ///
    /// @param topic the topic to which the messages were originally sent
    /// @return the number of replayed messages
    public Answer<Integer> replayDeadLetters(String topic, String group) {
        return replay(topic, group, 0, 0);
    }

    /// Redelivers 1 to 100 dead letters, and completes with the number of those that exist.
    ///
    /// @param offsets the offsets in the topic `GROUP.dead-letters`
    public Answer<Integer> replayDeadLetters(String topic, String group, List<Long> offsets) {
        var request = ReplaySelectedRequest.newBuilder()
                .setTopic(topic)
                .setGroup(group)
                .addAllOffsets(offsets);
        return count(MessagingGrpc.getReplaySelectedMethod(), request.build());
    }

    /// Deletes 1 to 100 dead letters, and completes with the number of those that existed.
    public Answer<Integer> discardDeadLetters(String group, List<Long> offsets) {
        var request = DiscardDeadLettersRequest.newBuilder().setGroup(group).addAllOffsets(offsets);
        return count(MessagingGrpc.getDiscardDeadLettersMethod(), request.build());
    }

    /// Deletes the 100 oldest dead letters before an offset. Repeat the call until it completes with 0.
    public Answer<Integer> discardDeadLettersBefore(String group, long offset) {
        var request = DiscardDeadLettersRequest.newBuilder().setGroup(group).setBeforeOffset(offset);
        return count(MessagingGrpc.getDiscardDeadLettersMethod(), request.build());
    }

    private <Q> Answer<Integer> count(MethodDescriptor<Q, DeadLettersResponse> method, Q request) {
        return rpc.write(method, request, DeadLettersResponse::getCount);
    }

    private Answer<Integer> replay(String topic, String group, long from, int before) {
        ReplayDeadLettersRequest request = ReplayDeadLettersRequest.newBuilder()
                .setTopic(topic)
                .setGroup(group)
                .setFromOffset(from)
                .build();
        Answer<ReplayDeadLettersResponse> response =
                rpc.idempotent(MessagingGrpc.getReplayDeadLettersMethod(), request, found -> found);
        return response.then(found -> {
            int count = before + found.getCount();
            return found.getNextOffset() < 0
                    ? response.map(last -> count)
                    : replay(topic, group, found.getNextOffset(), count);
        });
    }
}
