package io.althing.feature.stacks.service;

import static io.althing.platform.authentication.AuthenticationInterceptor.currentCaller;
import static io.althing.platform.authentication.AuthenticationInterceptor.respondToCaller;
import static io.althing.platform.grpc.UnaryResponses.respond;

import com.google.protobuf.ByteString;
import io.althing.api.mapping.Mapping;
import io.althing.api.v1.AppendJournalRequest;
import io.althing.api.v1.CompareStatesRequest;
import io.althing.api.v1.GetRunRequest;
import io.althing.api.v1.JournalRecords;
import io.althing.api.v1.ListStacksRequest;
import io.althing.api.v1.ListStacksResponse;
import io.althing.api.v1.LockStateRequest;
import io.althing.api.v1.LockStateResponse;
import io.althing.api.v1.ReadJournalRequest;
import io.althing.api.v1.ReadStateRequest;
import io.althing.api.v1.ReportDriftRequest;
import io.althing.api.v1.ReportRunRequest;
import io.althing.api.v1.ReviewPlanRequest;
import io.althing.api.v1.RunStep;
import io.althing.api.v1.SetStackPolicyRequest;
import io.althing.api.v1.StackChanged;
import io.althing.api.v1.StackDetails;
import io.althing.api.v1.StackDrift;
import io.althing.api.v1.StackPlan;
import io.althing.api.v1.StackRequest;
import io.althing.api.v1.StackRunPage;
import io.althing.api.v1.StacksGrpc;
import io.althing.api.v1.StartRunRequest;
import io.althing.api.v1.StateChunk;
import io.althing.api.v1.StateDifferences;
import io.althing.api.v1.SubmitPlanRequest;
import io.althing.api.v1.UnlockStateRequest;
import io.althing.api.v1.UploadStateRequest;
import io.althing.api.v1.WriteStateRequest;
import io.althing.feature.stacks.state.StackChange;
import io.althing.feature.stacks.state.StackNames;
import io.althing.feature.stacks.state.StackOperation;
import io.althing.feature.stacks.state.StackResult;
import io.althing.feature.stacks.state.StackTables;
import io.althing.feature.stacks.state.StackTables.Run;
import io.althing.feature.stacks.state.StackTables.Sealed;
import io.althing.feature.stacks.state.StackTables.Step;
import io.althing.feature.stacks.state.StackTables.TextKey.Owner;
import io.althing.platform.grpc.PageLimit;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.Caller;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Implements the gRPC service `althing.v1.Stacks` for states, locks, journals, runs, plans and
/// drift reports.
public final class StacksService extends StacksGrpc.StacksImplBase {
    private static final Mapping<SetStackPolicyRequest, StackChange.SetPolicy> SET_POLICY =
            Mapping.of(SetStackPolicyRequest.class, StackChange.SetPolicy.class);

    @Limit(of = "records for the journal of a stack in one request", per = Limit.Per.REQUEST, unit = Limit.Unit.BYTES)
    private static final int BATCH_BYTES_MAX = 1 << 20;

    @Limit(
            of = "text of a plan or of drift",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.BYTES,
            beyond = "refused; the SDK cuts it")
    private static final int TEXT_BYTES_MAX = 512 << 10;

    private final StateAccess<StackOperation> state;
    private final StackStore store;

    public StacksService(StateAccess<StackOperation> state, StackStore store) {
        this.state = state;
        this.store = store;
    }

    @Override
    public void list(ListStacksRequest request, StreamObserver<ListStacksResponse> call) {
        respondToCaller(
                call, caller -> state.read(caller, ReadPermission.ANY_USER, keys -> list(keys, caller, request)));
    }

    private ListStacksResponse list(KeyspaceView keys, Caller caller, ListStacksRequest request) {
        var page = StackTables.STACKS
                .startingWith(request.getPrefix())
                .afterToken(keys, request.getPage())
                .page(
                        keys,
                        PageLimit.of(request.getLimit()),
                        row -> state.mayRead(caller, ReadPermission.of(StackNames.stateKey(row.key()))));
        var response = ListStacksResponse.newBuilder().setNextPage(page.token());
        page.rows().forEach(row -> response.addStacks(StackMessages.summary(keys, row.key())));
        return response.build();
    }

    @Override
    public void describe(StackRequest request, StreamObserver<StackDetails> call) {
        String name = request.getName();
        respond(call, () -> store.read(currentCaller(), name, keys -> StackMessages.details(keys, name)));
    }

    @Override
    public void read(ReadStateRequest request, StreamObserver<StateChunk> call) {
        respond(call, () -> reader(request.getName()).chunk(request));
    }

    @Override
    public void upload(UploadStateRequest request, StreamObserver<StackChanged> call) {
        respondToCaller(call, caller -> {
            requireAtMost("a chunk", request.getData().size(), StackStore.CHUNK_BYTES);
            return store.asWriter(caller, request.getName(), request.getSerializedSize(), () -> {
                store.putChunk(
                        caller,
                        request.getName(),
                        request.getUpload(),
                        request.getChunk(),
                        request.getData().toByteArray());
                return StackChanged.getDefaultInstance();
            });
        });
    }

    @Override
    public void write(WriteStateRequest request, StreamObserver<StackChanged> call) {
        respond(
                call,
                () -> store.write(
                                currentCaller(),
                                request.getName(),
                                request.getUpload(),
                                request.getChunks(),
                                request.getLockId(),
                                request.getClearsJournal())
                        .thenApply(StacksService::changed));
    }

    @Override
    public void compare(CompareStatesRequest request, StreamObserver<StateDifferences> call) {
        respond(call, () -> reader(request.getName()).compare(request));
    }

    @Override
    public void restore(StackRequest request, StreamObserver<StackChanged> call) {
        respond(
                call,
                () -> store.restore(currentCaller(), request.getName(), request.getNumber())
                        .thenApply(StacksService::changed));
    }

    @Override
    public void delete(StackRequest request, StreamObserver<StackChanged> call) {
        change(call, request.getName(), new StackChange.DeleteStack());
    }

    @Override
    public void setPolicy(SetStackPolicyRequest request, StreamObserver<StackChanged> call) {
        change(call, request.getName(), SET_POLICY.apply(request));
    }

    @Override
    public void lock(LockStateRequest request, StreamObserver<LockStateResponse> call) {
        Caller caller = currentCaller();
        String address = caller.origin() == null ? "" : caller.origin().address();
        var lock = new StackChange.Lock(
                request.getLockId(),
                request.getWho(),
                request.getOperation(),
                address,
                request.getLease(),
                request.getReadsJournal(),
                false,
                0);
        respond(
                call,
                () -> store.change(caller, request.getName(), lock).thenApply(result -> {
                    var locked = (StackResult.Locked) result;
                    return LockStateResponse.newBuilder()
                            .setAcquired(locked.isAcquired())
                            .setLock(StackMessages.lock(locked.client(), locked.sinceMillis())
                                    .setExpiresAtMillis(locked.expiresAtMillis())
                                    .setLease(locked.lease())
                                    .setToken(locked.token()))
                            .build();
                }));
    }

    @Override
    public void unlock(UnlockStateRequest request, StreamObserver<StackChanged> call) {
        change(call, request.getName(), new StackChange.Unlock(request.getLockId()));
    }

    @Override
    public void forceUnlock(UnlockStateRequest request, StreamObserver<StackChanged> call) {
        change(call, request.getName(), new StackChange.ForceUnlock(request.getLockId()));
    }

    @Override
    public void appendJournal(AppendJournalRequest request, StreamObserver<StackChanged> call) {
        sealAndChange(call, request.getName(), request.getSerializedSize(), caller -> {
            requireAtMost(
                    "a batch",
                    request.getRecordsList().stream()
                            .mapToLong(ByteString::size)
                            .sum(),
                    BATCH_BYTES_MAX);
            if (request.getRecordsCount() > StackChange.BATCH_MAX) {
                throw new IllegalArgumentException("a batch has at most 1,000 records");
            }
            var records = request.getRecordsList().stream()
                    .map(each -> store.seal(caller, request.getName(), StackReader.JOURNAL_PLACE, each.toByteArray()))
                    .toList();
            return new StackChange.AppendJournal(request.getLockId(), request.getBatch(), records);
        });
    }

    @Override
    public void readJournal(ReadJournalRequest request, StreamObserver<JournalRecords> call) {
        respond(call, () -> reader(request.getName()).journal(request.getOffset()));
    }

    @Override
    public void discardJournal(StackRequest request, StreamObserver<StackChanged> call) {
        change(call, request.getName(), new StackChange.DiscardJournal());
    }

    @Override
    public void startRun(StartRunRequest request, StreamObserver<StackChanged> call) {
        sealAndChange(
                call,
                request.getName(),
                request.getSerializedSize(),
                caller -> new StackChange.StartRun(
                        request.getLockId(),
                        request.getRunId(),
                        request.getOperation(),
                        request.getPlanDigest(),
                        text(caller, request.getName(), Owner.RUN, request.getPlanTextBytes())));
    }

    @Override
    public void reportRun(ReportRunRequest request, StreamObserver<StackChanged> call) {
        var steps = request.getStepsList().stream()
                .map(step -> new StackChange.StepReport(
                        step.getId(),
                        step.getAddress(),
                        step.getAction(),
                        List.copyOf(step.getDependenciesList()),
                        step.getStatus() == RunStep.Status.UNRECOGNIZED
                                ? Step.Status.WAITING
                                : Step.Status.valueOf(step.getStatus().name()),
                        step.getDetail()))
                .toList();
        Run.Status status = switch (request.getStatus()) {
            case SUCCEEDED -> Run.Status.SUCCEEDED;
            case FAILED -> Run.Status.FAILED;
            default -> Run.Status.RUNNING;
        };
        change(
                call,
                request.getName(),
                new StackChange.ReportRun(request.getLockId(), steps, status, request.getSummary()));
    }

    @Override
    public void getRun(GetRunRequest request, StreamObserver<StackRunPage> call) {
        respond(call, () -> reader(request.getName()).run(request));
    }

    @Override
    public void submitPlan(SubmitPlanRequest request, StreamObserver<StackChanged> call) {
        sealAndChange(
                call,
                request.getName(),
                request.getSerializedSize(),
                caller -> new StackChange.SubmitPlan(
                        request.getDigest(),
                        request.getSerial(),
                        request.getSummary(),
                        text(caller, request.getName(), Owner.PLAN, request.getTextBytes())));
    }

    @Override
    public void getPlan(StackRequest request, StreamObserver<StackPlan> call) {
        respond(call, () -> reader(request.getName()).plan(request.getNumber()));
    }

    @Override
    public void reviewPlan(ReviewPlanRequest request, StreamObserver<StackChanged> call) {
        change(call, request.getName(), new StackChange.ReviewPlan(request.getNumber(), request.getApprove()));
    }

    @Override
    public void reportDrift(ReportDriftRequest request, StreamObserver<StackChanged> call) {
        StackDrift drift = request.getDrift();
        sealAndChange(
                call,
                request.getName(),
                request.getSerializedSize(),
                caller -> new StackChange.ReportDrift(
                        drift.getAgent(),
                        drift.getCount(),
                        List.copyOf(drift.getResourcesList()),
                        drift.getError(),
                        drift.getPlan(),
                        text(caller, request.getName(), Owner.DRIFT, drift.getTextBytes())));
    }

    @Override
    public void getDrift(StackRequest request, StreamObserver<StackDrift> call) {
        respond(call, () -> reader(request.getName()).drift());
    }

    private StackReader reader(String name) {
        return new StackReader(store, currentCaller(), name);
    }

    private void change(StreamObserver<StackChanged> call, String name, StackChange change) {
        respond(call, () -> store.change(currentCaller(), name, change).thenApply(StacksService::changed));
    }

    /// Builds a change on a work queue, and then writes it.
    ///
    /// @param prepare builds the change; it may block, for example to encrypt data
    private void sealAndChange(
            StreamObserver<StackChanged> call, String name, int bytes, Function<Caller, StackChange> prepare) {
        respondToCaller(
                call,
                caller -> store.asWriter(caller, name, bytes, () -> prepare.apply(caller))
                        .thenCompose(change -> changeOnce(caller, name, change))
                        .thenApply(StacksService::changed));
    }

    /// Sends a change, and compares a repeated batch for the journal with its first attempt.
    private CompletableFuture<StackResult> changeOnce(Caller caller, String name, StackChange change) {
        return store.change(caller, name, change).thenCompose(result -> {
            if (result instanceof StackResult.NumberKnown known && change instanceof StackChange.AppendJournal append) {
                return store.<StackResult>run(caller, () -> {
                    store.requireRepetition(name, StackReader.JOURNAL_PLACE, known, append.records());
                    return StackResult.DONE;
                });
            }
            return CompletableFuture.completedFuture(result);
        });
    }

    private Sealed text(Caller caller, String name, Owner owner, ByteString text) {
        requireAtMost("a text", text.size(), TEXT_BYTES_MAX);
        return store.seal(caller, name, owner.name(), text.toByteArray());
    }

    private static void requireAtMost(String what, long bytes, int bytesMax) {
        if (bytes > bytesMax) {
            throw new IllegalArgumentException(what + " has at most " + (bytesMax >> 10) + " KiB");
        }
    }

    private static StackChanged changed(StackResult result) {
        return StackChanged.newBuilder()
                .setNumber(((StackResult.Changed) result).number())
                .build();
    }
}
