package io.althing.feature.transactions.service.nativeapi;

import io.althing.feature.messaging.service.MessagingAccess;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.model.TopicType;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.platform.error.ErrorKind;
import io.althing.store.auth.Caller;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// Rejects a branch whose target topic does not accept its type of message. A stored branch cannot
/// be corrected, so its call would be retried forever. A missing or full topic is not rejected,
/// because the call succeeds once an operator has fixed that.
record TopicTargets(MessagingAccess access) {
    /// Checks the branches. The future fails with `INVALID_ARGUMENT` if a topic does not accept a
    /// branch's message. Reads nothing if no branch goes to a topic.
    CompletableFuture<?> check(Caller caller, List<BranchSpec> branches) {
        List<BranchCall> calls = branches.stream()
                .map(BranchSpec::forward)
                .filter(Objects::nonNull)
                .filter(call -> call.target().startsWith(BranchCall.TOPIC))
                .toList();
        if (calls.isEmpty()) {
            return CompletableFuture.completedFuture(calls);
        }
        return access.read(caller, reader -> {
            calls.forEach(call -> check(caller, reader, call));
            return calls;
        });
    }

    private void check(Caller caller, MessagingReader reader, BranchCall call) {
        String name = call.target().substring(BranchCall.TOPIC.length());
        var topic = reader.topic(name);
        boolean hasKey = !call.orderKey().isEmpty();
        // Reveal nothing about the topic to a caller without permission. Its write is refused later anyway.
        if (topic != null
                && access.mayWrite(caller, name)
                && !topic.accepts(hasKey ? TopicType.ORDERED : TopicType.NORMAL)) {
            throw ErrorKind.INVALID_ARGUMENT.because(
                    "the topic " + name + " does not accept this message " + (hasKey ? "with" : "without")
                            + " an order key: change the key or the target; ctl topic list shows its type");
        }
    }
}
