package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import io.althing.lab.stage.StageMessage;
import io.althing.lab.stage.StageNode;
import java.util.List;

/// The key of a lock in the memory of a Redis server. It expires by the wall clock, as Redis' keys do.
final class ExpiringKey {
    private final NodeContext node;
    private String owner = "";
    private int expiresMillis;

    ExpiringKey(NodeContext node) {
        this.node = node;
    }

    /// Returns the owner of the lock, or an empty string if the lock is free.
    String owner() {
        return node.wallMillis() < expiresMillis ? owner : "";
    }

    int remainingMillis() {
        return expiresMillis - node.wallMillis();
    }

    void set(String newOwner, int ttlMillis) {
        owner = newOwner;
        expiresMillis = node.wallMillis() + ttlMillis;
        // Schedule an empty task at the expiry, so that the node's view is refreshed and the page shows the lock as
        // free.
        node.after(Math.max(ttlMillis, 0), () -> {});
    }

    /// Runs a client's command, and returns whether it has changed the key.
    boolean execute(int from, StageMessage command) {
        if (command instanceof LockedCounter.Acquire(String wanted)) {
            boolean isFree = owner().isEmpty();
            if (isFree) {
                set(wanted, LockedCounter.TTL_MILLIS);
            }
            node.send(from, isFree ? new LockedCounter.Granted(wanted, 0) : new LockedCounter.Busy(wanted));
            return isFree;
        } else if (command instanceof LockedCounter.Release(String holder) && holder.equals(owner())) {
            set("", 0);
            return true;
        }
        return false;
    }

    StageNode.View view(String role) {
        return new StageNode.View(role, "", owner().isEmpty() ? List.of() : List.of(owner()));
    }
}
