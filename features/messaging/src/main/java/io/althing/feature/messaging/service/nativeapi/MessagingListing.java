package io.althing.feature.messaging.service.nativeapi;

import io.althing.api.v1.FindMessagesRequest;
import io.althing.api.v1.FindMessagesResponse;
import io.althing.api.v1.GroupDescription;
import io.althing.api.v1.ListGroupsRequest;
import io.althing.api.v1.ListGroupsResponse;
import io.althing.api.v1.ListScheduledRequest;
import io.althing.api.v1.ListScheduledResponse;
import io.althing.api.v1.ListTopicsRequest;
import io.althing.api.v1.ListTopicsResponse;
import io.althing.api.v1.QueueDescription;
import io.althing.api.v1.SubscriptionDescription;
import io.althing.api.v1.TopicDescription;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessageSearch;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.MessageQuery;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.feature.messaging.state.model.MessagingRefusal;
import io.althing.feature.messaging.state.model.QueueState;
import io.althing.feature.messaging.state.model.Topic;
import io.althing.platform.grpc.PageLimit;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.state.Page;
import io.althing.store.auth.Caller;
import java.util.List;
import java.util.Objects;

/// Lists the topics, groups and messages in one view of the state, and omits those that the caller may not
/// read.
record MessagingListing(MessagingAccess access, MessagingReader reader, Caller caller) {
    private static final int LIMIT = 100;
    private static final int LIMIT_MAX = 1_000;

    /// A page of delayed messages ends with the message that exceeds this size.
    private static final int PAGE_BYTES_MAX = 1 << 20;

    private static int limit(int requested) {
        return requested <= 0 ? LIMIT : Math.min(requested, LIMIT_MAX);
    }

    ListTopicsResponse topics(ListTopicsRequest request) {
        var response =
                ListTopicsResponse.newBuilder().setRevision(reader.revision()).setScheduledMessages(reader.scheduled());
        if (!request.getTopic().isEmpty()) {
            return response.addTopics(describe(reader.requireTopic(request.getTopic())))
                    .build();
        }
        var page = reader.topics(
                request.getPage(),
                limit(request.getLimit()),
                topic -> access.may(caller, MessagingAccess.toRead(topic)));
        page.rows().forEach(each -> response.addTopics(describe(each.value().topic())));
        return response.setNextPage(page.token()).build();
    }

    private TopicDescription describe(Topic topic) {
        var description = TopicDescription.newBuilder()
                .setTopic(MessagingMessages.wire(topic))
                .setCreateRevision(reader.createRevision(topic.name()));
        for (QueueState queue : reader.queues(topic)) {
            description.addQueues(QueueDescription.newBuilder()
                    .setQueue(queue.queue())
                    .setFirstOffset(queue.firstOffset())
                    .setNextOffset(queue.nextOffset())
                    .setSizeBytes(queue.sizeBytes()));
        }
        return description
                .addAllGroups(reader.groupsOf(topic.name()).stream()
                        .filter(this::mayUse)
                        .map(group -> describe(topic.name(), group))
                        .toList())
                .build();
    }

    private SubscriptionDescription describe(String topic, String group) {
        var state = Objects.requireNonNull(reader.state(topic, group));
        return SubscriptionDescription.newBuilder()
                .setTopic(topic)
                .setGroup(group)
                .setWaiting(state.waiting())
                .setDelivered(state.delivered())
                .setRetries(state.retries())
                .setBlocked(state.blocked())
                .setConsumers(state.consumers())
                .setFilter(state.filter())
                .addAllOffsets(reader.offsets(topic, group))
                .build();
    }

    static FindMessagesResponse found(MessagingReader reader, FindMessagesRequest request, MessageQuery query) {
        var found = MessageSearch.find(reader, query, request.getPage(), PageLimit.of(request.getLimit()));
        return FindMessagesResponse.newBuilder()
                .addAllMessages(MessagingMessages.wire(reader, request.getTopic(), found.messages()))
                .setNextPage(found.token())
                .build();
    }

    ListScheduledResponse scheduled(ListScheduledRequest request) {
        var delayed = MessageSearch.delayed(reader, request.getTopic());
        var page = delayed.page(request.getPage(), limit(request.getLimit()));
        var response = ListScheduledResponse.newBuilder().setNextPage(page.token());
        long bytes = 0;
        for (var row : page.rows()) {
            response.addMessagesBuilder()
                    .setMessage(MessagingMessages.wire(row.value().message()))
                    .setDueMillis(delayed.dueDateOf(row))
                    .getCancelBuilder()
                    .setDeliverAtMillis(row.key().dueMillis())
                    .setScheduled(row.key().number());
            bytes += row.value().message().sizeBytes();
            if (bytes > PAGE_BYTES_MAX) {
                return response.setNextPage(Page.tokenAfter(row)).build();
            }
        }
        return response.build();
    }

    ListGroupsResponse groups(ListGroupsRequest request) {
        var response = ListGroupsResponse.newBuilder().setRevision(reader.revision());
        if (!request.getGroup().isEmpty()) {
            var group = reader.group(request.getGroup());
            if (group == null || !mayRead(group.name())) {
                throw MessagingRefusal.noSuchGroup(request.getGroup());
            }
            return response.addGroups(describe(group)).build();
        }
        var page = reader.groups(request.getPage(), limit(request.getLimit()), this::mayRead);
        page.rows().forEach(each -> response.addGroups(describe(each.value())));
        return response.setNextPage(page.token()).build();
    }

    private boolean mayRead(String group) {
        return access.may(caller, ReadPermission.of(MessagingNames.permissionOfGroup(group)));
    }

    /// Returns whether the caller may read or write a group. Write permission is enough, because a
    /// consumer has only that.
    boolean mayUse(String group) {
        return mayRead(group) || access.may(caller, ReadPermission.toWrite(MessagingNames.permissionOfGroup(group)));
    }

    private GroupDescription describe(ConsumerGroup group) {
        List<SubscriptionDescription> topics = reader.topicsOf(group.name()).stream()
                .filter(topic -> access.may(caller, MessagingAccess.toRead(topic)))
                .map(topic -> describe(topic, group.name()))
                .toList();
        return GroupDescription.newBuilder()
                .setGroup(MessagingMessages.wire(group))
                .addAllTopics(topics)
                .setDeadLetters(reader.deadLetters(group.name()))
                .build();
    }
}
