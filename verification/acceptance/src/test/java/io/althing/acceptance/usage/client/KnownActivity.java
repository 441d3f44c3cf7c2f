package io.althing.acceptance.usage.client;

/// What one real client does while the views are checked. Its watches, subscriptions and locks stay
/// in place until the program ends.
public interface KnownActivity {
    /// How often a client writes its name `data`.
    int WRITES = 2;

    /// How often a client reads its name `data`.
    int READS = 3;

    int HOT_REDIS_READS = 4_310;
    int HOT_ZNODE_READS = 3_770;

    /// Writes and reads one name, follows another, takes a lock, and sends one request that is
    /// refused. A client leaves out what its protocol does not have.
    void play(Player player) throws Exception;

    /// Uses the name `data` once more, because the view of the load covers only the last minutes.
    /// Two clients also read their name `hot` thousands of times.
    void causeLoad() throws Exception;
}
