package io.althing.feature.messaging.state.model;

import java.util.List;

/// A page of the prepared messages whose senders are due to be asked for a decision.
///
/// @param nextToken the token for the next page; empty after the last page
public record DueChecks(List<PreparedMessage> messages, String nextToken) {
    public DueChecks {
        messages = List.copyOf(messages);
    }
}
