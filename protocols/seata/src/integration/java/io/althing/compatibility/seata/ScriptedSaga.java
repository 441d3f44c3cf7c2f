package io.althing.compatibility.seata;

import static io.althing.platform.differential.Differential.pick;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.althing.protocol.seata.wire.ManagerRegistration;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.seata.core.model.BranchStatus;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.core.model.GlobalStatus;
import org.apache.seata.core.protocol.RegisterRMRequest;
import org.apache.seata.core.protocol.transaction.AbstractBranchEndRequest;
import org.apache.seata.core.protocol.transaction.BranchCommitRequest;
import org.apache.seata.core.protocol.transaction.BranchRegisterRequest;
import org.apache.seata.core.protocol.transaction.BranchRegisterResponse;
import org.apache.seata.core.protocol.transaction.BranchReportRequest;
import org.apache.seata.core.protocol.transaction.GlobalBeginRequest;
import org.apache.seata.core.protocol.transaction.GlobalBeginResponse;
import org.apache.seata.core.protocol.transaction.GlobalReportRequest;
import org.apache.seata.core.protocol.transaction.GlobalStatusRequest;
import org.apache.seata.core.protocol.transaction.GlobalStatusResponse;

/// Plays Seata's state machine engine for one saga.
///
/// @param steps the outcomes of the steps that the engine registers as branches
/// @param report what the engine reports after the steps; null if it dies, so that the saga times out
/// @param recoversForward whether the state machine has the `RecoverStrategy` `Forward`
/// @param recoveries the outcomes of the coordinator's first calls. Later calls succeed.
record ScriptedSaga(
        List<BranchStatus> steps, GlobalStatus report, boolean recoversForward, List<BranchStatus> recoveries) {
    private static final ObjectMapper JSON = new ObjectMapper();

    static ScriptedSaga generate(Random random) {
        GlobalStatus report = pick(
                random,
                null,
                pick(random, GlobalStatus.Committed, GlobalStatus.Rollbacked, GlobalStatus.Finished),
                pick(random, GlobalStatus.RollbackRetrying, GlobalStatus.UnKnown),
                GlobalStatus.CommitRetrying);
        var steps = Stream.generate(() -> pick(
                random,
                BranchStatus.PhaseTwo_Committed,
                BranchStatus.PhaseTwo_Rollbacked,
                BranchStatus.PhaseOne_Failed,
                BranchStatus.Unknown));
        var recoveries = Stream.generate(() -> pick(
                random,
                BranchStatus.PhaseTwo_CommitFailed_Retryable,
                BranchStatus.PhaseTwo_RollbackFailed_Retryable,
                BranchStatus.PhaseTwo_Rollbacked,
                BranchStatus.PhaseOne_Failed));
        // Steps would race with the timeout.
        return new ScriptedSaga(
                steps.limit(report == null ? 0 : random.nextInt(4)).toList(),
                report,
                random.nextBoolean(),
                recoveries.limit(random.nextInt(3)).toList());
    }

    /// Runs the saga to its end, and returns the coordinator's responses and calls.
    Map<String, Object> run(String application, int port) {
        var recovery = new Recovery(this);
        try (var manager = new SeataWireClient(port, recovery::respond);
                var engine = new SeataWireClient(port, recovery::respond)) {
            var registration = new RegisterRMRequest(application, "group");
            registration.setResourceIds(application + "#group");
            engine.call(registration);
            manager.call(new ManagerRegistration(application, "group"));
            var begin = new GlobalBeginRequest();
            begin.setTransactionName("$Saga_order");
            begin.setTimeout(report == null ? 1 : 600_000);
            String xid = ((GlobalBeginResponse) manager.call(begin)).getXid();

            Map<String, Object> seen = new TreeMap<>(Map.of("steps", runSteps(engine, xid)));
            if (report != null) {
                var request = new GlobalReportRequest();
                request.setXid(xid);
                request.setGlobalStatus(report);
                seen.put("report", fields(manager.call(request)));
            }
            var status = new GlobalStatusRequest();
            status.setXid(xid);
            Polling.await(
                    "the end of " + this + " at port " + port,
                    () -> ((GlobalStatusResponse) manager.call(status))
                            .getGlobalStatus()
                            .name()
                            .endsWith("ed"));
            seen.putAll(recovery.results());
            return seen;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Object> runSteps(SeataWireClient engine, String xid) {
        List<Object> responses = new ArrayList<>();
        for (BranchStatus outcome : steps) {
            var step = new BranchRegisterRequest();
            step.setXid(xid);
            step.setBranchType(BranchType.SAGA);
            step.setResourceId("order#step");
            var registered = (BranchRegisterResponse) engine.call(step);
            var end = new BranchReportRequest();
            end.setXid(xid);
            end.setBranchType(BranchType.SAGA);
            end.setBranchId(registered.getBranchId());
            end.setStatus(outcome);
            responses.addAll(List.of(fields(registered), fields(engine.call(end))));
        }
        return responses;
    }

    /// Responds to the coordinator's calls. A *turn* is a response that asks for the other direction.
    private static final class Recovery {
        private final ScriptedSaga saga;
        private final List<Object> calls = new ArrayList<>();
        private final List<Object> callsAfterTurn = new ArrayList<>();
        private boolean hasTurned;
        private boolean needsRetry;

        Recovery(ScriptedSaga saga) {
            this.saga = saga;
        }

        synchronized BranchStatus respond(AbstractBranchEndRequest request) {
            BranchStatus outcome = saga.outcome(request, calls.size() + callsAfterTurn.size());
            (hasTurned ? callsAfterTurn : calls).add(fields(request));
            needsRetry = outcome.name().endsWith("Retryable");
            hasTurned |= needsRetry
                    && outcome.name().contains(request instanceof BranchCommitRequest ? "Rollback" : "Commit");
            return outcome;
        }

        synchronized Map<String, Object> results() {
            return Map.of("calls", calls, "callsAfterTurn", callsAfterTurn, "isAbandoned", needsRetry);
        }
    }

    private BranchStatus outcome(AbstractBranchEndRequest request, int call) {
        boolean isPlanned = call < recoveries.size();
        if (request instanceof BranchCommitRequest) {
            return isPlanned ? recoveries.get(call) : BranchStatus.PhaseTwo_Committed;
        }
        if (recoversForward && request.getApplicationData().startsWith("Timeout")) {
            return BranchStatus.PhaseTwo_CommitFailed_Retryable;
        }
        return isPlanned ? BranchStatus.PhaseTwo_RollbackFailed_Retryable : BranchStatus.PhaseTwo_Rollbacked;
    }

    private static Map<Object, Object> fields(Object message) {
        Map<?, ?> all = JSON.convertValue(message, Map.class);
        Map<Object, Object> fields = new TreeMap<>(all);
        fields.remove("xid");
        fields.computeIfPresent("branchId", (_, id) -> Long.signum((Long) id));
        return fields;
    }
}
