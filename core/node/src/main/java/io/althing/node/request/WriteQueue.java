package io.althing.node.request;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.althing.node.Outcome;
import io.althing.node.Outcome.Reason;
import io.althing.node.environment.MonotonicClock;
import io.althing.node.metrics.NodeMetrics;
import io.althing.node.metrics.WriteLatencyMetrics;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.althing.store.memory.MemoryPools;
import io.althing.store.module.StateMachineModules;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The writes of this member's own clients. It collects commands into batches, sends each batch to
/// the leader, and keeps it *open* until this member has applied it. [WritePolicy] decides which
/// commands go next.
///
/// A batch is sent to the leader of one term, and may be appended only in that term. If this member
/// applies an entry of a later term first, the batch can never be applied, because all committed
/// entries of its term come earlier in the log. Only then is the batch sent again, to the new
/// leader. So a change of leader delays clients, but causes neither errors nor duplicate writes.
///
/// A log entry costs each member several system calls and changes of thread, however few commands
/// it has. So while several commands are under way, further ordinary commands are *held*: they wait
/// until those are applied, and then share an entry. The commands of a quiet member are never held.
///
/// All methods except [#submit], [#claim], [#applied] and [#isBusy] are used on the core thread
/// only.
public final class WriteQueue {
    /// How long a command that is held or not urgent (see [io.althing.node.Member#writeDeferred])
    /// waits for other commands, to share a log entry with them.
    public static final long DEFER_NANOS = 5_000_000L;

    /// If a batch was applied within this time, the log counts as advancing. Waiting requests then
    /// suffer from overload, not from a missing leader.
    private static final long PROGRESS_NANOS = 500_000_000L;

    /// Sends a batch to the leader of its term.
    public interface BatchSender {
        void send(PendingBatch batch);
    }

    private final long self;
    private final long incarnation;
    private final MonotonicClock clock;
    private final long timeoutNanos;
    private final StateMachineModules modules;
    private final NodeMetrics nodeMetrics;
    private final BatchSender batchSender;
    private final ArrivedWrites arrived = new ArrivedWrites(request -> refuse(request, Reason.STOPPED));
    private final AtomicInteger waiting = new AtomicInteger();

    /// The number of applied batches whose [BatchLeftovers] the core thread has yet to handle.
    private final AtomicInteger withLeftovers = new AtomicInteger();

    private final StepShares stepShares = new StepShares();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final MemoryPool memory;
    private final ConcurrentHashMap<Long, PendingBatch> open = new ConcurrentHashMap<>();
    private final WaitingWrites queued;
    private final ArrayDeque<PendingBatch> inOrder = new ArrayDeque<>();
    private final ArrayDeque<PendingBatch> unaddressed = new ArrayDeque<>();
    private final RecentUsers recentUsers;
    private long lastBatchId;
    private boolean hasProgressed;
    private long progressNanos;
    private boolean isBlocked;

    /// Creates an empty queue.
    ///
    /// @param timeoutNanos the time from the arrival of a command to its deadline
    public WriteQueue(
            long self,
            long incarnation,
            MonotonicClock clock,
            long timeoutNanos,
            StateMachineModules modules,
            NodeMetrics nodeMetrics,
            MemoryPools pools,
            BatchSender batchSender) {
        this.self = self;
        this.incarnation = incarnation;
        this.clock = clock;
        this.timeoutNanos = timeoutNanos;
        this.modules = modules;
        this.recentUsers = new RecentUsers(clock.nanoTime());
        this.nodeMetrics = nodeMetrics;
        nodeMetrics.queue("writes", waiting::get);
        nodeMetrics.queue("batches", open::size);
        this.memory =
                pools.get(HeapShare.WRITES).limit(WriteThresholds.WAITING_BYTES_MAX, WriteThresholds.WAITING_BYTES_MAX);
        memory.measure(waitingBytes::get);
        this.queued = new WaitingWrites(memory);
        this.batchSender = batchSender;
        // Start at a random id. The leader may remember batches from before this member's restart, and must not
        // mistake new ones for duplicates.
        this.lastBatchId = incarnation >>> 2;
    }

    /// Adds pipelined commands, from any thread. They share a batch, and no command is applied
    /// before or without the earlier ones.
    ///
    /// @param protocolMark says which protocol has received the commands; may be empty
    /// @param isDeferred whether they may wait for others, up to [#DEFER_NANOS]
    /// @param replies one for each command
    /// @return true if the core thread must be woken at once, and false if it must be woken after
    ///     [#DEFER_NANOS]
    @CanIgnoreReturnValue
    public boolean submit(
            List<Command> commands,
            Bytes protocolMark,
            boolean isDeferred,
            long deadlineNanos,
            int commandMaxBytes,
            List<Consumer<Outcome<CommandResult>>> replies) {
        var listener = nodeMetrics.writeLatencyMetrics.newListener();
        var request = WriteRequest.of(commands, protocolMark, modules, isDeferred, deadlineNanos, replies, listener)
                .paidBy(memory::payerOf);
        boolean isTooLarge = false;
        for (int i = 0; i < commands.size(); i++) {
            int bytes = request.commands().get(i).length - protocolMark.length();
            isTooLarge |= bytes > commandMaxBytes && bytes > WriteRequest.guaranteedBytes(commands.get(i), modules);
        }
        // This limit is reached only if the core thread cannot keep up. Otherwise that thread refuses the senders
        // of floods earlier.
        boolean isFull = waitingBytes.get() >= memory.capacityBytes();
        count(request, 1);
        if (isTooLarge || isFull) {
            if (isFull) {
                memory.countRefusal();
            }
            refuse(request, isTooLarge ? Reason.TOO_LARGE : Reason.OVERLOADED);
            return false;
        }
        arrived.add(request);
        // Check after adding. If the queue stops being busy later, the core thread then finds the request.
        return arrived.hasDue(waiting.get());
    }

    /// Returns whether ordinary commands are held. The core thread must then be woken when a batch
    /// has been applied.
    public boolean isBusy() {
        return arrived.isBusy();
    }

    /// Updates the counts of waiting commands and bytes.
    ///
    /// @param sign 1 if the request starts waiting, -1 if it stops
    private void count(WriteRequest request, int sign) {
        int commands = sign * request.commands().size();
        waiting.addAndGet(commands);
        waitingBytes.addAndGet(sign * request.memoryBytes());
        nodeMetrics.of(request.workClass()).waiting.addAndGet(commands);
    }

    private void refuse(WriteRequest request, Reason reason) {
        count(request, -1);
        nodeMetrics.failedWrites.add(request.commands().size());
        if (reason == Reason.OVERLOADED) {
            nodeMetrics.of(request.workClass()).refused.add(request.commands().size());
        }
        request.refuse(reason);
    }

    /// Removes and returns the open batch that an applied log entry contains, so that the caller
    /// can answer its clients. Returns null if the batch belongs to another member or was already
    /// answered. Called on the apply thread.
    ///
    /// @param sharedSteps the result of [io.althing.store.Store#lastSharedSteps]
    @Nullable
    public PendingBatch claim(CommandBatch batch, List<CommandResult> results, long[] sharedSteps) {
        PendingBatch own =
                batch.origin() == self && batch.incarnation() == incarnation ? open.get(batch.batchId()) : null;
        if (own == null) {
            return null;
        }
        long steps = 0;
        boolean hasPostponed = false;
        for (int i = 0; i < results.size(); i++) {
            steps += sharedSteps[i];
            hasPostponed |= results.get(i).isPostponed();
        }
        if (!hasPostponed && steps <= WriteThresholds.CHEAP_STEPS_MAX && !own.selection.wasExpensive()) {
            return open.remove(own.id);
        }
        // One atomic step, because the core thread may give the batch up or close it at any moment.
        var leftovers = new BatchLeftovers(own, batch, results, sharedSteps);
        open.computeIfPresent(own.id, (_, _) -> {
            own.leftovers = leftovers;
            withLeftovers.incrementAndGet();
            return null;
        });
        return own.leftovers == null ? null : own;
    }

    /// Notes the users and the steps of an applied batch of any member, on the apply thread.
    public void applied(List<Command> commands, long[] sharedSteps) {
        long nowNanos = clock.nanoTime();
        recentUsers.applied(commands, nowNanos);
        stepShares.applied(commands, sharedSteps, memory::payerOf, nowNanos);
    }

    /// Whether several users have written to the cluster lately.
    public boolean isShared(long nowNanos) {
        return recentUsers.areSeveral(nowNanos);
    }

    /// Sends waiting batches to the leader of `term`, as far as the limits allow.
    public void dispatch(long term, long nowNanos) {
        queued.setShared(isShared(nowNanos));
        queued.restrain(stepShares.restraints(nowNanos));
        arrived.setOpenCommands(queued.openCommands());
        if (!queued.isEmpty() || isUrgent(nowNanos)) {
            collectArrived();
        }
        while (!isBlocked) {
            PendingBatch batch = unaddressed.poll();
            if (batch == null) {
                batch = gather(nowNanos);
            } else if (!open.containsKey(batch.id)) {
                continue;
            }
            if (batch == null) {
                return;
            }
            arrived.setOpenCommands(queued.openCommands());
            batch.addressedTerm = term;
            batch.addressedNanos = clock.nanoTime();
            batchSender.send(batch);
        }
    }

    /// Returns whether all commands that have arrived may wait for others to share their log entry.
    public boolean hasOnlyDeferred() {
        return arrived.peek() != null && !arrived.hasDue(waiting.get());
    }

    private boolean isUrgent(long nowNanos) {
        WriteRequest first = arrived.peek();
        return first != null && (arrived.hasDue(waiting.get()) || nowNanos - arrivedNanos(first) >= DEFER_NANOS);
    }

    private long arrivedNanos(WriteRequest request) {
        return request.deadlineNanos() - timeoutNanos;
    }

    private @Nullable PendingBatch gather(long nowNanos) {
        WaitingWrites.Selection selection = queued.next();
        if (selection == null) {
            return null;
        }
        List<byte[]> commands = new ArrayList<>();
        var followers = new BitSet(0);
        List<Consumer<Outcome<CommandResult>>> replies = new ArrayList<>();
        List<WriteLatencyMetrics.Listener> latencyListeners = new ArrayList<>(0);
        long deadlineNanos = selection.requests.getFirst().deadlineNanos();
        long arrivedNanos = nowNanos;
        for (WriteRequest request : selection.requests) {
            if (!request.isDeferred() && arrivedNanos - arrivedNanos(request) > 0) {
                arrivedNanos = arrivedNanos(request);
            }
            if (deadlineNanos - request.deadlineNanos() > 0) {
                deadlineNanos = request.deadlineNanos();
            }
            followers.set(
                    commands.size() + 1, commands.size() + request.commands().size());
            commands.addAll(request.commands());
            replies.addAll(request.replies());
            if (request.latencyListener() != null) {
                latencyListeners.add(request.latencyListener());
            }
            count(request, -1);
            nodeMetrics.of(request.workClass()).waits.observe(Math.max(0, nowNanos - arrivedNanos(request)));
        }
        // Release the requests, because the payload will hold a copy of their bytes.
        selection.requests.clear();
        long id = ++lastBatchId;
        PendingBatch batch = new PendingBatch(
                id,
                CommandBatch.encode(self, incarnation, id, commands, followers),
                arrivedNanos,
                deadlineNanos,
                selection,
                replies,
                latencyListeners);
        open.put(id, batch);
        inOrder.add(batch);
        return batch;
    }

    private void collectArrived() {
        for (WriteRequest request = arrived.poll(); request != null; request = arrived.poll()) {
            if (!queued.add(request)) {
                memory.countRefusal();
                refuse(request, Reason.OVERLOADED);
            }
        }
    }

    /// Notes that `count` of this member's batches were applied and answered, which frees their
    /// places for new batches.
    public void finished(int count) {
        isBlocked = false;
        if (count > 0) {
            long nowNanos = clock.nanoTime();
            boolean hasStalled = !isAdvancing(nowNanos);
            hasProgressed = true;
            progressNanos = nowNanos;
            removeClosed();
            if (hasStalled) {
                // Otherwise the free places would go to the commands with the least time left.
                refuseLate(nowNanos);
            }
        }
    }

    private void removeClosed() {
        List<PendingBatch> closed = new ArrayList<>();
        for (int left = inOrder.size(); left > 0; left--) {
            PendingBatch batch = inOrder.remove();
            if (open.containsKey(batch.id)) {
                inOrder.add(batch);
            } else {
                closed.add(batch);
            }
        }
        for (PendingBatch batch : closed.reversed()) {
            if (batch.leftovers instanceof BatchLeftovers leftovers) {
                queued.applied(batch.selection, leftovers).forEach(request -> count(request, 1));
                withLeftovers.decrementAndGet();
            }
        }
        closed.forEach(batch -> queued.closed(batch.selection));
    }

    /// Handles the report that the leader of `term` did not append the batch and never will. The
    /// batch is queued to be sent again.
    public void refused(long term, long batchId) {
        PendingBatch batch = open.get(batchId);
        if (batch != null && batch.addressedTerm == term) {
            refused(batch);
        }
    }

    /// Handles the refusal of a batch by this member's own Raft. The batch is queued to be sent
    /// again.
    public void refused(long batchId) {
        PendingBatch batch = open.get(batchId);
        if (batch != null && batch.addressedTerm != 0) {
            refused(batch);
        }
    }

    private void refused(PendingBatch batch) {
        batch.addressedTerm = 0;
        unaddressed.addFirst(batch);
        isBlocked = true;
    }

    /// Resumes sending after a refusal, because there may be a new leader, or the leader may have
    /// capacity again.
    public void unblock() {
        isBlocked = false;
    }

    /// Queues the unapplied batches of earlier terms to be sent again. Called once an entry of
    /// `term` is applied, which proves that they were never committed.
    public void termApplied(long term) {
        unaddressed.clear();
        for (PendingBatch batch : inOrder) {
            if (!open.containsKey(batch.id)) {
                continue;
            }
            if (batch.addressedTerm != 0 && batch.addressedTerm < term) {
                batch.addressedTerm = 0;
            }
            if (batch.addressedTerm == 0) {
                unaddressed.add(batch);
            }
        }
        isBlocked = false;
    }

    /// Returns the unanswered batches that were sent to the leader of `term`, in order.
    public List<PendingBatch> addressedTo(long term) {
        List<PendingBatch> batches = new ArrayList<>();
        for (PendingBatch batch : inOrder) {
            if (batch.addressedTerm == term && open.containsKey(batch.id)) {
                batches.add(batch);
            }
        }
        return batches;
    }

    /// Fails all batches that were sent, with an unknown outcome. A snapshot has replaced log
    /// entries, and it is unknown whether these batches were among them.
    public void snapshotInstalled() {
        for (PendingBatch batch : inOrder) {
            if (batch.addressedTerm != 0 && open.remove(batch.id, batch)) {
                nodeMetrics.failedWrites.add(batch.count());
                batch.fail(Reason.LEADER_CHANGED, false);
            }
        }
        removeClosed();
        isBlocked = false;
    }

    /// Fails the commands whose deadline has passed.
    ///
    /// While the log is advancing, a command that is still not in a batch after half of its time is
    /// refused early. Its client can then safely retry. In a batch, it could time out with an
    /// unknown outcome, and take all other commands of that batch with it.
    public void expire(long nowNanos) {
        collectArrived();
        for (PendingBatch batch : inOrder) {
            if (batch.deadlineNanos - nowNanos <= 0) {
                abandon(batch, Reason.TIMED_OUT);
            }
        }
        removeClosed();
        refuseLate(nowNanos);
        isBlocked = false;
    }

    private boolean isAdvancing(long nowNanos) {
        return hasProgressed && nowNanos - progressNanos < PROGRESS_NANOS;
    }

    private void refuseLate(long nowNanos) {
        boolean isAdvancing = isAdvancing(nowNanos);
        long lastDeadlineNanos = isAdvancing ? nowNanos + timeoutNanos / 2 : nowNanos;
        for (WriteRequest request : queued.removeWhile(each -> each.deadlineNanos() - lastDeadlineNanos <= 0)) {
            refuse(request, isAdvancing ? Reason.OVERLOADED : Reason.TIMED_OUT);
        }
    }

    private void abandon(PendingBatch batch, Reason reason) {
        if (open.remove(batch.id, batch)) {
            boolean wasAddressed = batch.addressedTerm != 0;
            nodeMetrics.failedWrites.add(batch.count());
            batch.fail(reason, !wasAddressed);
        }
    }

    /// Fails all waiting commands and all later ones, because the member is stopping.
    public void stop() {
        arrived.stop();
        queued.removeWhile(_ -> true).forEach(request -> refuse(request, Reason.STOPPED));
        for (PendingBatch batch : inOrder) {
            abandon(batch, Reason.STOPPED);
        }
        removeClosed();
        queued.removeWhile(_ -> true).forEach(request -> refuse(request, Reason.STOPPED));
    }

    public int pendingCount() {
        return waiting.get() + open.size() + withLeftovers.get();
    }
}
