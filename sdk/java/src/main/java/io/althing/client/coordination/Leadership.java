package io.althing.client.coordination;

import io.althing.client.kv.Bytes;
import io.althing.client.rpc.Answer;

/// Leadership in an election, until it is resigned or lost.
///
/// @param grant with its fencing token and its loss listeners
public record Leadership(Grant grant, String election) implements AutoCloseable {
    /// Publishes a new value to clients that observe the election.
    public Answer<Long> proclaim(Bytes value) {
        return grant.proclaim(election, value);
    }

    /// Resigns, so that the next candidate leads.
    public Answer<Boolean> resign() {
        return grant.release();
    }

    /// Resigns, and waits a short time for the response.
    @Override
    public void close() {
        grant.close();
    }
}
