package io.althing.node.commit;

import io.althing.node.environment.Cancellable;
import io.althing.node.environment.MonotonicClock;
import io.althing.node.environment.SerialScheduler;
import io.althing.node.request.CommandBatch;
import io.althing.raft.RaftMessage;
import io.althing.raft.log.EntryKind;
import io.althing.raft.log.LogEntry;
import io.althing.raft.membership.MemberId;
import io.althing.store.command.Command;
import io.althing.store.command.CommandCodec;
import io.althing.store.command.KeyOperation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Sends Raft's messages, and holds back the leader's notices of commits for the followers that have
/// allowed it with their [CommitDemand]. Used on the core thread only.
///
/// A notice is held only if all its entries write nothing but the keys of etcd's API, and come from
/// other members. So a follower hears at once of the writes of its own clients, and of every change
/// of leases, users, members and features.
///
/// Entries and acknowledgements are never held, so this changes neither durability nor the time of
/// a commit. Raft need not know about it: any message may be late, and a leader may always announce
/// an earlier commit index.
public final class CommitNotices {
    /// The longest time that a notice is held.
    public static final long DELAY_NANOS_MAX = 20_000_000L;

    /// Limits the entries that a follower must apply before it can serve a new request.
    static final int HELD_BYTES_MAX = 4 << 10;

    /// A permission ends unless the follower renews it, in case its withdrawal was lost.
    private static final long PERMISSION_NANOS = 3 * CommitDemand.INTERVAL_NANOS;

    /// Stands for an entry that all followers must apply at once. No member has this id.
    private static final long ALL_MEMBERS = 0;

    /// A follower that has allowed the delay.
    private static final class Follower {
        long allowedUntilNanos;

        /// The last committed entry that this follower must apply at once.
        long awaitedIndex;

        /// The highest commit index that was sent.
        long sentIndex;

        /// The size of the entries that were committed since a higher commit index was last sent.
        long heldBytes;

        RaftMessage.@Nullable Committed held;

        @Nullable
        Cancellable timer;

        void sent(long index) {
            if (index > sentIndex) {
                sentIndex = index;
                heldBytes = 0;
            }
            if (held != null && held.commitIndex() <= index && timer != null) {
                timer.cancel();
                timer = null;
                held = null;
            }
        }
    }

    private final SerialScheduler core;
    private final MonotonicClock clock;
    private final BiConsumer<MemberId, RaftMessage> network;
    private final TreeMap<MemberId, Follower> followers = new TreeMap<>();

    public CommitNotices(SerialScheduler core, MonotonicClock clock, BiConsumer<MemberId, RaftMessage> network) {
        this.core = core;
        this.clock = clock;
        this.network = network;
    }

    /// Records a follower's permission to hold notices. Call this only while this member leads.
    ///
    /// @param commitIndex the current commit index. The entries up to it count as awaited
    public void allow(MemberId from, long commitIndex) {
        Follower follower = followers.computeIfAbsent(from, _ -> new Follower());
        if (follower.awaitedIndex == 0) {
            follower.awaitedIndex = commitIndex;
        }
        follower.allowedUntilNanos = clock.nanoTime() + PERMISSION_NANOS;
    }

    /// Ends a follower's permission, and sends the notice that is held for it.
    public void withdraw(MemberId from) {
        if (followers.remove(from) instanceof Follower follower) {
            release(from, follower);
        }
    }

    /// Ends all permissions, because this member stops or its role has changed.
    public void withdrawAll() {
        List.copyOf(followers.keySet()).forEach(this::withdraw);
    }

    /// Ends the permissions that were not renewed.
    public void expire(long nowNanos) {
        for (var each : List.copyOf(followers.keySet())) {
            if (followers.get(each) instanceof Follower follower && follower.allowedUntilNanos - nowNanos <= 0) {
                withdraw(each);
            }
        }
    }

    /// Notes who awaits these entries. Call this before any message announces their commit.
    public void committed(List<LogEntry> entries) {
        if (followers.isEmpty()) {
            return;
        }
        for (LogEntry entry : entries) {
            long awaitedBy = awaitedBy(entry);
            followers.forEach((id, follower) -> {
                follower.heldBytes += entry.sizeBytes();
                if (awaitedBy == ALL_MEMBERS || awaitedBy == id.value() || follower.heldBytes > HELD_BYTES_MAX) {
                    follower.awaitedIndex = entry.index();
                }
            });
        }
    }

    /// Returns the id of the only member that must apply an entry at once, or [#ALL_MEMBERS].
    private static long awaitedBy(LogEntry entry) {
        if (entry.kind() != EntryKind.COMMAND || entry.sizeBytes() > HELD_BYTES_MAX) {
            return ALL_MEMBERS;
        }
        try {
            CommandBatch batch = CommandBatch.decode(entry.payload());
            for (ByteBuffer encoded : batch.commands()) {
                Command command = CommandCodec.decode(encoded);
                if (command instanceof Command.Audited || !(command.unwrap() instanceof KeyOperation)) {
                    return ALL_MEMBERS;
                }
            }
            return batch.origin();
        } catch (RuntimeException _) {
            // The apply thread reports such a command, and lets an operator skip it.
            return ALL_MEMBERS;
        }
    }

    /// Sends a message of Raft, unless it is a notice that may wait.
    public void send(MemberId to, RaftMessage message) {
        Follower follower = followers.get(to);
        if (follower == null) {
            network.accept(to, message);
        } else if (message instanceof RaftMessage.Committed notice && follower.awaitedIndex <= follower.sentIndex) {
            follower.held = notice;
            if (follower.timer == null) {
                follower.timer = core.schedule(DELAY_NANOS_MAX, () -> release(to, follower));
            }
        } else if (message instanceof RaftMessage.AppendRequest append
                && follower.held != null
                && append.commitIndex() <= follower.held.commitIndex()) {
            // With the true commit index, each append would wake the follower's apply thread.
            network.accept(
                    to,
                    new RaftMessage.AppendRequest(
                            append.term(), append.previous(), append.entries(), follower.sentIndex, append.round()));
        } else {
            follower.sent(announcedIndex(message));
            network.accept(to, message);
        }
    }

    /// Returns the index up to which a message lets its receiver commit.
    private static long announcedIndex(RaftMessage message) {
        return switch (message) {
            case RaftMessage.Committed notice -> notice.commitIndex();
            case RaftMessage.Heartbeat heartbeat -> heartbeat.commitIndex();
            case RaftMessage.AppendRequest append ->
                Math.min(
                        append.commitIndex(),
                        append.previous().index() + append.entries().size());
            default -> 0;
        };
    }

    private void release(MemberId to, Follower follower) {
        if (follower.held instanceof RaftMessage.Committed notice) {
            follower.sent(notice.commitIndex());
            network.accept(to, notice);
        }
    }
}
