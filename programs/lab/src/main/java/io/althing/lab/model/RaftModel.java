package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import io.althing.lab.stage.StageMessage;
import io.althing.lab.stage.StageModel;
import io.althing.lab.stage.StageNode;
import io.althing.lab.stage.StageRequest;

/// Runs Althing's production Raft code with the same [LogRegister] as the models of Multi-Paxos and
/// Zab, so that users can compare them. The source is Ongaro and Ousterhout, "In Search of an
/// Understandable Consensus Algorithm" (2014), section 5.
final class RaftModel implements StageModel {
    private final Agreement agreement = new Agreement();

    @Override
    public Layout layout() {
        return LogRegister.LAYOUT;
    }

    @Override
    public StageNode start(NodeContext context) {
        var register = new LogRegister(context, agreement);
        var replica = new RaftReplica(context, SERVERS, register::apply);
        return new StageNode() {
            @Override
            public void request(StageRequest request) {
                replica.submit(register.entryFor(request));
            }

            @Override
            public void receive(int from, StageMessage message) {
                replica.receive(from, message);
            }

            @Override
            public View view() {
                return replica.view("");
            }
        };
    }
}
