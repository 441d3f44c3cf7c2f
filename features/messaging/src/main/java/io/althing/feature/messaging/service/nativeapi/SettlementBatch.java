package io.althing.feature.messaging.service.nativeapi;

import io.althing.api.v1.Settlement;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.platform.error.RequestException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Joins the settlements of one consumer into one request. Each operation rewrites the deliveries that it
/// names, and a delivery has up to 1,000 messages: an operation for each message would cost the square of that.
///
/// Not thread-safe.
final class SettlementBatch {
    private record Kind(Settlement.Outcome outcome, long delayMillis) {}

    private final String topic;
    private final String group;
    private final Map<Kind, List<Handle>> handlesByKind = new LinkedHashMap<>();
    private int count;

    SettlementBatch(String topic, String group) {
        this.topic = topic;
        this.group = group;
    }

    boolean isEmpty() {
        return handlesByKind.isEmpty();
    }

    /// Whether the request stays within its limits with this settlement.
    boolean fits(Settlement settlement) {
        return count + settlement.getHandlesCount() <= Take.MESSAGES_MAX
                && handlesByKind.size() < MessagingRequest.OPERATIONS_MAX;
    }

    /// @throws IllegalArgumentException if the settlement is invalid; the batch is unchanged then
    /// @throws RequestException likewise, if it has no outcome
    void add(Settlement settlement) {
        var kind = new Kind(MessagingMessages.outcome(settlement), settlement.getDelayMillis());
        var handles = settlement.getHandlesList().stream().map(Handle::parse).toList();
        // Checks the outcome and the number of handles.
        operation(kind, handles).validate();
        handlesByKind.computeIfAbsent(kind, _ -> new ArrayList<>()).addAll(handles);
        count += handles.size();
    }

    /// Returns the operations of the request, and empties the batch.
    MessagingOperation[] drain() {
        var operations = handlesByKind.entrySet().stream()
                .map(each -> operation(each.getKey(), each.getValue()))
                .toArray(MessagingOperation[]::new);
        handlesByKind.clear();
        count = 0;
        return operations;
    }

    private MessagingOperation operation(Kind kind, List<Handle> handles) {
        return MessagingMessages.settle(topic, group, kind.outcome(), kind.delayMillis(), handles);
    }
}
