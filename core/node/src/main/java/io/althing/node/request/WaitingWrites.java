package io.althing.node.request;

import static io.althing.node.request.WriteThresholds.BATCH_BYTES_MAX;
import static io.althing.node.request.WriteThresholds.BATCH_COMMANDS_MAX;
import static io.althing.node.request.WriteThresholds.CHEAP_STEPS_MAX;
import static io.althing.node.request.WriteThresholds.LIVENESS_BATCH_COST_MAX;
import static io.althing.node.request.WriteThresholds.RESTRAINED_COST;
import static io.althing.node.request.WriteThresholds.USER_BULK_COST_MAX;

import io.althing.node.Outcome;
import io.althing.store.memory.MemoryPool;
import io.althing.store.module.WorkClass;
import io.althing.store.share.FairQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Holds the write requests that are not yet in a batch, and selects those for the next batch by
/// the rules of [WritePolicy]. Used on the core thread only.
///
/// Each sender, usually a connection, has its own queue. That queue competes in the priority class
/// of its first request. So the requests of a sender keep their order, and a flood delays only the
/// later requests of the same sender.
///
/// Bulk writes go into separate batches, one user per batch, which the leader may hold back (see
/// [BulkAdmission]). To keep their order, all requests of a sender therefore count as bulk while
/// one of its bulk batches is *open*, that is, created but not yet applied.
///
/// How much work it takes to apply a request is not known in advance. That work is counted in
/// *steps*, and is estimated from the previous request of the same sender. A request with many
/// expected steps is treated like one with a large value. [StepShares] also slows down all senders
/// of a user who has lately used many steps.
final class WaitingWrites {
    /// A request in a batch.
    ///
    /// @param number counts the requests of the flow that were taken into batches
    private record Taken(Flow flow, WorkClass workClass, int commands, long deadlineNanos, long number) {}

    /// The requests that were selected for one batch. They count as in flight until [#closed] is
    /// called.
    static final class Selection {
        final List<WriteRequest> requests = new ArrayList<>();
        private final List<Taken> taken = new ArrayList<>();
        private final WorkClass slot;
        private int commands;
        private int sizeBytes;
        private long stepsCost;

        /// Creates an empty selection of requests.
        ///
        /// @param slot the priority class whose limit of unapplied batches this batch counts
        ///     against
        private Selection(WorkClass slot) {
            this.slot = slot;
        }

        private boolean isBulk() {
            return slot == WorkClass.BULK;
        }

        /// Returns the user who sent this batch if it consists of bulk writes (messages and large
        /// values); null for other batches.
        @Nullable
        String bulkUser() {
            return isBulk() ? taken.getFirst().flow.sender.user() : null;
        }

        /// Returns whether the batch has a request that was expected to take many steps.
        boolean wasExpensive() {
            return stepsCost > 0;
        }

        private long cost() {
            return WriteRequest.costOf(commands, sizeBytes) + stepsCost;
        }
    }

    private static final class User {
        final FairQueue<Flow> bulk = new FairQueue<>();

        /// The number of this user's commands that are waiting or in flight, by class.
        private final Map<WorkClass, Integer> outstanding = new EnumMap<>(WorkClass.class);

        long waitingBytes;
        int flows;
        int bulkBatches;
        long bulkCost;
        boolean isInRotation;
        StepShares.@Nullable Restraint restraint;

        void count(WorkClass workClass, int commands) {
            outstanding.merge(workClass, commands, Integer::sum);
        }
    }

    /// The queue of one sender's requests. While it is not empty, it is in exactly one of the fair
    /// queues.
    private static final class Flow {
        final WriteRequest.Sender sender;
        final User user;
        final ArrayDeque<WriteRequest> requests = new ArrayDeque<>(4);
        long waitingBytes;
        int inFlight;
        int bulkInFlight;

        /// The number of the last request that was taken into a batch.
        long lastTaken;

        /// The steps of the last applied request as a cost; 0 if that request was cheap.
        long stepsCost;

        Flow(WriteRequest.Sender sender, User user) {
            this.sender = sender;
            this.user = user;
        }

        /// Returns what the first request is expected to cost in addition to its size. Requests
        /// that keep sessions alive never lose their priority because of other requests.
        long nextStepsCost() {
            if (requests.element().workClass() == WorkClass.LIVENESS) {
                return 0;
            }
            return user.restraint == null ? stepsCost : Math.max(stepsCost, RESTRAINED_COST);
        }

        long nextCost() {
            return requests.element().cost() + nextStepsCost();
        }
    }

    private final MemoryPool memory;
    private final Map<WriteRequest.Sender, Flow> flows = new LinkedHashMap<>();
    private final Map<String, User> users = new HashMap<>();
    private final FairQueue<Flow> liveness = new FairQueue<>();
    private final FairQueue<Flow> ordinary = new FairQueue<>();

    /// The users who have bulk writes waiting and may open another batch, in the order of their
    /// turns.
    private final ArrayDeque<User> bulkRotation = new ArrayDeque<>();

    private Map<String, StepShares.Restraint> restraints = Map.of();
    private long waitingBytes;
    private boolean isShared;
    private final int[] openBatches = new int[WorkClass.values().length];
    private int openCommands;
    private long bulkCost;

    /// Creates an empty set of queues.
    ///
    /// @param memory the pool that limits all waiting requests
    WaitingWrites(MemoryPool memory) {
        this.memory = memory;
    }

    /// Adds a request. Returns false instead if its sender or its user already has too much
    /// waiting.
    boolean add(WriteRequest request) {
        WriteRequest.Sender sender = request.sender();
        Flow flow = flows.get(sender);
        if (flow == null) {
            flow = new Flow(sender, users.computeIfAbsent(sender.user(), _ -> new User()));
            flow.user.flows++;
            flow.user.restraint = restraints.get(sender.user());
            flows.put(sender, flow);
        }
        long free = Math.max(0, memory.capacityBytes() - waitingBytes);
        if (!WritePolicy.mayWait(request.workClass(), flow.waitingBytes, flow.user.waitingBytes, free)) {
            return false;
        }
        flow.requests.add(request);
        charge(flow, request.memoryBytes());
        flow.user.count(request.workClass(), request.commands().size());
        if (flow.requests.size() == 1) {
            schedule(flow);
        }
        return true;
    }

    /// Sets whether several users write to the cluster.
    void setShared(boolean value) {
        isShared = value;
    }

    /// Sets the users who have taken too many steps lately.
    void restrain(Map<String, StepShares.Restraint> current) {
        if (!current.equals(restraints)) {
            restraints = current;
            users.forEach((name, user) -> user.restraint = current.get(name));
            scheduleAgain();
        }
    }

    private long bulkBatchCostMax() {
        return WritePolicy.bulkInLogCostMax(isShared) / 3;
    }

    private void charge(Flow flow, long bytes) {
        flow.waitingBytes += bytes;
        flow.user.waitingBytes += bytes;
        waitingBytes += bytes;
    }

    private void schedule(Flow flow) {
        WriteRequest first = flow.requests.peek();
        if (first == null) {
            return;
        }
        int contested = isShared && !flow.sender.user().isEmpty()
                ? flow.user.outstanding.getOrDefault(first.workClass(), 0)
                : 0;
        WorkClass queue =
                WritePolicy.queueOf(first.workClass(), contested, flow.nextStepsCost() > 0, flow.bulkInFlight > 0);
        if (queue == WorkClass.BULK) {
            flow.user.bulk.add(flow, flow.nextCost(), flow);
            rotate(flow.user);
        } else {
            (queue == WorkClass.LIVENESS ? liveness : ordinary).add(flow.sender.owner(), first.cost(), flow);
        }
    }

    private void rotate(User user) {
        if (!user.isInRotation
                && !user.bulk.isEmpty()
                && WritePolicy.userMayOpenBulk(user.restraint, user.bulkBatches, user.bulkCost, bulkBatchCostMax())) {
            user.isInRotation = true;
            bulkRotation.add(user);
        }
    }

    /// Returns the number of commands in the open ordinary batches.
    int openCommands() {
        return openCommands;
    }

    boolean isEmpty() {
        return waitingBytes == 0;
    }

    /// Removes the requests of the next batch; null if none may be sent now.
    @Nullable
    Selection next() {
        for (WorkClass kind : WritePolicy.BATCH_ORDER) {
            if (WritePolicy.mayOpen(kind, openBatches[kind.ordinal()], bulkCost)
                    && next(kind) instanceof Selection selection) {
                openBatches[kind.ordinal()]++;
                return selection;
            }
        }
        return null;
    }

    private @Nullable Selection next(WorkClass kind) {
        return switch (kind) {
            case ORDINARY -> liveness.isEmpty() && ordinary.isEmpty() ? null : nextShared();
            case LIVENESS -> liveness.isEmpty() ? null : nextLiveness();
            case BULK -> bulkRotation.isEmpty() ? null : nextBulk(bulkRotation.remove());
        };
    }

    private Selection nextLiveness() {
        var selection = new Selection(WorkClass.LIVENESS);
        while (fits(liveness, selection, LIVENESS_BATCH_COST_MAX)) {
            take(liveness.remove(), selection);
        }
        return selection;
    }

    /// Selects a batch of LIVENESS and ORDINARY requests. LIVENESS requests go first, but leave
    /// half of the batch to ordinary requests if any are waiting.
    private Selection nextShared() {
        var selection = new Selection(WorkClass.ORDINARY);
        while (selection.commands < BATCH_COMMANDS_MAX) {
            boolean isFirstHalf = WritePolicy.prefersLiveness(selection.commands, selection.sizeBytes);
            FairQueue<Flow> queue = ordinary.isEmpty() || isFirstHalf && !liveness.isEmpty() ? liveness : ordinary;
            if (!fits(queue, selection, WriteRequest.costOf(selection.commands + 1, BATCH_BYTES_MAX))) {
                break;
            }
            take(queue.remove(), selection);
        }
        openCommands += selection.commands;
        return selection;
    }

    private Selection nextBulk(User user) {
        var selection = new Selection(WorkClass.BULK);
        while (fits(user.bulk, selection, bulkBatchCostMax())) {
            take(user.bulk.remove(), selection);
        }
        user.bulkBatches++;
        user.bulkCost += selection.cost();
        bulkCost += selection.cost();
        user.isInRotation = false;
        rotate(user);
        return selection;
    }

    /// Returns whether the queue has a next request that fits into the batch. The first request of
    /// a batch always fits.
    private static boolean fits(FairQueue<Flow> queue, Selection selection, long costMax) {
        return !queue.isEmpty()
                && (selection.requests.isEmpty()
                        || selection.cost() + queue.next().nextCost() <= costMax);
    }

    private void take(Flow flow, Selection selection) {
        selection.stepsCost += flow.nextStepsCost();
        WriteRequest request = flow.requests.remove();
        charge(flow, -request.memoryBytes());
        flow.inFlight++;
        flow.bulkInFlight += selection.isBulk() ? 1 : 0;
        selection.taken.add(new Taken(
                flow, request.workClass(), request.commands().size(), request.deadlineNanos(), ++flow.lastTaken));
        selection.requests.add(request);
        selection.commands += request.commands().size();
        selection.sizeBytes += request.sizeBytes();
        schedule(flow);
    }

    /// Learns the cost of the requests of an applied batch, and puts its postponed commands back at
    /// the head of their senders' queues. Call it before [#closed], and for later batches first.
    ///
    /// A command that cannot go back without being overtaken by a later request of its sender is
    /// answered instead, so that its client can decide whether to retry.
    ///
    /// @return the requests that wait again
    List<WriteRequest> applied(Selection selection, BatchLeftovers leftovers) {
        List<WriteRequest> again = new ArrayList<>(0);
        int end = selection.commands;
        Set<Flow> learned = new HashSet<>();
        for (Taken each : selection.taken.reversed()) {
            Flow flow = each.flow;
            int start = end - each.commands;
            WriteRequest rest = leftovers.postponed(start, end, each.workClass, flow.sender, each.deadlineNanos);
            long steps = rest == null ? leftovers.sharedSteps(start, end) : Long.MAX_VALUE;
            long cost = steps <= CHEAP_STEPS_MAX ? 0 : Math.min(steps, USER_BULK_COST_MAX);
            flow.stepsCost = learned.add(flow) ? cost : Math.max(cost, flow.stepsCost);
            if (rest != null && each.number == flow.lastTaken) {
                // If nothing of this request was applied, the request before it can go back too.
                flow.lastTaken -= rest.commands().size() == each.commands ? 1 : 0;
                flow.requests.addFirst(rest);
                charge(flow, rest.memoryBytes());
                flow.user.count(rest.workClass(), rest.commands().size());
                again.add(rest);
                if (flow.requests.size() == 1) {
                    schedule(flow);
                }
            } else if (rest != null) {
                rest.refuse(Outcome.Reason.OVERLOADED);
            }
            end = start;
        }
        return again;
    }

    /// Releases the limits that a batch has occupied, after it was applied or has failed.
    void closed(Selection selection) {
        for (Taken each : selection.taken) {
            each.flow.inFlight--;
            each.flow.bulkInFlight -= selection.isBulk() ? 1 : 0;
            each.flow.user.count(each.workClass, -each.commands);
        }
        openBatches[selection.slot.ordinal()]--;
        switch (selection.slot) {
            case LIVENESS -> {}
            case ORDINARY -> openCommands -= selection.commands;
            case BULK -> {
                User user = selection.taken.getFirst().flow.user;
                user.bulkBatches--;
                user.bulkCost -= selection.cost();
                bulkCost -= selection.cost();
                rotate(user);
            }
        }
    }

    /// Removes and returns the requests at the head of each sender's queue for as long as they meet
    /// the condition. Also forgets idle senders.
    List<WriteRequest> removeWhile(Predicate<WriteRequest> condition) {
        List<WriteRequest> removed = new ArrayList<>();
        for (var each = flows.values().iterator(); each.hasNext(); ) {
            Flow flow = each.next();
            while (!flow.requests.isEmpty() && condition.test(flow.requests.element())) {
                WriteRequest request = flow.requests.remove();
                removed.add(request);
                charge(flow, -request.memoryBytes());
                flow.user.count(request.workClass(), -request.commands().size());
            }
            if (flow.requests.isEmpty() && flow.inFlight == 0) {
                each.remove();
                if (--flow.user.flows == 0) {
                    users.remove(flow.sender.user());
                }
            }
        }
        if (!removed.isEmpty()) {
            scheduleAgain();
        }
        return removed;
    }

    private void scheduleAgain() {
        liveness.clear();
        ordinary.clear();
        bulkRotation.clear();
        for (User user : users.values()) {
            user.bulk.clear();
            user.isInRotation = false;
        }
        flows.values().forEach(this::schedule);
    }
}
