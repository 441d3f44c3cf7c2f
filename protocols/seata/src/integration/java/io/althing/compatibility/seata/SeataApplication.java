package io.althing.compatibility.seata;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.althing.protocol.seata.wire.ManagerRegistration;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.seata.core.model.BranchStatus;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.core.protocol.AbstractMessage;
import org.apache.seata.core.protocol.AbstractResultMessage;
import org.apache.seata.core.protocol.RegisterRMRequest;
import org.apache.seata.core.protocol.ResultCode;
import org.apache.seata.core.protocol.transaction.AbstractBranchEndRequest;
import org.apache.seata.core.protocol.transaction.AbstractGlobalEndRequest;
import org.apache.seata.core.protocol.transaction.AbstractGlobalEndResponse;
import org.apache.seata.core.protocol.transaction.BranchCommitRequest;
import org.apache.seata.core.protocol.transaction.BranchRegisterRequest;
import org.apache.seata.core.protocol.transaction.BranchRegisterResponse;
import org.apache.seata.core.protocol.transaction.BranchReportRequest;
import org.apache.seata.core.protocol.transaction.GlobalBeginRequest;
import org.apache.seata.core.protocol.transaction.GlobalBeginResponse;
import org.apache.seata.core.protocol.transaction.GlobalCommitRequest;
import org.apache.seata.core.protocol.transaction.GlobalLockQueryRequest;
import org.apache.seata.core.protocol.transaction.GlobalRollbackRequest;
import org.apache.seata.core.protocol.transaction.GlobalStatusRequest;

/// Plays the transaction manager and the resource manager of one application.
final class SeataApplication implements AutoCloseable {
    enum Action {
        BEGIN,
        EXPIRE,
        /// Sends a request for an id that no coordinator has issued.
        STRANGER,
        REGISTER,
        REPORT,
        LOCKABLE,
        STATUS,
        COMMIT,
        ROLLBACK
    }

    /// One call. An action ignores the fields that it does not need.
    ///
    /// @param slot selects one of the application's transactions
    /// @param data the application data. With `failing`, commits fail; with `stuck`, rollbacks do.
    ///     With `dirty`, rollbacks fail for good.
    /// @param merged how many requests share the frame of the call; 0 sends it unmerged
    record Call(
            Action action,
            int slot,
            BranchType type,
            int database,
            String rows,
            String data,
            BranchStatus report,
            Begin begin,
            int merged,
            String strangeId) {}

    /// @param timeoutMillis is at least a minute, or at most 1 ms for [Action#EXPIRE]
    record Begin(String name, int timeoutMillis) {}

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String UNKNOWN_XID = "127.0.0.1:8091:1";

    private final String name;
    private final SeataWireClient manager;
    private final SeataWireClient resources;
    private final List<Object> registrations;
    private final List<String> transactions = new ArrayList<>();
    private final List<String> rolledBack = new ArrayList<>();
    private final List<Long> branches = new ArrayList<>();
    private final Map<Integer, String> slots = new HashMap<>();
    private final Map<String, BranchReportRequest> lastBranches = new HashMap<>();
    private final List<AbstractBranchEndRequest> received = new CopyOnWriteArrayList<>();
    private final Map<Long, String> registeredData = new ConcurrentHashMap<>();
    private volatile boolean isRepaired;

    /// How many requests share the next frame, and the responses to the added ones.
    private int merged;

    private List<?> mergedResponses = List.of();

    SeataApplication(String name, int port) throws IOException {
        this.name = name;
        manager = new SeataWireClient(port, this::endBranch);
        resources = new SeataWireClient(port, this::endBranch);
        var registration = new RegisterRMRequest(name, "group");
        registration.setResourceIds(name + "0," + name + "1");
        registrations = List.of(
                fields(manager.call(new ManagerRegistration(name, "group"))), fields(resources.call(registration)));
    }

    List<Object> registrations() {
        return registrations;
    }

    private BranchStatus endBranch(AbstractBranchEndRequest request) {
        received.add(request);
        if (registeredData.get(request.getBranchId()).contains("dirty")) {
            return BranchStatus.PhaseTwo_RollbackFailed_Unretryable;
        }
        boolean fails = !isRepaired
                && registeredData
                        .get(request.getBranchId())
                        .contains(request instanceof BranchCommitRequest ? "failing" : "stuck");
        if (request instanceof BranchCommitRequest) {
            return fails ? BranchStatus.PhaseTwo_CommitFailed_Retryable : BranchStatus.PhaseTwo_Committed;
        }
        return fails ? BranchStatus.PhaseTwo_RollbackFailed_Retryable : BranchStatus.PhaseTwo_Rollbacked;
    }

    /// Returns all fields of the response. A slot without a transaction has an unknown id.
    Map<Object, Object> run(Call call) {
        String xid = slots.getOrDefault(call.slot, UNKNOWN_XID);
        merged = call.merged;
        mergedResponses = List.of();
        Map<Object, Object> response = fields(
                switch (call.action) {
                    case BEGIN -> begin(call.slot, call.begin);
                    case STRANGER ->
                        switch (call.slot) {
                            case 0 -> global(new GlobalStatusRequest(), call.strangeId);
                            case 1 -> global(new GlobalRollbackRequest(), call.strangeId);
                            default -> register(call.strangeId, call);
                        };
                    case EXPIRE -> {
                        var begun = begin(call.slot, call.begin);
                        Polling.await("the transaction has timed out", () -> isOver(begun.getXid()));
                        yield begun;
                    }
                    case REGISTER -> register(xid, call);
                    case LOCKABLE -> send(resources, branch(new GlobalLockQueryRequest(), xid, call));
                    case REPORT -> {
                        var report = lastBranches.getOrDefault(xid, new BranchReportRequest());
                        lastBranches.remove(xid);
                        report.setXid(xid);
                        report.setStatus(call.report);
                        report.setApplicationData(reportedData(call, report));
                        yield send(resources, report);
                    }
                    case STATUS -> global(new GlobalStatusRequest(), xid);
                    case COMMIT -> {
                        // A later report would race with the commit in the background.
                        lastBranches.remove(xid);
                        yield global(new GlobalCommitRequest(), xid);
                    }
                    case ROLLBACK -> {
                        rolledBack.add(xid);
                        yield global(new GlobalRollbackRequest(), xid);
                    }
                });
        response.put("merged", mergedResponses);
        return response;
    }

    /// Sends a request. If the call is merged, the request is in the middle of the frame, between
    /// queries whose responses have different types and lengths.
    private Object send(SeataWireClient client, AbstractMessage request) {
        int count = merged;
        merged = 0;
        if (count == 0) {
            return client.call(request);
        }
        List<AbstractMessage> all = new ArrayList<>();
        for (int i = 1; i < count; i++) {
            var status = new GlobalStatusRequest();
            status.setXid(UNKNOWN_XID);
            var lockable = new GlobalLockQueryRequest();
            lockable.setXid(UNKNOWN_XID);
            lockable.setResourceId(name + "unused");
            lockable.setLockKey("a:" + i);
            all.add(i % 3 == 0 ? status : lockable);
        }
        all.add(count / 2, request);
        List<AbstractResultMessage> responses = new ArrayList<>(client.callMerged(all));
        if (responses.size() != count) {
            throw new IllegalStateException(count + " merged requests got " + responses.size() + " responses");
        }
        Object own = responses.remove(count / 2);
        mergedResponses = responses.stream().map(this::fields).toList();
        return own;
    }

    /// In Seata, a report without data erases the branch's data. A rollback that is being retried
    /// would then make two different calls, so a report after its start repeats the data.
    private String reportedData(Call call, BranchReportRequest report) {
        if (call.report == BranchStatus.Registered) {
            return "{\"changed\":1}";
        }
        return rolledBack.contains(report.getXid()) ? registeredData.get(report.getBranchId()) : null;
    }

    private GlobalBeginResponse begin(int slot, Begin begin) {
        var request = new GlobalBeginRequest();
        request.setTransactionName(begin.name);
        request.setTimeout(begin.timeoutMillis);
        var response = (GlobalBeginResponse) send(manager, request);
        transactions.add(response.getXid());
        slots.put(slot, response.getXid());
        return response;
    }

    private Object register(String xid, Call call) {
        var response = (BranchRegisterResponse) send(resources, branch(new BranchRegisterRequest(), xid, call));
        if (response.getResultCode() == ResultCode.Success) {
            branches.add(response.getBranchId());
            registeredData.put(response.getBranchId(), String.valueOf(call.data));
            var report = new BranchReportRequest();
            report.setBranchId(response.getBranchId());
            report.setBranchType(call.type);
            lastBranches.put(xid, report);
        }
        return response;
    }

    private BranchRegisterRequest branch(BranchRegisterRequest request, String xid, Call call) {
        request.setXid(xid);
        request.setBranchType(call.action == Action.LOCKABLE ? BranchType.AT : call.type);
        request.setResourceId(name + call.database);
        request.setLockKey(request.getBranchType() == BranchType.AT ? call.rows : null);
        request.setApplicationData(call.data);
        return request;
    }

    private AbstractGlobalEndResponse global(AbstractGlobalEndRequest request, String xid) {
        request.setXid(xid);
        return (AbstractGlobalEndResponse) send(manager, request);
    }

    private boolean isOver(String xid) {
        return global(new GlobalStatusRequest(), xid).getGlobalStatus().name().endsWith("ed");
    }

    /// Ends all transactions, and returns the calls of each second phase without repetitions.
    /// The calls are sorted: Althing commits in parallel, and Seata 2.0.0 wrongly rolls back the
    /// oldest branch first. `TransactionsTest` checks the order of our rollbacks.
    List<?> finish() {
        isRepaired = true;
        transactions.forEach(xid -> global(new GlobalRollbackRequest(), xid));
        transactions.forEach(xid -> Polling.await("the transaction has ended", () -> isOver(xid)));
        return transactions.stream()
                .map(xid -> received.stream()
                        .filter(each -> each.getXid().equals(xid))
                        .sorted(Comparator.comparing(each -> branches.indexOf(each.getBranchId())))
                        .map(this::fields)
                        .distinct()
                        .toList())
                .toList();
    }

    private Map<Object, Object> fields(Object message) {
        Map<?, ?> all = JSON.convertValue(message, Map.class);
        Map<Object, Object> fields = new TreeMap<>(all);
        fields.computeIfPresent("xid", (_, xid) -> transactions.indexOf(xid));
        fields.computeIfPresent("branchId", (_, id) -> branches.indexOf(id));
        return fields;
    }

    @Override
    public void close() throws IOException {
        manager.close();
        resources.close();
    }
}
