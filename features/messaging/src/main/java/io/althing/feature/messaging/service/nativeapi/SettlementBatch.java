package io.althing.feature.messaging.service.nativeapi;

import io.althing.api.v1.Settlement;
import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingOperation.Take;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.model.FailureReport;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.platform.error.RequestException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Merges the settlements of one consumer into one request, with as few operations as possible.
/// Each operation rewrites the deliveries that it names, and a delivery has up to 1,000 messages.
/// One operation for each message would therefore take quadratic time.
///
/// Not thread-safe.
final class SettlementBatch {
    /// A batch is full when its errors and consumers have this many characters.
    private static final int FULL_TEXT_LENGTH = 64 << 10;

    private record Kind(Settlement.Outcome outcome, long delayMillis) {}

    private final MessagingAccess access;
    private final String topic;
    private final String group;
    private final Map<Kind, List<Handle>> handlesByKind = new LinkedHashMap<>();
    private final Map<Kind, List<FailureReport>> reportsByKind = new LinkedHashMap<>();
    private int count;
    private int textLength;

    SettlementBatch(MessagingAccess access, String topic, String group) {
        this.access = access;
        this.topic = topic;
        this.group = group;
    }

    boolean isEmpty() {
        return handlesByKind.isEmpty();
    }

    /// Returns whether the request stays within its limits if this settlement is added.
    boolean fits(Settlement settlement) {
        return count + settlement.getHandlesCount() <= Take.MESSAGES_MAX
                && textLength < FULL_TEXT_LENGTH
                && handlesByKind.size() < MessagingRequest.OPERATIONS_MAX;
    }

    /// Adds a settlement. If this method throws, the batch is unchanged.
    ///
    /// @throws IllegalArgumentException if the settlement is not valid
    /// @throws RequestException if the settlement has no outcome
    void add(Settlement settlement) {
        var kind = new Kind(
                MessagingMessages.outcome(settlement),
                MessagingMessages.delayMillis(settlement, access.hasNativeRules()));
        var handles = settlement.getHandlesList().stream().map(Handle::parse).toList();
        // Validate the outcome and the number of handles before the batch is changed.
        operation(kind, handles).validate();
        var all = handlesByKind.computeIfAbsent(kind, _ -> new ArrayList<>());
        var reports = reportsByKind.computeIfAbsent(kind, _ -> new ArrayList<>());
        count += handles.size();
        for (FailureReport report : access.reports(handles.size(), settlement.getError(), settlement.getConsumer())) {
            if (reports.isEmpty() && !all.isEmpty()) {
                // The feature level has just risen, so the earlier handles have no report.
                reports.add(FailureReport.of(all.size(), "", ""));
            }
            reports.add(report);
            textLength += report.error().length() + report.consumer().length();
        }
        all.addAll(handles);
    }

    /// Returns the operations of the request, and empties the batch.
    MessagingOperation[] drain() {
        var operations = handlesByKind.entrySet().stream()
                .map(each -> operation(each.getKey(), each.getValue()))
                .toArray(MessagingOperation[]::new);
        handlesByKind.clear();
        count = 0;
        reportsByKind.clear();
        textLength = 0;
        return operations;
    }

    private MessagingOperation operation(Kind kind, List<Handle> handles) {
        var reports = reportsByKind.getOrDefault(kind, List.of());
        return MessagingMessages.settle(topic, group, kind.outcome(), kind.delayMillis(), handles, reports);
    }
}
