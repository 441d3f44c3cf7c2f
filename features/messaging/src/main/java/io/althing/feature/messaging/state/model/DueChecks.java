package io.althing.feature.messaging.state.model;

import io.althing.store.data.Bytes;
import java.util.List;

/// A page of prepared messages whose senders have to be asked.
///
/// @param next where the next page begins; empty after the last one
public record DueChecks(List<PreparedMessage> messages, Bytes next) {
    public DueChecks {
        messages = List.copyOf(messages);
    }
}
