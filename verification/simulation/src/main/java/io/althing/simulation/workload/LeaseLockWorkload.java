package io.althing.simulation.workload;

import io.althing.node.Outcome;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.simulation.script.SimConditions;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.GrantedLease;
import io.althing.store.command.KeyCondition;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Simulates clients that take locks as etcd's clients do. A client acquires a lock by creating its
/// key, attached to a lease that the client keeps alive. The holder then changes the protected
/// resource. Like a real program, it does not check that it still holds the lock.
public final class LeaseLockWorkload {
    private static final int LOCKS = 4;
    private static final long SECOND = 1_000_000_000L;
    private static final long MILLI = 1_000_000L;

    private final SimScheduler scheduler;
    private final RequestRecorder recorder;
    private final SimConditions simConditions;
    private final List<RecordedLease> recordedLeases = new ArrayList<>();

    /// The requested leases whose grant has not yet been seen on any member.
    private final List<RecordedLease> ungranted = new ArrayList<>();
    private final List<ProtectedCounter> protectedCounters = new ArrayList<>();

    public LeaseLockWorkload(SimScheduler simScheduler, RequestRecorder requestRecorder, SimConditions simConditions) {
        this.scheduler = simScheduler;
        this.recorder = requestRecorder;
        this.simConditions = simConditions;
        for (int i = 0; i < LOCKS; i++) {
            protectedCounters.add(new ProtectedCounter());
        }
    }

    /// Records the start time of each requested lease that this member has just applied. This is a
    /// safe lower bound: the leader cannot start to count the TTL before the first member has
    /// applied the grant.
    public void observeGrants(SimMember member) {
        for (Iterator<RecordedLease> each = ungranted.iterator(); each.hasNext(); ) {
            RecordedLease recordedLease = each.next();
            GrantedLease lease = member.member().store().lease(recordedLease.leaseId);
            if (lease != null && lease.ttlSeconds() * SECOND == recordedLease.ttlNanos) {
                recordedLease.renewed(recorder.nowNanos());
                each.remove();
            }
        }
    }

    public List<RecordedLease> sessions() {
        return recordedLeases;
    }

    public List<ProtectedCounter> resources() {
        return protectedCounters;
    }

    public void start() {
        for (int i = 1; i <= simConditions.lockers(); i++) {
            int client = simConditions.clients() + i;
            RandomGenerator random = scheduler.randomness().of("locker", client);
            recorder.after(client, random.nextLong(SECOND), () -> open(client, random, null));
        }
    }

    /// Requests a new lease for the client, and then tries to acquire a lock with it.
    ///
    /// @param before an earlier lease whose id is reused, or null to use a new id
    private void open(int client, RandomGenerator random, @Nullable RecordedLease before) {
        if (recorder.isClosed()) {
            return;
        }
        Optional<SimMember> member = recorder.anyMember(random);
        if (member.isEmpty()) {
            again(client, random);
            return;
        }
        int number = recordedLeases.size() + 1;
        long drawnSeconds = random.nextBoolean() ? 1 : random.nextLong(1, 4);
        // Use a different TTL, so that the two leases with the same id can be told apart.
        long ttlSeconds = before != null && drawnSeconds * SECOND == before.ttlNanos ? drawnSeconds + 1 : drawnSeconds;
        RecordedLease recordedLease = new RecordedLease(
                client,
                before == null ? 1_000L * client + number : before.leaseId,
                ttlSeconds * SECOND,
                Bytes.utf8("lock/" + random.nextInt(LOCKS)),
                "holder " + number);
        recordedLeases.add(recordedLease);
        ungranted.add(recordedLease);
        long sentNanos = recorder.nowNanos();
        recorder.write(
                client,
                member.get(),
                Command.GrantLease.ofSeconds(recordedLease.leaseId, ttlSeconds),
                List.of(),
                recordedCall -> {
                    if (recordedCall.result() instanceof CommandResult.LeaseGranted) {
                        recordedLease.renewed(sentNanos);
                        new Holding(recordedLease, random).acquire(20);
                    } else if (before != null && recordedCall.result() instanceof CommandResult.Failed) {
                        // The old lease with this id still exists. It must expire soon, so retry.
                        recorder.after(client, random.nextLong(100 * MILLI), () -> open(client, random, before));
                    } else {
                        again(client, random);
                    }
                });
    }

    private void again(int client, RandomGenerator random) {
        recorder.after(client, random.nextLong(SECOND), () -> open(client, random, null));
    }

    /// One session of a client: it keeps a lease alive, acquires the lock, updates the resource and
    /// releases the lock.
    private final class Holding {
        private final RecordedLease recordedLease;
        private final RandomGenerator random;
        private final ProtectedCounter protectedCounter;
        private boolean isOver;

        /// The member that the client is connected to. It is replaced when it goes down.
        private @Nullable SimMember endpoint;

        Holding(RecordedLease recordedLease, RandomGenerator random) {
            this.recordedLease = recordedLease;
            this.random = random;
            this.protectedCounter =
                    protectedCounters.get(recordedLease.lock.toString().charAt("lock/".length()) - '0');
            keepAlive();
        }

        private Optional<SimMember> member() {
            SimMember current = endpoint;
            if (current == null || !current.isUp()) {
                current = recorder.anyMember(random).orElse(null);
                endpoint = current;
            }
            return Optional.ofNullable(current);
        }

        private void later(long nanos, Runnable task) {
            recorder.after(recordedLease.client, nanos, () -> {
                if (!isOver) {
                    task.run();
                }
            });
        }

        private void keepAlive() {
            later(recordedLease.ttlNanos / 3, () -> {
                if (recorder.nowNanos() - recordedLease.renewedNanos() > recordedLease.ttlNanos + SECOND
                        && random.nextBoolean()) {
                    // No renewal was confirmed in time, for example because the client was paused, so the client
                    // assumes that its lease has expired.
                    ended();
                    return;
                }
                member().ifPresent(member -> {
                    long sentNanos = recorder.nowNanos();
                    member.attempt(() ->
                            member.member().keepAlive(recordedLease.leaseId, outcome -> renewed(sentNanos, outcome)));
                });
                keepAlive();
            });
        }

        private void renewed(long sentNanos, Outcome<Long> outcome) {
            // A late response may belong to another lease with the same id.
            if (!isOver && outcome instanceof Outcome.Answered<Long>(var seconds)) {
                recorder.say(recordedLease.client, "learns that its lease lasts for " + seconds + " s");
                if (seconds > 0) {
                    recordedLease.renewed(sentNanos);
                } else {
                    missed();
                    recorder.after(recordedLease.client, 0, this::ended);
                }
            }
        }

        private void missed() {
            if (recordedLease.endedNanos() == Long.MAX_VALUE) {
                recordedLease.foundExpired(recorder.nowNanos());
            }
        }

        /// Handles the loss of the lease. Unless the client was releasing it, the client requests a
        /// new lease with the same id, as some programs do.
        private void ended() {
            if (!isOver && recordedLease.endedNanos() == Long.MAX_VALUE) {
                isOver = true;
                open(recordedLease.client, random, recordedLease);
            } else {
                over();
            }
        }

        private void over() {
            if (!isOver) {
                isOver = true;
                again(recordedLease.client, random);
            }
        }

        void acquire(int attempts) {
            Optional<SimMember> member = member();
            if (attempts == 0 || recorder.isClosed()) {
                release();
                return;
            }
            if (member.isEmpty()) {
                later(SECOND / 5, () -> acquire(attempts - 1));
                return;
            }
            recorder.write(recordedLease.client, member.get(), recordedLease.tryLock(), List.of(), recordedCall -> {
                if (isOver) {
                    return;
                }
                if (recordedCall.ending() == RecordedCall.Ending.UNKNOWN
                        || recordedCall.result() instanceof CommandResult.Failed) {
                    // The client may hold the lock without knowing it. The lock is released when the lease expires.
                    if (recordedCall.result() instanceof CommandResult.Failed) {
                        missed();
                    }
                    over();
                } else if (recordedCall.result() instanceof CommandResult.Transaction transaction
                        && transaction.isSucceeded()) {
                    recordedLease.acquired(transaction.revision());
                    hold(random.nextInt(3) == 0 ? 40 : random.nextInt(1, 16));
                } else {
                    later(random.nextLong(SECOND / 2), () -> acquire(attempts - 1));
                }
            });
        }

        /// Increments the protected counter `times` times, and then releases the lock. Each
        /// increment reads the counter, waits, and writes it.
        private void hold(int times) {
            if (times == 0 || recorder.isClosed()) {
                release();
                return;
            }
            Runnable write = protectedCounter.beginIncrement(recordedLease.token());
            later(random.nextLong(300 * MILLI), () -> {
                write.run();
                later(random.nextLong(300 * MILLI), () -> hold(times - 1));
            });
        }

        private void release() {
            Optional<SimMember> member = member();
            int how = random.nextInt(4);
            if (how == 0 || member.isEmpty()) {
                // The client stops without releasing the lock, and requests a lease with the same id as soon as
                // that id is free.
                isOver = true;
                open(recordedLease.client, random, recordedLease);
                return;
            }
            recordedLease.ends(recorder.nowNanos());
            KeyRange key = KeyRange.single(recordedLease.lock);
            KeyCondition isOurs = new KeyCondition(
                    key, KeyCondition.Target.VALUE, KeyCondition.Relation.EQUAL, 0, Bytes.utf8(recordedLease.value));
            Command command = how == 1
                    ? new Command.RevokeLease(recordedLease.leaseId)
                    : new Command.Transaction(List.of(isOurs), List.of(new Command.DeleteRange(key, true)), List.of());
            recorder.write(recordedLease.client, member.get(), command, List.of(), recordedCall -> over());
        }
    }
}
