package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import io.althing.lab.stage.StageMessage;
import io.althing.lab.stage.StageModel;
import io.althing.lab.stage.StageNode;
import io.althing.lab.stage.StageRequest;

/// Althing's own Raft behind the same register as the other logs, for comparisons. The source is Ongaro and Ousterhout,
/// "In Search of an Understandable Consensus Algorithm" (2014), section 5.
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
