package io.althing.gossip;

import io.althing.gossip.message.GossipCodec;
import io.althing.gossip.message.GossipMessage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The queue of status updates that this agent spreads by adding them to the free space of outgoing
/// packets (SWIM §4.1). The updates that were sent least often go first. A newer update about an
/// agent replaces the older one.
final class Broadcasts {
    private static final Comparator<Broadcast> ORDER = Comparator.comparingInt(Broadcast::transmissions)
            .thenComparing(Broadcast::number, Comparator.reverseOrder());

    private final SortedMap<String, Broadcast> byAgent = new TreeMap<>();
    private final TreeSet<Broadcast> queue = new TreeSet<>(ORDER);
    private long lastNumber;

    /// A queued update.
    ///
    /// @param number a sequence number, which is greater for updates that were added later
    private record Broadcast(GossipMessage.Update update, int sizeBytes, int transmissions, long number) {}

    void add(GossipMessage.Update update) {
        lastNumber++;
        replace(new Broadcast(update, GossipCodec.sizeBytes(update), 0, lastNumber));
    }

    private void replace(Broadcast broadcast) {
        remove(broadcast.update().agent().name());
        byAgent.put(broadcast.update().agent().name(), broadcast);
        queue.add(broadcast);
    }

    private void remove(String agent) {
        Broadcast removed = byAgent.remove(agent);
        if (removed != null) {
            queue.remove(removed);
        }
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    boolean contains(String agent) {
        return byAgent.containsKey(agent);
    }

    /// Returns the updates for one packet, and counts a transmission for each of them.
    ///
    /// @param spaceBytes the free space in the packet
    /// @param transmissionsMax an update leaves the queue after this many transmissions
    List<GossipMessage.Update> take(int spaceBytes, int transmissionsMax) {
        if (queue.isEmpty()) {
            return List.of();
        }
        int space = spaceBytes;
        List<Broadcast> taken = new ArrayList<>();
        for (Broadcast broadcast : queue) {
            if (broadcast.sizeBytes() > space) {
                break;
            }
            space -= broadcast.sizeBytes();
            taken.add(broadcast);
        }
        List<GossipMessage.Update> updates = new ArrayList<>(taken.size());
        for (Broadcast broadcast : taken) {
            updates.add(broadcast.update());
            int transmissions = broadcast.transmissions() + 1;
            if (transmissions >= transmissionsMax) {
                remove(broadcast.update().agent().name());
            } else {
                replace(new Broadcast(broadcast.update(), broadcast.sizeBytes(), transmissions, broadcast.number()));
            }
        }
        return updates;
    }
}
