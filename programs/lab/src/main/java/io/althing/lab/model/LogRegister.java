package io.althing.lab.model;

import io.althing.lab.stage.NodeContext;
import io.althing.lab.stage.StageModel;
import io.althing.lab.stage.StageRequest;
import java.util.HashMap;
import java.util.Map;

/// The state machine of one node in the models with a replicated log: a register that holds a
/// single value. Reads go through the log too, so they are linearizable.
final class LogRegister {
    static final StageModel.Layout LAYOUT =
            new StageModel.Layout(StageModel.SERVERS, StageModel.SERVERS, "write", StageModel.SERVERS, 3_000);

    /// An entry without effect.
    static final String NO_OP = "–";

    private final NodeContext node;
    private final Agreement agreement;
    private final Map<String, StageRequest> waiting = new HashMap<>();
    private String value = StageRequest.NO_VALUE;
    private int applied;

    LogRegister(NodeContext node, Agreement agreement) {
        this.node = node;
        this.agreement = agreement;
    }

    /// Returns the log entry to propose for a request. The request is answered when this node
    /// applies the entry.
    String entryFor(StageRequest request) {
        waiting.put(request.name(), request);
        return request.name();
    }

    int applied() {
        return applied;
    }

    /// Applies the next entry.
    void apply(String entry) {
        agreement.learned(node, ++applied, entry);
        value = StageRequest.isWrite(entry) ? entry : value;
        StageRequest request = waiting.remove(entry);
        if (request != null) {
            node.complete(request, request.isWrite() ? "OK" : value);
        }
    }
}
