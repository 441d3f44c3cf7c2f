package io.althing.node.request;

import io.althing.store.auth.User;
import io.althing.store.command.Command;
import io.althing.store.data.Limit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/// Keeps one user from occupying the apply thread while other users write. A command cannot be
/// interrupted, so the only way to protect cheap writes is a pause between the expensive ones.
///
/// The work of applying a command is counted in *steps*: see [io.althing.store.data.WorkBudget].
/// Each user has a token bucket of steps that refills at a fixed rate. Every member applies every
/// entry, so each member knows what a user has spent through all members and connections.
/// Thread-safe.
final class StepShares {
    private static final long SECOND_NANOS = 1_000_000_000L;

    @Limit(
            of = "steps per second of one user's expensive writes, while other users write too",
            per = Limit.Per.OWNER,
            beyond = "its writes wait, for at most 1.5 s after the last one")
    static final long STEPS_PER_SECOND = 2_000_000;

    /// The size of the bucket, as the time that it takes to refill.
    private static final long BURST_NANOS = 2 * SECOND_NANOS;

    /// The longest pause. It is well below the time after which a waiting write is rejected.
    private static final long PAUSE_NANOS_MAX = 3 * SECOND_NANOS / 2;

    /// A user is restrained only for this long after the last write of another user.
    private static final long OTHERS_NANOS = SECOND_NANOS;

    /// What a user may do now. A user without a restraint has at least half of its bucket.
    enum Restraint {
        /// The user may have one small batch in progress at each member.
        ONE_AT_A_TIME,
        /// The user's writes wait.
        PAUSED
    }

    private static final class Bucket {
        /// When the bucket will be full again.
        long fullNanos;

        /// Until when another user counts as writing.
        long contestedNanos;
    }

    /// The bucket of each user who has recently spent steps. A bucket is removed when it has refilled.
    /// The map stays small, because only expensive writes add a bucket, and few of them fit into a second.
    private final Map<String, Bucket> buckets = new HashMap<>();

    private volatile boolean isEmpty = true;

    /// Charges the commands of an applied entry to their users.
    ///
    /// @param sharedSteps the steps of each command beyond its small own budget
    /// @param payers returns the name of the bucket for a user; the users of a team share one
    void applied(List<Command> commands, long[] sharedSteps, UnaryOperator<String> payers, long nowNanos) {
        String previous = "";
        for (int i = 0; i < commands.size(); i++) {
            Command command = commands.get(i) instanceof Command.Audited audited ? audited.command() : commands.get(i);
            if (command instanceof Command.Authenticated(var user, var _, var _, var _)
                    && !user.isEmpty()
                    && (sharedSteps[i] > 0 || !isEmpty && !user.equals(previous))) {
                charge(payers.apply(user), sharedSteps[i], nowNanos);
                previous = user;
            }
        }
    }

    private synchronized void charge(String user, long steps, long nowNanos) {
        buckets.forEach((owner, bucket) -> {
            if (!owner.equals(user)) {
                bucket.contestedNanos = nowNanos + OTHERS_NANOS;
            }
        });
        // The members' controllers write as root, and must not wait.
        if (steps == 0 || user.equals(User.ROOT)) {
            return;
        }
        Bucket bucket = buckets.get(user);
        if (bucket == null) {
            bucket = new Bucket();
            bucket.fullNanos = nowNanos;
            bucket.contestedNanos = nowNanos;
            buckets.put(user, bucket);
        }
        long usedNanos = Math.max(0, bucket.fullNanos - nowNanos) + steps * (SECOND_NANOS / STEPS_PER_SECOND);
        bucket.fullNanos = nowNanos + Math.min(usedNanos, BURST_NANOS + PAUSE_NANOS_MAX);
        isEmpty = false;
    }

    /// Returns the users who are restrained now.
    Map<String, Restraint> restraints(long nowNanos) {
        return isEmpty ? Map.of() : compute(nowNanos);
    }

    private synchronized Map<String, Restraint> compute(long nowNanos) {
        buckets.values().removeIf(bucket -> bucket.fullNanos - nowNanos <= 0);
        isEmpty = buckets.isEmpty();
        Map<String, Restraint> restraints = new HashMap<>();
        buckets.forEach((user, bucket) -> {
            long usedNanos = bucket.fullNanos - nowNanos;
            if (bucket.contestedNanos - nowNanos > 0 && usedNanos > BURST_NANOS / 2) {
                restraints.put(user, usedNanos > BURST_NANOS ? Restraint.PAUSED : Restraint.ONE_AT_A_TIME);
            }
        });
        return restraints;
    }
}
