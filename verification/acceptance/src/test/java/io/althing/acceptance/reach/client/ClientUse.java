package io.althing.acceptance.reach.client;

/// Uses one real client as an application does. The client is created by the first call that gets
/// that far, and is kept for all later calls.
public interface ClientUse {
    /// Writes a value, reads it back, and connects to each address that the members advertise. The
    /// probe repeats a call that has failed.
    ///
    /// @param value differs in each round
    void run(Target target, String value) throws Exception;
}
