package io.althing.node.request;

import io.althing.store.data.Limit;

/// The limits that the rules of [WritePolicy] use, in the order of those rules.
final class WriteThresholds {
    @Limit(
            of = "writes that wait at a member, each counted with 1 KiB more; at most a tenth of the heap",
            per = Limit.Per.CLUSTER,
            shared = true,
            unit = Limit.Unit.BYTES,
            beyond = "try later: from 3/4 of it for one connection, from 7/8 for one user")
    static final long WAITING_BYTES_MAX = 128L << 20;

    @Limit(
            of = "size of a command that has the priority of locks and sessions",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "it has the priority of ordinary writes")
    static final int LIVENESS_BYTES_MAX = 2 << 10;

    @Limit(
            of = "size of a command that has the priority of ordinary writes",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "it has the priority of messages")
    static final int ORDINARY_BYTES_MAX = 8 << 10;

    /// A request whose commands together are larger than this counts as a bulk write, which has the
    /// lowest priority.
    static final int ORDINARY_REQUEST_BYTES_MAX = 128 << 10;

    /// Ordinary commands are held while the open batches have at least this many commands.
    static final int BUSY_COMMANDS_MIN = 4;

    /// This many commands are sent without waiting, because more would hardly lower the cost of
    /// each.
    static final int HELD_COMMANDS_MAX = 128;

    /// While several users write, a user with more outstanding commands than this is demoted to the
    /// bulk class, the low priority of messages and large values. Only the leader can share the log
    /// fairly among the users of all members, and it does so only for bulk writes. A user who
    /// writes alone is not demoted, and is faster with large batches.
    @Limit(
            of = "outstanding writes of a user at a member, while other users write too",
            per = Limit.Per.OWNER,
            beyond = "they have the priority of messages")
    static final int USER_COMMANDS_MAX = 32;

    @Limit(
            of = "outstanding requests of a user for locks, leases and sessions at a member, while others write",
            per = Limit.Per.OWNER,
            beyond = "they have the priority of messages")
    static final int USER_LIVENESS_COMMANDS_MAX = 256;

    @Limit(
            of = "steps of a write after which the next write of its connection counts as expensive",
            per = Limit.Per.CONNECTION,
            beyond = "that write has the priority of messages, and each step counts as a byte")
    static final long CHEAP_STEPS_MAX = 250_000;

    /// The least cost of a request of a restrained user, so that only a few share a batch.
    static final long RESTRAINED_COST = 16 << 10;

    /// The maximum number of batches that are created but not yet applied, not counting batches of
    /// messages and large values. Further commands wait, so the slower the log is, the larger the
    /// batches become.
    static final int BATCHES_MAX = 4;

    static final int BATCH_BYTES_MAX = 256 << 10;
    static final int BATCH_COMMANDS_MAX = 2048;

    /// The number of additional batches that only the most urgent commands (`LIVENESS`)
    /// may use. These batches are small, so a flood of lock requests gains little from them.
    static final int LIVENESS_BATCHES_MAX = 2;

    static final long LIVENESS_BATCH_COST_MAX = 128 << 10;

    /// The limit for the cost of one user's unapplied batches of bulk writes (messages and large
    /// values). It is more than the leader admits at once, so that the leader always has the user's
    /// next batch ready.
    static final long USER_BULK_COST_MAX = 1 << 20;

    /// The maximum number of unapplied batches of bulk writes (messages and large values), for all
    /// users together.
    static final int BULK_BATCHES_MAX = 64;

    static final long BULK_COST_MAX = 16 << 20;

    /// The limit for the bulk writes in progress. The batch that reaches the limit may exceed it.
    @Limit(
            of = "messages and large values in the log that are not applied yet, each counted with 2 KiB more",
            per = Limit.Per.CLUSTER,
            shared = true,
            unit = Limit.Unit.BYTES,
            beyond = "further ones wait for their turn; from half of it while several users write")
    static final long IN_FLIGHT_COST_MAX = 384 << 10;

    private WriteThresholds() {}
}
