package io.althing.protocol.seata.connection;

import org.apache.seata.core.model.BranchType;
import org.apache.seata.core.protocol.transaction.UndoLogDeleteRequest;

/// Tells applications to delete old undo logs. Those of finished transactions are deleted at once,
/// but some remain: a rollback without a first phase leaves one against a late first phase.
public final class UndoLogDeletion implements Runnable {
    private static final short DAYS_KEPT = 7;

    private final Participants participants;

    public UndoLogDeletion(Participants participants) {
        this.participants = participants;
    }

    /// One application for each database. Every member does it, because applications may not be
    /// connected to the leader; to delete twice is harmless.
    @Override
    public void run() {
        participants.byResource().forEach((resource, connections) -> {
            if (resource.startsWith("jdbc:")) {
                var request = new UndoLogDeleteRequest();
                request.setResourceId(resource);
                request.setSaveDays(DAYS_KEPT);
                request.setBranchType(BranchType.AT);
                connections.stream()
                        .filter(ClientConnectionHandler::isReading)
                        .findFirst()
                        .ifPresent(connection -> connection.request(participants.nextId(), request));
            }
        });
    }
}
