package io.althing.feature.messaging.service.nativeapi;

import io.althing.api.v1.GroupProgress;
import io.althing.api.v1.MessageState;
import io.althing.api.v1.TraceMessageRequest;
import io.althing.api.v1.TraceMessageResponse;
import io.althing.feature.messaging.state.MessageSearch;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.OffsetReader;
import io.althing.feature.messaging.state.entry.FailedMessage;
import io.althing.feature.messaging.state.entry.MessagingTables.MessageKey;
import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.feature.messaging.state.model.ConsumerGroup;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.MessageQuery;
import io.althing.feature.messaging.state.model.Position;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.platform.state.Refusal;
import io.althing.store.data.Limit;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds out what each consumer group has done with one message. The cluster stores nothing about a
/// success, so a message counts as consumed if the group has passed it without a failure.
public final class MessageTrace {
    @Limit(
            of = "unacknowledged messages that the trace of a message examines",
            per = Limit.Per.REQUEST,
            beyond = "the state is unknown")
    private static final int EXAMINED_MAX = 100_000;

    private final MessagingReader reader;
    private final String topic;
    private final StoredMessage stored;
    private int examined;

    private MessageTrace(MessagingReader reader, String topic, StoredMessage stored) {
        this.reader = reader;
        this.topic = topic;
        this.stored = stored;
    }

    /// Describes the visible groups, and refuses the request if the message does not exist.
    public static TraceMessageResponse of(
            MessagingReader reader, TraceMessageRequest request, Predicate<String> isVisible) {
        String topic = request.getTopic();
        var position = new Position(
                request.getPosition().getQueue(), request.getPosition().getOffset());
        reader.requireQueue(topic, position.queue());
        var stored = reader.message(topic, "", position);
        if (stored == null) {
            throw Refusal.Kind.NOT_FOUND.because("the topic " + topic + " stores no message at this position");
        }
        var trace = new MessageTrace(reader, topic, stored);
        var response = TraceMessageResponse.newBuilder();
        reader.groupsOf(topic).stream().filter(isVisible).forEach(group -> response.addGroups(trace.progress(group)));
        return response.build();
    }

    private GroupProgress.Builder progress(String group) {
        var failed = reader.failed(FailedMessage.Key.of(topic, group, stored.position()));
        var progress = GroupProgress.newBuilder().setGroup(group).setState(state(group, failed));
        if (failed != null && failed.counterpart() instanceof MessageKey copy) {
            // A dead letter that was replayed may have a newer error.
            failed = Objects.requireNonNullElse(
                    reader.failed(FailedMessage.Key.ofDeadLetter(group, copy.offset())), failed);
        }
        return failed == null ? progress : progress.setFailure(MessagingMessages.FAILURE.apply(failed.failure()));
    }

    private MessageState state(String group, @Nullable FailedMessage failed) {
        Position position = stored.position();
        if (reader.offsets(topic, group).get(position.queue()) <= position.offset()) {
            return isFiltered(group) ? MessageState.MESSAGE_FILTERED : MessageState.MESSAGE_WAITING;
        }
        if (reader.unsettled(topic, group).anyMatch(each -> ++examined > EXAMINED_MAX || each.equals(position))) {
            return examined > EXAMINED_MAX ? MessageState.MESSAGE_UNKNOWN : MessageState.MESSAGE_UNACKNOWLEDGED;
        }
        if (hasUnlinkedDeadLetter(group)) {
            return MessageState.MESSAGE_DEAD_LETTER;
        }
        if (failed == null) {
            return isFiltered(group) ? MessageState.MESSAGE_FILTERED : MessageState.MESSAGE_CONSUMED;
        }
        return switch (failed.state()) {
            case SENT_BACK -> MessageState.MESSAGE_SENT_BACK;
            case DEAD_LETTER -> MessageState.MESSAGE_DEAD_LETTER;
            // A rejected message loses its retry when an operator moves the group.
            case REJECTED, DISCARDED -> MessageState.MESSAGE_DISCARDED;
        };
    }

    private boolean isFiltered(String group) {
        String filter = new OffsetReader(reader)
                .members(group).values().stream()
                        .map(member -> member.filters().get(topic))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(Objects.requireNonNull(reader.state(topic, group))
                                .filter());
        return !MessageFilter.parse(filter).test(stored.message());
    }

    /// Searches by id for a dead letter that does not name its original: one from feature level 1, or
    /// one that a classic consumer has sent as a copy.
    private boolean hasUnlinkedDeadLetter(String group) {
        String deadLetters = ConsumerGroup.deadLetters(group);
        if (stored.message().id().isEmpty() || reader.topic(deadLetters) == null) {
            return false;
        }
        var query = new MessageQuery(deadLetters, true, stored.message().id(), 0, Long.MAX_VALUE);
        return MessageSearch.find(reader, query, "", Integer.MAX_VALUE).messages().stream()
                .filter(each -> topic.equals(each.message().properties().get(Message.ORIGINAL_TOPIC)))
                .map(each -> reader.failed(
                        FailedMessage.Key.ofDeadLetter(group, each.position().offset())))
                .anyMatch(row -> row == null || row.counterpart() == null);
    }
}
