package io.althing.client.messaging;

import io.althing.api.v1.ConsumeRequest;
import io.althing.api.v1.Settlement;
import java.util.LinkedHashMap;
import java.util.Map;

/// Collects what a consumer will send in its next request: the outcomes of messages (settlements),
/// and permission to send more messages (credit). Not thread-safe.
final class UnsentChanges {
    /// The maximum number of message handles that the cluster accepts in one settlement.
    private static final int HANDLES_MAX = 1_000;

    /// Each different error needs its own settlement. This number keeps a request small.
    private static final int SETTLEMENTS_MAX = 50;

    /// The keys are the settlements without their handles.
    private final Map<Settlement, Settlement.Builder> settlements = new LinkedHashMap<>();

    private int handles;
    private long messages;
    private long bytes;

    void settle(String handle, Settlement outcome) {
        settlements.computeIfAbsent(outcome, Settlement::toBuilder).addHandles(handle);
        handles++;
    }

    void addCredit(long moreMessages, long moreBytes) {
        messages += moreMessages;
        bytes += moreBytes;
    }

    boolean isEmpty() {
        return handles == 0 && messages == 0 && bytes == 0;
    }

    boolean isFull() {
        return handles >= HANDLES_MAX || settlements.size() >= SETTLEMENTS_MAX;
    }

    /// Returns whether at least a quarter of the consumer's credit is still unsent, which would
    /// soon slow down delivery.
    boolean isUrgent(long windowMessages, long windowBytes) {
        return 4 * messages >= windowMessages || 4 * bytes >= windowBytes;
    }

    ConsumeRequest toRequest() {
        ConsumeRequest.Builder request = ConsumeRequest.newBuilder()
                .setMoreMessages((int) Math.min(Integer.MAX_VALUE, messages))
                .setMoreBytes(bytes);
        for (Settlement.Builder each : settlements.values()) {
            request.addSettle(each.getDelayMillis() > 0 ? each : each.setDelayMillis(MessageStream.DELAY_OF_GROUP));
        }
        return request.build();
    }
}
