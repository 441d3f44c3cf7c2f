package io.althing.client.messaging;

import io.althing.api.v1.DeleteGroupRequest;
import io.althing.api.v1.DeleteTopicRequest;
import io.althing.api.v1.GroupDescription;
import io.althing.api.v1.ListGroupsRequest;
import io.althing.api.v1.ListTopicsRequest;
import io.althing.api.v1.MessagingChangeResponse;
import io.althing.api.v1.MessagingGrpc;
import io.althing.api.v1.QueueDescription;
import io.althing.api.v1.ReplayDeadLettersRequest;
import io.althing.api.v1.ReplayDeadLettersResponse;
import io.althing.api.v1.SaveGroupRequest;
import io.althing.api.v1.SaveTopicRequest;
import io.althing.api.v1.SeekRequest;
import io.althing.api.v1.TopicDescription;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import io.grpc.MethodDescriptor;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates, shows and changes topics and consumer groups, for operators and their tools. Programs use
/// [Topic]. Changes return the revision.
public final class MessagingAdmin {
    private final Rpc rpc;

    public MessagingAdmin(Rpc rpc) {
        this.rpc = rpc;
    }

    /// A topic with what it keeps.
    ///
    /// @param groups that have read the topic
    /// @param createRevision changes if the topic is deleted and created again: its offsets begin at 0 then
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

        static TopicState of(TopicDescription wire) {
            return new TopicState(
                    TopicSettings.of(wire.getTopic()),
                    wire.getQueuesList().stream().map(QueueState::of).toList(),
                    wire.getGroupsList().stream().map(SubscriptionState::of).toList(),
                    wire.getCreateRevision());
        }
    }

    /// A queue of a topic.
    ///
    /// @param queue its number, from 0
    /// @param firstOffset of the oldest message that is kept
    /// @param nextOffset of the next message that is sent
    public record QueueState(int queue, long firstOffset, long nextOffset, long sizeBytes) {
        static QueueState of(QueueDescription wire) {
            return new QueueState(wire.getQueue(), wire.getFirstOffset(), wire.getNextOffset(), wire.getSizeBytes());
        }
    }

    /// @param topics that the group has read
    public record GroupState(GroupSettings settings, List<SubscriptionState> topics, long deadLetters) {
        static GroupState of(GroupDescription wire) {
            return new GroupState(
                    GroupSettings.of(wire.getGroup()),
                    wire.getTopicsList().stream().map(SubscriptionState::of).toList(),
                    wire.getDeadLetters());
        }
    }

    /// What a request to create a topic or a group did.
    ///
    /// @param isNew false if it existed with the same settings, also if the client had to repeat its request
    public record Creation(long revision, boolean isNew) {
        static Creation of(MessagingChangeResponse wire) {
            return new Creation(wire.getRevision(), wire.getCreated());
        }
    }

    /// A part of a list.
    ///
    /// @param next continues the list; empty at its end
    public record Page<T>(List<T> all, String next) {}

    private <Q> Answer<Long> change(MethodDescriptor<Q, MessagingChangeResponse> method, Q request) {
        return rpc.ask(method, request, RetryMode.DEDUPLICATED, MessagingChangeResponse::getRevision);
    }

    /// Fails with [io.althing.client.error.RefusedException] if it exists with other settings.
    public Answer<Creation> create(TopicSettings topic) {
        return save(topic, true).map(Creation::of);
    }

    /// Creates a topic, or changes it.
    public Answer<Long> save(TopicSettings topic) {
        return save(topic, false).map(MessagingChangeResponse::getRevision);
    }

    private Answer<MessagingChangeResponse> save(TopicSettings topic, boolean isNew) {
        SaveTopicRequest request = SaveTopicRequest.newBuilder()
                .setTopic(topic.toWire())
                .setOnlyNew(isNew)
                .build();
        return rpc.ask(MessagingGrpc.getSaveTopicMethod(), request, RetryMode.DEDUPLICATED, response -> response);
    }

    /// Deletes a topic with all its messages.
    public Answer<Long> deleteTopic(String name) {
        return change(
                MessagingGrpc.getDeleteTopicMethod(),
                DeleteTopicRequest.newBuilder().setTopic(name).build());
    }

    /// @param page `next` of the last page; empty to begin
    public Answer<Page<TopicState>> topics(String page) {
        ListTopicsRequest request = ListTopicsRequest.newBuilder().setPage(page).build();
        return rpc.ask(
                MessagingGrpc.getListTopicsMethod(),
                request,
                RetryMode.READ,
                found -> new Page<>(
                        found.getTopicsList().stream().map(TopicState::of).toList(), found.getNextPage()));
    }

    public Answer<TopicState> topic(String name) {
        ListTopicsRequest request =
                ListTopicsRequest.newBuilder().setTopic(name).build();
        return rpc.ask(
                MessagingGrpc.getListTopicsMethod(),
                request,
                RetryMode.READ,
                found -> TopicState.of(found.getTopics(0)));
    }

    /// Fails with [io.althing.client.error.RefusedException] if it exists with other settings.
    public Answer<Creation> create(GroupSettings group) {
        return save(group, true).map(Creation::of);
    }

    /// Creates a group, or changes it.
    public Answer<Long> save(GroupSettings group) {
        return save(group, false).map(MessagingChangeResponse::getRevision);
    }

    private Answer<MessagingChangeResponse> save(GroupSettings group, boolean isNew) {
        SaveGroupRequest request = SaveGroupRequest.newBuilder()
                .setGroup(group.toWire())
                .setOnlyNew(isNew)
                .build();
        return rpc.ask(MessagingGrpc.getSaveGroupMethod(), request, RetryMode.DEDUPLICATED, response -> response);
    }

    /// Deletes a group. Its dead letters stay.
    public Answer<Long> deleteGroup(String name) {
        return change(
                MessagingGrpc.getDeleteGroupMethod(),
                DeleteGroupRequest.newBuilder().setGroup(name).build());
    }

    /// @param page `next` of the last page; empty to begin
    public Answer<Page<GroupState>> groups(String page) {
        ListGroupsRequest request = ListGroupsRequest.newBuilder().setPage(page).build();
        return rpc.ask(
                MessagingGrpc.getListGroupsMethod(),
                request,
                RetryMode.READ,
                found -> new Page<>(
                        found.getGroupsList().stream().map(GroupState::of).toList(), found.getNextPage()));
    }

    public Answer<GroupState> group(String name) {
        ListGroupsRequest request =
                ListGroupsRequest.newBuilder().setGroup(name).build();
        return rpc.ask(
                MessagingGrpc.getListGroupsMethod(),
                request,
                RetryMode.READ,
                found -> GroupState.of(found.getGroups(0)));
    }

    /// Lets a group continue at the first message that is not older than this. What was delivered to its
    /// consumers is forgotten.
    ///
    /// @param time null for messages to come; [Instant#EPOCH] for all that are kept
    public Answer<Long> seek(String topic, String group, @Nullable Instant time) {
        SeekRequest request = SeekRequest.newBuilder()
                .setTopic(topic)
                .setGroup(group)
                .setTimeMillis(time == null ? -1 : Math.max(0, time.toEpochMilli()))
                .build();
        return change(MessagingGrpc.getSeekMethod(), request);
    }

    /// Lets a group continue at offsets. Completes with the revision; refused if the group does not exist.
    ///
    /// @param offsets of the queues 0, 1 and so on, at least one; one beyond the end of its queue is the end
    public Answer<Long> seekOffsets(String topic, String group, List<Long> offsets) {
        SeekRequest.Builder request = SeekRequest.newBuilder().setTopic(topic).setGroup(group);
        for (int queue = 0; queue < offsets.size(); queue++) {
            request.addOffsetsBuilder().setQueue(queue).setOffset(offsets.get(queue));
        }
        return change(MessagingGrpc.getSeekMethod(), request.build());
    }

    /// Delivers dead letters to their group again.
    ///
    /// @param topic that they were sent to
    /// @return how many there were
    public Answer<Integer> replayDeadLetters(String topic, String group) {
        return replay(topic, group, 0, 0);
    }

    private Answer<Integer> replay(String topic, String group, long from, int before) {
        ReplayDeadLettersRequest request = ReplayDeadLettersRequest.newBuilder()
                .setTopic(topic)
                .setGroup(group)
                .setFromOffset(from)
                .build();
        Answer<ReplayDeadLettersResponse> response =
                rpc.ask(MessagingGrpc.getReplayDeadLettersMethod(), request, RetryMode.DEDUPLICATED, found -> found);
        return response.then(found -> {
            int count = before + found.getCount();
            return found.getNextOffset() < 0
                    ? response.map(last -> count)
                    : replay(topic, group, found.getNextOffset(), count);
        });
    }
}
