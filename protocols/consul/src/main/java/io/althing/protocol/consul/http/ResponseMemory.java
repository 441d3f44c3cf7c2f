package io.althing.protocol.consul.http;

import io.althing.platform.endpoint.ResponseBodies;
import io.althing.platform.grpc.ResponseBudget;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.MemoryBudget;
import io.netty.buffer.ByteBuf;

/// The memory of responses until they are sent. Any thread.
public final class ResponseMemory {
    private final ResponseBudget budget;
    private final ResponseBodies bodies;

    public ResponseMemory(ResponseBudget budget) {
        this.budget = budget;
        this.bodies = new ResponseBodies(budget);
    }

    /// For a response of another cluster, while it arrives.
    CountedBody received() {
        return new CountedBody(budget.open());
    }

    /// Returns the body for one client, which has to release it.
    ///
    /// @throws MemoryBudget.Refused if clients have not received too many large responses yet
    ByteBuf body(ApiResponse response) {
        return bodies.of(response.body());
    }

    /// The error for a client whose response was refused.
    static ApiException error(MemoryBudget.Refused refusal) {
        return refusal.failure() == Failure.RESPONSE_TOO_LARGE
                ? new ApiException(413, "the response is too large: read a part of it, such as a longer prefix")
                : new ApiException(503, "too many large responses are being sent: try again later");
    }
}
