package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import io.althing.lab.stage.StageMessage;
import io.althing.lab.stage.StageModel;
import io.althing.lab.stage.StageNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Models a lock in a replicated log, like Althing's locks. Each grant is a log entry, and its
/// position is the fencing token. The source is Burrows, "The Chubby lock service" (OSDI 2006),
/// section 2.4, which calls the token a sequencer.
///
/// A holder that has lost its lock may not know it. The storage refuses that holder's outdated
/// token, so safety does not depend on clocks.
final class FencedLockModel implements StageModel {
    static final String HAS_NO_TOKENS = "no-fencing-token";

    private static final int EXPIRY_CHECK_MILLIS = 250;

    private final ModelOptions options;
    private final Agreement agreement = new Agreement();
    private final LockedCounter counter =
            new LockedCounter((attempt, _) -> List.of(SERVERS.get((attempt - 1) % SERVERS.size())), false);

    FencedLockModel(ModelOptions options) {
        this.options = options;
    }

    @Override
    public Layout layout() {
        return LockedCounter.layout(SERVERS);
    }

    @Override
    public StageNode start(NodeContext context) {
        return SERVERS.contains(context.id()) ? new Server(context) : counter.start(context);
    }

    /// A lock server. In its log, the entry `+A1` acquires the lock for the owner `A1`, and `-A1`
    /// releases it.
    private final class Server implements StageNode {
        private final NodeContext node;
        private final RaftReplica replica;
        private final Map<String, Integer> clients = new HashMap<>();
        private String holder = "";
        private int grantedMillis;
        private int position;

        Server(NodeContext node) {
            this.node = node;
            replica = new RaftReplica(node, SERVERS, this::apply);
            node.every(EXPIRY_CHECK_MILLIS, () -> {
                if (replica.isLeader()
                        && !holder.isEmpty()
                        && node.nowMillis() - grantedMillis > LockedCounter.TTL_MILLIS) {
                    replica.submit("-" + holder);
                }
            });
        }

        @Override
        public void receive(int from, StageMessage message) {
            if (message instanceof LockedCounter.Acquire(String owner)) {
                clients.put(owner, from);
                replica.submit("+" + owner);
            } else if (message instanceof LockedCounter.Release(String owner)) {
                replica.submit("-" + owner);
            } else {
                replica.receive(from, message);
            }
        }

        private void apply(String entry) {
            agreement.learned(node, ++position, entry);
            String owner = entry.substring(1);
            if (entry.startsWith("+") && holder.isEmpty()) {
                holder = owner;
                grantedMillis = node.nowMillis();
            } else if (entry.equals("-" + holder)) {
                holder = "";
            }
            Integer client = entry.startsWith("+") ? clients.remove(owner) : null;
            if (client != null) {
                node.send(
                        client,
                        holder.equals(owner)
                                ? new LockedCounter.Granted(owner, options.isOn(HAS_NO_TOKENS) ? 0 : position)
                                : new LockedCounter.Busy(owner));
            }
        }

        @Override
        public View view() {
            return replica.view(holder.isEmpty() ? "" : "holder " + holder);
        }
    }
}
