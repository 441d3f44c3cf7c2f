package io.althing.simulation.cluster;

import io.althing.node.environment.PeerMessage;
import io.althing.raft.membership.MemberId;
import java.util.Collection;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The faults that are injected into links between members: partitions, delays, lost messages,
/// and actions that run when a member sends a message of some kind.
final class SimLinkFaults {
    private record DirectedLink(MemberId from, MemberId to) implements Comparable<DirectedLink> {
        @Override
        public int compareTo(DirectedLink other) {
            int byFrom = from.compareTo(other.from);
            return byFrom != 0 ? byFrom : to.compareTo(other.to);
        }

        boolean isAmong(Collection<MemberId> members) {
            return members.contains(from) && members.contains(to);
        }
    }

    /// An action that runs when a member sends a message of one kind.
    ///
    /// @param isBefore whether the action runs before the message is sent, rather than after
    /// @param passing how many messages of this kind pass before the one that triggers the action
    private record SendHook(MessageKind kind, boolean isBefore, int passing, Runnable action) {}

    private record Loss(MessageKind kind, long untilNanos) {}

    private final SimScheduler scheduler;
    private final SortedSet<DirectedLink> cut = new TreeSet<>();
    private final SortedMap<DirectedLink, Long> clogged = new TreeMap<>();
    private final SortedMap<MemberId, Loss> losses = new TreeMap<>();
    private final SortedMap<MemberId, SendHook> sendHooks = new TreeMap<>();

    SimLinkFaults(SimScheduler scheduler) {
        this.scheduler = scheduler;
    }

    void cut(MemberId from, MemberId to) {
        cut.add(new DirectedLink(from, to));
    }

    boolean isCut(MemberId from, MemberId to) {
        return cut.contains(new DirectedLink(from, to));
    }

    /// Delays the messages of one link until `nanos` have passed.
    void clog(MemberId from, MemberId to, long nanos) {
        clogged.merge(new DirectedLink(from, to), scheduler.nowNanos() + nanos, Math::max);
    }

    /// Returns the earliest time at which a message that is sent now can enter the link.
    long startNanos(MemberId from, MemberId to) {
        return Math.max(scheduler.nowNanos(), clogged.getOrDefault(new DirectedLink(from, to), 0L));
    }

    /// Drops all messages of one kind that `from` sends during the next `nanos`.
    void lose(MemberId from, MessageKind kind, long nanos) {
        losses.put(from, new Loss(kind, scheduler.nowNanos() + nanos));
    }

    boolean isLost(MemberId from, PeerMessage message) {
        Loss loss = losses.get(from);
        return loss != null && loss.untilNanos > scheduler.nowNanos() && loss.kind.matches(message);
    }

    /// Runs an action right after `from` has sent the next message of a kind.
    void whenSent(MemberId from, MessageKind kind, Runnable action) {
        sendHooks.put(from, new SendHook(kind, false, 0, action));
    }

    /// Lets `passing` messages of a kind from `from` pass, and runs an action right before the next
    /// one is sent.
    void whenSending(MemberId from, MessageKind kind, int passing, Runnable action) {
        sendHooks.put(from, new SendHook(kind, true, passing, action));
    }

    /// Triggers the action that is registered for this sender and kind of message, if there is one.
    void sending(MemberId from, PeerMessage message) {
        SendHook hook = sendHooks.get(from);
        if (hook == null || !hook.kind.matches(message)) {
            return;
        }
        sendHooks.remove(from);
        if (hook.passing > 0) {
            sendHooks.put(from, new SendHook(hook.kind, hook.isBefore, hook.passing - 1, hook.action));
        } else if (hook.isBefore) {
            hook.action.run();
        } else {
            scheduler.after(0, hook.action);
        }
    }

    /// Ends all faults of links. Actions that wait for a message stay registered.
    void heal() {
        losses.clear();
        cut.clear();
        clogged.clear();
    }

    /// Ends the faults of links between these members.
    void heal(Collection<MemberId> members) {
        cut.removeIf(link -> link.isAmong(members));
        losses.keySet().removeAll(members);
        clogged.keySet().removeIf(link -> link.isAmong(members));
    }
}
