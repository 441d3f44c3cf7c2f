package io.althing.client.coordination;

import io.althing.client.kv.Bytes;
import io.althing.client.rpc.Answer;

/// The leadership of an election, which lasts until the leader resigns or loses its grant.
///
/// @param grant the grant, which provides the fencing token and notifies listeners of a loss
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
