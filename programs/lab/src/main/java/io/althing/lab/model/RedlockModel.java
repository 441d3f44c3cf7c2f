package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import io.althing.lab.stage.StageMessage;
import io.althing.lab.stage.StageModel;
import io.althing.lab.stage.StageNode;

/// Models Redlock: a client holds the lock when three of five independent Redis servers have
/// granted it. The source is Redis' page "Distributed Locks with Redis", sections "The Redlock
/// Algorithm" and "Performance, Crash Recovery and fsync".
///
/// Redlock is safe only if no clock jumps and no holder pauses. In addition, a server that has lost
/// its memory must wait until all locks that it may have granted have expired.
final class RedlockModel implements StageModel {
    static final String RESTARTS_AT_ONCE = "restart-without-delay";

    private final ModelOptions options;
    private final LockedCounter counter = new LockedCounter((_, _) -> SERVERS, true);

    RedlockModel(ModelOptions options) {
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

    private final class Server implements StageNode {
        private final ExpiringKey key;
        private boolean isWaiting;

        Server(NodeContext node) {
            key = new ExpiringKey(node);
            isWaiting = node.isRestarted() && !options.isOn(RESTARTS_AT_ONCE);
            node.after(LockedCounter.TTL_MILLIS, () -> isWaiting = false);
        }

        @Override
        public void receive(int from, StageMessage message) {
            if (!isWaiting) {
                key.execute(from, message);
            }
        }

        @Override
        public View view() {
            return key.view(isWaiting ? "waiting" : "redis");
        }
    }
}
