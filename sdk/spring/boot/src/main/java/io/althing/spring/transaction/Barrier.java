package io.althing.spring.transaction;

import io.althing.client.transaction.Call;
import io.althing.client.transaction.Reply;

/// Runs a participant's work for a call, and guards it against duplicate and late calls.
public interface Barrier {
    /// The work of a participant.
    @FunctionalInterface
    interface Work {
        Reply run() throws Exception;
    }

    Reply run(Call call, Work work) throws Exception;
}
