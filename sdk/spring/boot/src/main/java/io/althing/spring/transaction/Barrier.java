package io.althing.spring.transaction;

import io.althing.client.transaction.Call;
import io.althing.client.transaction.Reply;

/// Makes the work of a call happen once.
public interface Barrier {
    /// The work of a participant.
    @FunctionalInterface
    interface Work {
        Reply run() throws Exception;
    }

    Reply run(Call call, Work work) throws Exception;
}
