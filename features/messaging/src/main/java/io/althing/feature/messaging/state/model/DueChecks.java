package io.althing.feature.messaging.state.model;

import java.util.List;

/// A page of prepared messages whose senders have to be asked.
///
/// @param nextToken names the next page; empty after the last one
public record DueChecks(List<PreparedMessage> messages, String nextToken) {
    public DueChecks {
        messages = List.copyOf(messages);
    }
}
